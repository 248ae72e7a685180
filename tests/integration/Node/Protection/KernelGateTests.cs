using System.Collections.Concurrent;
using System.Diagnostics;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Network;
using Drcm.Node.Protection.Gate;
using Drcm.Node.Resources.Announcements;
using Drcm.TestHosts;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Drcm.Integration.Tests.Node.Protection;

[Calm]
public sealed class KernelGateTests
{
    private const string Table = "drcm-test";

    private static readonly IPAddress Four = IPAddress.Parse("10.88.0.100");
    private static readonly IPAddress Six = IPAddress.Parse("fd88::100");

    /// <summary>Silence is noticed soon. An answer that must come ends the wait, so it may take long on a busy
    /// machine.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    /// <summary>The gate's own tolerance, and the tick of the kernel.</summary>
    private static readonly TimeSpan Rounding = TimeSpan.FromMilliseconds(15);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Order_NotRenewed_ClosesByItselfForPacketsArpAndDiscoveryAndOpensAgain()
    {
        await using var network = await CreateAsync();
        using var gate = Start(network, out var done);
        Order(gate, done, Long);
        await AssertReachableAsync(network);
        var until = MonotonicClock.Now + TimeSpan.FromSeconds(1);
        gate.Order(new GateOrder([Four, Six], [Four, Six], until));
        Assert.True(done.Take(Test));
        // From here on nobody renews the gate, as if the daemon were frozen.
        await Wait.UntilAsync(() => MonotonicClock.Now >= until + Rounding, Test);
        await AssertUnreachableAsync(network);
        Assert.True(await AnswersPingAsync(network, network.Hosts[0].Address, isExpected: true));
        Assert.True(await AnswersPingAsync(network, IPAddress.Parse("fd88::11"), isExpected: true));
        Order(gate, done, Long);
        await AssertReachableAsync(network);
    }

    /// <summary>The kernel needs much longer for the new table of thousands of addresses than for a renewal, and its
    /// timeout starts only then.</summary>
    [Fact]
    public async Task Order_TheKernelNeedsLong_ClosesAsOrdered()
    {
        await using var network = await CreateAsync();
        using var gate = Start(network, out var done);
        ImmutableArray<ScopedAddress> many =
        [
            .. Enumerable.Range(0, 10_000).Select(i => (ScopedAddress)new IPAddress([10, 89, (byte)(i >> 8), (byte)i])),
        ];
        var until = MonotonicClock.Now + TimeSpan.FromSeconds(50);
        gate.Order(new GateOrder(many, many, until));
        Assert.True(done.Take(Test));
        var asked = MonotonicClock.Now;
        var set = (await network.Hosts[0].RunAsync(["nft", "list", "set", "arp", Table, "lease"], Test)).Output;
        // For example "expires 49s812ms".
        int[] rest =
        [
            .. set.Split("expires ")[1]
                .Split(' ')[0]
                .Split('s', 'm')
                .Where(n => n.Length > 0)
                .Select(n => int.Parse(n, CultureInfo.InvariantCulture)),
        ];
        var closes = asked + TimeSpan.FromSeconds(rest[0]) + TimeSpan.FromMilliseconds(rest.ElementAtOrDefault(1));
        Assert.True(closes <= until + Rounding, $"{closes - until} too late");
    }

    [Fact]
    public async Task Order_AddressNotHeldOrNoLease_Closed()
    {
        await using var network = await CreateAsync();
        using var gate = Start(network, out var done);
        gate.Order(new GateOrder([Four, Six], [], MonotonicClock.Now + Long));
        Assert.True(done.Take(Test));
        await AssertUnreachableAsync(network);
        gate.Order(new GateOrder([Four, Six], [Four, Six], null));
        Assert.True(done.Take(Test));
        await AssertUnreachableAsync(network);
    }

    [Fact]
    public async Task Order_RuleSetFlushedBySomebody_TheGateIsBackWithTheNextRenewal()
    {
        await using var network = await CreateAsync();
        using var gate = Start(network, out var done);
        Order(gate, done, Long);
        await network.Hosts[0].RunAsync(["nft", "flush", "ruleset"], Test);
        Order(gate, done, Long);
        Assert.Contains(
            Table,
            (await network.Hosts[0].RunAsync(["nft", "list", "tables"], Test)).Output,
            StringComparison.Ordinal
        );
    }

