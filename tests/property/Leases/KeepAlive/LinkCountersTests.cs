using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;
using Xunit;

namespace Drcm.Property.Tests.Leases.KeepAlive;

public sealed class LinkCountersTests
{
    private static readonly NodeId Peer = new("n2");

    [Fact]
    public void At_ShowsNewestSumAndGreatest()
    {
        var link = new LinkCounters { Sent = 3 };
        link.Answer(Seconds(1), Seconds(0.2));
        link.Answer(Seconds(2), Seconds(0.1));

        Assert.Equal(new LinkFigures(Peer, 3, 2, Seconds(0.1), Seconds(0.3), Seconds(0.2)), link.At(Seconds(3), Peer));
    }

    [Theory]
    [InlineData(31, 0.2)] // The previous half minute still counts, so a reader that asks twice a minute misses nothing.
    [InlineData(100, 0)]
    public void Greatest_IsForgottenAfterAMinute(double lookedAt, double expected)
    {
        var link = new LinkCounters();
        link.Answer(Seconds(1), Seconds(0.2));

        Assert.Equal(Seconds(expected), link.At(Seconds(lookedAt), Peer).Greatest);
    }

    [Fact]
    public void Least_BusyHost_IsTheShortestOfAtLeastTenSeconds()
    {
        var link = new LinkCounters();
        for (var i = 0; i < 50; i++)
            link.Answer(Seconds(1), Seconds(0.9));
        Assert.Null(link.At(Seconds(1), Peer).Least);

        for (var second = 2; second < 40; second++)
            link.Answer(Seconds(second), Seconds(second == 5 ? 0.03 : 0.9));

        Assert.Equal(Seconds(0.03), link.At(Seconds(40), Peer).Least);
        Assert.Null(link.At(Seconds(100), Peer).Least);
    }

    private static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);
}
