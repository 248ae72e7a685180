using Drcm.Node.Peers.Datagrams;
using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;
using Xunit;

namespace Drcm.Integration.Tests.Node.Peers.Datagrams;

public sealed class PathMonitorTests
{
    private static readonly NetworkPath One = new(IPAddress.Parse("10.0.0.1"), IPAddress.Parse("10.0.0.2"));

    private static readonly NetworkPath Other = new(IPAddress.Parse("10.1.0.1"), IPAddress.Parse("10.1.0.2"));

    private static AnswerMessage Message(long sequence, string from = "b") =>
        new(
            new NodeId(from),
            new Incarnation(1),
            new NodeId("a"),
            new Incarnation(1),
            sequence,
            0,
            AnswerKind.Acknowledged,
            []
        );

    [Fact]
    public void IsFirst_SameMessageOverTwoPaths_CountsOnceAndBothPathsAreAlive()
    {
        var book = new PathMonitor();
        Assert.Null(book.HeardAgo(One));
        Assert.True(book.IsFirst(Message(1), One));
        Assert.False(book.IsFirst(Message(1), Other));
        Assert.True(book.IsFirst(Message(2), Other));
        Assert.False(book.IsFirst(Message(2), One));
        Assert.NotNull(book.HeardAgo(One));
        Assert.NotNull(book.HeardAgo(Other));
    }

    [Fact]
    public void FirstWorking_FirstPathFlaps_ReturnsToItOnlyWhenItHasLasted()
    {
        var monitor = new PathMonitor();
        IPAddress? At(int now, int first, int second) =>
            monitor.FirstWorking(
                [(One.Other, TimeSpan.FromSeconds(first)), (Other.Other, TimeSpan.FromSeconds(second))],
                TimeSpan.FromSeconds(now)
            );

        Assert.Equal(One.Other, At(now: 100, first: 1, second: 0));
        Assert.Equal(One.Other, At(now: 110, first: 9, second: 9));
        Assert.Equal(Other.Other, At(now: 120, first: 3, second: 0));
        Assert.Equal(Other.Other, At(now: 130, first: 0, second: 0));
        Assert.Equal(One.Other, At(now: 190, first: 0, second: 0));
        Assert.Equal(Other.Other, At(now: 200, first: 3, second: 0));
        Assert.Equal(One.Other, At(now: 210, first: 0, second: 3));
    }

    /// <summary>The path monitor lets a message pass that arrives twice over one path. The core counts it, because
    /// somebody should look into it.</summary>
    [Fact]
    public void IsFirst_SameMessageTwiceOverOnePath_IsLeftToTheCore()
    {
        var book = new PathMonitor();
        Assert.True(book.IsFirst(Message(1), One));
        Assert.True(book.IsFirst(Message(1), One));
        Assert.True(book.IsFirst(Message(1, from: "c"), Other));
    }
}
