using Drcm.Simulation.Cluster;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.Property.Tests.State;

/// <summary>NoMoveWithoutCause: the leader takes a running slot away only for a cause that the state shows, and names
/// it in the reason. The cause concerns the slot, or one that belongs together with it.</summary>
internal static class Causes
{
    /// <param name="isHindered">See <see cref="NamedByCause.Check"/>.</param>
    public static string? Missing(
        ClusterState before,
        ClusterState after,
        Decision decision,
        Func<NodeId, ResourceId, bool> isHindered
    )
    {
        foreach (var entry in decision.Events)
        {
            if (entry.Reason.Length == 0)
                return "EveryEventSaysWhy: an event without a reason";
            if (entry.Event is not SlotRevoked revoked || !after.Slots.TryGetValue(revoked.Slot, out var slot))
                continue;
            if (
                before.Slots.TryGetValue(revoked.Slot, out var earlier)
                && !BelongTogether.Of(after.Definition!).All(slot.Id).Any(s => HasCause(before, after, s))
            )
                return $"NoMoveWithoutCause: {revoked.Slot} was revoked from {earlier.Owner}";
        }
        if (LeftAlone.Check(before, decision.Events) is { } touched)
            return $"NothingInMaintenanceIsTouched: {touched}";
        return NamedByCause.Check(before, after, decision.Events, isHindered) is { } wrong
            ? $"NoMoveWithoutCause: {wrong}"
            : null;
    }

    private static bool HasCause(ClusterState before, ClusterState state, SlotId id)
    {
        if (!before.Slots.TryGetValue(id, out var earlier) || !state.Slots.TryGetValue(id, out var slot))
            return false;
        if (
            slot.IsRetired
            || earlier.Phase is not (SlotPhase.Assigned or SlotPhase.Started)
            || earlier.Owner is not { } owner
            || owner != slot.Id.Home
        )
            return true;
        var definition = state.Definition!;
        var home = definition.Nodes.First(n => n.Id == owner);
        var resource = definition.Resources.First(r => r.Id == slot.Id.Resource);
        return state.Nodes[owner].Standby != StandbyKind.None
            || !home.IsActive
            || home.IsWitness
            || (slot.MoveTarget is { } target && target != owner)
            || slot.Failures.GetValueOrDefault(owner) >= resource.MigrationThreshold
            || earlier.HeldIdentity != (resource.IsExclusive ? resource.Identity : "");
    }
}
