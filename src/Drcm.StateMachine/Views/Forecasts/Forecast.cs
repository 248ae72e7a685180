using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Views.Forecasts;

/// <summary>Shows what a cluster will do, before it does it. The leader's decisions and the nodes' order of steps come
/// from the code that makes them in a running cluster; only hosts, scripts and time are imagined.</summary>
public sealed class Forecast
{
    /// <summary>How far a forecast runs. Resources that still move after this time are reported as such.</summary>
    public static readonly TimeSpan Horizon = TimeSpan.FromHours(1);

    /// <summary>Most decisions of a forecast. A node's loss in a large cluster needs a few dozen.</summary>
    private const int RoundsMax = 5_000;

    /// <summary>Assumed time of a fence agent. Management boards need one to ten seconds.</summary>
    private static readonly TimeSpan FencingTime = TimeSpan.FromSeconds(3);

    private readonly ForecastLeader _leader;
    private readonly RunTimes _times;
    private readonly ClusterState _first;
    private readonly SortedDictionary<NodeId, HeardReport> _reports;
    private readonly SortedDictionary<NodeId, ForecastNode> _nodes = [];
    private readonly SortedDictionary<NodeId, TimeSpan> _lostAt = [];
    private readonly SortedDictionary<TimeSpan, FenceStep> _fencing = [];
    private readonly List<ForecastStep> _steps = [];

    /// <summary>The wall clock at the beginning; null: not known.</summary>
    private readonly DateTimeOffset? _clock;

    /// <summary>The definitions of the resources at the beginning, by which the running ones were started.</summary>
    private readonly ImmutableSortedDictionary<ResourceId, ResourceDefinition> _rows;

    /// <summary>Slots that somebody has stopped during a maintenance. Their nodes start them afterwards, without a
    /// decision of the leader.</summary>
    private readonly ImmutableArray<(SlotId Slot, NodeId Node)> _stoppedByHand;
    private ServiceTimes _service = new(TimeSpan.Zero);
    private TimeSpan _now;

    /// <summary>When something last moved.</summary>
    private TimeSpan _movedAt;

    /// <summary>When the first timed request of an operator, such as a standby with <c>--for</c>, has
    /// expired.</summary>
    private TimeSpan? _endedAt;

    /// <summary>The latest time at which a timed request expires in this forecast.</summary>
    private DateTimeOffset? _lastEnd;

    /// <param name="view">What the leader knows beyond the log.</param>
    public Forecast(ClusterState state, LeaderView view, RunTimes times)
    {
        (_times, _first) = (times, state);
        _leader = new ForecastLeader(state, view);
        _reports = new SortedDictionary<NodeId, HeardReport>(view.Reports);
        _clock = ClusterClock.Of(state, view.Reports);
        _rows = RowsOf(state);
        _stoppedByHand =
        [
            .. view.Reports.Values.SelectMany(r =>
                r.Report.Slots.Where(s => s.Halt?.Cause == HaltCause.ByHand).Select(s => (s.Slot, r.Report.Node))
            ),
        ];
        foreach (var (node, _) in view.Reports.Where(r => !r.Value.IsFresh && state.Nodes.ContainsKey(r.Key)))
            _lostAt[node] = -DeadAfter;
    }

    /// <summary>The nodes of a pair have no default gateway to ask, which the log does not know.</summary>
    public bool LacksGateway { get; init; }

    /// <summary>The state after everything that has happened so far.</summary>
    public ClusterState State => _leader.State;

    private bool HasQuorum => State.Voters.Count(v => !_lostAt.ContainsKey(v)) >= State.Majority;

    /// <summary>Lets something happen, and follows the cluster until nothing moves any more. The next call continues
    /// from there.</summary>
    public ForecastResult After(WhatIf happens)
    {
        var (first, began) = (State, _now);
        (_movedAt, _endedAt) = (_now, null);
        _steps.Clear();
        _service = new ServiceTimes(began);
        var wishes = Ends().ToHashSet();
        var decision = happens switch
        {
            WhatIf.Commanded { Command: var command } => Obey(command),
            WhatIf.NodeLost { Node: var node } => Lose([node]),
            WhatIf.NodesLost { Nodes: var nodes } => Lose(nodes),
            WhatIf.NodeBack { Node: var node } => Boot([node]),
            WhatIf.NodesBack { Nodes: var nodes } => Boot(nodes),
            WhatIf.ResourceBroken { Resource: var resource } => Break(resource),
        };
        // The forecast of a command leaves out what follows hours later, when other requests expire.
        _lastEnd = happens is WhatIf.Commanded ? Ends().Except(wishes).Max(w => w.Until) : DateTimeOffset.MaxValue;
        var isSettled = Settle();
        var result = new ForecastResult(
            decision?.Notes ?? [],
            decision is { Events.IsEmpty: true } ? decision.Refusals : [],
            [.. _steps.Select(s => s with { At = s.At - began })],
            _service.Close(State, WhyDown),
            Owners(first, State),
            HasQuorum,
            isSettled,
            _movedAt - began
        )
        {
            EndsAt = _endedAt - began,
            Warnings = decision?.Warnings ?? [],
        };
        return LateAddresses.Explained(result, first, _times);
    }

