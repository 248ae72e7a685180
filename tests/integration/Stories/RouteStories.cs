using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>An address that clients reach through a router: BIRD announces it while it is on <c>lo</c>. The router is
/// the witness as well.</summary>
[Timed]
public sealed class RouteStories
{
    private const string Address = "10.99.0.1";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <param name="isFrozen">Only the owner's drcm stands still. BIRD runs, so the kernel has to remove the
    /// address.</param>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task OwnerLost_AddressOverBgp_RouterSendsToTheNextNode(bool isFrozen)
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        Assert.SkipUnless(BirdProgram.IsInstalled, BirdProgram.WhyUnavailable);
        await using var cluster = await ClusterOfHosts.StartAsync(ClusterTiming.Story, Configuration, _ => { }, Test);
        TestHost[] nodes = [.. cluster.Network.Hosts.SkipLast(1)];
        var router = cluster.Network.Hosts[^1];
        await BirdProgram.LearnAsync(router, nodes, Test);
        foreach (var node in nodes)
            await BirdProgram.AnnounceAsync(node, router, Test);
        await UntilRoutedAsync(nodes[0]);

        var lost = cluster.Network.Now;
        cluster.Daemons[0].ExpectEnd();
        if (isFrozen)
            await nodes[0].RunAsync(["pkill", "-STOP", "-x", "drcmd"], Test);
        else
            await nodes[0].PowerOffAsync(Test);
        await UntilRoutedAsync(nodes[1]);
        Assert.True(await router.IsAnsweredByAsync(IPAddress.Parse(Address), TimeSpan.FromSeconds(10)));
        var silence = cluster.Network.Now - lost;
        TestContext.Current.TestOutputHelper?.WriteLine($"answered again after {silence.TotalMilliseconds:0} ms");

        Task UntilRoutedAsync(TestHost to) =>
            cluster.UntilAsync(
                $"the route leads to {to.Name}",
                async ct => (await RouteAsync(ct)).Contains($"via {to.Address} ", StringComparison.Ordinal),
                Test
            );

        async Task<string> RouteAsync(CancellationToken ct) =>
            (await router.RunAsync(["ip", "route", "show", Address], ct)).Output;
    }

    /// <summary>The kernel gate does not cover <c>lo</c>, so an address there has a lifetime, which has to be
    /// renewed.</summary>
    [Fact]
    public async Task AddressOnLo_LongerThanItsLifetime_Stays()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var cluster = await ClusterOfHosts.StartAsync(ClusterTiming.Story, Configuration, _ => { }, Test);
        await cluster.UntilAllAsync("the address is on node1", ClusterOfHosts.IsAtHome, Test);

        var end = cluster.Network.Now + TimeSpan.FromSeconds(1 + await LifetimeAsync());
        while (cluster.Network.Now < end)
            await LifetimeAsync();

        async Task<int> LifetimeAsync()
        {
            string[] show = ["ip", "-o", "address", "show", "dev", "lo", "to", Address];
            var shown = (await cluster.Network.Hosts[0].RunAsync(show, Test)).Output;
            Assert.Contains(" valid_lft ", shown, StringComparison.Ordinal);
            return int.Parse(shown.Split(" valid_lft ")[1].Split("sec")[0], CultureInfo.InvariantCulture);
        }
    }

    private static string Configuration =>
        $"""
            [CM_SERVER]
            http_port = 0
            keep_alive_interval_ms = {ClusterTiming.Story.IntervalMs}
            dead_node_count = {ClusterTiming.Story.DeadCount}
            election_timeout_ms = {ClusterTiming.Story.ElectionMs}
            [CM_IPADDRS]
            web, {Address}, 32, lo, /etc/drcm/resources/ipv4addr.sh
            {Node(1, "node_floating_ip_addrs = web")}
            {Node(2, "node_backup_floating_ip_addrs = node1:web")}
            {Node(3, "witness = 1")}
            """;

    private static string Node(int number, string lists) =>
        $"""
            [CM_NODE]
            nodename = node{number}
            hostname = node{number}
            keep_alive_ip = 10.88.0.{10 + number}
            {lists}
            """;
}
