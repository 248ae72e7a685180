using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>Applies the reports of owners. A report counts only if its slot, token, incarnation and owner are all
/// current (O10).</summary>
internal static class ResourceReports
{
    /// <summary>Failures are not counted beyond this number, so that the count cannot overflow. No threshold is as
    /// high.</summary>
    public const int FailuresMax = 1_000_000;

    /// <summary>Keeps the reason of the assignment, because people ask why the slot runs on this node, not whether it
    /// has started.</summary>
    public static Outcome Started(ClusterState state, EventContext context, ResourceStarted e)
    {
        if (WhyStale(state, e.Slot, e.Token, e.Incarnation, out var slot) is { } why)
            return why;
        if (slot.Phase != SlotPhase.Assigned)
            return $"{e.Slot} is {Words.Of(slot.Phase)}";
        var started = slot with { Phase = SlotPhase.Started, ReservedFor = null, Since = context.At };
        return PlannedMoves.AfterStart(SlotChanges.Put(state, started), started);
    }

    public static Outcome Stopped(ClusterState state, EventContext context, ResourceStopped e) =>
        WhyStale(state, e.Slot, e.Token, e.Incarnation, out var slot) is { } why
            ? why
            : CrontabRecords.Stopped(
                SlotChanges.Put(state, SlotChanges.Freed(Maintenance.GivenUp(state, slot), context)),
                e
            );

    public static Outcome Failed(ClusterState state, ResourceFailed e)
    {
        if (WhyStale(state, e.Slot, e.Token, e.Incarnation, out var slot) is { } why)
            return why;
        if (e.FailureNumber <= slot.FailuresCounted)
            return $"failure {e.FailureNumber} of {e.Slot} is counted already";
        var owner = slot.Owner!.Value;
        var total = (long)slot.Failures.GetValueOrDefault(owner) + e.FailureNumber - slot.FailuresCounted;
        return SlotChanges.Put(
            state,
            slot with
            {
                Failures = e.IsConflict
                    ? slot.Failures
                    : slot.Failures.SetItem(owner, (int)Math.Min(total, FailuresMax)),
                FailuresCounted = e.FailureNumber,
                Move = e.IsConflict ? slot.Move : PlannedMoves.AtFailure(state, slot),
                LastFailure = e.Detail,
                IsInRepair = slot.Phase == SlotPhase.Started && state.Level >= FeatureLevel.Third,
            }
        );
    }

    public static Outcome Repaired(ClusterState state, ResourceRepaired e) =>
        WhyStale(state, e.Slot, e.Token, e.Incarnation, out var slot) is { } why ? why
        : slot.IsInRepair ? SlotChanges.Put(state, slot with { IsInRepair = false })
        : $"{e.Slot} has not failed since its start";

    public static Outcome Restarted(ClusterState state, ResourceRestarted e) =>
        WhyStale(state, e.Slot, e.Token, e.Incarnation, out var slot) is { } why ? why
        : e.Number > slot.RestartsCounted ? SlotChanges.Put(state, slot with { RestartsCounted = e.Number })
        : $"restart {e.Number} of {e.Slot} is counted already";

    public static Outcome Unknown(ClusterState state, EventContext context, ResourceUnknown e)
    {
        if (WhyStale(state, e.Slot, e.Token, e.Incarnation, out var slot) is { } why)
            return why;
        if (slot.Phase == SlotPhase.Unknown)
            return $"{e.Slot} is unknown already";
        return SlotChanges.Put(
            state,
            slot with
            {
                Phase = SlotPhase.Unknown,
                LastFailure = e.Detail,
                Since = context.At,
                Reason = context.Reason,
            }
        );
    }

    internal static string? WhyStale(
        ClusterState state,
        SlotId id,
        LogIndex token,
        Incarnation incarnation,
        out SlotState slot
    )
    {
        if (!state.Slots.TryGetValue(id, out slot!))
            return $"{id} is not a slot of this cluster";
        if (slot.Owner is not { } owner)
            return $"{id} is free";
        if (slot.Token != token)
            return $"token {token} of {id} is not the current one, {slot.Token}";
        var current = state.Nodes.GetValueOrDefault(owner)?.Incarnation ?? default;
        return current == incarnation
            ? null
            : $"incarnation {incarnation} of {owner} is not the current one, {current}";
    }
}