    /// <summary>The saved tables have the gate's names, so a renewal succeeds in them.</summary>
    [Theory]
    [InlineData("(echo flush ruleset; cat $0) | nft -f -", true)]
    [InlineData("(echo flush ruleset; cat $0) | nft -f -", false)]
    [InlineData("nft -f $0", false)]
    [InlineData($"nft 'flush table inet {Table}; flush table arp {Table}'", false)]
    public async Task Order_FirewallHasChangedTheTables_TheNextOneRepairsThem(string change, bool isOwner)
    {
        await using var network = await CreateAsync();
        using var directory = new TemporaryDirectory();
        using var gate = Start(network, out var done);
        Own(!isOwner);
        Assert.Equal(
            0,
            (await network.Hosts[0].RunAsync(["sh", "-c", "nft list ruleset >$0", directory["saved"]], Test)).ExitCode
        );
        Own(isOwner);
        Assert.Equal(0, (await network.Hosts[0].RunAsync(["sh", "-c", change, directory["saved"]], Test)).ExitCode);

        Own(isOwner);

        await (isOwner ? AssertReachableAsync(network) : AssertUnreachableAsync(network));

        // The third address makes each order one that is carried out.
        void Own(bool has)
        {
            var other = IPAddress.Parse("10.88.0.101");
            gate.Order(
                new GateOrder([Four, Six, other], has ? [Four, Six, other] : [other], MonotonicClock.Now + Long)
            );
            Assert.True(done.Take(Test));
        }
    }

    [Fact]
    public async Task Gate_RulesetOfAnotherNodeIsLoaded_RemovesItsTablesWithoutAnOrder()
    {
        await using var network = await CreateAsync();
        using var directory = new TemporaryDirectory();
        using var gate = Start(network, out var done);
        var (table, saved) = ($"drcm-former{Table[Table.LastIndexOf('-')..]}", new StringBuilder());
        GateText.AppendTables(saved, table, [Four, Six], hasZones: false);
        Order(gate, done, Long);

        Assert.Equal(
            0,
            (await network.Hosts[0].RunAsync(["nft", "-f", directory.Write("saved", saved.ToString())], Test)).ExitCode
        );

        await Wait.UntilAsync(
            "the table is gone",
            async token =>
                (await network.Hosts[0].RunAsync(["nft", "list", "table", "arp", table], token)).ExitCode != 0,
            Test
        );
        await AssertReachableAsync(network);
    }

    [Fact]
    public async Task Order_RepairHangs_IsRenewedUntilItNeedsOtherAddresses()
    {
        await using var network = await CreateAsync();
        using var mayWrite = new ManualResetEventSlim();
        using var isWriting = new ManualResetEventSlim();
        using var gate = Start(network, out var done);
        Order(gate, done, Long);
        gate.Writing = () =>
        {
            isWriting.Set();
            mayWrite.Wait(CancellationToken.None);
        };
        try
        {
            await network.Hosts[0].RunAsync(["nft", "add", "table", "inet", "firewall"], Test);
            isWriting.Wait(Test);

            OpenFor(2.5, Four, Six);
            await UntilLeaseAsync("timeout 2h");
            await AssertReachableAsync(network);

            // The address that has to close must not get a longer lease.
            await Wait.UntilAsync(() => OpenFor(3.5, Four) > TimeSpan.FromSeconds(1), Test);
            Assert.Contains("timeout 2h", await LeaseAsync(), StringComparison.Ordinal);
        }
        finally
        {
            mayWrite.Set();
        }
        await UntilLeaseAsync("timeout 3h");
        await Wait.UntilAsync(() => OpenFor(3.5, Four) == TimeSpan.Zero, Test);

        TimeSpan? OpenFor(double hours, params ImmutableArray<ScopedAddress> open) =>
            gate.Order(new GateOrder([Four, Six], open, MonotonicClock.Now + TimeSpan.FromHours(hours)));

        async Task<string> LeaseAsync() =>
            (await network.Hosts[0].RunAsync(["nft", "list", "set", "arp", Table, "lease"], Test)).Output;

        Task UntilLeaseAsync(string text) =>
            Wait.UntilAsync(text, async _ => (await LeaseAsync()).Contains(text, StringComparison.Ordinal), Test);
    }

