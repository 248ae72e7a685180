using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Node.Host.Network;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>The interface with a floating address gets another name, as by a late udev rule. The keep-alives use
/// another network.</summary>
[Calm]
public sealed class RenamedInterfaceStories
{
    private static readonly IPAddress Web = TestNetwork.FloatingAddress(1);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>The host also has the address as its own on the loopback interface, and that one stays.</summary>
    [Fact]
    public Task InterfaceOfTheOwner_Renamed_AddressIsRemovedThereAndTheNextNodeServes() =>
        RenameAsync(isDaemonKilled: false, "lo");

    [Timed]
    [Fact]
    public Task InterfaceOfTheOwner_RenamedAndTheDaemonIsKilled_TheGuardRemovesTheAddress() =>
        RenameAsync(isDaemonKilled: true);

    private static async Task RenameAsync(bool isDaemonKilled, params string[] own)
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        var timing = isDaemonKilled ? ClusterTiming.Story : ClusterTiming.Calm;
        await using var cluster = await ClusterOfHosts.StartAsync(
            timing,
            Configuration(timing),
            _ => { },
            Test,
            hosts: 3,
            isPair: true
        );
        await cluster.UntilAtHomeAsync(Test);
        var owner = cluster.Daemons[0];
        using var asker = cluster.Network.Client.Ask(Web);
        await cluster.WithinTimeoutAsync(
            "node1 answers",
            ct => asker.FirstAsync(h => h == "node1", TimeSpan.Zero, ct),
            Test
        );

        await RunAsync(
            owner,
            $"for i in {string.Join(' ', own)}; do ip addr add {Web}/32 dev $i; done; ip link set eth0 down; "
                + "ip link set eth0 name lan0; ip link set lan0 up"
        );
        if (isDaemonKilled)
            await owner.KillAsync(Test);
        var renamedAt = cluster.Network.Now;

        await cluster.WithinTimeoutAsync(
            "node2 answers",
            ct => asker.FirstAsync(h => h == "node2", renamedAt, ct),
            Test
        );
        Assert.Equal(
            own,
            owner.Host.Within(NetlinkAddresses.List).Where(a => a.Address.Equals(Web)).Select(a => a.Interface)
        );

        await RunAsync(owner, "ip link set lan0 down; ip link set lan0 name eth0; ip link set eth0 up");
        await cluster.RepairAsync(Test);
    }

    private static async Task RunAsync(HostDaemon daemon, string text) =>
        Assert.Equal(0, (await daemon.Host.RunAsync(["bash", "-euc", text], Test)).ExitCode);

    private static string Configuration(ClusterTiming timing) =>
        $"""
            [CM_SERVER]
            http_port = 0
            {timing.Lines}
            [CM_IPADDRS]
            web, {Web}, 24, eth0, /etc/drcm/resources/ipv4addr.sh
            {Node(1, "node_floating_ip_addrs = web")}
            {Node(2, "node_backup_floating_ip_addrs = node1:web")}
            {Node(3, "witness = 1")}
            """;

    private static string Node(int number, string lists) =>
        $"[CM_NODE]\nnodename = node{number}\nhostname = node{number}\n"
        + $"keep_alive_ip = {TestNetwork.KeepAliveAddress(number)}\n{lists}\n";
}
