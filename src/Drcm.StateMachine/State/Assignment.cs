using Drcm.StateMachine.Events;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.State;

/// <summary>Rules that every assignment must meet, even if a leader proposes a wrong one. The decider chooses the best
/// node.</summary>
internal static class Assignment
{
    public static Outcome Assigned(ClusterState state, EventContext context, SlotAssigned e)
    {
        if (state.Definition is not { } definition)
            return "the cluster is not configured yet";
        if (!state.Slots.TryGetValue(e.Slot, out var slot))
            return $"{e.Slot} is not a slot of this cluster";
        if (slot.IsRetired)
            return $"{e.Slot} has left the configuration";
        if (!IsTakeable(slot, e.Node))
            return $"{e.Slot} is not free: {slot.Owner} holds it";
        if (slot.Stop is { RestartOn: null })
            return $"an operator has {e.Slot} stopped";
        var all = Topology.Of(definition);
        var topology = all.Slots[e.Slot];
        if (!topology.Lists(definition, e.Node))
            return $"{e.Node} is not listed for {e.Slot}";
        if (WhyUnfit(state, definition, e.Node, topology.Unit) is { } why)
            return why;
        var identity = topology.IdentityAt(state.Level);
        if (OtherHolder(state, topology) is { } held)
            return $"{held.By} holds the same thing ({held.Part})";
        if (HeldUnnamed(state, topology, slot.Id) is { } former)
            return $"{former}, from before it was exclusive, is not stopped yet";
        if (DiskRecords.Of(state, identity)?.Outdated.ContainsKey(e.Node) == true)
            return $"the copy of {e.Slot} on {e.Node} is outdated";
        if (Elsewhere(state, topology, e.Node) is { } member)
            return $"{member.Id}, of the same group, is on {member.Owner}";
        return SlotChanges.Put(
            state,
            slot with
            {
                Phase = SlotPhase.Assigned,
                Owner = e.Node,
                Token = context.Index,
                HeldIdentity = identity,
                ReleaseBudget = ReleaseRules.BudgetOf(
                    topology.Resource,
                    definition.SelfFence,
                    all.UsersTime(e.Slot.Resource, state.Level)
                ),
                FailuresCounted = 0,
                RestartsCounted = 0,
                HomeCopies = SlotState.NoCopies,
                Stop = null,
                Since = context.At,
                Reason = context.Reason,
            }
        );
    }

    /// <summary>Another slot that holds something that this one is to hold exclusively; null: none does.</summary>
    internal static (SlotId By, string Part)? OtherHolder(ClusterState state, SlotTopology slot)
    {
        foreach (var part in IdentityParts.Of(slot.IdentityAt(state.Level)))
        {
            if (state.Holders.TryGetValue(part, out var holder) && holder != slot.Id)
                return (holder, part);
        }
        return null;
    }

    /// <summary>The member of the slot's group that runs on another node; null if there is none.</summary>
    internal static SlotState? Elsewhere(ClusterState state, SlotTopology slot, NodeId node)
    {
        foreach (var member in slot.Group?.Members ?? [])
        {
            if (
                state.Slots.TryGetValue(new SlotId(member, slot.Id.Home), out var other)
                && other.Phase is SlotPhase.Assigned or SlotPhase.Started
                && other.Owner != node
            )
                return other;
        }
        return null;
    }

    /// <summary>Records that a file system is mounted without drcm. No other node may mount it until the node reports
    /// it unmounted, is rebooted or is fenced, as after a failed stop.</summary>
    public static Outcome Occupied(ClusterState state, EventContext context, SlotOccupied e)
    {
        if (state.Definition is not { } definition || !state.Slots.TryGetValue(e.Slot, out var slot))
            return $"{e.Slot} is not a slot of this cluster";
        if (slot.Phase != SlotPhase.Free)
            return $"{e.Slot} is not free: {slot.Owner} holds it";
        var identity = Topology.Of(definition).Slots[e.Slot].IdentityAt(state.Level);
        if (e.Slot.Resource.Kind != ResourceKind.Filesystem || identity.Length == 0)
            return $"{e.Slot} is no exclusive file system";
        if (state.Nodes.GetValueOrDefault(e.Node)?.Status != NodeStatus.Up)
            return $"{e.Node} is not up";
        if (state.Holders.TryGetValue(identity, out var holder))
            return $"{holder} holds the same thing ({identity})";
        return SlotChanges.Put(
            state,
            slot with
            {
                Phase = SlotPhase.Unknown,
                Owner = e.Node,
                Token = context.Index,
                HeldIdentity = identity,
                FailuresCounted = 0,
                RestartsCounted = 0,
                LastFailure = e.Detail,
                Since = context.At,
                Reason = context.Reason,
            }
        );
    }

