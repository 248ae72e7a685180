using Drcm.Cli.Shell.Connection;
using Drcm.Cli.Watching.Events;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary>What <c>drcm events tail</c> does with names, times and lost connections.</summary>
public sealed class EventTailTests
{
    private static readonly EventsRequest All = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("events --socket SOCKET", 2)]
    [InlineData("events --node n2 --socket SOCKET", 1)]
    [InlineData("events --node n2 --socket SOCKET tail", 1)]
    [InlineData("events tail --node n2 --socket SOCKET", 1)]
    public async Task Events_WithOrWithoutTail_PrintsTheLastEvents(string words, int lines)
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Past(FakeDaemon.Event(1, "node.up", "n1"), FakeDaemon.Event(2, "node.up", "n2"));

        var result = await RunCommand.ToEndAsync(
            [.. words.Split(' ').Select(w => w == "SOCKET" ? served.Path : w)],
            Token
        );

        Assert.Equal((0, lines), (result.Exit, result.Output.Count(c => c == '\n')));
    }

    [Fact]
    public async Task Follow_ConnectionLostInTheMiddleOfAnEntry_GoesOnWithEachEventOnce()
    {
        await using var served = await ServedSocket.StartAsync();
        var second = FakeDaemon.Event(2, "node.down", "n1");
        served.Source.Past(FakeDaemon.Event(1, "node.up", "n1"), second);
        var losses = 0;
        var tail = new EventTail(served.Client, _ => losses++) { Pace = TimeSpan.FromMilliseconds(5) };
        await using var events = tail.ReadAsync(All with { Follow = true }, Token).GetAsyncEnumerator(Token);
        Assert.True(await events.MoveNextAsync());
        Assert.True(await events.MoveNextAsync());
        Assert.Equal((2, 0), (events.Current.Index, events.Current.Ordinal));
        await served.Source.Follows.WaitAsync(Token);

        served.Source.Past(second with { Ordinal = 1, Event = "slot.assigned" }, FakeDaemon.Event(3, "node.up", "n1"));
        var next = events.MoveNextAsync().AsTask();
        await served.RestartAsync();

        Assert.True(await next);
        Assert.Equal((2, 1), (events.Current.Index, events.Current.Ordinal));
        Assert.True(await events.MoveNextAsync());
        Assert.Equal(3, events.Current.Index);
        Assert.Equal(1, losses);
    }

    [Fact]
    public async Task Follow_ConnectionLostBeforeTheFirstEvent_GoesOnWithWhatWasCommittedMeanwhile()
    {
        await using var served = await ServedSocket.StartAsync();
        var applied = FakeDaemon.Status.Cluster.Applied;
        served.Source.Past(FakeDaemon.Event(applied, "node.up", "n1"));
        var tail = new EventTail(served.Client, _ => { }) { Pace = TimeSpan.FromMilliseconds(5) };
        await using var events = tail.ReadAsync(All with { Follow = true, Last = 0 }, Token).GetAsyncEnumerator(Token);
        var next = events.MoveNextAsync().AsTask();
        await served.Source.Follows.WaitAsync(Token);

        served.Source.Past(FakeDaemon.Event(applied + 1, "node.down", "n1"));
        await served.RestartAsync();

        Assert.True(await next);
        Assert.Equal(applied + 1, events.Current.Index);
    }

    [Fact]
    public async Task Read_WhenNeverReached_IsRefusedAtOnce()
    {
        var tail = new EventTail(new ControlClient("/nowhere/drcm.sock"), _ => { });

        var e = await Assert.ThrowsAsync<ControlException>(async () =>
        {
            await foreach (var _ in tail.ReadAsync(All with { Follow = true }, Token))
                Assert.Fail("nothing can come");
        });
        Assert.Equal(ExitCodes.Unavailable, e.Code);
    }

    [Theory]
    [InlineData("node.dwon", "did you mean node.down?")]
    [InlineData("nodes", "did you mean node?")]
    [InlineData("everything", "families are ")]
    public void Type_Unknown_NamesTheNearest(string type, string remedy) =>
        Assert.StartsWith(remedy, EventNamesKnown.Type(type)?.Remedy, StringComparison.Ordinal);

    [Theory]
    [InlineData("n22", null, "did you mean n2?")]
    [InlineData(null, "wbe", "did you mean web?")]
    [InlineData(null, "ip:wab", "did you mean ip:web?")]
    [InlineData(null, "database", "known are ip:web")]
    public void Subject_Unknown_NamesTheNearest(string? node, string? resource, string remedy) =>
        Assert.Equal(remedy, EventNamesKnown.Subject(new EventFilter(null, node, resource), FakeDaemon.Status)?.Remedy);

    [Fact]
    public void Filter_OfAGroup_TakesEventsOfItsMembers()
    {
        var grouped = FakeDaemon.Status with { Slots = [FakeDaemon.Status.Slots[0] with { Group = "group:site" }] };

        var filter = new EventFilter(null, null, "group:site").In(grouped);

        Assert.Null(EventNamesKnown.Subject(filter, grouped));
        Assert.True(filter.Accepts(FakeDaemon.Event(2, "slot.assigned", "n1", "ip:web@n1")));
        Assert.False(filter.Accepts(FakeDaemon.Event(2, "slot.assigned", "n1", "ip:other@n1")));
        Assert.False(filter.Accepts(FakeDaemon.Event(1, "node.up", "n1")));
    }

    [Fact]
    public async Task Events_UntilAndType_AreFiltered()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Past(
            FakeDaemon.Event(1, "node.up", "n1"),
            FakeDaemon.Event(2, "slot.assigned", "n1", "ip:web@n1"),
            FakeDaemon.Event(3, "node.down", "n1")
        );

        Assert.Equal([1L, 3L], await IndexesAsync(served, All with { Type = "node" }));
        Assert.Equal([3L], await IndexesAsync(served, All with { Type = "node.down" }));
        Assert.Equal([1L, 2L], await IndexesAsync(served, All with { Until = DateTimeOffset.UnixEpoch.AddHours(2) }));
    }

    [Fact]
    public async Task Why_KnownAndUnknown_AreAnsweredAndRefused()
    {
        await using var served = await ServedSocket.StartAsync();
        var answers = new List<string>();
        await foreach (var answer in served.Client.WhyAsync("web", null, Token))
            answers.Add($"{answer.Subject} {answer.Nodes[0].Rule}");
        Assert.Equal("ip:web@n1 down", Assert.Single(answers));

        var e = await Assert.ThrowsAsync<ControlException>(async () =>
        {
            await foreach (var _ in served.Client.WhyAsync("wbe", null, Token))
                Assert.Fail("no answer is due");
        });
        Assert.Contains("did you mean web?", e.Message, StringComparison.Ordinal);
    }

    private static async Task<List<long>> IndexesAsync(ServedSocket served, EventsRequest request)
    {
        var seen = new List<long>();
        await foreach (var line in served.Client.EventsAsync(request, Token))
            seen.Add(line.Index);
        return seen;
    }
}