    private static ImmutableArray<ForecastOwner> Owners(ClusterState first, ClusterState last) =>
        first.Slots.Keys.SequenceEqual(last.Slots.Keys)
            ? [.. first.Slots.Values.Zip(last.Slots.Values, (a, b) => new ForecastOwner(a.Id, OwnerOf(a), OwnerOf(b)))]
            :
            [
                .. first
                    .Slots.Keys.Union(last.Slots.Keys)
                    .Order()
                    .Select(s => new ForecastOwner(
                        s,
                        OwnerOf(first.Slots.GetValueOrDefault(s)),
                        OwnerOf(last.Slots.GetValueOrDefault(s))
                    )),
            ];

    private static NodeId? OwnerOf(SlotState? slot) =>
        slot is { Phase: SlotPhase.Started or SlotPhase.Revoked } ? slot.Owner : null;

    private string WhyDown(SlotState slot) =>
        !HasQuorum
            ? "no majority of the voters is left"
            : WhyUnlinked(slot)
                ?? _leader.Refusals.FirstOrDefault(r => r.Slots.Contains(slot.Id))?.Sentence
                ?? (IsLeftAlone(slot) ? $"nothing starts {slot.Id} again (restart in [CM_OPTIONS])" : slot.Reason);

    private string? WhyUnlinked(SlotState slot) =>
        slot.Owner is { } owner && _nodes.GetValueOrDefault(owner)?.MissingLinkOf(State, slot.Id.Resource) is { } link
            ? $"{LinkFaults.Of(owner, link, LinkFault.Missing)}; {LinkFaults.Remedy(owner, link, LinkFault.Missing)}"
            : null;

    private bool IsLeftAlone(SlotState slot) =>
        slot.Owner is { } owner
        && _nodes.TryGetValue(owner, out var node)
        && node.ReportOn(State).Slots.Any(s => s.Slot == slot.Id && s.Halt is not null);

    private Decision Obey(Command command)
    {
        var checks = State.Definition?.Checks ?? [];
        var decision = _leader.Ask(_now, Completion.Of(command, State, _leader.View(_now, Reports())));
        if (command is Configure)
            FollowRows();
        if (decision.Events.IsEmpty)
            return decision;
        // A new check is assumed to be good, but nobody knows which node has a new role.
        UnfitReport[] unknown =
        [
            .. from role in State.Definition?.Checks ?? []
            where role.IsRole && !checks.Any(check => check.Nickname == role.Nickname)
            select new UnfitReport(role.Name, ""),
        ];
        foreach (var (node, heard) in _reports.ToArray())
        {
            var report = Replication.Predictions.Aggregate(heard.Report, (r, kind) => kind.After(command, r));
            _reports[node] = heard with { Report = report with { Unfit = [.. report.Unfit, .. unknown] } };
        }
        return decision;
    }

    /// <summary>Simulates the owners of changed rows, because they act without a decision of the leader.</summary>
    private void FollowRows()
    {
        var rows = RowsOf(State);
        foreach (var slot in State.Slots.Values.Where(s => s.Phase == SlotPhase.Started))
        {
            var resource = slot.Id.Resource;
            if (rows.GetValueOrDefault(resource) != _rows.GetValueOrDefault(resource))
                NodeOf(slot.Owner!.Value);
        }
    }

    private static ImmutableSortedDictionary<ResourceId, ResourceDefinition> RowsOf(ClusterState state) =>
        state.Definition is { } definition
            ? Topology.Of(definition).Resources
            : ImmutableSortedDictionary<ResourceId, ResourceDefinition>.Empty;

    private Decision? Lose(ImmutableArray<NodeId> nodes)
    {
        foreach (var node in nodes)
        {
            _nodes.Remove(node);
            _lostAt[node] = _now;
            if (_reports.TryGetValue(node, out var heard))
                _reports[node] = heard with { IsFresh = false };
            foreach (var slot in State.Slots.Values.Where(s => s is { Phase: SlotPhase.Started } && s.Owner == node))
                _service.End(slot.Id, _now);
        }
        return null;
    }

    private Decision? Boot(ImmutableArray<NodeId> nodes)
    {
        foreach (var node in nodes)
            BootOne(node);
        return null;
    }

