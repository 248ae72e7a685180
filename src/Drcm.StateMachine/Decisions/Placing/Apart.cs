using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>The setting <c>apart</c>: a preference among the nodes that can run a slot. It never keeps a slot stopped,
/// and never moves a running one.</summary>
public static class Apart
{
    /// <summary>The resource that the slot avoids and that runs on the node; null: none does.</summary>
    internal static string? Beside(ClusterState state, SlotId slot, NodeId node)
    {
        var topology = Topology.Of(state.Definition!);
        var all = topology.Apart.GetValueOrDefault(slot, []);
        foreach (var other in all)
        {
            if (state.SlotsOf(other).Any(c => c.IsPlacedOn(node)))
                return topology.NameOf(other, all);
        }
        return null;
    }

    /// <summary>The resource at the slot's home node that the slot avoids, so that it does not fail back; null: there
    /// is none, or the slot has such a neighbour on its present node, too.</summary>
    public static string? AtHome(ClusterState state, SlotState slot) =>
        state.Definition is not null
        && slot.Owner is { } owner
        && owner != slot.Id.Home
        && Beside(state, slot.Id, owner) is null
            ? Beside(state, slot.Id, slot.Id.Home)
            : null;

    /// <summary>A resource that the slot avoids, and that is about to start on the slot's home node, as after a lost
    /// lease; null: there is none. A failback would only interrupt the slot.</summary>
    internal static ResourceId? DueAtHome(ClusterState state, SlotId slot) =>
        (
            from other in Topology.Of(state.Definition!).Apart.GetValueOrDefault(slot, [])
            let id = new SlotId(other, slot.Home)
            where state.Slots.GetValueOrDefault(id)?.Phase == SlotPhase.Free && Stops.By(state, id) is null
            select (ResourceId?)other
        ).FirstOrDefault();

    /// <summary>A resource that the slot avoids has no node yet, so the slot gets its node after that
    /// resource.</summary>
    internal static bool IsEarly(ClusterState state, SlotId slot) =>
        Topology
            .Of(state.Definition!)
            .Apart.GetValueOrDefault(slot, [])
            .Any(other => state.SlotsOf(other).Any(c => c.Phase == SlotPhase.Free));

    /// <summary>The first node without the avoided resources; otherwise the first one. Null: the list is
    /// empty.</summary>
    internal static NodeId? First(ClusterState state, SlotId slot, IEnumerable<NodeId> nodes)
    {
        NodeId? first = null;
        foreach (var node in nodes)
        {
            if (Beside(state, slot, node) is null)
                return node;
            first ??= node;
        }
        return first;
    }
}
