using System.Collections.Concurrent;
using System.Diagnostics;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Network;
using Drcm.Node.Resources.Announcements;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Addresses;

[Calm]
public sealed class ClaimMonitorTests
{
    private static readonly TimeSpan Lease = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("10.88.0.100", "24")]
    [InlineData("fd88::100", "64")]
    public async Task StrangerAnnouncesAHeldAddress_AnnouncedAgainAndHisHardwareAddressIsNamed(
        string text,
        string length
    )
    {
        await using var network = await CreateAsync();
        var (owner, stranger) = (network.Hosts[0], network.Hosts[1]);
        var address = IPAddress.Parse(text);
        await owner.RunAsync(["ip", "address", "add", $"{text}/{length}", "dev", "eth0", "nodad"], Test);
        Assert.True(await network.Client.IsAnsweredByAsync(address, Timeout));
        var log = new RecordedLog<ClaimMonitor>();
        using var watch = new ClaimMonitor(new AddressAnnouncer().AnnounceOnce, log);
        watch.Hold([address]);
        watch.LeaseMoved(MonotonicClock.Now + Lease);
        owner.Within(watch.Start);
        do Claim(stranger, address);
        while (!log.Lines.TryTake(out _, 50, Test));

        string neighbour;
        do neighbour = (await network.Client.RunAsync(["ip", "neigh", "show", "to", text], Test)).Output;
        while (!neighbour.Contains("02:00:00:88:00:0b", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Claims_Many_AnswersAreBoundedTheLastWordIsOursAndTheLogSaysItOnce()
    {
        await using var network = await CreateAsync();
        var (owner, stranger) = (network.Hosts[0], network.Hosts[1]);
        var address = IPAddress.Parse("10.88.0.100");
        var log = new RecordedLog<ClaimMonitor>();
        using var announced = new BlockingCollection<ScopedAddress>();
        using var watch = new ClaimMonitor(announced.Add, log);
        watch.Hold([address]);
        watch.LeaseMoved(MonotonicClock.Now + Lease);
        owner.Within(watch.Start);
        do Claim(stranger, address);
        while (!announced.TryTake(out _, 50, Test));
        var started = Stopwatch.GetTimestamp();
        for (var i = 0; i < 100; i++)
            Claim(stranger, address);
        // The owner sends the last announcement, however many claims there were.
        Assert.Equal(address, announced.Take(Test));
        Assert.InRange(announced.Count, 0, 2 + (int)(Stopwatch.GetElapsedTime(started) / ClaimMonitor.Interval));
        Assert.StartsWith(
            "10.88.0.100 is also claimed by 02:00:00:88:00:0c (",
            Assert.Single(log.Lines),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Claim_LeaseIsOver_OnlyTheOneUnderALeaseAnnounces()
    {
        await using var network = await CreateAsync();
        var (owner, stranger) = (network.Hosts[0], network.Hosts[1]);
        var address = IPAddress.Parse("10.88.0.100");
        using var announced = new BlockingCollection<ScopedAddress>();
        using var announcedWithout = new BlockingCollection<ScopedAddress>();
        using var watch = new ClaimMonitor(announced.Add, new RecordedLog<ClaimMonitor>());
        using var without = new ClaimMonitor(announcedWithout.Add, new RecordedLog<ClaimMonitor>());
        watch.LeaseMoved(MonotonicClock.Now + Lease);
        without.LeaseMoved(MonotonicClock.Now);
        foreach (var each in new[] { without, watch })
        {
            each.Hold([address]);
            owner.Within(each.Start);
        }
        for (var heard = 0; heard < 2; )
        {
            Claim(stranger, address);
            if (announced.TryTake(out _, TimeSpan.FromMilliseconds(50)))
                heard++;
        }
        Assert.Empty(announcedWithout);
    }

    [Fact]
    public async Task Hold_AnotherAddressLater_ItsClaimsAreNoticed()
    {
        await using var network = await CreateAsync();
        using var announced = new BlockingCollection<ScopedAddress>();
        using var watch = new ClaimMonitor(announced.Add, new RecordedLog<ClaimMonitor>());
        watch.LeaseMoved(MonotonicClock.Now + Lease);
        network.Hosts[0].Within(watch.Start);
        foreach (var address in new[] { IPAddress.Parse("10.88.0.100"), IPAddress.Parse("10.88.0.101") })
        {
            watch.Hold([address]);
            do Claim(network.Hosts[1], address);
            while (!announced.TryTake(out var again, 50, Test) || again != address);
        }
    }

    /// <summary>On a busy network, each ARP frame would otherwise wake the daemon.</summary>
    [Theory]
    [InlineData(1, false)]
    [InlineData(FrameFilter.SendersMax, false)]
    [InlineData(FrameFilter.SendersMax + 1, true)]
    public async Task Filter_ClaimOfAnotherAddressAndThenOfAHeldOne_KernelDropsTheFirstUnlessTooManyAreHeld(
        int count,
        bool isPassed
    )
    {
        await using var network = await CreateAsync();
        IPAddress[] held = [.. Enumerable.Range(0, count).Select(i => IPAddress.Parse($"10.88.1.{i + 1}"))];
        PacketSocket? opened = null;
        network.Hosts[0].Within(() => opened = PacketSocket.Hear(PacketProtocol.Arp));
        using var socket = opened!;
        socket.Filter(FrameFilter.Claims(held));
        var frame = new byte[PacketSocket.FrameBytesMax];
        HashSet<IPAddress?> seen = [];

        IPAddress[] claimed = [IPAddress.Parse("10.88.0.99"), held[0], held[^1]];
        foreach (var address in claimed)
            Claim(network.Hosts[1], address);
        while (!seen.IsSupersetOf(claimed[(isPassed ? 0 : 1)..]))
        {
            var bytes = socket.Receive(frame, Timeout);
            Assert.NotEqual(0, bytes);
            seen.Add(AnnouncementFrames.Claimed(frame.AsSpan(0, bytes), out _));
        }

        Assert.Equal(isPassed, seen.Contains(claimed[0]));
    }

    private static void Claim(TestHost stranger, IPAddress address) =>
        stranger.Within(() =>
        {
            using var socket = PacketSocket.Open("eth0");
            foreach (var frame in AnnouncementFrames.For(address, socket.Mac))
                socket.Send(frame);
        });

    private static async Task<TestNetwork> CreateAsync()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        return await TestNetwork.CreateAsync(2, Test);
    }
}
