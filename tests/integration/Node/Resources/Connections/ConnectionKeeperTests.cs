using System.Diagnostics;
using System.Net.Sockets;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Network;
using Drcm.Node.Resources.Connections;
using Drcm.StateMachine.Events;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Connections;

[Calm]
public sealed class ConnectionKeeperTests
{
    private const string Four = "10.88.0.100";

    /// <summary>Drops what does not fit a known connection, and lets only a SYN begin one.</summary>
    private const string Firewall =
        "nft 'table inet wall { chain in { type filter hook input priority 0; "
        + "ct state established accept; tcp flags != syn drop; }; }'";

    private static readonly Cause Move = new(CauseCode.Operator, TwoKeepers.First, TwoKeepers.Second);

    /// <summary>With this variable, the tests open that many connections, and print their times.</summary>
    private static readonly string? Measured = Environment.GetEnvironmentVariable("TEST_CONNECTIONS");

    private static readonly int Count = int.Parse(Measured ?? "120", CultureInfo.InvariantCulture);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Four, AddressFamily.InterNetwork)]
    [InlineData("fd88::100", AddressFamily.InterNetworkV6)]
    [InlineData("fe80::100", AddressFamily.InterNetworkV6)]
    public async Task Takeover_BehindFirewalls_EveryClientIsTold(string address, AddressFamily family)
    {
        await using var keepers = await TwoKeepers.CreateAsync(address);
        await keepers.OnClientAsync(Firewall);
        await keepers.OnHostAsync(1, Firewall);
        using var open = new OpenConnections(keepers.Network.Client, keepers.Network.Hosts[0], family);
        open.Open(keepers.Address, Count);
        await Wait.UntilAsync(() => keepers.Listed == Count, Test);
        await keepers.MoveAddressAsync();
        Assert.Equal(0, open.Told);

        var watch = Stopwatch.StartNew();
        keepers.StartOnBackup();
        await open.UntilAllAreToldAsync();
        Print($"takeover of {address}", watch.Elapsed);
        Assert.Empty(keepers.Log.Lines);
    }

    [Theory]
    [InlineData(Four)]
    [InlineData("fd88::100")]
    [InlineData("fe80::100")]
    public async Task Move_BeforeTheRemoval_RefusesAndResetsOnlyThatAddress(string address)
    {
        await using var keepers = await TwoKeepers.CreateAsync(address);
        var host = keepers.Network.Hosts[0];
        using var open = new OpenConnections(keepers.Network.Client, host);
        open.Open(host.Address);
        open.Open(keepers.Address, Count);
        var watch = Stopwatch.StartNew();
        await keepers.StopAsync(Move, async () =>
        {
            Print($"move of {address}", watch.Elapsed);
            Assert.SkipWhen(
                keepers.Log.Lines.Any(line => line.Contains("not supported", StringComparison.Ordinal)),
                "this kernel cannot refuse or reset connections"
            );
            Assert.Empty(keepers.Log.Lines);
            await Wait.UntilAsync(() => open.Told == Count, Test);
            var refusal = Assert.ThrowsAny<SocketException>(() => open.Open(keepers.Address));
            Assert.Equal(SocketError.ConnectionRefused, refusal.SocketErrorCode);
            open.AssertWorks(0);
        });

        await Wait.UntilAsync(
            async () => (await host.RunAsync(["nft", "list", "table", "inet", "leaving"], Test)).ExitCode != 0,
            Test
        );
        open.Open(keepers.Address);
        open.AssertWorks(^1);
    }

    [Theory]
    [InlineData(Four)]
    [InlineData("fd88::100")]
    public async Task Move_AddressOfADatabase_IsRefusedWhileNoHostHasIt(string address)
    {
        await using var keepers = await TwoKeepers.CreateAsync(address, hasDatabase: true);
        using var open = new OpenConnections(keepers.Network.Client, keepers.Network.Hosts[0]);
        // The client keeps sending to this host, however slow the test is.
        await keepers.OnHostAsync(0, "ip link set eth0 address 02:00:00:00:00:77");
        await keepers.OnClientAsync($"ip neighbour replace {address} lladdr 02:00:00:00:00:77 dev eth0");
        var removing = keepers.Adding.Replace(" add ", " del ", StringComparison.Ordinal);
        await keepers.StopAsync(Move, () => keepers.OnHostAsync(0, removing));
        Assert.SkipWhen(
            keepers.Log.Lines.Any(line => line.Contains("not supported", StringComparison.Ordinal)),
            "this kernel cannot refuse connections"
        );
        Assert.Empty(keepers.Log.Lines);
        var refusal = Assert.ThrowsAny<SocketException>(() => open.Open(keepers.Address));
        Assert.Equal(SocketError.ConnectionRefused, refusal.SocketErrorCode);

        var isLocal = $"ip route get {address} | grep -q ^local";
        await keepers.OnHostAsync(0, $"{keepers.Adding} && until {isLocal}; do :; done");
        open.Open(keepers.Address);
        open.AssertWorks(0);
    }

    [Fact]
    public async Task Stop_RestartOrEndOfLeaseOrOwnAddress_ResetsNothing()
    {
        await using var keepers = await TwoKeepers.CreateAsync(Four);
        using var open = new OpenConnections(keepers.Network.Client, keepers.Network.Hosts[0]);
        open.Open(keepers.Address);
        Task WorksAsync() => Task.Run(() => open.AssertWorks(0), Test);

        await keepers.StopAsync(new Cause(CauseCode.Restart, TwoKeepers.First), WorksAsync);
        keepers.HasLease = false;
        await keepers.StopAsync(Move, WorksAsync);
        keepers.HasLease = true;
        await keepers.OnHostAsync(0, $"ip address add {Four}/32 dev lo");
        await keepers.StopAsync(Move, WorksAsync);
    }

    [Fact]
    public async Task Tickles_LivingConnectionsUpToTheLimit_KeepWorking()
    {
        await using var keepers = await TwoKeepers.CreateAsync(Four);
        var host = keepers.Network.Hosts[0];
        using var open = new OpenConnections(keepers.Network.Client, host);
        open.Open(keepers.Address, Count);
        host.Within(() =>
        {
            var place = new InterfaceAddress("eth0", keepers.Address, IsDuplicate: false);
            using var sockets = new SocketTable { Limit = Count - 1 };
            for (var i = 0; i < 3; i++)
            {
                var before = MonotonicClock.ThreadTime;
                sockets.Read([RawAddress.Of(place.Address)]);
                Print("processor time of a listing", MonotonicClock.ThreadTime - before);
                Assert.Equal((Count, Count - 1), (sockets.Count, sockets.Of(place).Length));
            }
            Tickles.Send(place, sockets.Of(place).ToArray());
        });
        for (var i = 0; i < Count; i++)
            open.AssertWorks(i);
    }

    private static void Print(string what, TimeSpan time)
    {
        if (Measured is not null)
            Console.Error.WriteLine($"{Count} connections, {what}: {time.TotalMilliseconds:0} ms");
    }
}