    /// <summary>With a block list of 80,000 networks, that command took longer than a lease.</summary>
    [Fact]
    public void Commands_AnyAddresses_DoNotMakeTheLibraryReadOtherSets()
    {
        ImmutableArray<ScopedAddress> all = [Four, Six, new(Four, "eth0"), new(Six, "eth0")];
        var text = new StringBuilder();

        GateText.AppendTables(text, Table, all, hasZones: true);
        GateText.AppendOpen(text, Table, new GateOrder(all, all, Long));
        GateText.AppendLease(text, Table, Long);

        Assert.DoesNotContain("add element", text.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Order_NobodyElseChangesAnything_TheTablesStay()
    {
        await using var network = await CreateAsync();
        using var gate = Start(network, out var done);
        Order(gate, done, Long);
        var first = await HandleAsync();

        Order(gate, done, Long);
        Order(gate, done, Long);

        Assert.Equal(first, await HandleAsync());

        async Task<string> HandleAsync() =>
            (await network.Hosts[0].RunAsync(["nft", "--handle", "list", "table", "inet", Table], Test)).Output.Split(
                '\n'
            )[0];
    }

    [Fact]
    public async Task TryRenew_TheGateExists_ItsLeaseLastsLonger()
    {
        await using var network = await CreateAsync();
        // A running gate would repair what the test changes.
        using (var gate = Start(network, out var done))
            Order(gate, done, TimeSpan.FromMinutes(1));
        using var renewal = network.Hosts[0].Within(() => new LeaseRenewal(Table));
        Assert.True(network.Hosts[0].Within(() => renewal.TryRenew(TimeSpan.FromHours(2))));
        foreach (var family in new[] { "inet", "arp" })
        {
            var set = (await network.Hosts[0].RunAsync(["nft", "list", "set", family, Table, "lease"], Test)).Output;
            Assert.Equal(family == "inet" ? 2 : 1, set.Split("timeout 2h").Length - 1);
        }
        await AssertReachableAsync(network);
        await network.Hosts[0].RunAsync(["nft", "flush", "ruleset"], Test);
        Assert.False(renewal.TryRenew(Long));
    }

    /// <summary>The daemon does not listen to the gate, while the other tests do. The gate once carried out orders only
    /// if somebody listened.</summary>
    [Fact]
    public async Task Order_NobodyListens_IsCarriedOutAllTheSame()
    {
        await using var network = await CreateAsync();
        using (var gate = new KernelGate(Table, NullLogger<KernelGate>.Instance))
        {
            network.Hosts[0].Within(gate.Start);
            gate.Order(new GateOrder([Four, Six], [Four, Six], MonotonicClock.Now + Long));
        }
        Assert.Contains(
            Table,
            (await network.Hosts[0].RunAsync(["nft", "list", "tables"], Test)).Output,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Remove_TablesAreGoneAndOtherAddressesOfTheAdministratorWereNeverTouched()
    {
        await using var network = await CreateAsync();
        using var gate = Start(network, out var done);
        Order(gate, done, Long);
        gate.Remove();
        Assert.True(done.Take(Test));
        Assert.Equal("", (await network.Hosts[0].RunAsync(["nft", "list", "tables"], Test)).Output);
        await AssertReachableAsync(network);
    }

    [Fact]
    public async Task Order_OtherHostHasTheAddress_ItsAnnouncementsAndPacketsAreHeard()
    {
        await using var network = await CreateAsync();
        var (gated, holder) = (network.Hosts[0], network.Hosts[1]);
        await gated.RunAsync(
            ["bash", "-c", "ip addr del 10.88.0.100/24 dev eth0; ip addr del fd88::100/64 dev eth0"],
            Test
        );
        await holder.RunAsync(
            ["bash", "-c", "ip addr add 10.88.0.100/24 dev eth0; ip addr add fd88::100/64 dev eth0 nodad"],
            Test
        );
        using var gate = Start(network, out var done);
        gate.Order(new GateOrder([Four, Six], [], null));
        Assert.True(done.Take(Test));
        foreach (var address in (IPAddress[])[Four, Six])
            Assert.True(await gated.IsAnsweredByAsync(address, Timeout));
    }

    /// <summary>Another node owns the floating address, and this host has the same address as its own. The host must
    /// not answer ARP requests on the interface of the row, but it must accept packets.</summary>
    [Fact]
    public async Task Order_TheHostHasTheAddressElsewhere_SilentForArpAndPacketsPass()
    {
        await using var network = await CreateAsync();
        var host = network.Hosts[0];
        await host.RunAsync(
            ["bash", "-c", "ip addr del 10.88.0.100/24 dev eth0; ip addr add 10.88.0.100/32 dev lo"],
            Test
        );
        Assert.NotNull(await AskAsync(network, Four, isExpected: true));
        using var gate = Start(network, out var done);
        gate.Order(new GateOrder([new ScopedAddress(Four, "eth0")], [], MonotonicClock.Now + Long));
        Assert.True(done.Take(Test));
        Assert.Null(await AskAsync(network, Four, isExpected: false));
        await network.Client.RunAsync(
            ["ip", "neigh", "replace", "10.88.0.100", "lladdr", "02:00:00:88:00:0b", "dev", "eth0"],
            Test
        );
        Assert.True(await AnswersPingAsync(network, Four, isExpected: true));
    }

    [Fact]
    public async Task Order_LinkLocal_GatedOnItsInterfaceAlone()
    {
        await using var network = await CreateAsync();
        await network.Hosts[0].RunAsync(["ip", "addr", "add", "fe80::1/64", "dev", "eth0", "nodad"], Test);
        using var gate = Start(network, out var done);
        var address = IPAddress.Parse("fe80::1");
        await OrderAsync("eth0", isOpen: false, isReachable: false);
        await OrderAsync("eth0", isOpen: true, isReachable: true);
        await OrderAsync("eth9", isOpen: false, isReachable: true);

        async Task OrderAsync(string device, bool isOpen, bool isReachable)
        {
            ScopedAddress place = new(address, device);
            gate.Order(new GateOrder([place], isOpen ? [place] : [], MonotonicClock.Now + Long));
            Assert.True(done.Take(Test));
            Assert.Equal((true, false), (gate.Covers(place), gate.Covers(address)));
            await network.Client.RunAsync(["ip", "neigh", "flush", "dev", "eth0"], Test);
            // The interface has another number in the network of this process.
            var scoped = network.Client.Within(() => IPAddress.Parse("fe80::1%eth0"));
            Assert.Equal(isReachable, await AnswersPingAsync(network, scoped, isReachable));
        }
    }

    /// <summary>The cost is printed and not asserted, because it depends on the machine.</summary>
    [Fact]
    public async Task Order_ManyRenewals_WhatOneCosts()
    {
        const int renewals = 300;
        await using var network = await CreateAsync();
        using var gate = Start(network, out var done);
        Order(gate, done, Long);
        var started = Stopwatch.GetTimestamp();
        for (var i = 0; i < renewals; i++)
            Order(gate, done, Long);
        var each = Stopwatch.GetElapsedTime(started) / renewals;
        TestContext.Current.TestOutputHelper?.WriteLine($"one renewal of two addresses: {each.TotalMicroseconds:0} µs");
    }

    [Theory]
    [InlineData("node1", "/run/a", "drcm-node1-")]
    [InlineData("a.b_c", "/run/b", "drcm-a-b-c-")]
    public void TableName_AnyNode_IsOneThatNftTakes(string node, string runDir, string start)
    {
        Assert.StartsWith(start, GateText.TableName(node, runDir), StringComparison.Ordinal);
        Assert.NotEqual(GateText.TableName(node, runDir), GateText.TableName(node, runDir + "x"));
    }

    private static KernelGate Start(TestNetwork network, out BlockingCollection<bool> done)
    {
        var results = new BlockingCollection<bool>();
        var gate = new KernelGate(Table, NullLogger<KernelGate>.Instance) { Done = results.Add };
        network.Hosts[0].Within(gate.Start);
        done = results;
        return gate;
    }

    private static void Order(KernelGate gate, BlockingCollection<bool> done, TimeSpan time)
    {
        gate.Order(new GateOrder([Four, Six], [Four, Six], MonotonicClock.Now + time));
        Assert.True(done.Take(Test));
    }

    private static async Task AssertReachableAsync(TestNetwork network)
    {
        foreach (var address in new[] { Four, Six })
        {
            await network.Client.RunAsync(["ip", "neigh", "flush", "dev", "eth0"], Test);
            Assert.True(await AnswersPingAsync(network, address, isExpected: true));
            Assert.Equal("02000088000B", Convert.ToHexString(await AskAsync(network, address, isExpected: true) ?? []));
        }
    }

    private static async Task AssertUnreachableAsync(TestNetwork network)
    {
        foreach (var address in new[] { Four, Six })
        {
            Assert.False(await AnswersPingAsync(network, address, isExpected: false));
            Assert.Null(await AskAsync(network, address, isExpected: false));
        }
    }

    private static Task<byte[]?> AskAsync(TestNetwork network, IPAddress address, bool isExpected) =>
        network.Client.Within(() =>
            new NeighbourProbe { Interval = TimeSpan.FromMilliseconds(isExpected ? 10_000 : 100) }.AskAsync(
                "eth0",
                address,
                Test
            )
        );

    private static Task<bool> AnswersPingAsync(TestNetwork network, IPAddress address, bool isExpected) =>
        network.Client.IsAnsweredByAsync(address, isExpected ? Timeout : TimeSpan.FromSeconds(1));

    /// <summary>Creates two hosts. The first one has the floating addresses.</summary>
    private static async Task<TestNetwork> CreateAsync()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        var network = await TestNetwork.CreateAsync(2, Test);
        await network
            .Hosts[0]
            .RunAsync(
                ["bash", "-c", "ip addr add 10.88.0.100/24 dev eth0; ip addr add fd88::100/64 dev eth0 nodad"],
                Test
            );
        return network;
    }
}
