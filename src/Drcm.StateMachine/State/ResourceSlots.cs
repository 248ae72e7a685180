namespace Drcm.StateMachine.State;

/// <summary>The slots of one resource: one for each of its homes.</summary>
internal static class ResourceSlots
{
    public static IEnumerable<SlotState> SlotsOf(this ClusterState state, ResourceId resource)
    {
        var topology = Topology.Of(state.Definition!);
        // Slots that have left the configuration may have any home. Without them, a few look-ups are enough.
        var slots =
            state.Slots.Count == topology.InOrder.Length
                ? topology.SlotsOf(resource)
                : state.Nodes.Keys.Select(home => new SlotId(resource, home));
        foreach (var id in slots)
        {
            if (state.Slots.TryGetValue(id, out var slot))
                yield return slot;
        }
    }
}
