using Drcm.Node.History.Observation;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Integration.Tests.Node.Loop;

/// <summary>How much of the log a daemon keeps in memory.</summary>
public sealed class EventHistoryTests
{
    private const int Entries = EventHistory.EntriesMax + 10;

    [Theory]
    [InlineData(1, EventHistory.EntriesMax)]
    [InlineData(EventHistory.EventsMax / 8, 8)]
    [InlineData(EventHistory.EventsMax + 1, 1)]
    public void Add_ManyEntries_KeepsTheNewestWithinBothLimits(int eventsInEach, int kept)
    {
        var happened = new ReasonedEvent(new NodeUp(new NodeId("n1"), new Incarnation(1)), "it is reachable");
        var batch = new EventBatch(DateTimeOffset.UnixEpoch, "node:n1", [.. Enumerable.Repeat(happened, eventsInEach)]);
        ImmutableArray<AppliedEvent> events = [.. batch.Events.Select(e => new AppliedEvent(e, WhyNot: null))];
        var history = new EventHistory();

        for (var index = 1; index <= Entries; index++)
            history.Add(new LogIndex(index), new Term(1), batch, events, ClusterState.Empty);

        Assert.Equal(Entries - kept, history.DroppedUpTo.Value);
        Assert.Equal(
            Enumerable.Range(Entries - kept + 1, kept),
            history.After(LogIndex.None).Entries.Select(e => (int)e.Index.Value)
        );
    }
}
