using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>Hosts whose service network fails, while their keep-alives use another one.</summary>
[Timed]
public sealed class LinkStories
{
    private static readonly IPAddress Web = TestNetwork.FloatingAddress(1);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task ServiceCable_PulledOnOneHostAndSilentOnTheNext_AddressMovesToWhereClientsReachIt()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Story,
            Configuration,
            _ => { },
            Test,
            isPair: true
        );
        await cluster.UntilAtHomeAsync(Test);
        using var asker = cluster.Network.Client.Ask(Web);
        await cluster.WithinTimeoutAsync(
            "node1 answers",
            ct => asker.FirstAsync(h => h == "node1", TimeSpan.Zero, ct),
            Test
        );

        await cluster.Daemons[0].Host.UnplugAsync(Test);
        var status = await cluster.UntilAllAsync("it runs on node2", s => IsOn(s, "node2"), Test);
        Assert.Contains(
            "eth0 of node1 has no carrier, so its floating addresses run on other nodes; "
                + "check its cable and its switch port.",
            Health.Of(status).Sentences
        );
        await cluster.WithinTimeoutAsync(
            "node2 answers",
            ct => asker.FirstAsync(h => h == "node2", TimeSpan.Zero, ct),
            Test
        );

        await cluster.Daemons[1].Host.CutLinkAsync(LinkDirection.Both, Test);
        status = await cluster.UntilAllAsync("it runs on node3", s => IsOn(s, "node3"), Test);
        Assert.Contains(status.Links, l =>
            l is { Node: "node2", Problem: "eth0 of node2 reaches none of its neighbours in link_check" }
        );
        await cluster.WithinTimeoutAsync(
            "node3 answers",
            ct => asker.FirstAsync(h => h == "node3", TimeSpan.Zero, ct),
            Test
        );

        // The address stays on the last node, because clients reach no other node either.
        await cluster.Daemons[2].Host.UnplugAsync(Test);
        status = await cluster.UntilAllAsync(
            "it is known that clients reach nobody",
            s => s.Links.Any(l => l.Node == "node3" && l.Slots.Contains("ip:web@node1")),
            Test
        );
        Assert.True(IsOn(status, "node3"));
        Assert.Equal(HealthLevel.Critical, Health.Of(status).Level);
        Assert.All(status.Nodes, n => Assert.Equal(NodeStatus.Up, n.Status));
    }

    private static bool IsOn(ClusterStatus status, string node) =>
        status.Slots.Any(s => s is { Slot: "ip:web@node1", Phase: SlotPhase.Started } && s.Owner == node);

    private static string Configuration =>
        $"""
            [CM_SERVER]
            http_port = 0
            keep_alive_interval_ms = {ClusterTiming.Story.IntervalMs}
            dead_node_count = {ClusterTiming.Story.DeadCount}
            election_timeout_ms = {ClusterTiming.Story.ElectionMs}
            link_check = {TestNetwork.GatewayAddress}
            [CM_IPADDRS]
            web, {Web}, 24, eth0, /etc/drcm/resources/ipv4addr.sh
            {Node(1, "node_floating_ip_addrs = web")}
            {Node(2, "node_backup_floating_ip_addrs = node1:web")}
            {Node(3, "node_backup_floating_ip_addrs = node1:web")}
            """;

    private static string Node(int number, string lists) =>
        $"[CM_NODE]\nnodename = node{number}\nhostname = node{number}\n"
        + $"keep_alive_ip = {TestNetwork.KeepAliveAddress(number)}\n{lists}\n";
}
