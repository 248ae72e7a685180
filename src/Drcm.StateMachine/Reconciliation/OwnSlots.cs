using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Reconciliation;

/// <summary>The slots that the log gives one node. In a large cluster, they are a hundredth of all.</summary>
internal sealed class OwnSlots(NodeId self)
{
    private readonly SortedDictionary<SlotId, SlotState> _slots = [];
    private SlotTable _table = SlotTable.Empty;
    private SlotState[] _sorted = [];

    public SlotState[] In(ClusterState state)
    {
        if (ReferenceEquals(_table, state.Table)) return _sorted;
        foreach (var id in state.Table.ChangedSince(_table))
        {
            if (state.Slots.TryGetValue(id, out var slot) && slot.Owner == self) _slots[id] = slot;
            else _slots.Remove(id);
        }
        _table = state.Table;
        return _sorted = [.. _slots.Values];
    }
}
