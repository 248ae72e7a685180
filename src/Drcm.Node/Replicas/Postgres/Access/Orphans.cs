using Drcm.Node.Host.Files;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>Programs that a killed daemon has left running, and that still write into a data directory.</summary>
internal static class Orphans
{
    /// <summary>Kills each process with this argument, which names the folder.</summary>
    public static void Kill(string argument, string folder)
    {
        foreach (var process in ProcessStat.All())
        {
            var words = BestEffort.Read(() => File.ReadAllText($"/proc/{process.Id}/cmdline"), "").Split('\0');
            // In a container, the same path is another folder.
            if (
                words.Contains(argument)
                && FileFacts.Of($"/proc/{process.Id}/root{folder}")?.IsSameAs(FileFacts.Of(folder)) == true
            )
                _ = Posix.Kill(process.Id, Posix.SigKill);
        }
    }
}
