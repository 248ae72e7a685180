using Slots = System.Collections.Immutable.ImmutableSortedDictionary<
    Drcm.StateMachine.SlotId,
    Drcm.StateMachine.State.SlotState
>;

namespace Drcm.StateMachine.State;

/// <summary>The slots of a state, and the few among them that are not at rest. In a large cluster nearly all slots
/// simply run at home, so a decision that looks only at the others takes a hundredth of the time.</summary>
internal sealed record SlotTable(Slots All)
{
    /// <summary>Found when it is first needed, here or in a table that has led to this one.</summary>
    private Found? _found;

    private SlotTrail _trail = new();

    public static SlotTable Empty { get; } = new(Slots.Empty);

    /// <inheritdoc cref="ClusterState.NotAtRest"/>
    public Slots NotAtRest(Topology topology)
    {
        var known = _found is { } found && found.Under == topology ? found : null;
        if (known?.At == _trail)
            return known.NotAtRest;
        var notAtRest =
            known is not null && _trail.Since(known.At) is { } changed
                ? known
                    .NotAtRest.RemoveRange(changed)
                    .SetItems(
                        changed
                            .Select(c => All.GetValueOrDefault(c))
                            .OfType<SlotState>()
                            .Where(s => !IsAtRest(s, topology))
                            .Select(s => KeyValuePair.Create(s.Id, s))
                    )
                : AllNotAtRest(topology);
        _found = new Found(topology, _trail, notAtRest);
        return notAtRest;
    }

    /// <param name="all">Differs from <see cref="All"/> only in the slots that are named.</param>
    public SlotTable With(Slots all, SlotId[] changed) => new(all) { _found = _found, _trail = _trail.Then(changed) };

    /// <summary>At least those slots that were added, changed or removed; sorted.</summary>
    public SortedSet<SlotId> ChangedSince(SlotTable older) =>
        KnownChangesSince(older) ?? [.. older.All.Keys, .. All.Keys];

    /// <summary>Null: any slot may have changed.</summary>
    public SortedSet<SlotId>? KnownChangesSince(SlotTable older) => _trail.Since(older._trail);

    public bool Equals(SlotTable? other) => ReferenceEquals(All, other?.All);

    public override int GetHashCode() => All.Count;

    /// <summary>At a start few are at rest: to remove those is quicker than to sort the others.</summary>
    private Slots AllNotAtRest(Topology topology)
    {
        var byRest = All.ToLookup(s => IsAtRest(s.Value, topology));
        return byRest[true].Count() < byRest[false].Count()
            ? All.RemoveRange(byRest[true].Select(s => s.Key))
            : Slots.Empty.SetItems(byRest[false]);
    }

    private static bool IsAtRest(SlotState slot, Topology topology) =>
        slot
            is {
                Phase: SlotPhase.Started,
                IsRetired: false,
                IsInRepair: false,
                RestartQueuedAt.Value: 0,
                MoveTarget: null,
                MoveNote: null,
                Stop: null,
                StopNote: null,
                Failures.IsEmpty: true,
                Foreign.IsEmpty: true,
                Disturbances.IsEmpty: true,
            }
        && slot.Owner == slot.Id.Home
        && !topology.Follows.ContainsKey(slot.Id)
        && topology.SlotOf(slot.Id) is { UsesOthers: false, Unit.Databases.IsEmpty: true } defined
        && slot.HeldIdentity == defined.Identity;

    private sealed record Found(Topology Under, SlotTrail At, Slots NotAtRest);
}
