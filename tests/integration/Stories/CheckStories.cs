using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>The same program runs on every host all the time, and an address is where it works.</summary>
[Calm]
public sealed class CheckStories
{
    private const string Program = "frontend";

    private static readonly IPAddress Web = TestNetwork.FloatingAddress(1);

    private static readonly IPAddress Mail = TestNetwork.FloatingAddress(2);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Process_KilledOnOneHostAfterTheOther_AddressIsWhereItRuns()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        using var directory = new TemporaryDirectory();
        File.CreateSymbolicLink(directory[Program], "/bin/sleep");
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Calm,
            Configuration,
            _ => { },
            Test,
            isPair: true
        );
        var programs = new List<HostProcess>();
        foreach (var daemon in cluster.Daemons)
            programs.Add(await RunAsync(daemon));
        await cluster.UntilAllAsync(
            "the program is good everywhere",
            s => s.Unfit.IsEmpty && IsOn(s, Web1, "node1") && IsOn(s, Mail1, "node2"),
            Test
        );
        using var asker = cluster.Network.Client.Ask(Web);
        await cluster.WithinTimeoutAsync(
            "node1 answers",
            ct => asker.FirstAsync(h => h == "node1", TimeSpan.Zero, ct),
            Test
        );

        programs[0].Kill(9);
        var status = await cluster.UntilAllAsync("the address is on node2", s => IsOn(s, Web1, "node2"), Test);
        Assert.Contains(Health.Of(status).Sentences, s =>
            s.StartsWith("check:frontend is bad on node1: no process frontend runs.", StringComparison.Ordinal)
        );
        Assert.True(IsOn(status, Mail1, "node2"));
        await cluster.WithinTimeoutAsync(
            "node2 answers",
            ct => asker.FirstAsync(h => h == "node2", TimeSpan.Zero, ct),
            Test
        );

        // No node is better than node3 when all have lost it: nothing moves any more.
        programs[1].Kill(9);
        await cluster.UntilAllAsync(
            "both addresses are on node3",
            s => IsOn(s, Web1, "node3") && IsOn(s, Mail1, "node3"),
            Test
        );
        programs[2].Kill(9);
        status = await cluster.UntilAllAsync(
            "it is known that nobody is better",
            s => s.Unfit.Any(u => u.Node == "node3" && u.Slots.Contains(Web1)),
            Test
        );
        Assert.Equal(HealthLevel.Critical, Health.Of(status).Level);

        await RunAsync(cluster.Daemons[0]);
        await cluster.UntilAllAsync(
            "one address is at home, and the other stays with its last node",
            s => IsOn(s, Web1, "node1"),
            Test
        );

        Task<HostProcess> RunAsync(HostDaemon daemon) => daemon.Host.StartAsync([directory[Program], "infinity"], Test);
    }

    [Fact]
    public async Task Tcp_ConnectionThatReachesItself_IsBad()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var network = await TestNetwork.CreateAsync(1, Test);
        using var probe = new TcpProbe("127.0.0.1:46000");
        // The only port that the kernel can give to a client is the one that is asked.
        var set = await network
            .Hosts[0]
            .RunAsync(["sh", "-c", "echo 46000 46000 >/proc/sys/net/ipv4/ip_local_port_range"], Test);
        Assert.Equal(0, set.ExitCode);
        var look = await network.Hosts[0].Within(() => probe.CheckAsync(Test).AsTask());
        Assert.Equal("127.0.0.1:46000: nobody listens", look.Why);
    }

    private const string Web1 = "ip:web@node1";

    private const string Mail1 = "ip:mail@node2";

    private static bool IsOn(ClusterStatus status, string slot, string node) =>
        status.Slots.Any(s => s.Slot == slot && s.Phase == SlotPhase.Started && s.Owner == node);

    private static string Configuration =>
        $"""
            [CM_SERVER]
            http_port = 0
            keep_alive_interval_ms = {ClusterTiming.Calm.IntervalMs}
            dead_node_count = {ClusterTiming.Calm.DeadCount}
            election_timeout_ms = {ClusterTiming.Calm.ElectionMs}
            [CM_CHECKS]
            frontend, process {Program}, check_interval=0.2
            [CM_OPTIONS]
            ip:web, with=check:frontend
            ip:mail, with=check:frontend
            [CM_IPADDRS]
            web, {Web}, 24, eth0, /etc/drcm/resources/ipv4addr.sh
            mail, {Mail}, 24, eth0, /etc/drcm/resources/ipv4addr.sh
            {Node(1, "node_floating_ip_addrs = web")}
            {Node(2, "node_floating_ip_addrs = mail\nnode_backup_floating_ip_addrs = node1:web")}
            {Node(3, "node_backup_floating_ip_addrs = node1:web, node2:mail")}
            """;

    private static string Node(int number, string lists) =>
        $"[CM_NODE]\nnodename = node{number}\nhostname = node{number}\n"
        + $"keep_alive_ip = {TestNetwork.KeepAliveAddress(number)}\n{lists}\n";
}