    private void BootOne(NodeId node)
    {
        _lostAt.Remove(node);
        if (!_reports.TryGetValue(node, out var heard))
            return;
        var report = heard.Report with
        {
            Incarnation = new Incarnation(heard.Report.Incarnation.Value + 1),
            BootId = $"{heard.Report.BootId}+",
            IsLeaving = false,
            Trouble = "",
            HoldsExclusive = false,
            Slots = [],
            Expiries = [],
        };
        _reports[node] = new HeardReport(report, IsFresh: true);
    }

    private Decision? Break(ResourceId resource)
    {
        var slots = State.Slots.Values.Where(s => s.Id.Resource == resource && s.Phase == SlotPhase.Started);
        foreach (var slot in slots.ToArray())
        {
            _service.End(slot.Id, _now);
            NodeOf(slot.Owner!.Value)?.Break(_now, State, resource);
        }
        return null;
    }

    /// <summary>The simulated node, which is created at first use and acts from then on; null: it cannot act. Nodes
    /// that have nothing to do are not simulated.</summary>
    private ForecastNode? NodeOf(NodeId id)
    {
        if (_nodes.TryGetValue(id, out var node))
            return node;
        if (_lostAt.ContainsKey(id) || !_reports.TryGetValue(id, out var heard) || !heard.IsFresh)
            return null;
        if (State.Nodes.GetValueOrDefault(id)?.Incarnation != heard.Report.Incarnation)
            return null;
        return _nodes[id] = new ForecastNode(State, heard.Report, _times, _rows);
    }

    /// <returns>False: resources still move after <see cref="Horizon"/>.</returns>
    internal bool Settle()
    {
        var end = _now + Horizon;
        for (var round = 0; round < RoundsMax && _now < end; round++)
        {
            // What the nodes report comes first: without news from them, the leader has nothing more to decide.
            if (Act())
                _movedAt = _now;
            if (Decide())
            {
                _movedAt = _now;
                continue;
            }
            var (next, over) = (NextAfterNow(), NextEndOfWish());
            if ((next ?? over) is not { } later)
                return true;
            if (over <= later)
            {
                // The request may expire days later, so the horizon begins again there.
                later = over.Value;
                end = later + Horizon;
                _endedAt ??= later;
            }
            _now = later;
            foreach (var node in _nodes.Values)
                Finish(node);
        }
        return false;
    }

    /// <returns>True: something was decided.</returns>
    private bool Decide()
    {
        if (!HasQuorum)
            return GoAlone();
        foreach (var (at, step) in _fencing.TakeWhile(f => f.Key <= _now).ToArray())
        {
            _fencing.Remove(at);
            _leader.Ask(_now, new ConfirmFenced(step.Node, step.Agent.Agent));
        }
        foreach (var command in Replication.Predictions.SelectMany(k => k.Sent(State, _lostAt.ContainsKey, _first)))
            _leader.Ask(_now, command);
        var decision = _leader.Observe(_now, Reports());
        if (decision.FenceStep is { } fence && !_fencing.Values.Any(f => f.Node == fence.Node))
            _fencing[_now + FencingTime] = fence;
        return !decision.Events.IsEmpty;
    }

    /// <summary>Lets the survivor of two nodes continue alone, if both were ready for that. Otherwise nobody decides
    /// any more.</summary>
    private bool GoAlone()
    {
        if (!MayGoAlone || _now - _lostAt.Values.Max() < DeadAfter)
            return false;
        _leader.GoAlone(_now, State.Voters.Single(v => !_lostAt.ContainsKey(v)));
        return true;
    }

    private bool MayGoAlone =>
        Pairs.IsArmed(State)
        && !(LacksGateway || Pairs.IgnoresGateways(State))
        && _lostAt.Count == 1
        && Pairs.CanProveLoss(State, _lostAt.Keys.First());

    /// <summary>Whether the remaining nodes have a lease. In a pair, the arbitrator extends the survivor's
    /// (T2).</summary>
    private bool HasLease => HasQuorum || (MayGoAlone && State.Definition!.GoesAlone);

    private TimeSpan DeadAfter => State.Definition!.Timing.DeadAfter;

    /// <returns>True: a step has begun, or a node has something new to report.</returns>
    private bool Act()
    {
        var (isMoving, hasLease) = (false, HasLease);
        var concerned = hasLease
            ? State.NotAtRest.Where(s => s.Phase is not (SlotPhase.Free or SlotPhase.Started))
            : State.Slots.Values.Where(s => s.Phase != SlotPhase.Free);
        foreach (var owner in concerned.Select(s => s.Owner!.Value).Distinct().ToArray())
            NodeOf(owner);
        foreach (var (slot, node) in _stoppedByHand)
        {
            if (!Maintenance.Covers(State, slot))
                NodeOf(node);
        }
        foreach (var node in _nodes.Values.ToArray())
        {
            var before = node.ReportOn(State).Slots;
            foreach (var begun in node.Step(_now, State, hasLease))
                Note(node, begun);
            isMoving |= !before.AsSpan().SequenceEqual(node.ReportOn(State).Slots.AsSpan());
        }
        return isMoving;
    }

