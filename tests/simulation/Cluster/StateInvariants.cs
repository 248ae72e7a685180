using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.Simulation.Cluster;

/// <summary>The invariants that daemons check, and those about owners, which cost more.</summary>
public static class StateInvariants
{
    /// <summary>One sentence for each violation; empty if the state is sound.</summary>
    public static ImmutableArray<string> Check(ClusterState state)
    {
        var found = ImmutableArray.CreateBuilder<string>();
        found.AddRange(Invariants.OfWhole(state));
        foreach (var slot in state.Slots.Values)
            CheckOwner(state, slot, found);
        return found.ToImmutable();
    }

    private static void CheckOwner(ClusterState state, SlotState slot, ImmutableArray<string>.Builder found)
    {
        if (slot.Owner is not { } owner || !state.Nodes.TryGetValue(owner, out var node))
            return;
        var mayOutliveOwner = slot.Phase is SlotPhase.Unknown or SlotPhase.Releasing
            ? slot.HeldIdentity.Length > 0
            : KeptSlots.IsLeft(state, slot) && slot.HeldIdentity.Length == 0;
        if (node.Status != NodeStatus.Up && !mayOutliveOwner)
            found.Add($"{slot.Id} is {Words.Of(slot.Phase)} on {owner}, which is {Words.Of(node.Status)}");
        // An assignment older than the configuration may be out of date until it is revoked.
        if (slot.Token <= state.ConfiguredAt || slot.IsOccupied || state.Definition is not { } definition)
            return;
        var topology = Topology.Of(definition);
        if (!topology.Slots.TryGetValue(slot.Id, out var known) || !known.Lists(definition, owner))
            found.Add($"{slot.Id} is owned by {owner}, which is not listed for it");
        else if (known.Identity != slot.HeldIdentity)
            found.Add($"{slot.Id} holds '{slot.HeldIdentity}' instead of '{known.Identity}'");
        if (
            known is not null
            && slot.Phase is SlotPhase.Assigned or SlotPhase.Started
            && Assignment.Elsewhere(state, known, owner) is { } other
            && other.Token > state.ConfiguredAt
        )
            found.Add($"{slot.Id} is on {owner}, and {other.Id} of its group on {other.Owner}");
        if (topology.Nodes.TryGetValue(owner, out var defined) && (defined.IsWitness || !defined.IsActive))
            found.Add($"{slot.Id} is owned by {owner}, which may own nothing");
    }
}
