using System.Diagnostics;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Bench;

/// <summary>Measures what an entry of the log costs a node that does not vote, in a small cluster and in one with many
/// resources on other nodes. The entries are those of one address that an operator stops and starts.</summary>
internal static class EventCostBench
{
    public const int Nodes = 10,
        Addresses = 10;

    private const int Voters = 5,
        Rounds = 150;

    /// <summary>All daemons have made their first checks of each other by then.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(10);

    /// <summary>Long enough for the entries of a stop or a start, and short beside a monitor's interval.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    public static async Task RunAsync(int resources, ClusterTiming timing)
    {
        var few = await MeasureAsync(Nodes * Addresses, timing);
        var many = await MeasureAsync(resources, timing);
        Console.WriteLine($"ratio {many / few:0.00}");
    }

    /// <returns>Seconds of processor time for each entry, without those that the node needs at rest.</returns>
    private static async Task<double> MeasureAsync(int resources, ClusterTiming timing)
    {
        await using var ring = await RingCluster.CreateAsync(Nodes, Addresses, timing, resources - (Nodes * Addresses));
        await ring.BeginAsync(Nodes);
        await Task.Delay(WarmUp);
        var first = (await ring.SettleAsync()).Cluster.Applied;
        int[] others = [.. ring.Daemons.Skip(Voters).Select(d => d.ProcessId)];
        var atRest = (await ProcessCost.EachSecondAsync(others, Rest)).Average(cost => cost.Seconds);
        var (began, before) = (Stopwatch.GetTimestamp(), others.Average(p => ProcessCost.Of(p).Seconds));
        for (var round = 0; round < Rounds; round++)
        {
            await SwitchAsync(ring, new ResourceStopRequest("ip:v0@node1"));
            await SwitchAsync(ring, new ResourceStartRequest("ip:v0@node1"));
        }
        var used = others.Average(p => ProcessCost.Of(p).Seconds) - before;
        used -= atRest * Stopwatch.GetElapsedTime(began).TotalSeconds;
        var entries = (await ring.SettleAsync()).Cluster.Applied - first;
        Console.WriteLine(
            $"{resources, 6} resources: {used / entries * 1e6, 5:0} µs for each of {entries} entries; "
                + $"at rest {atRest * 100:0.00} % of a core"
        );
        return used / entries;
    }

    private static async Task SwitchAsync(RingCluster ring, ControlRequest request)
    {
        await ring.Daemons[0].Control.CommandAsync(request, CancellationToken.None);
        await Task.Delay(Pause);
    }
}
