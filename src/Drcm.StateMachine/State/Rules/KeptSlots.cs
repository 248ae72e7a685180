using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>Slots that keep running when the daemon of their owner is shut down (<c>keep_services</c> and similar
/// settings). They stay with that node after it is declared down, because nobody has stopped them. They are free when
/// its host has rebooted, or is confirmed as switched off.</summary>
public static class KeptSlots
{
    /// <summary>Whether the settings of the owner keep the slot. Exclusive slots are never kept (O15), and neither are
    /// groups, because they run on one node.</summary>
    internal static bool IsKept(ClusterState state, SlotState slot)
    {
        if (state.Definition is not { } definition || slot.Owner is not { } owner)
            return false;
        if (slot.HeldIdentity.Length > 0)
            return false;
        var topology = Topology.Of(definition);
        return topology.Slots.TryGetValue(slot.Id, out var known)
            && known is { Group: null, Identity.Length: 0 }
            && topology.Nodes.GetValueOrDefault(owner)?.Keeps(slot.Id.Resource.Kind) == true;
    }

    /// <summary>Whether the slot continues on its owner, which is about to be declared down after an orderly shutdown
    /// of its daemon.</summary>
    internal static bool Outlasts(ClusterState state, SlotState slot) =>
        state.Level >= FeatureLevel.Third
        && slot.Phase is SlotPhase.Assigned or SlotPhase.Started
        && state.Nodes[slot.Owner!.Value].Standby == StandbyKind.Shutdown
        && IsKept(state, slot);

    /// <summary>Whether the slot continues on a node that is down. Nobody can stop it there.</summary>
    public static bool IsLeft(ClusterState state, SlotState slot) =>
        slot is { Phase: SlotPhase.Assigned or SlotPhase.Started, Owner: { } owner }
        && state.Nodes.GetValueOrDefault(owner)?.Status == NodeStatus.Down;

    /// <summary>A slot that leaves the configuration, or whose node leaves it, waits no longer for that node.</summary>
    internal static ClusterState Under(Topology topology, ClusterState state, EventContext context) =>
        SlotChanges.Put(
            state,
            [
                .. state
                    .Slots.Values.Where(s => IsLeft(state, s))
                    .Where(s => !topology.Slots.ContainsKey(s.Id) || !topology.Nodes.ContainsKey(s.Owner!.Value))
                    .Select(s => SlotChanges.Freed(s, context)),
            ]
        );
}
