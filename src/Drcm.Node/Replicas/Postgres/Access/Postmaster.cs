using Drcm.Node.Host.Files;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>The main process of a running server, as <c>postmaster.pid</c> describes it. drcm uses it to find, inspect
/// and signal the local PostgreSQL without an SQL session, also if the server hangs.</summary>
/// <param name="Socket">Directory of its socket; empty: it has none.</param>
/// <param name="IsPrimary">The server has ended its recovery. Read from <c>pg_control</c>, because a hung server
/// accepts no session.</param>
internal sealed record Postmaster(int Id, int Port, string Socket, bool IsPrimary)
{
    private const int StateLine = 7;
    private const int PortLine = 3;
    private const int SocketLine = 4;
    private const int AddressLine = 5;
    private const string Deleted = " (deleted)";

    /// <summary>SIGUSR1, with which the processes of a server wake each other.</summary>
    private const int WakeSignal = 10;

    /// <summary>Programs that start PostgreSQL themselves.</summary>
    private static readonly string[] Managers = ["patroni", "pgautofailover", "stolon"];

    /// <summary>The server accepts sessions, and has not been told to stop.</summary>
    public bool IsReady { get; init; }

    /// <summary>The server is a replica with <c>hot_standby = off</c>, as a takeover may start it. It accepts sessions
    /// only after a promotion, so drcm restarts it before it follows a primary.</summary>
    public bool IsHotStandbyOff { get; init; }

    /// <summary>The server has been told to stop. Its shutdown checkpoint can take minutes.</summary>
    public bool IsStopping { get; init; }

    /// <summary>The first of its <c>listen_addresses</c>; empty: it has no TCP port.</summary>
    public string Address { get; init; } = "";

    public string SocketFile => $"{Socket}/.s.PGSQL.{Port}";

    /// <summary>Whether somebody has removed the socket file. Only a restart recreates it, and open sessions do not
    /// notice the loss.</summary>
    public bool LacksSocket(DatabaseFiles files) =>
        IsReady && Socket.StartsWith('/') && !files.Owner.Read(() => File.Exists(SocketFile));

    /// <returns>Null: no server runs on this data.</returns>
    public static Postmaster? Of(DatabaseFiles files)
    {
        var lines = files.Owner.TextOf(FileOf(files)).Split('\n');
        var state = lines.ElementAtOrDefault(StateLine)?.Trim();
        return
            lines.Length > SocketLine
            && int.TryParse(lines[0], out var id)
            && int.TryParse(lines[PortLine], out var port)
            && IsServerProcess(id, files.Data)
            ? new Postmaster(id, port, SocketOf(files, lines[SocketLine]), ControlFile.Of(files).IsPrimary)
            {
                IsReady = state is "ready",
                IsHotStandbyOff = state is "standby",
                IsStopping = state is "stopping",
                Address = lines.ElementAtOrDefault(AddressLine)?.Trim() ?? "",
            }
            : null;
    }

    /// <summary>Resolves the socket directory. A relative one, as in setups from Patroni, starts at the data
    /// directory.</summary>
    private static string SocketOf(DatabaseFiles files, string folder) =>
        folder is [not ('/' or '@'), ..] ? Path.Combine(files.Data, folder) : folder;

    /// <summary>Whether drcm has started the server. Otherwise it does not read drcm's settings, and acknowledges
    /// commits on its own.</summary>
    public bool IsOwn(DatabaseFiles files) =>
        BestEffort
            .Read(() => File.ReadAllText($"/proc/{Id}/cmdline"), "")
            .Split('\0')
            .Contains($"config_file={files.OwnSettings}");

    /// <summary>Whether another file has taken the place of the server's program, as in an update of its package. The
    /// kernel marks the link to a program that is no longer on the disk (proc_pid_exe(5)).</summary>
    public bool HasReplacedProgram() =>
        BestEffort.Read(() => new FileInfo($"/proc/{Id}/exe").LinkTarget, null) is { } program
        && program.EndsWith(Deleted, StringComparison.Ordinal)
        && File.Exists(program[..^Deleted.Length]);

    /// <summary>The systemd unit of the distribution that has started the server; null: there is none.</summary>
    public string? Unit() => Units().FirstOrDefault(u => u.StartsWith("postgresql", StringComparison.Ordinal));

    /// <summary>The systemd unit of another program that manages the server; null: none is known.</summary>
    public string? Manager() => Units().FirstOrDefault(u => Managers.Any(m => u.Contains(m, StringComparison.Ordinal)));

    private IEnumerable<string> Units() =>
        BestEffort
            .Read(() => File.ReadAllLines($"/proc/{Id}/cgroup"), [])
            .Select(line => Path.GetFileName(line))
            .Where(u => u.EndsWith(".service", StringComparison.Ordinal));

    public static string FileOf(DatabaseFiles files) => Path.Combine(files.Data, "postmaster.pid");

    /// <summary>Whether the postmaster is a zombie: it has exited, but still has its process id. drcm waits until it is
    /// gone before it removes <c>postmaster.pid</c>.</summary>
    public static bool IsUnreaped(DatabaseFiles files) =>
        int.TryParse(files.Owner.TextOf(FileOf(files)).Split('\n')[0], out var id)
        && ProcessStat.Of(id) is { IsAlive: false };

    /// <summary>All processes of the server, also those whose postmaster has died.</summary>
    public static IEnumerable<int> Processes(DatabaseFiles files) => Processes(files.Data);

    /// <summary>All processes of a server on that data directory.</summary>
    public static IEnumerable<int> Processes(string data) =>
        ProcessStat.All().Where(p => p.IsAlive && IsServerProcess(p.Id, data)).Select(p => p.Id);

    /// <summary>Sends SIGTERM to a process that the server has named, if that process belongs to the server.</summary>
    public static void EndProcess(DatabaseFiles files, int id)
    {
        if (IsServerProcess(id, files.Data))
            _ = Posix.Kill(id, Posix.SigTerm);
    }

    /// <summary>Wakes the archiver, which would sleep for a minute after three failures. Finds it by its process title,
    /// because PostgreSQL 13 shows it in no view.</summary>
    public static void WakeArchiver(DatabaseFiles files)
    {
        foreach (var id in Named(files, "archiver"))
            _ = Posix.Kill(id, WakeSignal);
    }

    /// <summary>The processes of the server that have this task in their title.</summary>
    public static IEnumerable<int> Named(DatabaseFiles files, string task) =>
        Processes(files).Where(id => TitleOf(id).Contains($": {task}", StringComparison.Ordinal));

    /// <summary>What the processes of the server do, as <c>ps</c> shows it.</summary>
    public static IEnumerable<string> Titles(DatabaseFiles files) => Processes(files).Select(TitleOf);

    private static string TitleOf(int id) =>
        BestEffort.Read(() => File.ReadAllText($"/proc/{id}/cmdline"), "").TrimEnd('\0', ' ');

    /// <summary>Whether a process belongs to the server on this data directory; after a crash, <c>postmaster.pid</c>
    /// may name another program. Each PostgreSQL process has the data directory as its working directory, by whatever
    /// path. The name is checked first, because another program's directory may be on a hung file server.</summary>
    private static bool IsServerProcess(int id, string data) =>
        BestEffort.Read(() => File.ReadAllText($"/proc/{id}/comm").Trim(), "") is "postgres" or "postmaster"
        && FileFacts.Of($"/proc/{id}/cwd")?.IsSameAs(FileFacts.Of(data)) == true;
}
