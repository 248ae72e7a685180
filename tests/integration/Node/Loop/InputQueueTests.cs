using Drcm.Node.Loop;
using Xunit;

namespace Drcm.Integration.Tests.Node.Loop;

/// <summary>A node that has much to do must still read keep-alives and renew its lease.</summary>
public sealed class InputQueueTests : IDisposable
{
    private const int Most = 4;

    private readonly InputQueue _queue = new(Most);
    private readonly List<string> _taken = [];

    public void Dispose() => _queue.Dispose();

    [Theory]
    [InlineData(0, "a")]
    [InlineData(2, "a b")]
    [InlineData(9, "a b c")]
    public void TakeTurn_TimeIsOver_LeavesTheRestForTheNextTurn(int timeFor, string first)
    {
        Add("a", "b", "c");
        Assert.Equal(first, Turn(timeFor));
        Turn(Most);
        Assert.Equal(["a", "b", "c"], _taken);
    }

    [Fact]
    public void TakeTurn_MessagesBehindOtherInputs_AreAllTakenFirst()
    {
        Add("a", "b");
        Assert.True(_queue.TryAddMessage(Input("1")) && _queue.TryAddMessage(Input("2")));
        Assert.Equal("1 2 a", Turn(timeFor: 0));
    }

    [Fact]
    public void TakeTurn_InputAddsAnother_ThatOneWaits()
    {
        _queue.Add(_ => Add("a"));
        Assert.Equal("", Turn(Most));
        Assert.Equal("a", Turn(Most));
    }

    [Fact]
    public void TryAddMessage_OtherInputsFillTheQueue_HasItsOwnLimit()
    {
        Add("a", "b", "c", "d");
        Assert.Equal(Most, Enumerable.Range(0, Most + 1).Count(_ => _queue.TryAddMessage(Input("1"))));
    }

    [Fact]
    public void Await_MessageWaits_IsRefused()
    {
        Assert.True(_queue.Await());
        _queue.TryAddMessage(Input("1"));
        Assert.False(_queue.Await());
    }

    [Fact]
    public async Task Add_QueueIsFull_ReturnsAfterATurn()
    {
        var test = TestContext.Current.CancellationToken;
        Add("a", "b", "c", "d");
        var adding = Task.Run(() => _queue.Add(Input("e")), test);
        Turn(timeFor: 0);
        Assert.True(await adding.WaitAsync(TimeSpan.FromMinutes(1), test));
        Assert.Equal("b c d e", Turn(9));
    }

    private Action<TimeSpan> Input(string name) => _ => _taken.Add(name);

    private void Add(params string[] names) => Assert.All(names, name => Assert.True(_queue.Add(Input(name))));

    /// <param name="timeFor">The time is over after so many inputs.</param>
    /// <returns>What the turn has taken.</returns>
    private string Turn(int timeFor)
    {
        var before = _taken.Count;
        _queue.TakeTurn(input => input(TimeSpan.Zero), () => _taken.Count - before < timeFor);
        return string.Join(' ', _taken.Skip(before));
    }
}
