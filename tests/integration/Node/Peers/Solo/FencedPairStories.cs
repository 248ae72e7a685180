using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Peers.Solo;

/// <summary>Two nodes with <c>arbitration_ip = none</c>: each can switch the other host off, at a power switch that the
/// test controls.</summary>
[Timed]
public sealed class FencedPairStories : IDisposable
{
    /// <summary>A fence agent for the simulated power switch. It fails if the plug is not off within half a
    /// minute.</summary>
    private const string Agent = """
        #!/bin/sh
        while read -r line; do
            case $line in
                action=*) action=${line#action=} ;;
                board=*) board=${line#board=} ;;
                plug=*) plug=${line#plug=} ;;
            esac
        done
        case $action in
            off) touch "$board/$plug.wanted"
                for _ in $(seq 300); do test -e "$board/$plug.off" && exit 0; sleep 0.1; done
                exit 1 ;;
            status) test ! -e "$board/$plug.off" || exit 2 ;;
        esac
        """;

    /// <summary>The same device, described as one that leaves the host running.</summary>
    private const string StorageAgent = """
        #!/bin/sh
        if [ "$1" = -o ]; then
            printf %s '<resource-agent name="fence_plug" shortdesc="Of a test"><actions>' \
                '<action name="on" on_target="1" automatic="1"/><action name="off"/><action name="status"/>'
            echo '</actions></resource-agent>'
            exit
        fi

        """;

    private readonly TemporaryDirectory _board = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _board.Dispose();

    [Fact]
    public async Task CutFromEachOther_OneSwitchesTheOtherOff_AndHasEverythingUntilThatIsBack()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Story,
            Text(ClusterTiming.Story),
            host => Prepare(host, Agent),
            Test,
            hosts: 2,
            isPair: true
        );
        await cluster.UntilAllAsync("everything runs at home", ClusterOfHosts.IsAtHome, Test);

        using var observer = cluster.Observe();

        // If the router forwarded their datagrams, the nodes would still reach each other.
        await cluster.Network.SetGatewayAsync(isOn: false, Test);
        await cluster.Network.DropAsync(
            [.. PairEnds(PairEnd.KeepAlive1, PairEnd.KeepAlive2), .. PairEnds(PairEnd.Service1, PairEnd.Service2)],
            Test
        );
        var off = await SwitchOffAsync(cluster);
        var survivor = cluster.Daemons.Single(d => d != off);

        await cluster.UntilAsync(
            survivor,
            "it has everything",
            s => s.Cluster.Pair is { IsAlone: true } && ClusterOfHosts.IsWithout(s, off.Name),
            Test
        );
        await cluster.Network.HealAsync(Test);
        File.Delete(Path.Combine(_board.Root, $"{off.Name}.off"));
        await off.Host.PowerOnAsync(Test);

        // Before its daemon starts, the host answers for longer than a lease lasts.
        await Task.Delay(ClusterTiming.Story.DeadAfter, Test);
        await off.StartAsync(Test);
        await cluster.UntilAllAsync("everything runs at home again", ClusterOfHosts.IsAtHome, Test);
        Assert.Equal(0, observer.DoubleSamples);
        Assert.Empty(Directory.GetFiles(_board.Root));
        Assert.Contains(await ClusterOfHosts.EventsAsync(survivor, Test), e =>
            e.Event == "quorum.solo_entered" && e.Reason.Contains("fence_plug", StringComparison.Ordinal)
        );
    }

    /// <summary>If an agent only cut the other node off its storage, that node would keep its addresses. So the agent
    /// does not run, and every node reports why.</summary>
    [Fact]
    public async Task CutFromEachOther_AgentThatLeavesTheHostRunning_NobodyGoesOnAlone()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        // With equal delays, node2 would wait another 10 s before its first attempt.
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Story,
            Text(ClusterTiming.Story).Replace("plug=node1", "plug=node1, delay=1", StringComparison.Ordinal),
            host => Prepare(host, StorageAgent + Agent),
            Test,
            hosts: 2,
            isPair: true
        );
        await cluster.UntilAllAsync("everything runs at home", ClusterOfHosts.IsAtHome, Test);
        using var observer = cluster.Observe();

        await cluster.Network.SetGatewayAsync(isOn: false, Test);
        await cluster.Network.DropAsync(
            [.. PairEnds(PairEnd.KeepAlive1, PairEnd.KeepAlive2), .. PairEnds(PairEnd.Service1, PairEnd.Service2)],
            Test
        );

        await cluster.UntilAllAsync(
            "both say why they do not fence",
            s =>
                s.Fencing.Any(f =>
                    f.Failed is { Attempts: >= 2 } failed
                    && failed.Why.Contains("its host still runs", StringComparison.Ordinal)
                ) && s.Cluster is { LeaseRemainingMs: <= 0, Pair.IsAlone: false },
            Test
        );
        Assert.Empty(Directory.GetFiles(_board.Root));
        Assert.Equal(0, observer.DoubleSamples);
    }

    /// <summary>Simulates the power switch: the first host that is to be switched off loses its power.</summary>
    private async Task<HostDaemon> SwitchOffAsync(ClusterOfHosts cluster)
    {
        string Wanted(HostDaemon daemon) => Path.Combine(_board.Root, $"{daemon.Name}.wanted");
        await cluster.UntilAsync(
            "one is to be switched off",
            () => cluster.Daemons.Any(d => File.Exists(Wanted(d))),
            Test
        );
        var off = cluster.Daemons.First(d => File.Exists(Wanted(d)));
        await off.PowerOffAsync(Test);
        File.Move(Wanted(off), Path.Combine(_board.Root, $"{off.Name}.off"));
        return off;
    }

    private static void Prepare(TestHost host, string text) =>
        ProgramFile.Write(Path.Combine(host.ConfigurationDirectory, "fence_plug"), text);

    private static (PairEnd, PairEnd)[] PairEnds(PairEnd a, PairEnd b) => [(a, b), (b, a)];

    private string Text(ClusterTiming timing) =>
        $"""
            [CM_SERVER]
            http_port = 0
            keep_alive_interval_ms = {timing.IntervalMs}
            dead_node_count = {timing.DeadCount}
            election_timeout_ms = {timing.ElectionMs}
            arbitration_ip = none
            [CM_IPADDRS]
            front, {TestNetwork.FloatingAddress(1)}, 24, eth0, /etc/drcm/resources/ipv4addr.sh
            back, {TestNetwork.FloatingAddress(2)}, 24, eth0, /etc/drcm/resources/ipv4addr.sh
            [CM_NODE]
            nodename = node1
            hostname = node1
            keep_alive_ip = {TestNetwork.KeepAliveAddress(1)}, 10.88.0.11
            fence = /etc/drcm/fence_plug, board={_board.Root}, plug=node1
            node_floating_ip_addrs = front
            node_backup_floating_ip_addrs = node2:back
            [CM_NODE]
            nodename = node2
            hostname = node2
            keep_alive_ip = {TestNetwork.KeepAliveAddress(2)}, 10.88.0.12
            fence = /etc/drcm/fence_plug, board={_board.Root}, plug=node2
            node_floating_ip_addrs = back
            node_backup_floating_ip_addrs = node1:front
            """;
}
