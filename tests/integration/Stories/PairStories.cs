using Drcm.Chaos.Pairs;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>Two nodes with two addresses each.</summary>
[Timed]
public sealed class PairStories
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task KeepAliveLinkCut_TheOtherAddressServes_NothingMovesAndTheDeadPathIsNamed()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Story,
            Text(ClusterTiming.Story),
            _ => { },
            Test,
            hosts: 2,
            isPair: true
        );
        var before = await cluster.UntilAllAsync("everything runs at home", ClusterOfHosts.IsAtHome, Test);
        await cluster.Network.DropAsync(
            [(PairEnd.KeepAlive1, PairEnd.KeepAlive2), (PairEnd.KeepAlive2, PairEnd.KeepAlive1)],
            Test
        );
        foreach (var daemon in cluster.Daemons)
        {
            // On a busy machine, the other path may seem dead for a moment.
            var status = await cluster.UntilAsync(
                daemon,
                "only the dead path is seen as dead",
                s => s.Nodes.Any(n => n.Paths is [{ IsAlive: false }, { IsAlive: true }]),
                Test
            );
            var other = Assert.Single(status.Nodes, n => !n.Paths.IsEmpty);
            Assert.Equal(TestNetwork.KeepAliveAddress(daemon.Host.Number), other.Paths[0].From);
        }

        // The log also uses the other address.
        var answer = await cluster.Daemons[0].Control.CommandAsync(new MaintenanceOnRequest(), Test);
        Assert.Equal(CommandOutcome.Committed, answer.Outcome);
        await cluster.NothingHasMovedAsync(ClusterOfHosts.Tokens(before), cluster.Daemons[1], Test);
    }

    /// <summary>The nodes still receive each other's keep-alives through the gateway, so neither takes the other's
    /// resources.</summary>
    [Fact]
    public async Task CutFromEachOther_BothReachTheGateway_NobodyOwnsTwice()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        Assert.Equal(TimeSpan.Zero, await PairCheck.OverlapAsync(Test));
    }

    private static string Text(ClusterTiming timing) =>
        $"""
            [CM_SERVER]
            http_port = 0
            keep_alive_interval_ms = {timing.IntervalMs}
            dead_node_count = {timing.DeadCount}
            election_timeout_ms = {timing.ElectionMs}
            [CM_IPADDRS]
            front, {TestNetwork.FloatingAddress(1)}, 24, eth0, /etc/drcm/resources/ipv4addr.sh
            [CM_NODE]
            nodename = node1
            hostname = node1
            keep_alive_ip = {TestNetwork.KeepAliveAddress(1)}, 10.88.0.11
            node_floating_ip_addrs = front
            [CM_NODE]
            nodename = node2
            hostname = node2
            keep_alive_ip = {TestNetwork.KeepAliveAddress(2)}, 10.88.0.12
            node_backup_floating_ip_addrs = node1:front
            """;
}
