namespace Drcm.StateMachine.State;

/// <summary>The newest changes that have led to a <see cref="SlotTable"/>. With them, the work after an entry grows
/// with the slots that the entry changes, not with the cluster.</summary>
internal sealed class SlotTrail
{
    /// <summary>Most slots in a trail. After that, a new and empty trail starts.</summary>
    internal const int SlotsMax = 1024;

    private SlotTrail? _before;
    private SlotId[] _changed = [];
    private int _count;

    public SlotTrail Then(SlotId[] changed) =>
        _count + changed.Length > SlotsMax
            ? new SlotTrail()
            : new SlotTrail
            {
                _before = this,
                _changed = changed,
                _count = _count + changed.Length,
            };

    /// <summary>Null: the trail does not lead back to that one.</summary>
    public SortedSet<SlotId>? Since(SlotTrail older)
    {
        var changed = new SortedSet<SlotId>();
        for (var step = this; step != older; step = step._before)
        {
            if (step._count <= older._count || step._before is null)
                return null;
            foreach (var slot in step._changed)
                changed.Add(slot);
        }
        return changed;
    }
}
