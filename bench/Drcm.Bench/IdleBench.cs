using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;

namespace Drcm.Bench;

/// <summary>Measures what three idle daemons and their guards cost, with the default timing and one address on
/// each node.</summary>
internal static class IdleBench
{
    public const int SecondsDefault = 30;

    /// <summary>A daemon has made its first checks by then, and has returned the memory of its start.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(32);

    public static async Task RunAsync(TimeSpan time)
    {
        var (timing, none) = (ClusterTiming.Default, CancellationToken.None);
        await using var cluster = await ClusterOfHosts.StartAsync(
            timing,
            RingConfiguration.Text(ClusterConfiguration.Nodes, addresses: 1, timing),
            _ => { },
            none,
            program: LocalReplica
        );
        await cluster.UntilAtHomeAsync(none);
        var leader = await cluster.LeaderAsync(none);
        await Task.Delay(WarmUp);
        int[] processes = [.. cluster.Daemons.SelectMany(d => new[] { d.ProcessId, GuardOf(d) })];
        var costs = await ProcessCost.EachSecondAsync(processes, time);
        Console.WriteLine(
            $"{"", -18}{"% of a core", 12}{"wake-ups/s", 12}{"resident MiB", 14}{"its share", 11}{"anonymous", 11}"
        );
        foreach (var (i, process) in processes.Index())
        {
            var node = cluster.Daemons[i / 2].Name;
            var name =
                i % 2 == 1 ? "  its guard"
                : node == leader ? $"{node} (leader)"
                : node;
            Console.WriteLine(
                $"{name, -18}{costs[i].Seconds * 100, 12:0.00}{costs[i].WakeUps, 12:0.0}"
                    + $"{ProcessCost.MiB(process, "Rss"), 14:0.0}{ProcessCost.MiB(process, "Pss"), 11:0.0}"
                    + $"{ProcessCost.MiB(process, "Anonymous"), 11:0.0}"
            );
        }
        Console.WriteLine($"over {time.TotalSeconds:0} s; the shares of a daemon and its guard add up to their memory");
    }

    /// <summary>Real hosts do not share the pages of their programs.</summary>
    private static string LocalReplica(int host)
    {
        var folder = Directory.CreateTempSubdirectory($"programs{host}-").FullName;
        var programs = Path.GetDirectoryName(TestPrograms.Daemon)!;
        foreach (var file in Directory.GetFiles(programs, "*", SearchOption.AllDirectories))
        {
            var copy = new FileInfo(Path.Combine(folder, Path.GetRelativePath(programs, file)));
            copy.Directory!.Create();
            File.Copy(file, copy.FullName);
        }
        return Path.Combine(folder, Path.GetFileName(TestPrograms.Daemon));
    }

    private static int GuardOf(HostDaemon daemon) =>
        System
            .Diagnostics.Process.GetProcessesByName("drcmd")
            .Select(p => p.Id)
            .Single(id =>
                new FileInfo($"/proc/{id}/exe").LinkTarget?.StartsWith(Path.GetDirectoryName(daemon.Program)!) == true
                && File.ReadAllText($"/proc/{id}/cmdline").Split('\0') is [_, "guard", ..]
            );
}
