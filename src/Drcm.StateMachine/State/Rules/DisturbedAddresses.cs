using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>What somebody outside of drcm does to a floating address on a node.</summary>
/// <param name="Detail">A clause with cause and remedy.</param>
/// <param name="Since">Wall clock, for people only.</param>
public sealed record Disturbance(AddressTrouble Trouble, string Detail, DateTimeOffset Since);

/// <summary>Records which addresses are disturbed. Their owners do not change.</summary>
internal static class DisturbedAddresses
{
    public static Outcome Disturbed(ClusterState state, EventContext context, AddressDisturbed e)
    {
        if (!state.Slots.TryGetValue(e.Slot, out var slot))
            return $"{e.Slot} is not a slot of this cluster";
        if (!state.Nodes.ContainsKey(e.Node))
            return $"{e.Node} is not a node of this cluster";
        return slot.Disturbances.TryGetValue(e.Node, out var known) && known.Trouble == e.Trouble
            ? $"that is known of {e.Slot} on {e.Node}"
            : SlotChanges.Put(
                state,
                slot with
                {
                    Disturbances = slot.Disturbances.SetItem(e.Node, new Disturbance(e.Trouble, e.Detail, context.At)),
                }
            );
    }

    public static Outcome Settled(ClusterState state, AddressSettled e) =>
        state.Slots.TryGetValue(e.Slot, out var slot) && slot.Disturbances.ContainsKey(e.Node)
            ? SlotChanges.Put(state, slot with { Disturbances = slot.Disturbances.Remove(e.Node) })
            : $"nobody is known to disturb {e.Slot} on {e.Node}";
}