    /// <summary>Finds another slot of a resource that is exclusive now, but was not exclusive when that slot was
    /// assigned. Such a slot may still run although it holds no identity (O14).</summary>
    public static SlotId? HeldUnnamed(ClusterState state, SlotTopology topology, SlotId id)
    {
        if (topology.Identity.Length == 0 || id.Resource.Kind.IsAlwaysExclusive())
            return null;
        return state.SlotsOf(id.Resource).FirstOrDefault(c => c.Id != id && c.Phase != SlotPhase.Free)?.Id;
    }

    public static Outcome Revoked(ClusterState state, EventContext context, SlotRevoked e)
    {
        if (!state.Slots.TryGetValue(e.Slot, out var slot))
            return $"{e.Slot} is not a slot of this cluster";
        if (slot.Token != e.Token)
            return $"token {e.Token} of {e.Slot} is not the current one, {slot.Token}";
        if (slot.Phase is not (SlotPhase.Assigned or SlotPhase.Started))
            return $"{e.Slot} is {Words.Of(slot.Phase)}; there is nothing to revoke";
        return SlotChanges.Put(
            state,
            slot with
            {
                Phase = SlotPhase.Revoked,
                Move = PlannedMoves.AtStop(state, slot),
                Since = context.At,
                Reason = context.Reason,
            }
        );
    }

    /// <summary>Frees a slot whose owner went down, because the release budget of the slot is over (O19).</summary>
    public static Outcome Released(ClusterState state, EventContext context, SlotReleased e)
    {
        if (!state.Slots.TryGetValue(e.Slot, out var slot))
            return $"{e.Slot} is not a slot of this cluster";
        if (slot.Token != e.Token)
            return $"token {e.Token} of {e.Slot} is not the current one, {slot.Token}";
        return slot.Phase == SlotPhase.Releasing
            ? SlotChanges.Put(state, SlotChanges.Freed(slot, context))
            : $"{e.Slot} is {Words.Of(slot.Phase)}; no release is awaited";
    }

    /// <summary>Frees a slot whose owner was cut off from what the slot needs. The owner's host may still
    /// run.</summary>
    public static Outcome CutOff(ClusterState state, EventContext context, SlotCutOff e)
    {
        if (!state.Slots.TryGetValue(e.Slot, out var slot))
            return $"{e.Slot} is not a slot of this cluster";
        if (slot.Token != e.Token)
            return $"token {e.Token} of {e.Slot} is not the current one, {slot.Token}";
        if (slot.Phase != SlotPhase.Unknown)
            return $"{e.Slot} is {Words.Of(slot.Phase)}; nobody waits for its owner";
        return state.Nodes.GetValueOrDefault(slot.Owner!.Value)?.Status == NodeStatus.Down
            ? SlotChanges.Put(state, SlotChanges.Freed(slot, context))
            : $"{slot.Owner} is not down: it reports itself what it stops";
    }

    /// <summary>True if the slot is free. Also true if it is not exclusive and unknown on another node, or if its file
    /// system is already mounted on this node.</summary>
    private static bool IsTakeable(SlotState slot, NodeId node) =>
        slot.Phase == SlotPhase.Free
        || (slot.Phase == SlotPhase.Unknown && slot.HeldIdentity.Length == 0 && slot.Owner != node)
        || (slot.IsOccupied && slot.Owner == node);

    private static string? WhyUnfit(ClusterState state, ClusterDefinition definition, NodeId id, Unit unit)
    {
        if (
            !state.Nodes.TryGetValue(id, out var node)
            || !Topology.Of(definition).Nodes.TryGetValue(id, out var defined)
        )
            return $"{id} is not a node of this cluster";
        if (!defined.IsActive)
            return $"{id} is inactive";
        if (defined.IsWitness)
            return $"{id} is a witness";
        if (node.Status != NodeStatus.Up)
            return $"{id} is not up";
        var isOnlyChoice =
            node.Standby == StandbyKind.Operator
            && (PlannedMoves.Open(state, unit)?.From == id || !Topology.Of(definition).RolesOf(unit).IsEmpty);
        return node.Standby == StandbyKind.None || isOnlyChoice ? null : $"{id} stands by";
    }
}
