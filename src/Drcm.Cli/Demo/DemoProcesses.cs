using System.Runtime.InteropServices;

namespace Drcm.Cli.Demo;

/// <summary>Finds and kills the processes of a demo: those whose environment or command line contains its
/// directory.</summary>
internal static partial class DemoProcesses
{
    private const int SigKill = 9;

    /// <summary>Several rounds are needed: a killed process ends only when the kernel schedules it, and a script may
    /// start another process before that.</summary>
    private const int RoundsMax = 1_000;

    private static readonly TimeSpan RoundPause = TimeSpan.FromMilliseconds(2);

    /// <param name="node">Kills only the processes of this simulated host; null: of all hosts.</param>
    /// <returns>Number of killed processes.</returns>
    public static int KillAll(string directory, string? node)
    {
        var killed = new HashSet<int>();
        for (var round = 0; round < RoundsMax; round++)
        {
            var found = Find(directory, node);
            if (found.Count == 0)
                return killed.Count;
            foreach (var id in found)
            {
                killed.Add(id);
                _ = Kill(id, SigKill);
            }
            Thread.Sleep(RoundPause);
        }
        throw new DemoFailure(
            $"processes of {directory} do not end: {string.Join(", ", Find(directory, node))}; end them by hand"
        );
    }

    public static List<int> Find(string directory, string? node)
    {
        var found = new List<int>();
        foreach (var path in Directory.EnumerateDirectories("/proc"))
        {
            if (
                !int.TryParse(
                    Path.GetFileName(path.AsSpan()),
                    NumberStyles.None,
                    CultureInfo.InvariantCulture,
                    out var id
                )
            )
                continue;
            if (id != Environment.ProcessId && BelongsTo(path, directory, node))
                found.Add(id);
        }
        return found;
    }

    private static bool BelongsTo(string process, string directory, string? node)
    {
        try
        {
            var environment = $"\0{Read(process, "environ")}\0";
            if (
                !environment.Contains(node is null ? "\0DRCM_NODE=" : $"\0DRCM_NODE={node}\0", StringComparison.Ordinal)
            )
                return false;
            return environment.Contains($"\0DRCM_DEMO={directory}\0", StringComparison.Ordinal)
                || Read(process, "cmdline").Contains(directory + "/", StringComparison.Ordinal);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false; // Gone meanwhile, or another user's.
        }
    }

    private static string Read(string process, string file) =>
        Encoding.UTF8.GetString(File.ReadAllBytes($"{process}/{file}"));

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Kill(int id, int signal);
}
