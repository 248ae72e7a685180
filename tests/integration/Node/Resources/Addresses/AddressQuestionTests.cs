using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Network;
using Drcm.Node.Resources.Addresses;
using Drcm.Node.Resources.Announcements;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Addresses;

/// <summary>The probe of an address in networks that answer broadcasts from their own table.</summary>
[Calm]
public sealed class AddressQuestionTests
{
    private static readonly byte[] Own = [2, 0, 0, 0, 0, 1];
    private static readonly byte[] Former = [2, 0, 0, 0, 0, 2];
    private static readonly byte[] Stranger = [2, 0, 0, 0, 0, 3];

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1)]
    [InlineData(15)]
    [InlineData(29)]
    public async Task Ask_OnlyATableAnswers_AddressIsFree(int delayMs) => Assert.Null(await AskAsync(Table(delayMs)));

    [Fact]
    public async Task Ask_TwoTablesAnswer_AddressIsFree() => Assert.Null(await AskAsync(Table(1), Table(3)));

    [Theory]
    [InlineData(1, 1)]
    [InlineData(29, 1)]
    [InlineData(1, 50)]
    public async Task Ask_HostBehindTheTableAnswers_IsAConflict(int tableMs, int hostMs) =>
        Assert.Equal(Former, await AskAsync(Table(tableMs), new Neighbour(Former, hostMs, HearsBroadcasts: false)));

    [Theory]
    [InlineData(1)]
    [InlineData(29)]
    public async Task Ask_StrangerAnswers_IsAConflictWithOrWithoutATable(int delayMs)
    {
        Assert.Equal(Stranger, await AskAsync(new Neighbour(Stranger, delayMs)));
        Assert.Equal(Stranger, await AskAsync(new Neighbour(Stranger, delayMs), Table(2)));
    }

    [Fact]
    public void Claimed_SwitchAdvertisesForAHost_NamesTheHost()
    {
        var frame = AnnouncementFrames.For(IPAddress.Parse("fd88::100"), Former)[0];
        Stranger.CopyTo(frame, AnnouncementFrames.MacBytes);

        Assert.NotNull(AnnouncementFrames.Claimed(frame, out var mac));
        Assert.Equal(Former, mac.ToArray());
    }

    [Fact]
    public async Task Start_AnotherHostAnswers_SucceedsOnlyWithoutTheProbe()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var network = await TestNetwork.CreateAsync(2, Test);
        var holder = new AddressHolder(new NeighbourProbe { Interval = TimeSpan.FromSeconds(10) })
        {
            LeaseEnd = MonotonicClock.Now + TimeSpan.FromMinutes(5),
        };
        var (host, ip) = (network.Hosts[0], Sample.Ip($"{network.Hosts[1].Address}", "24", "eth0"));

        Assert.True((await host.Within(() => holder.StartAsync(ip, Test))).IsConflict);
        Assert.Null((await host.Within(() => holder.StartAsync(ip with { SkipsArpProbe = true }, Test))).Problem);
    }

    private static Neighbour Table(int delayMs) => new(Former, delayMs, IsHost: false);

    /// <summary>Asks in simulated time.</summary>
    private static async Task<byte[]?> AskAsync(params Neighbour[] neighbours)
    {
        var question = new AddressQuestion(IPAddress.Parse("10.88.0.100"), TimeSpan.FromMilliseconds(10), Test);
        var answers = new List<(int AtMs, byte[] Mac)>();
        for (var ms = 0; ms < 200; ms++)
        {
            var now = TimeSpan.FromMilliseconds(ms);
            foreach (var (_, mac) in answers.Where(answer => answer.AtMs == ms))
                question.Hear(mac, now);
            if (question.IsOver(now))
                return await question.Answer.Task.WaitAsync(Test);
            if (now < question.Due)
                continue;
            foreach (var frame in question.NextRound(Own, now))
                answers.AddRange(neighbours.Where(n => n.Answers(frame)).Select(n => (ms + n.DelayMs, n.Mac)));
        }
        throw new InvalidOperationException("the question does not end");
    }

    private sealed record Neighbour(byte[] Mac, int DelayMs, bool IsHost = true, bool HearsBroadcasts = true)
    {
        public bool Answers(byte[] frame) =>
            frame[0] == 0xff ? HearsBroadcasts : IsHost && frame.AsSpan().StartsWith(Mac);
    }
}
