using Slots = System.Collections.Immutable.ImmutableSortedDictionary<
    Drcm.StateMachine.SlotId, Drcm.StateMachine.Cluster.SlotState>;

namespace Drcm.StateMachine.Cluster;

/// <summary>The slots of a state, and the few among them that are not at rest. In a large cluster nearly all slots
/// simply run at home, so a decision that looks only at the others takes a hundredth of the time.</summary>
internal sealed record SlotTable(Slots All)
{
    /// <summary>Found when it is first needed, and carried over by <see cref="With"/>.</summary>
    private Found? _found;

    public static SlotTable Empty { get; } = new(Slots.Empty);

    /// <inheritdoc cref="ClusterState.Restless"/>
    public Slots Restless(Topology topology) => _found is { } known && known.Under == topology
        ? known.Restless
        : (_found = new Found(topology, Slots.Empty).With(All.Values)).Restless;

    /// <param name="all">Differs from <see cref="All"/> only in the slots that are named.</param>
    public SlotTable With(Slots all, IEnumerable<SlotId> changed) => new(all)
    {
        _found = _found is { } known
            ? (known with { Restless = known.Restless.RemoveRange(changed) })
                .With(changed.Select(c => all.GetValueOrDefault(c)).OfType<SlotState>())
            : null,
    };

    public bool Equals(SlotTable? other) => ReferenceEquals(All, other?.All);

    public override int GetHashCode() => All.Count;

    private static bool IsAtRest(SlotState slot, Topology topology) => slot is
    {
        Phase: SlotPhase.Started, IsRetired: false, IsInRepair: false, RestartQueuedAt.Value: 0,
        MoveTarget: null, MoveNote: null, Stop: null, StopNote: null,
        Failures.IsEmpty: true, Foreign.IsEmpty: true, Disturbances.IsEmpty: true,
    }
        && slot.Owner == slot.Id.Home && !topology.Follows.ContainsKey(slot.Id)
        && topology.SlotOf(slot.Id) is { UsesOthers: false, Unit.Databases.IsEmpty: true } defined
        && slot.HeldIdentity == defined.Identity;

    private sealed record Found(Topology Under, Slots Restless)
    {
        public Found With(IEnumerable<SlotState> slots) => this with
        {
            Restless = Restless.SetItems(
                slots.Where(s => !IsAtRest(s, Under)).Select(s => KeyValuePair.Create(s.Id, s))),
        };
    }
}
