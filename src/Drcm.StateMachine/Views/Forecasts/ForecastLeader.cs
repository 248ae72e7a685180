using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Views.Forecasts;

/// <summary>The leader of a forecast: it asks <see cref="Decider"/> and applies the events, as the log would.</summary>
internal sealed class ForecastLeader
{
    private readonly LeaderView _first;
    private readonly LeaderClocks _clocks = new();

    /// <summary>The wall clock at the beginning, for the time stamps of the log.</summary>
    private readonly DateTimeOffset _began;

    /// <summary>Nodes that were up when the forecast began, and have been since. Their time counts from
    /// before.</summary>
    private ImmutableSortedSet<NodeId> _upSinceBefore;

    public ForecastLeader(ClusterState state, LeaderView view)
    {
        (State, _first) = (state, view);
        _began = ClusterClock.Of(state, view.Reports) ?? DateTimeOffset.UnixEpoch;
        _upSinceBefore = [.. state.Nodes.Values.Where(n => n.Status == NodeStatus.Up).Select(n => n.Id)];
        _clocks.Follow(TimeSpan.Zero, state);
    }

    public ClusterState State { get; private set; }

    /// <summary>What the newest decision refused.</summary>
    public ImmutableArray<Refusal> Refusals { get; private set; } = [];

    public Decision Ask(TimeSpan now, Command command)
    {
        var decision = Decider.DecideWhole(State, command);
        if (!decision.Events.IsEmpty)
            Append(now, decision.Events);
        return decision;
    }

    public Decision Observe(TimeSpan now, ImmutableSortedDictionary<NodeId, HeardReport> reports)
    {
        var decision = Ask(now, new Observe(View(now, reports)));
        Refusals = decision.Refusals;
        return decision;
    }

    /// <summary>One of two nodes continues alone.</summary>
    public void GoAlone(TimeSpan now, NodeId node)
    {
        var number = (State.Pair ?? PairState.None).Generation.Number + 1;
        Follow(now, Pairs.Begin(State, new Generation(number, node, State.Nodes[node].Incarnation)));
    }

    /// <summary>Time until a decision is due that waits for time alone; <see cref="TimeSpan.MaxValue"/>: none
    /// is.</summary>
    public TimeSpan NextDeadline(TimeSpan now, ImmutableSortedDictionary<NodeId, HeardReport> reports) =>
        Deadlines.Next(State, View(now, reports));

    private void Append(TimeSpan now, ImmutableArray<ReasonedEvent> events)
    {
        var batch = new EventBatch(_began + now, $"node:{_first.Self}", events);
        Follow(now, Transition.Apply(State, new LogIndex(State.Version.Value + 1), batch).State);
    }

    private void Follow(TimeSpan now, ClusterState state)
    {
        State = state;
        _clocks.Follow(now, state);
        _upSinceBefore = _upSinceBefore.Except(
            state.Nodes.Values.Where(n => n.Status != NodeStatus.Up).Select(n => n.Id)
        );
    }

    private TimeSpan UpBefore(NodeId node) =>
        _upSinceBefore.Contains(node) ? _first.UpFor.GetValueOrDefault(node) : TimeSpan.Zero;

    public LeaderView View(TimeSpan now, ImmutableSortedDictionary<NodeId, HeardReport> reports) =>
        _first with
        {
            Reports = reports,
            LeadingFor = _first.LeadingFor + now,
            UpFor = _clocks.UpFor(now).ToImmutableSortedDictionary(u => u.Key, u => u.Value + UpBefore(u.Key)),
            GoodFor = _first.GoodFor.ToImmutableSortedDictionary(l => l.Key, l => l.Value + now),
            ReleasingFor = _clocks.ReleasingFor(now),
            TakeoverFor = _clocks.TakeoverFor(now),
            FencingNeededFor = _clocks.FencingNeededFor(now),
            // A forecast is about the next minutes, not about what happens when failures are forgotten.
            ExpiredFailures = [],
            // Members of the log change in the background, and no resource waits for them.
            LogMembers = null,
            Edited = null,
            FenceReports = [],
        };
}
