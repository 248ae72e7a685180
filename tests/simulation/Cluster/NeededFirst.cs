using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster;

/// <summary>Checks <c>needs</c> in the log: no resource is assigned before everything that it needs has started, and
/// none that runs is revoked before the resources that need it.</summary>
internal static class NeededFirst
{
    /// <returns>The violation; null: there is none.</returns>
    public static string? Check(ClusterState before, ClusterState after, EventBatch batch)
    {
        if (after.Definition is not { } definition || Topology.Of(definition) is not { Needs.IsEmpty: false } topology)
            return null;
        foreach (var entry in batch.Events)
        {
            var wrong = entry.Event switch
            {
                SlotAssigned e => topology
                    .Needs.GetValueOrDefault(e.Slot.Resource, [])
                    .Where(n => !Is(after, n, SlotPhase.Started))
                    .Select(n => $"{e.Slot} is given to {e.Node}, and {n}, which it needs, has not started")
                    .FirstOrDefault(),
                SlotRevoked e
                    when entry.Cause?.Code != CauseCode.Original
                        && before.Slots[e.Slot].Phase == SlotPhase.Started
                        && !Is(after, e.Slot.Resource, SlotPhase.Started) => topology
                    .NeededBy.GetValueOrDefault(e.Slot.Resource, [])
                    .Where(u => Is(after, u, SlotPhase.Assigned, SlotPhase.Started, SlotPhase.Revoked))
                    .Select(u => $"{e.Slot} is stopped before {u}, which needs it")
                    .FirstOrDefault(),
                _ => null,
            };
            if (wrong is not null)
                return wrong;
        }
        return null;
    }

    private static bool Is(ClusterState state, ResourceId resource, params SlotPhase[] phases) =>
        state.Slots.Values.Any(s => s.Id.Resource == resource && phases.Contains(s.Phase));
}
