using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.History;

/// <summary>Adds up the time in which slots and groups are not <see cref="Availability">available</see>, from the
/// committed events and this node's own clock. For metrics only. Pure; single-threaded.</summary>
public sealed class OutageTimer
{
    private static readonly Dictionary<SlotId, SlotReport> NoReports = [];

    /// <summary>Each has at most one entry for each slot and group of the configuration.</summary>
    private readonly Dictionary<string, TimeSpan> _since = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TimeSpan> _ended = new(StringComparer.Ordinal);

    private ClusterState _state = ClusterState.Empty;

    /// <summary>When <see cref="_state"/> was skipped to; null: it has been looked at.</summary>
    private TimeSpan? _skippedAt;

    /// <summary>Continues with a state whose past is unknown. Costs nothing, because a daemon that starts calls it for
    /// each old entry.</summary>
    public void Skip(TimeSpan now, ClusterState state) => (_state, _skippedAt) = (state, now);

    /// <param name="state">The state after the entry.</param>
    /// <param name="heardAgo">Time since the newest keep-alive of a node; null if none arrived.</param>
    public void Applied(
        TimeSpan now,
        ClusterState state,
        ImmutableArray<AppliedEvent> events,
        Func<NodeId, TimeSpan?> heardAgo
    )
    {
        CatchUp();
        var before = _state;
        _state = state;
        if (ReferenceEquals(before.Slots, state.Slots) && ReferenceEquals(before.Nodes, state.Nodes))
            return;
        var ages = events.Where(e => e.IsEffective).Select(e => Outages.AgeOf(e.Event.Event, before, state, heardAgo));
        var began = now - ages.DefaultIfEmpty().Max();
        var changed = state
            .Table.ChangedSince(before.Table)
            .Concat(Availability.CutOff(before))
            .Concat(Availability.CutOff(state));
        if (ReferenceEquals(before.Definition, state.Definition))
            Note(now, began, Availability.Around(state, NoReports, changed));
        else
            LookAtAll(now, began);
    }

    /// <summary>The sum for each slot and group that has had an outage, including one that lasts.</summary>
    public Dictionary<string, TimeSpan> Read(TimeSpan now)
    {
        CatchUp();
        var sums = new Dictionary<string, TimeSpan>(_ended, StringComparer.Ordinal);
        foreach (var (name, since) in _since)
            sums[name] = sums.GetValueOrDefault(name) + (now - since);
        return sums;
    }

    private void CatchUp()
    {
        if (_skippedAt is not { } at)
            return;
        _skippedAt = null;
        LookAtAll(at, began: at);
    }

    private void LookAtAll(TimeSpan now, TimeSpan began)
    {
        var unavailable = Availability.Unavailable(_state, NoReports);
        Note(
            now,
            began,
            [.. unavailable.Union(_since.Keys, StringComparer.Ordinal).Select(n => (n, unavailable.Contains(n)))]
        );
        ForgetRemoved();
    }

    private void Note(TimeSpan now, TimeSpan began, IEnumerable<(string Name, bool IsUnavailable)> seen)
    {
        foreach (var (name, isUnavailable) in seen)
        {
            if (isUnavailable)
                _since.TryAdd(name, began);
            else if (_since.Remove(name, out var since))
                _ended[name] = _ended.GetValueOrDefault(name) + (now - since);
        }
    }

    private void ForgetRemoved()
    {
        var known = _state
            .Slots.Keys.Select(s => $"{s}")
            .Concat(ClientNeeds.Of(_state.Definition).Select(n => n.Subject));
        foreach (var name in _ended.Keys.Except(known, StringComparer.Ordinal).ToArray())
            _ended.Remove(name);
    }
}
