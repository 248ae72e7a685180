using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>Records what an operator wants of a slot: another node, a stop, a restart, a start, or no
/// failures.</summary>
internal static class SlotRequests
{
    public static Outcome Move(ClusterState state, EventContext context, MoveRequested e)
    {
        if (state.Definition is not { } definition)
            return "the cluster is not configured yet";
        if (!state.Slots.TryGetValue(e.Slot, out var slot))
            return $"{e.Slot} is not a slot of this cluster";
        if (slot.IsRetired)
            return $"{e.Slot} has left the configuration";
        var known = slot.MoveTarget == e.Target ? slot.MoveNote : null;
        if (slot.MoveTarget == e.Target && known?.Until == e.Until)
            return $"{e.Slot} is to be on {e.Target} already";
        if (!Topology.Of(definition).Slots[e.Slot].Lists(definition, e.Target))
            return $"{e.Target} is not listed for {e.Slot}";
        return SlotChanges.Put(
            state,
            slot with
            {
                MoveTarget = e.Target,
                MoveNote = WishNote.Of(state, context, e.Until, known),
            }
        );
    }

    public static Outcome MoveExpired(ClusterState state, MoveExpired e)
    {
        if (!state.Slots.TryGetValue(e.Slot, out var slot))
            return $"{e.Slot} is not a slot of this cluster";
        return slot.MoveTarget is null
            ? $"no move of {e.Slot} is requested"
            : SlotChanges.Put(state, slot with { MoveTarget = null, MoveNote = null });
    }

    /// <param name="stop">Null for a restart.</param>
    public static Outcome Stop(
        ClusterState state,
        EventContext context,
        SlotId id,
        NodeId? restartOn,
        StopRequested? stop = null
    )
    {
        if (!state.Slots.TryGetValue(id, out var slot))
            return $"{id} is not a slot of this cluster";
        if (slot.IsRetired)
            return $"{id} has left the configuration";
        var isStopped = slot.Stop is { RestartOn: null };
        var known =
            (slot.StopNote?.Job, slot.StopNote?.IsOfCluster) == (stop?.Job, stop?.IsOfCluster) ? slot.StopNote : null;
        if (isStopped && (stop is null || (known == slot.StopNote && known?.Until == stop.Until)))
            return $"an operator has {id} stopped already";
        if (
            restartOn is not null
            && (slot.Owner != restartOn || slot.Phase is not (SlotPhase.Assigned or SlotPhase.Started))
        )
            return $"{id} does not run on {restartOn}";
        return SlotChanges.Put(
            state,
            slot with
            {
                Stop = new StopOrder(restartOn),
                StopNote =
                    stop is not null && WishNote.Of(state, context, stop.Until, known) is { } note
                        ? note with
                        {
                            Job = stop.Job,
                            IsOfCluster = stop.IsOfCluster,
                        }
                        : null,
                RestartQueuedAt = LogIndex.None,
            }
        );
    }

    public static Outcome QueueRestart(ClusterState state, EventContext context, RestartQueued e)
    {
        if (!state.Slots.TryGetValue(e.Slot, out var slot))
            return $"{e.Slot} is not a slot of this cluster";
        if (!slot.IsPlaced)
            return $"{e.Slot} does not run";
        return slot.RestartQueuedAt == LogIndex.None
            ? SlotChanges.Put(state, slot with { RestartQueuedAt = context.Index })
            : $"{e.Slot} waits for its restart already";
    }

    public static Outcome DropRestart(ClusterState state, RestartDropped e)
    {
        if (!state.Slots.TryGetValue(e.Slot, out var slot))
            return $"{e.Slot} is not a slot of this cluster";
        return slot.RestartQueuedAt == LogIndex.None
            ? $"{e.Slot} does not wait for a restart"
            : SlotChanges.Put(state, slot with { RestartQueuedAt = LogIndex.None });
    }

    public static Outcome Start(ClusterState state, EventContext context, StartRequested e)
    {
        if (!state.Slots.TryGetValue(e.Slot, out var slot))
            return $"{e.Slot} is not a slot of this cluster";
        return slot.Stop is null
            ? $"no operator has {e.Slot} stopped"
            : CrontabRecords.WantedAgain(
                state,
                SlotChanges.Put(state, slot with { Stop = null, StopNote = null }),
                context.At
            );
    }

    /// <summary>Failures are counted for each slot and node.</summary>
    public static Outcome ClearFailures(ClusterState state, FailuresCleared e)
    {
        if (!state.Slots.TryGetValue(e.Slot, out var slot))
            return $"{e.Slot} is not a slot of this cluster";
        var forgiven = DatabaseRecords.Forgive(state, e.Slot.Resource, e.Node);
        if (!slot.Failures.ContainsKey(e.Node))
            return ReferenceEquals(forgiven, state) ? $"{e.Node} has no failures for {e.Slot}" : forgiven;
        var left = slot.Failures.Remove(e.Node);
        return SlotChanges.Put(
            forgiven,
            slot with
            {
                Failures = left,
                Move = slot.Move?.FailedOn == e.Node ? slot.Move with { FailedOn = null } : slot.Move,
                LastFailure = left.IsEmpty ? "" : slot.LastFailure,
            }
        );
    }
}
