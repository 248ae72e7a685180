using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>Limits on a slot's nodes that come from the resources that it uses or runs together with.</summary>
internal static class Companions
{
    /// <summary>The slots of a group, at all its homes; empty: there is no such group.</summary>
    public static ImmutableArray<SlotId> MembersOf(ClusterState state, string nickname) =>
        state.Definition is not { } definition
            ? []
            :
            [
                .. state.Slots.Keys.Where(s =>
                    Topology.Of(definition).Slots.GetValueOrDefault(s)?.Group?.Nickname == nickname
                ),
            ];

    /// <summary>A resource that the slot uses and the node does not have, for example a file system; null: nothing is
    /// missing.</summary>
    public static ResourceId? Missing(ClusterState state, SlotTopology slot, NodeId node)
    {
        foreach (var used in slot.Uses)
        {
            if (!state.SlotsOf(used).Any(c => c.IsPlacedOn(node)))
                return used;
        }
        return null;
    }

    /// <summary>Whether the node is stopping the resource.</summary>
    public static bool IsLeaving(ClusterState state, ResourceId resource, NodeId node) =>
        state.SlotsOf(resource).Any(c => c.Phase == SlotPhase.Revoked && c.Owner == node);

    /// <summary>A member of the slot's group that another node still has, or may have. The group waits until that node
    /// has released it. Null: there is none.</summary>
    public static SlotState? Left(ClusterState state, SlotTopology slot, NodeId node)
    {
        foreach (var member in slot.Group?.Members ?? [])
        {
            if (
                !state.Slots.TryGetValue(new SlotId(member, slot.Id.Home), out var other)
                || other.Owner is not { } owner
                || owner == node
            )
                continue;
            // A resource that is not exclusive and could not be stopped delays no other resource, with or without a
            // group.
            if (other.Phase != SlotPhase.Unknown || other.HeldIdentity.Length > 0)
                return other;
        }
        return null;
    }

    /// <summary>The node that runs another slot of the unit, and so has to run this one; null: none does yet.</summary>
    public static NodeId? Anchor(ClusterState state, SlotTopology slot)
    {
        foreach (var member in slot.Unit.Members)
        {
            if (member.Id != slot.Id && state.Slots.TryGetValue(member.Id, out var other) && other.IsPlaced)
                return other.Owner;
        }
        return null;
    }

    /// <summary>The node that an operator has requested for the unit; null: the placement rules decide. If a new
    /// configuration has brought slots with different requests together, the first request counts for all of them:
    /// otherwise they would move twice.</summary>
    public static NodeId? Wanted(ClusterState state, Unit unit)
    {
        foreach (var member in unit.Members)
        {
            if (state.Slots.GetValueOrDefault(member.Id)?.MoveTarget is { } target)
                return target;
        }
        return null;
    }
}
