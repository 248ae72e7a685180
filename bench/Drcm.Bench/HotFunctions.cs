using System.Diagnostics;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;

namespace Drcm.Bench;

/// <summary>Finds all functions that idle daemons call. The linker stores them side by side
/// (src/Drcm.Node/hot-functions.txt): each one that lies elsewhere keeps 64 KiB of the program in memory, and loading
/// code from many pages is much of what a short wake-up costs.</summary>
internal static class HotFunctions
{
    /// <summary>Monitors run once a minute.</summary>
    public const int SecondsDefault = 65;

    /// <summary>Large enough for nodes that do not vote.</summary>
    private const int ManyNodes = 10;

    /// <summary>The start is over by then, and the first check of readiness is still to come.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(5);

    public static async Task RunAsync(TimeSpan time)
    {
        var (timing, few, none) = (ClusterTiming.Default, ClusterConfiguration.Nodes, CancellationToken.None);
        (string Text, int Nodes)[] clusters =
        [
            (RingConfiguration.Text(few, addresses: 1, timing), few),
            (WitnessBench.Text(timing), few),
            (ClusterConfiguration.Text(timing), few),
            (RingConfiguration.Text(ManyNodes, addresses: 1, timing), ManyNodes),
        ];
        var traces = new List<Task<string>>();
        foreach (var (text, nodes) in clusters)
        {
            await using var ring = new RingCluster(await ClusterOfHosts.CreateAsync(timing, text, nodes, none));
            var leader = (await ring.SettleAsync()).Cluster.Leader;
            await Task.Delay(WarmUp);
            var traced = ring.Daemons.Where(d => nodes == few || d.Name == leader || d == ring.Daemons[^1]);
            traces.AddRange(traced.Select(d => TraceAsync(d.ProcessId)));
            await Task.Delay(time);
            await Task.WhenAll(traced.Select(d => d.KillAsync(none)));
        }
        var names = (await Task.WhenAll(traces)).SelectMany(t => t.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        foreach (var name in names.Distinct(StringComparer.Ordinal))
            Console.WriteLine(name);
    }

    private static async Task<string> TraceAsync(int daemon)
    {
        using var trace = Process.Start(
            new ProcessStartInfo(Environment.ProcessPath!, [FunctionTrace.Verb, $"{daemon}", TestPrograms.Daemon])
            {
                UseShellExecute = false,
                RedirectStandardOutput = true,
            }
        )!;
        var names = await trace.StandardOutput.ReadToEndAsync();
        await trace.WaitForExitAsync();
        return trace.ExitCode == 0
            ? names
            : throw new InvalidOperationException($"process {daemon} could not be traced");
    }
}