    private void Note(ForecastNode node, RunningAction begun)
    {
        var slot = begun.Request.Slot;
        var kind = begun.Request.Kind == ActionKind.Start ? StepKind.Start : StepKind.Stop;
        var known = State.Slots.GetValueOrDefault(slot);
        var isInPlace = known is { Phase: SlotPhase.Started };
        var why =
            isInPlace ? WhyInPlace(node, begun.Request)
            : known is { Reason.Length: > 0 } && HasQuorum ? known.Reason
            : begun.Request.Reason;
        _steps.Add(
            new ForecastStep(begun.Begun, kind, slot, node.Id, begun.Took, begun.Fails, why) { IsInPlace = isInPlace }
        );
        if (kind == StepKind.Stop)
            _service.End(slot, _now);
        if (begun.Took is null)
            _service.Blur(slot);
    }

    /// <summary>Why a node restarts a resource in place. The start repeats the reason of the stop.</summary>
    private string WhyInPlace(ForecastNode node, ActionRequest request) =>
        node.IsBroken(request.Resource.Id) ? $"it has failed on {node.Id}"
        : request.Kind == ActionKind.Stop ? request.Reason
        : _steps.FindLast(s => s.Slot == request.Slot && s.Node == node.Id)?.Reason ?? request.Reason;

    private void Finish(ForecastNode node)
    {
        foreach (var ended in node.Finish(_now))
        {
            if (ended is { Fails: false, Request.Kind: ActionKind.Start })
                _service.Begin(ended.Request.Slot, _now);
        }
    }

    /// <summary>When something is due next; null: nothing moves any more.</summary>
    private TimeSpan? NextAfterNow()
    {
        var next = _nodes
            .Values.Select(n => n.NextWake)
            .Concat(_fencing.Keys)
            .Concat(_lostAt.Values.Select(l => l + DeadAfter))
            .Concat(Retries())
            .Where(t => t > _now)
            .DefaultIfEmpty(TimeSpan.MaxValue)
            .Min();
        if (
            HasQuorum
            && _leader.NextDeadline(_now, Reports()) is var wait
            && wait != TimeSpan.MaxValue
            && _now + wait < next
        )
            next = _now + wait;
        return next == TimeSpan.MaxValue ? null : next;
    }

    /// <summary>When the next wish of an operator ends by itself; null: none does.</summary>
    private TimeSpan? NextEndOfWish() =>
        !HasQuorum || _lastEnd is null || _clock is not { } clock
            ? null
            : Ends().Where(w => w.Until <= _lastEnd).Select(w => w.Until - clock).Where(t => t > _now).Min();

    /// <summary>Wishes that may end by themselves, and waits for failback, which have no kind. Silences move
    /// nothing.</summary>
    private IEnumerable<(WishKind? Kind, string Subject, DateTimeOffset? Until)> Ends() =>
        [
            .. Wishes
                .Of(State)
                .Where(w => w.Kind != WishKind.Silence)
                .Select(w => ((WishKind?)w.Kind, w.Subject, w.Until)),
            .. State
                .Nodes.Values.Where(n => n.DelaysFailback)
                .Select(n => ((WishKind?)null, n.Id.Value, n.FailbackWaitsUntil)),
        ];

    /// <summary>The times of the next tries, on nodes that still have to start or stop something.</summary>
    private IEnumerable<TimeSpan> Retries() =>
        from node in _nodes.Values
        let open = node.ReportOn(State).Slots.Where(s => s.Phase != RunPhase.Started)
        where open.Any(s => !Maintenance.Covers(State, s.Slot) && node.MissingLinkOf(State, s.Slot.Resource) is null)
        select node.NextTry;

    private ImmutableSortedDictionary<NodeId, HeardReport> Reports()
    {
        var reports = ImmutableSortedDictionary.CreateBuilder<NodeId, HeardReport>();
        ImmutableArray<NodeId> silent = [.. _lostAt.Where(l => _now - l.Value >= DeadAfter).Select(l => l.Key)];
        foreach (var (id, heard) in _reports)
        {
            var report = _nodes.GetValueOrDefault(id)?.ReportOn(State)
                ?? heard.Report with
                {
                    Applied = State.Version,
                    MountsSeenFor = State.ConfiguredAt,
                };
            if (heard.IsFresh)
                report = report with { Expiries = [.. silent.Select(ExpiryOf)], Clock = _clock + _now };
            reports[id] = Replication.Predictions.Aggregate(heard with { Report = report }, (before, kind) =>
                kind.Following(before, State)
            );
        }
        return reports.ToImmutable();
    }

    private Expiry ExpiryOf(NodeId silent) =>
        new(silent, State.Nodes.GetValueOrDefault(silent)?.Round ?? default, IsHeard: false);
}
