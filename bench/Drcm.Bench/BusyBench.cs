using System.Diagnostics;
using Drcm.Integration.Tests.Stories.Clusters;

namespace Drcm.Bench;

/// <summary>Measures takeovers with the shortest times, first on an idle machine and then on a busy one. Between the
/// two, it counts the nodes that the load alone has killed.</summary>
internal static class BusyBench
{
    public const int Load = 20;

    /// <summary>The daemons of this benchmark have no priority of their own, so the load gives way.</summary>
    private const int Niceness = 10;

    private static readonly TimeSpan Rest = TimeSpan.FromMinutes(2);

    /// <summary>D = 160 ms.</summary>
    private static readonly ClusterTiming Fastest = ClusterTiming.Fast with { DeadCount = 8 };

    public static async Task RunAsync(int runs)
    {
        await TakeoverBench.RunAsync(Fastest, runs, Victim.Follower);
        Console.WriteLine($"\nwith {Load} busy processes");
        await UnderLoadAsync(Niceness, async () =>
        {
            await RestAsync();
            await TakeoverBench.RunAsync(Fastest, runs, Victim.Follower);
        });
    }

    internal static async Task UnderLoadAsync(int niceness, Func<Task> work)
    {
        string[] arguments = ["-n", $"{niceness}", "sha256sum", "/dev/zero"];
        Process[] busy = [.. Enumerable.Range(0, Load).Select(_ => Process.Start("nice", arguments))];
        try
        {
            await work();
        }
        finally
        {
            foreach (var process in busy)
            {
                using (process)
                    process.Kill();
            }
        }
    }

    private static async Task RestAsync()
    {
        var none = CancellationToken.None;
        await using var cluster = await ClusterOfHosts.StartAsync(
            Fastest,
            ClusterConfiguration.Text(Fastest),
            _ => { },
            none
        );
        await TakeoverBench.BeHealthyAsync(cluster);
        var before = (await ClusterOfHosts.EventsAsync(cluster.Daemons[0], none)).Count;
        await Task.Delay(Rest);
        await TakeoverBench.BeHealthyAsync(cluster);
        var events = (await ClusterOfHosts.EventsAsync(cluster.Daemons[0], none)).Skip(before).ToArray();
        Console.WriteLine(
            $"in {Rest.TotalSeconds} s without a fault: {events.Count(e => e.Event == "node.down")} "
                + "nodes declared dead, "
                + $"{events.Count(e => e.Event == "resource.stopped")} resources stopped"
        );
    }
}
