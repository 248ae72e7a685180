using Drcm.Node.Peers.Datagrams;
using Drcm.StateMachine;
using Xunit;

namespace Drcm.Integration.Tests.Node.Peers.Datagrams;

/// <summary>When two nodes use their second path, with a simulated clock.</summary>
public sealed class SecondPathTests
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);
    private static readonly NodeId A = new("a");
    private static readonly NodeId B = new("b");

    private readonly SecondPath _ofA = new();
    private readonly SecondPath _ofB = new();
    private TimeSpan _now = TimeSpan.FromHours(1);

    /// <summary>Both nodes use frames over TCP while no datagram arrives. Receiving a frame must not be a reason to
    /// send frames, or they would never stop.</summary>
    [Fact]
    public void Send_DatagramsArriveBothWays_EndsFrames()
    {
        for (var i = 0; i < 3; i++)
            Round(fromA: false, fromB: false);
        Assert.Equal((true, true), Round(fromA: false, fromB: false));

        for (var i = 0; i < 12; i++)
            Round(fromA: true, fromB: true);

        Assert.Equal((false, false), Round(fromA: true, fromB: true));
    }

    [Fact]
    public void Send_HealthyFromTheStart_NeverUsesFrames() =>
        Assert.All(Enumerable.Range(0, 10), _ => Assert.Equal((false, false), Round(fromA: true, fromB: true)));

    [Fact]
    public void Send_DatagramsOfOneAreLost_BothUseFramesUntilTheyArriveAgain()
    {
        for (var i = 0; i < 20; i++)
            Round(fromA: true, fromB: true);

        for (var i = 0; i < 4; i++)
            Round(fromA: false, fromB: true);
        for (var i = 0; i < 50; i++)
            Assert.Equal((true, true), Round(fromA: false, fromB: true));

        for (var i = 0; i < 12; i++)
            Round(fromA: true, fromB: true);
        Assert.Equal((false, false), Round(fromA: true, fromB: true));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Send_AfterAPauseOfTheSender_UsesFramesOnlyIfThereIsNoAnswer(bool isAnswered)
    {
        _ofA.DatagramFrom(_now, B);
        _now += 20 * Interval;
        Assert.Null(_ofA.WhyFrame(_now, B, Interval));

        if (isAnswered)
            _ofA.DatagramFrom(_now, B);

        Assert.Equal(isAnswered ? null : SecondPathReason.Unheard, _ofA.WhyFrame(_now + Interval, B, Interval));
    }

    /// <summary>One interval, in which each node sends one message.</summary>
    /// <param name="fromA">Whether A's datagrams arrive.</param>
    /// <returns>Which of the two nodes also sent a frame.</returns>
    private (bool ByA, bool ByB) Round(bool fromA, bool fromB)
    {
        _now += Interval;
        var (byA, byB) = (_ofA.WhyFrame(_now, B, Interval), _ofB.WhyFrame(_now, A, Interval));
        if (fromA)
            _ofB.DatagramFrom(_now, A);
        if (fromB)
            _ofA.DatagramFrom(_now, B);
        if (byA is { } reasonOfA)
            _ofB.FrameFrom(_now, A, reasonOfA);
        if (byB is { } reasonOfB)
            _ofA.FrameFrom(_now, B, reasonOfB);
        return (byA is not null, byB is not null);
    }
}
