using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Server;

/// <summary>Tells a server that works on a long stop, start or promotion from one that hangs. It accepts no session
/// then, so only its processes show that. <c>HangWatch</c> uses it, so that it does not kill a PostgreSQL that is
/// merely slow.</summary>
internal sealed class ServerActivity
{
    /// <summary>The processor time that counts as work: half a second. A replica that only polls for WAL needs many
    /// minutes to use that much.</summary>
    private const long TicksMin = 50;

    private static readonly string[] Tasks = ["startup", "checkpointer", "archiver"];

    private long _ticks;

    /// <summary>The processes that a stop, a start or a promotion waits for. Sessions are left out, because clients
    /// keep trying. So is the main process, which starts them, unless it is alone.</summary>
    public static ProcessStat[] WorkersOf(DatabaseFiles files)
    {
        int[] all = [.. Postmaster.Processes(files)];
        var workers = all.Length == 1 ? all : Tasks.SelectMany(task => Postmaster.Named(files, task));
        return [.. workers.Select(ProcessStat.Of).OfType<ProcessStat>()];
    }

    /// <returns>Whether one of them waits for the disk, or they have computed enough since the last such
    /// answer.</returns>
    public bool HasWorked(ProcessStat[] workers)
    {
        var ticks = workers.Sum(w => w.Ticks);
        // The sum falls when one of them has finished.
        if (Math.Abs(ticks - _ticks) < TicksMin && workers.All(w => w.State != 'D'))
            return false;
        _ticks = ticks;
        return true;
    }
}
