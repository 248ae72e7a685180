using Drcm.Node.Host.Network;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Addresses;

[Calm]
public sealed class RouteSocketTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Add_BothFamiliesWithLabelBroadcastAndLifetime_AsIpShowsThem()
    {
        await using var network = await CreateAsync();
        var host = network.Hosts[0];
        var (first, again) = host.Within(() =>
        {
            using var route = new RouteSocket();
            var v4 = At(route, "10.88.0.100", 24) with { Label = "eth0:1" };
            var results = (Add(route, v4, TimeSpan.FromSeconds(60)), Add(route, v4, null));
            Assert.True(Add(route, At(route, "10.88.7.1", 30), null).IsDone);
            Assert.True(
                Add(route, At(route, "fd88::100", 64) with { HasPrefixRoute = false }, TimeSpan.FromSeconds(60)).IsDone
            );
            return results;
        });
        Assert.True(first.IsDone, first.ToString());
        Assert.True(again.WasThere, again.ToString());
        var shown = (await host.RunAsync(["ip", "addr", "show", "dev", "eth0"], Test)).Output;
        Assert.Contains(
            "inet 10.88.0.100/24 brd 10.88.0.255 scope global secondary dynamic eth0:1",
            shown,
            StringComparison.Ordinal
        );
        Assert.Contains("inet 10.88.7.1/30 brd 10.88.7.3 scope global eth0", shown, StringComparison.Ordinal);
        Assert.Contains(
            "inet6 fd88::100/64 scope global nodad deprecated dynamic noprefixroute",
            shown,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Remove_PresentAndAbsent_DoneAndWasGone()
    {
        await using var network = await CreateAsync();
        var left = network
            .Hosts[0]
            .Within(() =>
            {
                using var route = new RouteSocket();
                foreach (var address in new[] { At(route, "10.88.0.100", 24), At(route, "fd88::100", 64) })
                {
                    Assert.True(Add(route, address, null).IsDone);
                    Assert.True(Remove(route, address).IsDone);
                    Assert.True(Remove(route, address).WasGone);
                }
                return NetlinkAddresses.List();
            });
        Assert.DoesNotContain(left, a => a.Address.ToString().EndsWith("100", StringComparison.Ordinal));
    }

    /// <summary>A refresh recreates an address that was removed. So the caller has to check first that it is still
    /// there.</summary>
    [Fact]
    public async Task Refresh_OfAnAddressThatIsGone_CreatesIt()
    {
        await using var network = await CreateAsync();
        Assert.True(
            network
                .Hosts[0]
                .Within(() =>
                {
                    using var route = new RouteSocket();
                    var address = At(route, "10.88.0.100", 24);
                    Assert.True(route.Change([AddressChange.Refresh(address, TimeSpan.FromSeconds(60))])[0].IsDone);
                    return NetlinkAddresses.List().Exists(a => a.Address.Equals(address.Address) && a.Expires);
                })
        );
    }

    [Fact]
    public async Task Link_UpWithoutCarrierAndMissing_SaysWhich()
    {
        await using var network = await CreateAsync();
        var host = network.Hosts[0];
        await host.UnplugAsync(Test);
        var (eth0, lo, none) = host.Within(() =>
        {
            using var route = new RouteSocket();
            return (route.Link("eth0"), route.Link("lo"), route.Link("nosuch0"));
        });
        Assert.True(eth0 is { IsUp: true, HasCarrier: false, IsLoopback: false });
        Assert.True(lo is { IsLoopback: true });
        Assert.Null(none);
    }

    /// <summary>The kernel lists addresses in parts and continues by position. If an address is removed between two
    /// parts, another one is skipped. A list that cannot be completed because of that is refused.</summary>
    [Fact]
    public async Task List_WhileOthersAreTakenAway_MissesNone()
    {
        const int passing = 400,
            staying = 1000;
        await using var network = await CreateAsync();
        var host = network.Hosts[0];
        PlacedAddress[] all = host.Within(() =>
        {
            using var route = new RouteSocket();
            PlacedAddress[] placed =
            [
                .. Enumerable
                    .Range(0, passing + staying)
                    .Select(i => At(route, TestNetwork.ManyAddress(i).ToString(), 32)),
            ];
            Assert.All(route.Change([.. placed.Select(a => AddressChange.Add(a, null))]), r =>
                Assert.True(r.IsDone, r.ToString())
            );
            return placed;
        });
        var taking = Task.Run(
            () =>
                host.Within(() =>
                {
                    using var route = new RouteSocket();
                    foreach (var address in all[..passing])
                        _ = Remove(route, address);
                }),
            Test
        );
        var looks = 0;
        host.Within(() =>
        {
            while (looks == 0 || !taking.IsCompleted)
            {
                if (Seen() is not { } seen)
                    continue;
                Assert.All(all[passing..], a => Assert.Contains(a.Address, seen));
                looks++;
            }
        });
        await taking;

        static HashSet<IPAddress>? Seen()
        {
            try
            {
                return [.. NetlinkAddresses.List().Select(a => a.Address)];
            }
            catch (IOException e) when (e.Message.Contains("changes faster", StringComparison.Ordinal))
            {
                return null;
            }
        }
    }

    private static RouteResult Add(RouteSocket route, PlacedAddress address, TimeSpan? lifetime) =>
        route.Change([AddressChange.Add(address, lifetime)])[0];

    private static RouteResult Remove(RouteSocket route, PlacedAddress address) =>
        route.Change([AddressChange.Remove(address)])[0];

    private static PlacedAddress At(RouteSocket route, string address, int prefixLength) =>
        new(route.Link("eth0")!.Index, IPAddress.Parse(address), prefixLength);

    private static async Task<TestNetwork> CreateAsync()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        return await TestNetwork.CreateAsync(1, Test);
    }
}
