using System.Diagnostics;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Bench;

/// <summary>Measures a cluster of real daemons with ten addresses on each node: its first start, its cost at rest, a
/// changed configuration, a new leader, and the loss of every third node at once.</summary>
internal static class ScaleBench
{
    public const int NodesDefault = 100;

    /// <summary>For daemons that share few processors: all times are five times as long.</summary>
    public static readonly ClusterTiming Slow = new(500, 15, 3750);

    private const int Addresses = 10;
    private const int StartsAtOnce = 10;

    /// <summary>All daemons have made their first checks of each other by then.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(10);

    public static async Task RunAsync(int nodes, ClusterTiming timing)
    {
        await using var ring = await RingCluster.CreateAsync(nodes, Addresses, timing);
        Console.WriteLine($"{nodes} nodes, {nodes * Addresses} addresses");
        await MeasureAsync($"first start, {StartsAtOnce} at a time, until everything runs at home", () =>
            ring.BeginAsync(StartsAtOnce)
        );
        await Task.Delay(WarmUp);
        await RestAsync(ring, await ring.SettleAsync());
        await MeasureAsync("another address in cm.cfg, until it runs", () => ApplyAsync(ring, timing));
        await ReplaceLeaderAsync(ring);
        var deaths = await DeathsAsync(ring);
        HostDaemon[] lost = [.. ring.Daemons.Where(d => d.Host.Number % 3 == 0)];
        await MeasureAsync($"{lost.Length} hosts lose their power, until everything runs", () => LoseAsync(ring, lost));
        var others = await DeathsAsync(ring) - lost.Length;
        Console.WriteLine(
            $"living nodes that were declared dead: {deaths} before that loss, {others - deaths} during it"
        );
    }

    private static async Task MeasureAsync(string what, Func<Task> work)
    {
        var began = Stopwatch.GetTimestamp();
        await work();
        Console.WriteLine($"{what, -54}{Stopwatch.GetElapsedTime(began).TotalSeconds, 7:0.00} s");
    }

    private static async Task RestAsync(RingCluster ring, ClusterStatus status)
    {
        var costs = await ProcessCost.EachSecondAsync([.. ring.Daemons.Select(d => d.ProcessId)], Rest);
        var roles = ring
            .Daemons.Zip(costs)
            .GroupBy(d =>
                d.First.Name == status.Cluster.Leader ? "leader"
                : status.Nodes.First(n => n.Name == d.First.Name).IsVoter ? "voter"
                : "other node"
            );
        foreach (var role in roles)
        {
            Console.WriteLine(
                $"at rest, {role.Key, -45}{role.Average(d => d.Second.Seconds) * 100, 7:0.00} % of a core, "
                    + $"{role.Average(d => ProcessCost.MiB(d.First.ProcessId, "Rss")):0} MiB resident"
            );
        }
    }

    private static async Task ApplyAsync(RingCluster ring, ClusterTiming timing)
    {
        var (nodes, first) = (ring.Daemons.Length, ring.Daemons[0]);
        var text = RingConfiguration.Text(nodes, Addresses, timing, further: 1);
        await first.Control.CommandAsync(new ConfigApplyRequest(text), CancellationToken.None);
        await ring.UntilAsync(first, s => s.Slots.Length > nodes * Addresses && ClusterOfHosts.IsAtHome(s));
    }

    private static async Task ReplaceLeaderAsync(RingCluster ring)
    {
        await Task.Delay(Rest);
        var leader = ring.Hosts.DaemonOf((await ring.SettleAsync()).Cluster.Leader!);
        await MeasureAsync("the leader's daemon is killed, until another one leads", async () =>
        {
            await leader.KillAsync(CancellationToken.None);
            await ring.UntilAsync(
                ring.Daemons.First(d => d != leader),
                s => s.Cluster.Leader is { } next && next != leader.Name,
                leader
            );
        });
        await ring.SettleAsync();
        await Task.Delay(Rest);
        await ring.SettleAsync();
    }

    private static async Task LoseAsync(RingCluster ring, HostDaemon[] lost)
    {
        await Task.WhenAll(lost.Select(d => d.PowerOffAsync(CancellationToken.None)));
        await ring.UntilAsync(ring.Daemons[0], s =>
            s.Slots.All(r => r.Phase == SlotPhase.Started && !lost.Any(d => d.Name == r.Owner))
        );
    }

    private static async Task<int> DeathsAsync(RingCluster ring) =>
        (await ClusterOfHosts.EventsAsync(ring.Daemons[0], CancellationToken.None)).Count(e => e.Event == "node.down");
}
