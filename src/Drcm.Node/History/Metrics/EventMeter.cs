using Drcm.Node.Host.Clock;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;

namespace Drcm.Node.History.Metrics;

/// <summary>Counts committed events, and the takeovers and failbacks that result from them. Events from before this
/// daemon's start are not counted. Written on the loop's thread, read on any.</summary>
internal sealed class EventMeter(NodeId self)
{
    private readonly long[] _events = new long[EventNames.All.Length];
    private readonly long[] _takeovers = new long[Enum.GetValues<AuditCause>().Length];
    private readonly long[] _failbacks = new long[Enum.GetValues<AuditCause>().Length];
    private readonly TakeoverTimer _timer = new();
    private readonly FailoverCounter _failovers = new();
    private readonly OutageTimer _outages = new();
    private readonly Lock _outagesLock = new();

    /// <param name="isNews">False: from before this daemon's start.</param>
    /// <param name="heardAgo">Time since the newest keep-alive of a node; null: none arrived.</param>
    public void Applied(
        TimeSpan now,
        ClusterState state,
        ImmutableArray<AppliedEvent> events,
        bool isNews,
        Func<NodeId, TimeSpan?> heardAgo
    )
    {
        if (!isNews)
        {
            Restored(state);
            return;
        }
        lock (_outagesLock)
            _outages.Applied(now, state, events, heardAgo);
        foreach (var applied in events)
        {
            if (!applied.IsEffective)
                continue;
            Interlocked.Increment(ref _events[EventNames.All.IndexOf(EventNames.Of(applied.Event.Event))]);
            if (applied.Event.Event is NodeDown down && heardAgo(down.Node) is { } silence)
                NodeMeters.Detected(silence);
        }
        foreach (var move in _timer.Applied(now, state, events, heardAgo))
        {
            Interlocked.Increment(ref (move.IsFailback ? _failbacks : _takeovers)[(int)move.Cause]);
            NodeMeters.Moved(move);
            // A node that was cut off learns of the move when it returns, and has not measured it.
            if (state.Nodes.GetValueOrDefault(self)?.Status == NodeStatus.Up)
                _failovers.Add(now, move);
        }
    }

    /// <inheritdoc cref="FailoverCounter.Newest"/>
    public ImmutableSortedDictionary<NodeId, Failover> Failovers => _failovers.Newest;

    public void Restored(ClusterState state)
    {
        _timer.Skip(state);
        lock (_outagesLock)
            _outages.Skip(MonotonicClock.Now, state);
    }

    /// <inheritdoc cref="OutageTimer.Read"/>
    public Dictionary<string, TimeSpan> Outages()
    {
        lock (_outagesLock)
            return _outages.Read(MonotonicClock.Now);
    }

    /// <summary>All event names, including those with a count of zero: a monitoring system sees the first increase only
    /// if it has seen the zero.</summary>
    public IEnumerable<(string Name, long Count)> Events() =>
        EventNames.All.Select((e, i) => (e, Interlocked.Read(ref _events[i])));

    public IEnumerable<(AuditCause Cause, long Count)> Takeovers() => Counts(_takeovers);

    public IEnumerable<(AuditCause Cause, long Count)> Failbacks() => Counts(_failbacks);

    private static IEnumerable<(AuditCause Cause, long Count)> Counts(long[] counts) =>
        Enum.GetValues<AuditCause>().Select(c => (c, Interlocked.Read(ref counts[(int)c])));
}
