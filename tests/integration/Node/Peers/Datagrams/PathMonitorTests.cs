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
