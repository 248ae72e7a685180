using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Network;
using Drcm.Node.Resources.Addresses;
using Drcm.Node.Resources.Announcements;
using Drcm.Node.Resources.Probes;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine.Configuration.Model;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Addresses;

[Calm]
public sealed partial class AddressHolderTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Start_AllForms_AsTheScriptWouldAndGoneAfterTheStop()
    {
        await using var network = await CreateAsync();
        var host = network.Hosts[0];
        var holder = Leased();
        Assert.Null(await StartAsync(host, holder, Sample.Ip("10.88.0.100", "255.255.255.0", "eth0:1")));
        Assert.Null(await StartAsync(host, holder, Sample.Ip("10.88.0.100", "24", "eth0:1")));
        Assert.Null(await StartAsync(host, holder, Sample.Ip("10.88.0.101", "255.255.255.240", "'nosuch0|eth0:2'")));
        Assert.Null(await StartAsync(host, holder, Sample.Ip("fd88::100", "64", "eth0")));
        var shown = (await host.RunAsync(["ip", "addr", "show"], Test)).Output;
        Assert.Contains(
            "inet 10.88.0.100/24 brd 10.88.0.255 scope global secondary dynamic eth0:1",
            shown,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "inet 10.88.0.101/28 brd 10.88.0.111 scope global dynamic eth0:2",
            shown,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "inet6 fd88::100/64 scope global nodad deprecated dynamic noprefixroute",
            shown,
            StringComparison.Ordinal
        );
        foreach (var address in new[] { "10.88.0.100", "10.88.0.101", "fd88::100" })
        {
            Assert.Null(await host.Within(() => holder.StopAsync(Sample.Ip(address, "24", "eth0"))));
            Assert.Null(await host.Within(() => holder.StopAsync(Sample.Ip(address, "24", "eth0"))));
            Assert.False(IsHere(host, address));
        }
        Assert.True(IsHere(host, "10.88.0.11"));
    }

    [Fact]
    public async Task Start_FoundOnAnotherInterfaceOfItsRow_MovedToTheFirstWithACarrier()
    {
        await using var network = await CreateAsync();
        var host = network.Hosts[0];
        await host.RunAsync(
            ["bash", "-c", "ip link add veth8 type veth peer name veth9; ip addr add 10.88.0.100/24 dev veth8"],
            Test
        );
        Assert.Null(await StartAsync(host, Leased(), Sample.Ip("10.88.0.100", "24", "veth8|eth0")));
        var held = host.Within(NetlinkAddresses.List).Where(a => a.Address.ToString() == "10.88.0.100");
        Assert.Equal("eth0", Assert.Single(held).Interface);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Start_TheHostsOwnAddressWasRemovedWithIt_ReturnsToItsInterfaceUntilTheStop(bool isAdopted)
    {
        await using var network = await CreateAsync();
        var (host, holder) = (network.Hosts[0], Leased());
        var web = Sample.Ip("10.88.0.100", IpAddressDefinition.Auto, IpAddressDefinition.Auto);
        Assert.Null(await StartAsync(host, isAdopted ? Leased() : holder, web));
        if (isAdopted)
            Assert.Equal(ProbeState.Active, (await host.Within(() => holder.ProbeAsync(web))).State);
        await host.RunAsync(["ip", "-4", "address", "flush", "dev", "eth0"], Test);

        Assert.Null(await StartAsync(host, holder, web));

        var shown = (await host.RunAsync(["ip", "address", "show", "dev", "eth0"], Test)).Output;
        Assert.Contains("inet 10.88.0.100/24 ", shown, StringComparison.Ordinal);
        await host.RunAsync(["ip", "-4", "address", "flush", "dev", "eth0"], Test);
        Assert.Null(await host.Within(() => holder.StopAsync(web)));
        Assert.StartsWith("this host has no address", await StartAsync(host, holder, web), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("255.0.255.0", "eth0", "netmask 255.0.255.0 is not valid for 10.88.0.100; correct its row in cm.cfg")]
    [InlineData("33", "eth0", "netmask 33 is not valid for 10.88.0.100; correct its row in cm.cfg")]
    [InlineData(
        "24",
        "nosuch0|nosuch1:1",
        "none of the interfaces nosuch0|nosuch1:1 exists; correct its row in cm.cfg"
    )]
    public async Task Start_BadRow_SaysWhereAndHowToMendIt(string netmask, string device, string expected)
    {
        await using var network = await CreateAsync();
        Assert.Equal(expected, await StartAsync(network.Hosts[0], Leased(), Sample.Ip("10.88.0.100", netmask, device)));
    }

    [Theory]
    [InlineData("10.88.0.100", "24")]
    [InlineData("fd88::100", "64")]
    public async Task Start_SomebodyElseHasIt_NotTakenAndNamesHim(string address, string netmask)
    {
        await using var network = await CreateAsync();
        await network.Hosts[1].RunAsync(["ip", "addr", "add", $"{address}/{netmask}", "dev", "eth0", "nodad"], Test);
        Assert.Equal(
            $"{address} is in use by another host (02:00:00:88:00:0c)",
            await StartAsync(network.Hosts[0], Leased(Patient), Sample.Ip(address, netmask, "eth0"))
        );
        Assert.False(IsHere(network.Hosts[0], address));
    }

    /// <summary>The neighbours were asked just before the start. The next start asks them itself.</summary>
    [Fact]
    public async Task Start_WasPrepared_TakesThatAnswerOnce()
    {
        await using var network = await CreateAsync();
        var holder = new AddressHolder(Patient)
        {
            LeaseEnd = MonotonicClock.Now + TimeSpan.FromMinutes(1),
            EarlyMax = TimeSpan.FromMinutes(1),
        };
        var ip = Sample.Ip("10.88.0.100", "24", "eth0");
        await network.Hosts[1].RunAsync(["ip", "addr", "add", "10.88.0.100/24", "dev", "eth0"], Test);
        await network.Hosts[0].Within(() => holder.PrepareAsync(ip));
        await network.Hosts[1].RunAsync(["ip", "addr", "del", "10.88.0.100/24", "dev", "eth0"], Test);

        Assert.StartsWith(
            "10.88.0.100 is in use by another host",
            await StartAsync(network.Hosts[0], holder, ip),
            StringComparison.Ordinal
        );
        Assert.Null(await StartAsync(network.Hosts[0], holder, ip));
    }

    [Fact]
    public async Task Start_LeaseIsOver_NothingIsPutThere()
    {
        await using var network = await CreateAsync();
        var holder = new AddressHolder(new NeighbourProbe()) { LeaseEnd = MonotonicClock.Now };
        Assert.Equal(
            "the lease ended before 10.88.0.100 was put there",
            await StartAsync(network.Hosts[0], holder, Sample.Ip("10.88.0.100", "24", "eth0"))
        );
        Assert.False(IsHere(network.Hosts[0], "10.88.0.100"));
    }

    [Fact]
    public async Task Refresh_AfterTheStop_DoesNotPutItBack()
    {
        await using var network = await CreateAsync();
        var host = network.Hosts[0];
        var holder = Leased();
        var ip = Sample.Ip("10.88.0.100", "24", "eth0");
        Assert.Null(await StartAsync(host, holder, ip));
        await host.Within(() => holder.RefreshAsync([ip]));
        Assert.True(IsHere(host, ip.Address));
        Assert.Null(await host.Within(() => holder.StopAsync(ip)));
        await host.Within(() => holder.RefreshAsync([ip]));
        Assert.False(IsHere(host, ip.Address));
    }

    /// <summary>With the gate, the address has no lifetime, so programs that watch addresses are not notified of each
    /// refresh. Without the gate, the kernel removes the address at the end of its lifetime.</summary>
    [Theory]
    [InlineData("10.88.0.100", "24")]
    [InlineData("fd88::100", "64")]
    public async Task Refresh_GateComesAndGoes_LifetimeOnlyWithoutIt(string address, string length)
    {
        await using var network = await CreateAsync();
        var host = network.Hosts[0];
        var isGated = true;
        var holder = Leased();
        holder.IsGated = _ => isGated;
        var ip = Sample.Ip(address, length, "eth0");
        ScopedAddress[] held = [IPAddress.Parse(address)];
        Assert.Null(await StartAsync(host, holder, ip));
        await host.Within(() => holder.RefreshAsync([ip]));
        Assert.False(Expires());
        Assert.False(holder.IsToRefresh(held));
        isGated = false;
        Assert.True(holder.IsToRefresh(held));
        await host.Within(() => holder.RefreshAsync([ip]));
        Assert.True(Expires());
        isGated = true;
        Assert.True(holder.IsToRefresh(held));
        await host.Within(() => holder.RefreshAsync([ip]));
        Assert.False(Expires());

        bool Expires() => Assert.Single(host.Within(NetlinkAddresses.List), a => a.Scoped == held[0]).Expires;
    }

    /// <summary>By the rule of the longest common prefix, the kernel would choose the floating address as the
    /// source.</summary>
    [Fact]
    public async Task Start_IpV6_TheHostConnectsFromItsOwnAddress()
    {
        await using var network = await CreateAsync();
        var host = network.Hosts[0];
        Assert.Null(await StartAsync(host, Leased(), Sample.Ip("fd88::100", "64", "eth0")));
        Assert.Contains(
            " src fd88::11 ",
            (await host.RunAsync(["ip", "-6", "route", "get", "fd88::101"], Test)).Output,
            StringComparison.Ordinal
        );
    }

    /// <summary>The floating address was there before the host's own one, as after a restart of the network.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Stop_FirstOfItsNetwork_TheHostsOwnAddressAndItsRouteStay(int promotes)
    {
        await using var network = await CreateAsync();
        var host = network.Hosts[0];
        var ip = Sample.Ip("10.88.0.100", "24", "eth0");
        await host.RunAsync(
            [
                "bash",
                "-c",
                $"for i in all eth0; do echo {promotes} > /proc/sys/net/ipv4/conf/$i/promote_secondaries; done; "
                    + "ip addr del 10.88.0.11/24 dev eth0",
            ],
            Test
        );
        Assert.Null(await StartAsync(host, Leased(), ip));
        await host.RunAsync(
            ["bash", "-c", "ip addr add 10.88.0.11/24 dev eth0; ip route add 10.99.0.0/16 via 10.88.0.1"],
            Test
        );
        Assert.Null(await host.Within(() => Leased().StopAsync(ip)));
        Assert.False(IsHere(host, ip.Address));
        Assert.True(IsHere(host, "10.88.0.11"));
        Assert.Contains(
            "10.99.0.0/16 via 10.88.0.1",
            (await host.RunAsync(["ip", "route"], Test)).Output,
            StringComparison.Ordinal
        );
    }

    /// <summary>The host has the same address on another interface, as real servers behind a load balancer do. Without
    /// the gate, a refresh must not give that one a lifetime.</summary>
    [Theory]
    [InlineData("10.88.0.100", "24", "32")]
    [InlineData("fd88::100", "64", "128")]
    public async Task StartRefreshAndStop_TheHostHasItOnAnotherInterface_ThatOneIsNotTouched(
        string address,
        string length,
        string whole
    )
    {
        await using var network = await CreateAsync();
        var host = network.Hosts[0];
        var holder = Leased();
        var ip = Sample.Ip(address, length, "eth0");
        await host.RunAsync(["ip", "addr", "add", $"{address}/{whole}", "dev", "lo"], Test);
        Assert.Equal(ProbeState.Absent, (await host.Within(() => holder.ProbeAsync(ip))).State);
        Assert.Null(await StartAsync(host, holder, ip));
        Assert.Equal(ProbeState.Active, (await host.Within(() => holder.ProbeAsync(ip))).State);
        await host.Within(() => holder.RefreshAsync([ip]));
        Assert.Equal([("eth0", true), ("lo", false)], Places());
        Assert.Null(await host.Within(() => holder.StopAsync(ip)));
        Assert.Equal([("lo", false)], Places());

        IEnumerable<(string, bool)> Places() =>
            host.Within(NetlinkAddresses.List)
                .Where(a => a.Address.ToString() == address)
                .Select(a => (a.Interface, a.Expires))
                .Order();
    }

    /// <summary>The next daemon knows the interface from the run directory.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Stop_InterfaceWasRenamed_GoneFromThereAndNotFromOthers(bool isNameTaken)
    {
        await using var network = await CreateAsync();
        using var directory = new TemporaryDirectory();
        var host = network.Hosts[0];
        var ip = Sample.Ip("10.88.0.100", "24", "eth0");
        host.Within(() => new InterfaceRecord(directory.Root, isSameBoot: false).Record([ip]));
        var holder = new AddressHolder(new NeighbourProbe())
        {
            LeaseEnd = MonotonicClock.Now + TimeSpan.FromMinutes(5),
            LinksOf = new InterfaceRecord(directory.Root, isSameBoot: true).Of,
        };
        Assert.Null(await StartAsync(host, holder, ip));
        await host.RunAsync(
            [
                "bash",
                "-c",
                "ip link set eth0 down; ip link set eth0 name lan0; ip link set lan0 up; "
                    + "ip addr add 10.88.0.100/24 dev lo",
            ],
            Test
        );
        if (isNameTaken)
            await host.RunAsync(["ip", "link", "add", "eth0", "type", "veth", "peer", "name", "veth9"], Test);

        var seen = await host.Within(() => holder.ProbeAsync(ip));
        Assert.Equal(
            isNameTaken
                ? (ProbeState.Unknown, "10.88.0.100 is on lan0, which was renamed, and not on eth0")
                : (ProbeState.Active, "10.88.0.100/24 is on lan0"),
            (seen.State, seen.Why)
        );
        Assert.Equal("lan0", (await host.Within(() => holder.AsNamedNowAsync(ip))).Interface);
        if (isNameTaken)
            Assert.Null(await StartAsync(host, holder, ip));
        Assert.Equal(isNameTaken ? ["eth0", "lo"] : ["lan0", "lo"], Places());
        Assert.Null(await host.Within(() => holder.StopAsync(ip)));
        Assert.Equal(["lo"], Places());

        IEnumerable<string> Places() =>
            host.Within(NetlinkAddresses.List)
                .Where(a => a.Address.ToString() == ip.Address)
                .Select(a => a.Interface)
                .Order();
    }

    [Fact]
    public async Task StartAndStop_LinkLocalOnTwoInterfaces_EachIsAnAddressOfItsOwn()
    {
        await using var network = await CreateAsync();
        var host = network.Hosts[0];
        var holder = Leased();
        await host.RunAsync(
            [
                "bash",
                "-c",
                "ip link add veth8 type veth peer name veth9; ip link set veth8 up; ip link set veth9 up; "
                    + "ip addr add fe80::1/64 dev veth9 nodad",
            ],
            Test
        );
        Assert.Null(await StartAsync(host, holder, Sample.Ip("fe80::1", "64", "eth0")));
        Assert.Null(await StartAsync(host, holder, Sample.Ip("fe80::1", "64", "veth8")));
        Assert.Equal(["eth0", "veth8", "veth9"], Places());
        Assert.Null(await host.Within(() => holder.StopAsync(Sample.Ip("fe80::1", "64", "eth0"))));
        Assert.Equal(["veth8", "veth9"], Places());

        IEnumerable<string> Places() =>
            host.Within(NetlinkAddresses.List)
                .Where(a =>
                    a.Address.IsIPv6LinkLocal && a.Scoped.ToString().StartsWith("fe80::1%", StringComparison.Ordinal)
                )
                .Select(a => a.Interface)
                .Order();
    }

    /// <summary>Linux removes a route with its source address, and all routes of an interface with its last
    /// address.</summary>
    [Theory]
    [InlineData("10.99.0.0/16 via 10.88.0.1 dev eth0", "10.99.0.0/16 via 10.88.0.1 dev eth0 src 10.88.0.100", false)]
    [InlineData("", "10.99.0.0/16 via 10.88.0.1 dev eth0 src 10.88.0.100", true)]
    [InlineData("", "10.99.0.0/16 via 10.88.0.1 dev eth0", true)]
    public async Task Stop_RoutesGoWithTheAddress_ReplacedOrReportedAndBackWithIt(
        string meanwhile,
        string route,
        bool isLast
    )
    {
        await using var network = await CreateAsync();
        var host = network.Hosts[0];
        var holder = Leased();
        var lost = new List<string>();
        holder.RoutesLost = (address, gone) => lost.Add($"{address}: {gone}");
        var ip = Sample.Ip("10.88.0.100", "24", "eth0");
        if (isLast)
            await host.RunAsync(["ip", "addr", "flush", "dev", "eth0"], Test);
        Assert.Null(await StartAsync(host, holder, ip));
        Assert.Equal(0, (await host.RunAsync(["bash", "-c", $"ip route add {route}"], Test)).ExitCode);
        Assert.Null(await host.Within(() => holder.StopAsync(ip)));
        Assert.Equal(meanwhile, await RouteAsync());
        Assert.Null(await StartAsync(host, holder, ip));
        Assert.Equal(route, await RouteAsync());
        Assert.Equal(isLast ? [$"10.88.0.100: {route}"] : [], lost);

        async Task<string> RouteAsync() =>
            (await host.RunAsync(["ip", "route", "show", "10.99.0.0/16"], Test)).Output.Trim();
    }

    /// <summary>Waits long enough for the answer of a busy machine.</summary>
    private static NeighbourProbe Patient => new() { Interval = TimeSpan.FromSeconds(1) };

    private static AddressHolder Leased(NeighbourProbe? probe = null) =>
        new(probe ?? new NeighbourProbe()) { LeaseEnd = MonotonicClock.Now + TimeSpan.FromMinutes(5) };

    /// <summary>Called within the host's network namespace, because the holder's threads inherit it.</summary>
    private static async Task<string?> StartAsync(TestHost host, AddressHolder holder, IpAddressDefinition ip) =>
        (await host.Within(() => holder.StartAsync(ip, Test))).Problem;

    private static bool IsHere(TestHost host, string address) =>
        host.Within(NetlinkAddresses.List).Exists(a => a.Address.ToString() == address);

    private static async Task<TestNetwork> CreateAsync()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        return await TestNetwork.CreateAsync(2, Test);
    }
}
