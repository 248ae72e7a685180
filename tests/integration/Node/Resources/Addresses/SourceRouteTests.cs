using System.Collections.Concurrent;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Network;
using Drcm.Node.Protection.Guarding;
using Drcm.Node.Resources.Addresses;
using Drcm.Node.Resources.Announcements;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.TestHosts;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Addresses;

/// <summary>The host's routes send from a floating address, as after a start of the agent IPsrcaddr. Linux deletes such
/// routes with the address.</summary>
[Calm]
public sealed class SourceRouteTests : IAsyncLifetime
{
    private const string Removal = "ip addr del 10.88.0.100/24 dev eth0";

    private const string OwnRoutes = """
        default via 10.88.0.1 dev eth0
        10.88.0.0/24 dev eth0 proto kernel scope link src 10.88.0.11
        """;

    private static readonly IpAddressDefinition Web = Sample.Ip("10.88.0.100", "24", "eth0");

    private readonly TemporaryDirectory _run = new();
    private TestNetwork? _network;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private TestHost Host => _network!.Hosts[0];

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        _network = await TestNetwork.CreateAsync(1, Test);
        await MustAsync(
            "ip addr add 10.88.0.100/24 dev eth0; "
                + "ip route replace 10.88.0.0/24 dev eth0 proto kernel src 10.88.0.100; "
                + "ip route replace default via 10.88.0.1 src 10.88.0.100"
        );
    }

    public async ValueTask DisposeAsync()
    {
        if (_network is not null)
            await _network.DisposeAsync();
        _run.Dispose();
    }

    [Fact]
    public async Task Stop_BuiltIn_TheHostKeepsItsRoutes()
    {
        Assert.Null(await Host.Within(() => Holder().StopAsync(Web)));

        Assert.Equal(OwnRoutes, await RoutesAsync());
    }

    [Fact]
    public async Task Stop_ByAScript_TheHostKeepsItsRoutes()
    {
        var work = new AddressWork(Web, Holder(), new AddressAnnouncer(), _ => null);
        Assert.NotNull((await Host.Within(() => work.ActAsync(ScriptAction.Stop, LogIndex.None, Test))).Script);
        await MustAsync(Removal);
        Assert.Equal("", await RoutesAsync());

        Assert.Null(await Host.Within(() => work.WhyNotGoneAsync(Test)));

        Assert.Equal(OwnRoutes, await RoutesAsync());
    }

    [Fact]
    public async Task Removal_ByAnotherProgram_TheHostKeepsItsRoutesAlsoANewOne()
    {
        using var removed = new BlockingCollection<InterfaceAddress>();
        using var monitor = new AddressMonitor(Holder(), removed.Add, NullLogger<AddressMonitor>.Instance);
        monitor.Refresh([Web]);
        Host.Within(monitor.Start);
        await UntilSavedAsync(2);
        await MustAsync("ip route add 10.99.0.0/16 via 10.88.0.1 src 10.88.0.100");
        await UntilSavedAsync(3);

        await MustAsync(Removal);
        _ = removed.Take(Test);

        Assert.Equal($"{OwnRoutes}\n10.99.0.0/16 via 10.88.0.1 dev eth0", await RoutesAsync());
    }

    /// <summary>As at the end of the address's lifetime.</summary>
    [Theory]
    [InlineData(true, OwnRoutes)]
    [InlineData(false, "")]
    public async Task Removal_WhileNoDaemonRuns_TheNextOneOfThisBootRestoresTheRoutes(bool isSameBoot, string expected)
    {
        Host.Within(() => new RouteKeeper(_run.Root).Save([Web]));
        await MustAsync(Removal);

        Host.Within(() => new RouteKeeper(_run.Root, isSameBoot).Restore());

        Assert.Equal(expected, await RoutesAsync());
    }

    /// <summary>The host has no address of its own in the second network, so the routes to that one have to go.
    /// </summary>
    [Fact]
    public async Task Release_ByTheGuard_TheHostKeepsOnlyItsOwnRoutesAndNothingIsAllocated()
    {
        using var memory = new GuardMemory(_run.Root, "boot");
        using var table = new GuardTable();
        memory.Write(new GuardTableWriter().Write([Entry("web", 88), Entry("other", 77)]));
        Assert.True(table.TryLoad(memory, memory.TableNumber));
        var removal = new AddressRemoval(table);
        Host.Within(removal.Remove);
        Assert.Equal(OwnRoutes, await RoutesAsync());
        await MustAsync(
            "ip addr add 10.77.0.100/24 dev eth0; ip route add 10.99.0.0/16 via 10.77.0.1 src 10.77.0.100; "
                + "ip route replace default via 10.88.0.1 src 10.77.0.100"
        );

        var allocated = Host.Within(() =>
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            removal.Remove();
            return GC.GetAllocatedBytesForCurrentThread() - before;
        });

        Assert.Equal((OwnRoutes, 0), (await RoutesAsync(), allocated));

        static ReleaseEntry Entry(string name, byte network) =>
            new(new ResourceId(ResourceKind.Ip, name), []) { Address = [10, network, 0, 100], Interfaces = ["eth0"] };
    }

    private AddressHolder Holder() => new(new NeighbourProbe(), new RouteKeeper(_run.Root));

    private Task UntilSavedAsync(int count) =>
        Wait.UntilAsync(
            $"{count} routes are saved",
            () => File.Exists(_run["routes"]) && File.ReadAllLines(_run["routes"]).Length == count,
            Test
        );

    private async Task MustAsync(string commands) =>
        Assert.Equal(0, (await Host.RunAsync(["bash", "-ec", commands], Test)).ExitCode);

    private async Task<string> RoutesAsync() =>
        (await Host.RunAsync(["ip", "route"], Test)).Output.Replace(" \n", "\n", StringComparison.Ordinal).Trim();
}
