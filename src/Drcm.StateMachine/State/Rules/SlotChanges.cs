using Drcm.StateMachine.Configuration.Model;

namespace Drcm.StateMachine.State.Rules;

/// <summary>The only code that changes slots. It keeps <see cref="ClusterState.Holders"/> correct, and removes retired
/// slots when they are free.</summary>
internal static class SlotChanges
{
    public static SlotState Freed(SlotState slot, EventContext context) =>
        slot with
        {
            Phase = SlotPhase.Free,
            Owner = null,
            HeldIdentity = "",
            ReleaseBudget = TimeSpan.Zero,
            FailuresCounted = 0,
            RestartsCounted = 0,
            HomeCopies = SlotState.NoCopies,
            Since = context.At,
            Reason = context.Reason,
        };

    public static ClusterState Put(ClusterState state, params ReadOnlySpan<SlotState> changed)
    {
        if (changed.Length == 0)
            return state;
        var slots = state.Slots.ToBuilder();
        var holders = state.Holders;
        foreach (var next in changed)
        {
            // What stops for another reason need not be restarted.
            var slot =
                next.IsPlaced || next.RestartQueuedAt == LogIndex.None
                    ? next
                    : next with
                    {
                        RestartQueuedAt = LogIndex.None,
                    };
            if (slot is { IsInRepair: true, Phase: not SlotPhase.Started })
                slot = slot with { IsInRepair = false };
            if (
                slot.Owner is null
                && slots.GetValueOrDefault(slot.Id)?.Owner is { } last
                && state.Definition is { } definition
            )
                slot = slot with { LastSite = Topology.Of(definition).Sites.Of(last) ?? "" };
            if (slots.GetValueOrDefault(slot.Id) is { } before && before.IsPlaced != slot.IsPlaced)
                slot = slot with { InterruptedOn = IsInterrupted(state, before, slot) ? before.Owner : null };
            holders = Hold(holders, slots.GetValueOrDefault(slot.Id), slot);
            state = CrontabRecords.Note(state, slots.GetValueOrDefault(slot.Id), slot, IsGone(slot));
            if (IsGone(slot))
                slots.Remove(slot.Id);
            else
                slots[slot.Id] = slot;
        }
        var table = state.Table.With(slots.ToImmutable(), Array.ConvertAll(changed.ToArray(), s => s.Id));
        return state with { Table = table, Holders = holders };
    }

    /// <summary>The same slot under another name, which no slot has yet.</summary>
    public static ClusterState Rename(ClusterState state, SlotState slot, SlotId name) =>
        state with
        {
            Slots = state.Slots.Remove(slot.Id).Add(name, slot with { Id = name, HomeCopies = SlotState.NoCopies }),
            Holders = Hold(state.Holders, slot, slot with { Id = name }),
        };

    /// <summary>See <see cref="SlotState.InterruptedOn"/>. Slots with a database follow its primary instead.</summary>
    private static bool IsInterrupted(ClusterState state, SlotState before, SlotState after) =>
        state is { Level: >= FeatureLevel.Fifth, Definition: { } definition }
        && before.IsPlaced
        && before.Owner != before.Id.Home
        && after.Phase != SlotPhase.Revoked
        && Topology.Of(definition).Slots.GetValueOrDefault(before.Id) is { Unit: { Databases.IsEmpty: true } unit }
        && unit.Members.Any(member => member.Resource.Failback.Kind == FailbackKind.Manual);

    private static bool IsGone(SlotState slot) => slot is { IsRetired: true, Phase: SlotPhase.Free };

    private static ImmutableSortedDictionary<string, SlotId> Hold(
        ImmutableSortedDictionary<string, SlotId> holders,
        SlotState? before,
        SlotState after
    )
    {
        if (before is { HeldIdentity.Length: > 0 } && before.HeldIdentity != after.HeldIdentity)
            holders = holders.RemoveRange(IdentityParts.Of(before.HeldIdentity));
        foreach (var part in IdentityParts.Of(after.HeldIdentity))
            holders = holders.SetItem(part, after.Id);
        return holders;
    }
}
