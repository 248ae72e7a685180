using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster;

/// <summary>Checks that a decision neither starts, stops nor moves what is in maintenance. Only a node that had to
/// release something gets it back, and a move that has begun is finished. What moves with a named part is found by
/// <see cref="BelongTogether"/>, without the code that decides.</summary>
internal static class LeftAlone
{
    /// <returns>The violation; null: there is none.</returns>
    public static string? Check(ClusterState before, ImmutableArray<ReasonedEvent> events)
    {
        if (before.Definition is null || (before.Maintained.IsEmpty && !before.InMaintenance))
            return null;
        foreach (var entry in events)
        {
            switch (entry.Event)
            {
                case SlotRevoked e when IsMaintained(before, e.Slot):
                    return $"{e.Slot} is stopped, although it is in maintenance: {entry.Reason}";
                case SlotAssigned e
                    when IsMaintained(before, e.Slot)
                        && before.Slots[e.Slot] is var slot
                        && slot.Owner != e.Node
                        && slot.ReservedFor != e.Node:
                    return $"{e.Slot} is given to {e.Node}, although it is in maintenance: {entry.Reason}";
                case SlotAssigned e
                    when before.Maintained.ContainsKey(e.Node.Value)
                        && before.Slots.TryGetValue(e.Slot, out var slot)
                        && slot.Owner != e.Node
                        && slot.ReservedFor != e.Node:
                    return $"{e.Slot} is given to {e.Node}, which is in maintenance: {entry.Reason}";
                default:
                    break;
            }
        }
        return null;
    }

    private static bool IsMaintained(ClusterState state, SlotId id) =>
        state.Slots.ContainsKey(id)
        && (state.InMaintenance || BelongTogether.Of(state.Definition!).All(id).Any(s => IsNamed(state, s)));

    private static bool IsNamed(ClusterState state, SlotId id) =>
        state.Maintained.ContainsKey(id.ToString())
        || state.Definition!.Groups.Any(g => g.Members.Contains(id.Resource) && state.Maintained.ContainsKey(g.Name))
        || (
            state.Slots.TryGetValue(id, out var slot)
            && NodeOf(slot) is { } node
            && state.Maintained.ContainsKey(node.Value)
        );

    /// <summary>A slot that was leaving its node before the maintenance does not belong to it.</summary>
    private static NodeId? NodeOf(SlotState slot) =>
        slot.Phase is SlotPhase.Assigned or SlotPhase.Started ? slot.Owner : slot.ReservedFor;
}
