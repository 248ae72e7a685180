using System.Runtime.InteropServices;

namespace Drcm.TestHosts;

/// <summary>What a run of tests leaves behind when it is killed: processes, network namespaces, mounts and directories.
/// The environment of the processes and the names of the others contain the <see cref="RunName"/>.</summary>
internal static partial class Leftovers
{
    private const string Namespaces = "/run/netns";
    private const int DetachMount = 2;

    /// <summary>More than one round may be needed, because a killed process may have forked just before.</summary>
    private const int RoundsMax = 500;

    private static readonly TimeSpan RoundPause = TimeSpan.FromMilliseconds(10);

    /// <summary>Parent of the runs' directories. Read at the start, because the environment changes when a run
    /// begins.</summary>
    private static readonly string Temporary = Path.GetTempPath();

    /// <summary>Parent of directories in memory. Does not exist on every system.</summary>
    internal const string Memory = "/dev/shm";

    /// <summary>Clears everything that ended runs have left behind.</summary>
    internal static async Task SweepAsync(CancellationToken cancellationToken)
    {
        var names = Processes
            .All()
            .Select(p => Processes.Environment(p.Id))
            .Concat(Entries(Namespaces))
            .Concat(Entries(Temporary))
            .Concat(Entries(Memory));
        foreach (var run in names.SelectMany(RunName.In).Distinct().Where(r => r.IsOver).ToArray())
            await ClearAsync(run, cancellationToken);
    }

    internal static async Task ClearAsync(RunName run, CancellationToken cancellationToken)
    {
        for (var round = 0; round < RoundsMax && ProcessesOf(run) is { Count: > 0 } left; round++)
        {
            foreach (var id in left)
                _ = Processes.Kill(id, Processes.SigKill);
            await Task.Delay(RoundPause, cancellationToken);
        }
        foreach (var netns in Entries(Namespaces).Where(n => RunName.In(n).Contains(run)))
            await RemoveNamespaceAsync(Path.GetFileName(netns), cancellationToken);
        foreach (var directory in Entries(Temporary).Concat(Entries(Memory)).Where(d => RunName.In(d).Contains(run)))
            RemoveDirectory(directory);
    }

    /// <summary>Kills the processes that are left in a network namespace, then deletes the namespace.</summary>
    internal static async Task RemoveNamespaceAsync(string netns, CancellationToken cancellationToken)
    {
        var pids = await Tool.RunAsync(["ip", "netns", "pids", netns], "", cancellationToken);
        foreach (var line in pids.Output.Split('\n'))
        {
            if (
                int.TryParse(line, NumberStyles.None, CultureInfo.InvariantCulture, out var pid)
                && pid != Environment.ProcessId
            )
                _ = Processes.Kill(pid, Processes.SigKill);
        }
        await Tool.RunAsync(["ip", "netns", "delete", netns], "", cancellationToken);
    }

    internal static void RemoveDirectory(string path)
    {
        foreach (
            var point in File.ReadLines("/proc/self/mountinfo")
                .Select(l => l.Split(' ')[4])
                .Where(point => $"{point}/".StartsWith($"{path}/", StringComparison.Ordinal))
                .ToArray()
        )
            _ = Unmount(point, DetachMount);
        try
        {
            Directory.Delete(path, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The directory belongs to another user, or a dying process still holds a mount below it. The next sweep
            // removes it.
        }
    }

    /// <summary>Processes that have the run's name in their environment, and their descendants. Scripts lack that name,
    /// because a daemon gives them a new environment.</summary>
    private static HashSet<int> ProcessesOf(RunName run)
    {
        var all = Processes.All();
        var found = all.Where(p => RunName.In(Processes.Environment(p.Id)).Contains(run)).Select(p => p.Id).ToHashSet();
        var before = 0;
        while (found.Count > before)
        {
            before = found.Count;
            found.UnionWith(all.Where(p => found.Contains(p.Parent)).Select(p => p.Id).ToArray());
        }
        return found;
    }

    private static string[] Entries(string directory) =>
        Directory.Exists(directory) ? Directory.GetFileSystemEntries(directory, "drcmt-*") : [];

    [LibraryImport("libc", EntryPoint = "umount2", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Unmount(string path, int flags);
}
