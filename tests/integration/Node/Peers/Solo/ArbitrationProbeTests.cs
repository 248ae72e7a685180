using Drcm.Node.Host.Clock;
using Drcm.Node.Peers.Solo;
using Drcm.StateMachine.Leases.Solo;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Peers.Solo;

[Calm]
public sealed class ArbitrationProbeTests
{
    private static readonly IPAddress Gateway = IPAddress.Parse("10.88.0.1");

    /// <summary>Time limit for questions that not everybody answers. The probe discards a sample that goes out
    /// after a quarter of it, and a busy machine can stall a thread for a second.</summary>
    private static readonly TimeSpan Short = TimeSpan.FromSeconds(12);

    /// <summary>Time limit for questions that are answered, long enough for a busy machine.</summary>
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(30);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Ask_GatewayAndPeerInTurnThereFilteredAndGone_WhoIsThereAnswers()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var network = await TestNetwork.CreateAsync(2, Test);
        var (here, peer) = (network.Hosts[0], network.Hosts[1]);
        using var probe = new ArbitrationProbe();
        await network.Client.RunAsync(["ip", "address", "add", $"{Gateway}/24", "dev", "eth0"], Test);
        IPAddress[] both = [peer.Address, IPAddress.Parse("fd88::12")];

        SampleAnswer Ask(IPAddress[] arbitrators, IPAddress[] cluster, TimeSpan? limit = null) =>
            here.Within(() =>
                probe.Ask(
                    new SampleQuestion([.. arbitrators], [.. both], MonotonicClock.Now, limit ?? Long)
                    {
                        Cluster = [.. cluster],
                    },
                    Test
                )
            );

        SampleAnswer Ask6() =>
            here.Within(() => probe.Ask(new SampleQuestion([Gateway], [both[1]], MonotonicClock.Now, Long), Test));

        Assert.Equal(new SampleAnswer(true, true, true), Ask([Gateway], []));
        Assert.Equal(new SampleAnswer(false, true, false), Ask([], [], Short));
        await here.RunAsync(["ip", "route", "add", "default", "via", $"{Gateway}"], Test);
        Assert.Equal(new SampleAnswer(true, true, true), Ask([], []));
        Assert.Equal(new SampleAnswer(false, true, false), Ask([], [Gateway], Short));

        // A neighbour that filters echo requests must not look dead.
        Assert.Equal(
            "",
            (
                await peer.RunAsync(
                    [
                        "nft",
                        "table inet deaf { chain in { type filter hook input priority 0; icmp type echo-request drop; "
                            + "icmpv6 type echo-request drop; }; }",
                    ],
                    Test
                )
            ).Output
        );
        Assert.Equal(new SampleAnswer(true, true, true), Ask([], []));

        Assert.Equal(new SampleAnswer(true, true, true), Ask6());

        await peer.PowerOffAsync(Test);
        Assert.Equal(new SampleAnswer(true, false, false), Ask([], [], Short));
        await here.RunAsync(["ip", "route", "del", "default"], Test);
        Assert.Equal(default, Ask([], [], Short));
    }

    /// <summary>Keep-alives use only a direct cable, which is unplugged. The router answers for every address to which
    /// it forwards.</summary>
    [Fact]
    public async Task Ask_PeerKnownByAnAddressOfTheCable_AnswersOnTheWayToTheGateway()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var network = await TestNetwork.CreateAsync(2, Test);
        var (here, peer) = (network.Hosts[0], network.Hosts[1]);
        using var probe = new ArbitrationProbe();
        await network.Client.RunAsync(["ip", "address", "add", $"{Gateway}/24", "dev", "eth0"], Test);
        await network.Client.RunAsync(
            ["sysctl", "-qw", "net.ipv4.conf.all.proxy_arp=1", "net.ipv4.ip_forward=1"],
            Test
        );
        await network.Client.RunAsync(["ip", "route", "add", "default", "dev", "lo"], Test);
        var cable = IPAddress.Parse("10.99.0.12");
        await peer.RunAsync(["ip", "address", "add", $"{cable}/32", "dev", "lo"], Test);
        var floating = TestNetwork.FloatingAddress(7);

        SampleAnswer Ask(TimeSpan limit) =>
            here.Within(() =>
                probe.Ask(new SampleQuestion([Gateway], [cable], MonotonicClock.Now, limit) { Held = [floating] }, Test)
            );

        Assert.Equal(new SampleAnswer(true, true, true), Ask(Long));

        // The peer now answers only for addresses of the interface that is asked. The floating address there still
        // shows that the peer is alive, but proves nothing for later.
        await peer.RunAsync(["sysctl", "-qw", "net.ipv4.conf.all.arp_ignore=1"], Test);
        Assert.Equal(new SampleAnswer(true, false, false), Ask(Short));
        await peer.RunAsync(["ip", "address", "add", $"{floating}/24", "dev", "eth0"], Test);
        Assert.Equal(new SampleAnswer(true, true, false), Ask(Short));
    }

    [Fact]
    public async Task Ask_OwnLinkGoesDownAndUp_AnswersComeAgain()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var network = await TestNetwork.CreateAsync(2, Test);
        var (here, peer) = (network.Hosts[0], network.Hosts[1]);
        using var probe = new ArbitrationProbe();
        await network.Client.RunAsync(["ip", "address", "add", $"{Gateway}/24", "dev", "eth0"], Test);

        SampleAnswer Ask(TimeSpan limit) =>
            here.Within(() =>
                probe.Ask(new SampleQuestion([Gateway], [peer.Address], MonotonicClock.Now, limit), Test)
            );

        Assert.Equal(new SampleAnswer(true, true, true), Ask(Long));
        await here.RunAsync(["ip", "link", "set", "eth0", "down"], Test);
        Assert.Equal([default, default], [Ask(Short), Ask(Short)]);
        await here.RunAsync(["ip", "link", "set", "eth0", "up"], Test);
        Assert.Equal(new SampleAnswer(true, true, true), Ask(Long));
    }

    [Fact]
    public async Task Ask_TooLate_NobodyHasAnswered()
    {
        using var probe = new ArbitrationProbe();
        var late = new SampleQuestion(
            [IPAddress.Loopback],
            [IPAddress.Loopback],
            MonotonicClock.Now - TimeSpan.FromSeconds(1),
            TimeSpan.FromSeconds(1)
        );
        Assert.Equal(default, await probe.AskAsync(late, _ => { }, Test));
    }
}
