using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>Records the results of the present owner's pushes of replicated directories. They are shown in the history,
/// and they tell whether a slot's home node has the changes that were made on other nodes. The version of each copy is
/// stored on the nodes' disks, beside the copy.</summary>
internal static class Pushes
{
    public static Outcome Finished(ClusterState state, EventContext context, SyncFinished e) =>
        Told(state, e.Slot, e.Token, e.From, slot =>
            e.To == slot.Id.Home && Follows(state, e.Name, slot)
                ? slot.HomeCopies.SetItem(e.Name, context.Index)
                : slot.HomeCopies
        );

    public static Outcome Failed(ClusterState state, SyncFailed e) =>
        Told(state, e.Slot, e.Token, e.From, slot =>
            e.To == slot.Id.Home ? slot.HomeCopies.Remove(e.Name) : slot.HomeCopies
        );

    private static Outcome Told(
        ClusterState state,
        SlotId id,
        LogIndex token,
        NodeId from,
        Func<SlotState, ImmutableSortedDictionary<string, LogIndex>> copies
    )
    {
        if (!state.Slots.TryGetValue(id, out var slot))
            return $"{id} is not a slot of this cluster";
        return slot.Owner == from && slot.Token == token
            ? SlotChanges.Put(state, slot with { HomeCopies = copies(slot) })
            : $"{from} does not own {id} under token {token}";
    }

    private static bool Follows(ClusterState state, string name, SlotState slot) =>
        state.Definition?.Replications.Any(r => r.Name == name && r.Follows == slot.Id.Resource) == true;
}
