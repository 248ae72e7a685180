using Drcm.StateMachine.Events;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.State;

/// <summary>One event of an applied batch.</summary>
/// <param name="WhyNot">Why the event had no effect; null if it had one.</param>
public sealed record AppliedEvent(ReasonedEvent Event, string? WhyNot)
{
    /// <summary>True if the event changed the state, or only had to be recorded.</summary>
    public bool IsEffective => WhyNot is null;
}

/// <param name="State">The next state. Its version is the index of the batch.</param>
public sealed record Applied(ClusterState State, ImmutableArray<AppliedEvent> Events);

/// <summary>Applies the log to the state. Pure, and it never throws: an event that is outdated, repeated or does not
/// apply changes nothing, and the result contains the reason. Every node gets the same result, whatever it knew when
/// the event was proposed.</summary>
public static class Transition
{
    /// <summary>Applies one committed, effective entry of the log.</summary>
    /// <param name="index">Greater than <see cref="ClusterState.Version"/>; an entry that is not newer changes
    /// nothing.</param>
    public static Applied Apply(ClusterState state, LogIndex index, EventBatch batch)
    {
        if (index <= state.Version)
        {
            var stale = $"the entry is not newer than version {state.Version}";
            return new Applied(state, [.. batch.Events.Select(e => new AppliedEvent(e, stale))]);
        }
        var applied = ImmutableArray.CreateBuilder<AppliedEvent>(batch.Events.Length);
        foreach (var entry in batch.Events)
        {
            var outcome = ApplyOne(
                state,
                new EventContext(index, batch.At, entry.Reason) { Actor = batch.Actor },
                entry.Event
            );
            state = outcome.Next ?? state;
            applied.Add(new AppliedEvent(entry, outcome.WhyNot));
        }
        return new Applied(state with { Version = index }, applied.MoveToImmutable());
    }

    internal static Outcome ApplyOne(ClusterState state, EventContext context, ClusterEvent @event)
    {
        var outcome = EventRules.Apply(state, context, @event);
        return outcome.Next is { } next
            ? DirectoryRecords.After(state, Configuring.Prune(next), context, @event)
            : outcome;
    }
}
