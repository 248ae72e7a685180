namespace Drcm.StateMachine.State.Rules;

/// <summary>Slots that an operator has stopped or restarts.</summary>
public static class Stops
{
    /// <summary>The slot that an operator has stopped and that keeps this slot stopped: the slot itself, or one that
    /// has to start before it. Null if there is none, or if a restart has already completed the stop.</summary>
    public static SlotState? By(ClusterState state, SlotId id)
    {
        if (state.Definition is not { } definition || !state.Slots.TryGetValue(id, out var slot))
            return null;
        if (IsInForce(slot))
            return slot;
        var topology = Topology.Of(definition);
        foreach (var before in topology.AllBefore(id.Resource))
        {
            var isMember =
                topology.Groups.GetValueOrDefault(id.Resource) is { } group && group.Members.Contains(before);
            var copies = state.SlotsOf(before).Where(c => !isMember || c.Id.Home == id.Home).ToArray();
            if (copies.Length > 0 && copies.All(IsInForce))
                return copies[^1];
        }
        return null;
    }

    /// <summary>The servers of a replicated database have to be stopped on all nodes. Nodes of earlier releases cannot
    /// do that.</summary>
    public static bool EndsServers(ClusterState state, ResourceId database) =>
        state is { Level: >= FeatureLevel.Fourth, Definition: { } definition }
        && Topology.Of(definition).SlotsOf(database).ToArray() is [_, ..] slots
        && slots.All(s => By(state, s) is { Stop.RestartOn: null });

    internal static Outcome OfCluster(ClusterState state, EventContext context) =>
        state.StopNote is not null ? "the cluster is stopped already; drcm cluster start starts it"
        : state.Level < FeatureLevel.Fourth ? "not every node knows the stop of a cluster yet"
        : state with { StopNote = WishNote.Of(state, context, until: null) };

    internal static Outcome EndOfCluster(ClusterState state) =>
        state.StopNote is null
            ? "the cluster is not stopped; drcm status says why a resource does not run"
            : state with
            {
                StopNote = null,
            };

    /// <summary>A restart counts as a stop only until the slot is stopped.</summary>
    private static bool IsInForce(SlotState slot) =>
        slot.Stop is { } stop
        && (stop.RestartOn is null || slot.Phase is SlotPhase.Assigned or SlotPhase.Started or SlotPhase.Revoked);
}
