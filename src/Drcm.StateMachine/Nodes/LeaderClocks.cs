using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Decisions.Requests;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Nodes;

/// <summary>How long the conditions have lasted that some decisions wait for. Each leader counts from the moment when
/// it first saw the condition, which is never before the log contained it.</summary>
internal sealed class LeaderClocks
{
    /// <summary>Failure counts are forgotten after this long without a new failure (docs/internals/architecture.md,
    /// Resources and slots).</summary>
    private static readonly TimeSpan FailureExpiry = TimeSpan.FromMinutes(10);

    private readonly SortedDictionary<(NodeId Node, string Boot), TimeSpan> _up = [];
    private readonly SortedDictionary<(NodeId Node, string What), TimeSpan> _good = [];
    private ImmutableArray<(NodeId Node, string What)> _bad = [];
    private readonly SortedDictionary<NodeId, TimeSpan> _fencingNeeded = [];
    private readonly SortedDictionary<(SlotId Slot, LogIndex Token), TimeSpan> _releasing = [];
    private readonly SortedDictionary<(SlotId Slot, NodeId Node, int Count), TimeSpan> _failures = [];
    private readonly SortedDictionary<LogIndex, TimeSpan> _takeovers = [];

    public void Follow(TimeSpan now, ClusterState state)
    {
        Keep(_up, now, state.Nodes.Values.Where(n => n.Status == NodeStatus.Up).Select(n => (n.Id, n.BootId)));
        FollowMended(now, state);
        Keep(_fencingNeeded, now, state.Nodes.Values.Where(n => FenceNodes.NeedsFencing(state, n)).Select(n => n.Id));
        var troubled = state
            .NotAtRest.Where(s => s.Phase == SlotPhase.Releasing || !FailureCounts.Of(state, s).IsEmpty)
            .ToArray();
        Keep(_releasing, now, troubled.Where(s => s.Phase == SlotPhase.Releasing).Select(s => (s.Id, s.Token)));
        Keep(_failures, now, troubled.SelectMany(s => FailureCounts.Of(state, s).Select(f => (s.Id, f.Key, f.Value))));
        Keep(_takeovers, now, state.Databases.Values.Where(d => d.AwaitsPrimary).Select(d => d.TakeoverAt));
    }

    public void Clear()
    {
        _good.Clear();
        _bad = [];
        _up.Clear();
        _fencingNeeded.Clear();
        _releasing.Clear();
        _failures.Clear();
        _takeovers.Clear();
    }

    public bool NeedsFencing(NodeId node) => _fencingNeeded.ContainsKey(node);

    public ImmutableSortedDictionary<NodeId, TimeSpan> UpFor(TimeSpan now) =>
        _up.ToImmutableSortedDictionary(p => p.Key.Node, p => now - p.Value);

    public ImmutableSortedDictionary<(NodeId Node, string What), TimeSpan> GoodFor(TimeSpan now) =>
        _good.ToImmutableSortedDictionary(p => p.Key, p => now - p.Value);

    public ImmutableSortedDictionary<NodeId, TimeSpan> FencingNeededFor(TimeSpan now) =>
        _fencingNeeded.ToImmutableSortedDictionary(p => p.Key, p => now - p.Value);

    public ImmutableSortedDictionary<SlotId, TimeSpan> ReleasingFor(TimeSpan now) =>
        _releasing.ToImmutableSortedDictionary(p => p.Key.Slot, p => now - p.Value);

    public ImmutableSortedDictionary<LogIndex, TimeSpan> TakeoverFor(TimeSpan now) =>
        _takeovers.Count == 0
            ? ImmutableSortedDictionary<LogIndex, TimeSpan>.Empty
            : _takeovers.ToImmutableSortedDictionary(p => p.Key, p => now - p.Value);

    public ImmutableArray<(SlotId Slot, NodeId Node)> ExpiredFailures(TimeSpan now) =>
        [.. _failures.Where(p => now - p.Value >= FailureExpiry).Select(p => (p.Key.Slot, p.Key.Node))];

    /// <summary>Counts how long interfaces and checks have been good again. The log's state has each of them at most
    /// once, which bounds their number.</summary>
    private void FollowMended(TimeSpan now, ClusterState state)
    {
        ImmutableArray<(NodeId Node, string What)> bad =
        [
            .. state.Nodes.Values.SelectMany(n => n.LostLinks.Keys.Concat(n.Unfit.Keys).Select(l => (n.Id, l))),
        ];
        foreach (var one in bad)
            _good.Remove(one);
        foreach (var one in _bad)
            if (!bad.Contains(one) && state.Nodes.ContainsKey(one.Node))
                _good[one] = now;
        foreach (var one in _good.Keys.Where(l => !state.Nodes.ContainsKey(l.Node)).ToArray())
            _good.Remove(one);
        _bad = bad;
    }

    /// <summary>Removes items that no longer exist; new items count from now.</summary>
    private static void Keep<T>(SortedDictionary<T, TimeSpan> since, TimeSpan now, IEnumerable<T> there)
        where T : notnull
    {
        var present = there.ToHashSet();
        foreach (var gone in since.Keys.Where(k => !present.Contains(k)).ToArray())
            since.Remove(gone);
        foreach (var one in present)
            since.TryAdd(one, now);
    }
}
