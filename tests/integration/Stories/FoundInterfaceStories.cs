using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>Addresses whose rows have no netmask and no interface.</summary>
[Calm]
public sealed class FoundInterfaceStories
{
    private static readonly IPAddress Web = TestNetwork.FloatingAddress(1);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Timed]
    [Fact]
    public async Task Address_OwnersDaemonIsKilledAndReturns_IsInTheNetworkOfOneHostAtATime()
    {
        await using var cluster = await StartAsync($"web, {Web}, nodes=all", ClusterTiming.Story);
        await cluster.UntilAtHomeAsync(Test);
        var (home, backup) = (cluster.Daemons[0], cluster.Daemons[1]);
        using var observer = cluster.Observe();
        using var asker = cluster.Network.Client.Ask(Web);
        await AnswersAsync("node1", TimeSpan.Zero);
        Assert.Contains($" {Web}/24 ", await AddressesAsync(home, "eth0"), StringComparison.Ordinal);

        await home.KillAsync(Test);
        await AnswersAsync("node2", TimeSpan.Zero);
        Assert.DoesNotContain($" {Web}/", await AddressesAsync(home, "eth0"), StringComparison.Ordinal);

        var returned = cluster.Network.Now;
        await home.StartAsync(Test);
        await AnswersAsync("node1", returned);
        Assert.DoesNotContain($" {Web}/", await AddressesAsync(backup, "eth0"), StringComparison.Ordinal);
        Assert.Equal(0, observer.DoubleSamples);

        Task AnswersAsync(string host, TimeSpan after) =>
            cluster.WithinTimeoutAsync($"{host} answers", ct => asker.FirstAsync(h => h == host, after, ct), Test);
    }

    [Fact]
    public async Task Address_OnlyABackupNodeIsInItsNetwork_RunsThereAndTheStatusSaysWhy()
    {
        await using var cluster = await StartAsync("web, 10.99.0.50, nodes=all");
        var third = cluster.Daemons[2];

        await ClusterOfHosts.RunSiteAsync(third.Host, "ip address add 10.99.0.3/25 dev eth0", Test);

        await cluster.UntilAllAsync("node3 runs it, and node1 is known to lack the network", IsExplained, Test);
        Assert.Contains(" 10.99.0.50/25 ", await AddressesAsync(third, "eth0"), StringComparison.Ordinal);

        static bool IsExplained(ClusterStatus status) =>
            status.Slots is [{ IsRunning: true, Owner: "node3" }]
            && status.Links.Any(l => l.Problem == "node1 has no address in the network of 10.99.0.50");
    }

    [Timed]
    [Fact]
    public async Task SeveralAddresses_OwnersDaemonIsKilled_GuardRemovesOneAndTheBackupTakesTheOther()
    {
        await using var cluster = await StartAsync("web, '10.98.0.50|10.99.0.50', nodes=all", ClusterTiming.Story);
        var (home, backup) = (cluster.Daemons[0], cluster.Daemons[1]);
        await ClusterOfHosts.RunSiteAsync(home.Host, "ip address add 10.99.0.1/24 dev eth0", Test);
        await cluster.UntilAllAsync("node1 runs it", s => s.Slots is [{ IsRunning: true, Owner: "node1" }], Test);
        await ClusterOfHosts.RunSiteAsync(backup.Host, "ip address add 10.98.0.2/25 dev eth0", Test);
        Assert.Contains(" 10.99.0.50/24 ", await AddressesAsync(home, "eth0"), StringComparison.Ordinal);

        await home.KillAsync(Test);

        await cluster.WithinTimeoutAsync("node2 has the address of its network", UntilTakenAsync, Test);
        Assert.DoesNotContain(".0.50/", await AddressesAsync(home, "eth0"), StringComparison.Ordinal);
        Assert.DoesNotContain(" 10.99.0.50/", await AddressesAsync(backup, "eth0"), StringComparison.Ordinal);

        async Task<bool> UntilTakenAsync(CancellationToken cancellationToken)
        {
            string[] show = ["ip", "address", "show", "to", "10.98.0.50"];
            while ((await backup.Host.RunAsync(show, cancellationToken)).Output.Length == 0) { }
            return true;
        }
    }

    [Theory]
    [InlineData("lo")]
    [InlineData("own0")]
    public async Task Address_HostsHaveItAsTheirOwnElsewhere_StaysThereThroughAMove(string device)
    {
        await using var cluster = await StartAsync($"web, {Web}, nodes=all");
        await cluster.UntilAtHomeAsync(Test);
        var (home, backup) = (cluster.Daemons[0], cluster.Daemons[1]);
        foreach (var daemon in cluster.Daemons)
        {
            await ClusterOfHosts.RunSiteAsync(
                daemon.Host,
                $"ip link add own0 up type bridge; ip address add {Web}/32 dev {device}",
                Test
            );
        }

        var standby = new NodeStandbyRequest(home.Name);
        await home.Control.CommandAsync(standby, Test);

        await cluster.UntilAllAsync("node2 runs it", s => s.Slots is [{ IsRunning: true, Owner: "node2" }], Test);
        Assert.DoesNotContain($" {Web}/", await AddressesAsync(home, "eth0"), StringComparison.Ordinal);
        Assert.Contains($" {Web}/24 ", await AddressesAsync(backup, "eth0"), StringComparison.Ordinal);
        foreach (var daemon in cluster.Daemons)
            Assert.Contains($" {Web}/32 ", await AddressesAsync(daemon, device), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Address_OwnerLosesItsOwnAddressInThatNetwork_IsRemovedWhenItMoves()
    {
        await using var cluster = await StartAsync("web, 10.99.0.50, nodes=all");
        var (home, backup) = (cluster.Daemons[0], cluster.Daemons[1]);
        await ClusterOfHosts.RunSiteAsync(home.Host, "ip address add 10.99.0.1/24 dev eth0", Test);
        await cluster.UntilAllAsync("node1 runs it", s => s.Slots is [{ IsRunning: true, Owner: "node1" }], Test);
        await ClusterOfHosts.RunSiteAsync(backup.Host, "ip address add 10.99.0.2/24 dev eth0", Test);

        await ClusterOfHosts.RunSiteAsync(home.Host, "ip address del 10.99.0.1/24 dev eth0", Test);

        await cluster.UntilAllAsync("node2 runs it", s => s.Slots is [{ IsRunning: true, Owner: "node2" }], Test);
        Assert.DoesNotContain(" 10.99.0.50/", await AddressesAsync(home, "eth0"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("web, 10.99.0.50, nodes=node1", false)]
    [InlineData("web, 10.99.0.50, 24, eth0, nodes=node1", false)]
    [InlineData("web, 10.99.0.50, 24, eth0, nodes=node1", true)]
    public async Task Address_OwnersOwnAddressIsAddedAfterIt_ConnectionsComeFromTheOwnOne(string row, bool isDaemonAway)
    {
        await using var cluster = await StartAsync(row);
        var home = cluster.Daemons[0];
        await ClusterOfHosts.RunSiteAsync(home.Host, "ip address add 10.99.0.1/24 dev eth0", Test);
        await cluster.UntilAllAsync("node1 runs it", s => s.Slots is [{ IsRunning: true }], Test);

        if (isDaemonAway)
            await home.KillAsync(Test);
        await ClusterOfHosts.RunSiteAsync(
            home.Host,
            "ip address del 10.99.0.1/24 dev eth0 && ip address add 10.99.0.1/24 dev eth0",
            Test
        );
        if (isDaemonAway)
            await home.StartAsync(Test);

        await cluster.WithinTimeoutAsync("the floating address is the second one", UntilSecondAsync, Test);
        var route = await home.Host.RunAsync(["ip", "route", "get", "10.99.0.2"], Test);
        Assert.Contains(" src 10.99.0.1 ", route.Output, StringComparison.Ordinal);

        async Task<bool> UntilSecondAsync(CancellationToken cancellationToken)
        {
            string[] second = ["ip", "address", "show", "secondary", "to", "10.99.0.50"];
            while ((await home.Host.RunAsync(second, cancellationToken)).Output.Length == 0) { }
            return true;
        }
    }

    private static async Task<string> AddressesAsync(HostDaemon on, string device) =>
        (await on.Host.RunAsync(["ip", "-o", "address", "show", "dev", device], Test)).Output;

    private static Task<ClusterOfHosts> StartAsync(string row) => StartAsync(row, ClusterTiming.Calm);

    private static Task<ClusterOfHosts> StartAsync(string row, ClusterTiming timing)
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        var nodes = Enumerable
            .Range(1, ClusterConfiguration.Nodes)
            .Select(n => $"[CM_NODE]\nnodename = node{n}\nhostname = node{n}\nkeep_alive_ip = 10.88.0.{10 + n}\n");
        var text = $"[CM_SERVER]\nhttp_port = 0\n{timing.Lines}\n[CM_IPADDRS]\n{row}\n";
        return ClusterOfHosts.StartAsync(timing, text + string.Concat(nodes), _ => { }, Test);
    }
}
