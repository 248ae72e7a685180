using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Forecasts;

/// <summary>Notes when slots that serve stop doing so.</summary>
/// <param name="began">Times count from here.</param>
internal sealed class ServiceTimes(TimeSpan began)
{
    private readonly SortedDictionary<SlotId, Gap> _open = [];
    private readonly List<ForecastOutage> _over = [];

    /// <summary>The slot stops serving. The history does not tell how long the promotion of a database takes.</summary>
    public void End(SlotId slot, TimeSpan now) =>
        _open.TryAdd(slot, new Gap(now) { IsExact = !slot.Resource.Kind.IsDatabase() });

    /// <summary>A step for a slot that does not serve takes a time that nobody knows.</summary>
    public void Blur(SlotId slot)
    {
        if (_open.TryGetValue(slot, out var gap))
            gap.IsExact = false;
    }

    public void Begin(SlotId slot, TimeSpan now)
    {
        if (_open.Remove(slot, out var gap))
            _over.Add(new ForecastOutage(slot, gap.Begins - began, now - began, gap.IsExact, ""));
    }

    /// <param name="why">Why a slot stays down.</param>
    public ImmutableArray<ForecastOutage> Close(ClusterState state, Func<SlotState, string> why) =>
        [
            .. _over
                .Concat(
                    from open in _open
                    let slot = state.Slots.GetValueOrDefault(open.Key) ?? IdleSuccessor(state, open.Key.Resource)
                    where slot is not null
                    select new ForecastOutage(slot.Id, open.Value.Begins - began, null, open.Value.IsExact, why(slot))
                )
                .OrderBy(o => o.Slot)
                .ThenBy(o => o.Begins),
        ];

    /// <summary>A resource with a new home has a new slot. Null: the resource runs, or has left the
    /// configuration.</summary>
    private static SlotState? IdleSuccessor(ClusterState state, ResourceId resource)
    {
        var slots = Topology
            .Of(state.Definition!)
            .SlotsOf(resource)
            .Select(s => state.Slots.GetValueOrDefault(s))
            .ToArray();
        return slots.Any(s => s is { Phase: SlotPhase.Started }) ? null : slots.FirstOrDefault();
    }

    private sealed class Gap(TimeSpan begins)
    {
        public TimeSpan Begins { get; } = begins;

        public bool IsExact { get; set; }
    }
}
