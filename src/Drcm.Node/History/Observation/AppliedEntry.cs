using Drcm.Consensus;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;

namespace Drcm.Node.History.Observation;

/// <summary>One applied entry of the log with the results of its events.</summary>
internal sealed record AppliedEntry(LogIndex Index, Term Term, EventBatch Batch, ImmutableArray<AppliedEvent> Events)
{
    public IEnumerable<EventLine> Lines =>
        Events.Select((e, ordinal) => EventLines.Of(Index, ordinal, Term, Batch, e.Event, e.IsEffective));

    /// <summary>The state that a snapshot of the log holds.</summary>
    /// <exception cref="StateSnapshotException">The snapshot is damaged, of a later release, or of another index than
    /// its entry.</exception>
    public static ClusterState Restore(CommittedEntry entry)
    {
        var state = StateSnapshot.Decode(entry.Payload);
        return state.Version.Value == entry.Index
            ? state
            : throw new StateSnapshotException($"it is of index {state.Version} and stands at {entry.Index}");
    }

    /// <summary>Applies the next entry of the log to a state. A snapshot replaces the state, and the returned entry is
    /// null.</summary>
    /// <exception cref="CorruptEventException">The entry cannot be read.</exception>
    /// <exception cref="UnknownEventException">The entry is of a later release.</exception>
    /// <exception cref="StateSnapshotException">The entry is a snapshot that cannot be read.</exception>
    public static (ClusterState State, AppliedEntry? Entry) Take(ClusterState state, CommittedEntry entry)
    {
        if (entry.IsSnapshot)
            return (Restore(entry), null);
        var (index, batch) = (new LogIndex(entry.Index), EventCodec.Decode(entry.Payload));
        var applied = Transition.Apply(state, index, batch);
        return (applied.State, new AppliedEntry(index, new Term(entry.Term), batch, applied.Events));
    }
}
