using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>Records the nodes on which a service runs without drcm. Its owner does not change.</summary>
public static class ForeignServices
{
    internal static Outcome Found(ClusterState state, EventContext context, ForeignFound e)
    {
        if (!state.Slots.TryGetValue(e.Slot, out var slot))
            return $"{e.Slot} is not a slot of this cluster";
        if (!state.Nodes.ContainsKey(e.Node))
            return $"{e.Node} is not a node of this cluster";
        return slot.Foreign.ContainsKey(e.Node)
            ? $"it is known that {e.Node} runs {e.Slot} without drcm"
            : SlotChanges.Put(
                state,
                slot with
                {
                    Foreign = slot.Foreign.Add(e.Node, context.At),
                    ForeignTriggers =
                        e.Triggers.Length > 0 ? slot.ForeignTriggers.SetItem(e.Node, e.Triggers) : slot.ForeignTriggers,
                }
            );
    }

    internal static Outcome Gone(ClusterState state, ForeignGone e) =>
        state.Slots.TryGetValue(e.Slot, out var slot) && slot.Foreign.ContainsKey(e.Node)
            ? SlotChanges.Put(
                state,
                slot with
                {
                    Foreign = slot.Foreign.Remove(e.Node),
                    ForeignTriggers = slot.ForeignTriggers.Remove(e.Node),
                }
            )
            : $"{e.Node} is not known to run {e.Slot} without drcm";
}
