using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Reconciliation;

/// <summary>The slots that the log gives one node. In a large cluster, they are a hundredth of all.</summary>
internal sealed class OwnSlots(NodeId self)
{
    private static readonly Comparer<SlotState> ById = Comparer<SlotState>.Create((a, b) => a.Id.CompareTo(b.Id));

    private SlotTable _table = SlotTable.Empty;
    private SlotState[] _sorted = [];

    public SlotState[] In(ClusterState state)
    {
        if (ReferenceEquals(_table, state.Table))
            return _sorted;
        var changed = state.Table.KnownChangesSince(_table);
        _table = state.Table;
        return _sorted = changed is null ? [.. state.Slots.Values.Where(s => s.Owner == self)] : After(changed, state);
    }

    private SlotState[] After(SortedSet<SlotId> changed, ClusterState state)
    {
        List<SlotState> slots = [.. _sorted.Where(s => !changed.Contains(s.Id))];
        foreach (var id in changed)
        {
            if (state.Slots.TryGetValue(id, out var slot) && slot.Owner == self)
                slots.Insert(~slots.BinarySearch(slot, ById), slot);
        }
        return [.. slots];
    }
}
