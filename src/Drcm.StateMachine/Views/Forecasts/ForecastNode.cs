using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Forecasts;

/// <summary>A start or stop that runs on a node of the forecast.</summary>
internal sealed record RunningAction(ActionRequest Request, TimeSpan Begun, TimeSpan Ends, TimeSpan? Took, bool Fails);

/// <summary>One node of a forecast. It decides by the same <see cref="Reconciler"/> as a daemon. Its scripts succeed
/// after their usual time, unless the resource is broken on this node.</summary>
internal sealed class ForecastNode : IReconcilerEffects
{
    private readonly Reconciler _reconciler;
    private readonly NodeShare _share;
    private readonly RunTimes _times;
    private readonly NodeReport _report;
    private readonly Queue<ActionRequest> _asked = new();
    private readonly List<RunningAction> _running = [];
    private readonly SortedSet<ResourceId> _here;
    private readonly ImmutableArray<string> _missingLinks;

    /// <summary>Resources whose start or stop fails on this node.</summary>
    private readonly SortedSet<ResourceId> _unstartable = [];
    private readonly SortedSet<ResourceId> _unstoppable;

    /// <summary>Why the node has found that a start would fail.</summary>
    private readonly ImmutableSortedDictionary<ResourceId, string> _lacks;

    /// <param name="report">The newest report of the node.</param>
    /// <param name="rows">The rows by which its resources were started.</param>
    public ForecastNode(
        ClusterState state,
        NodeReport report,
        RunTimes times,
        IReadOnlyDictionary<ResourceId, ResourceDefinition> rows
    )
    {
        (_report, _times, _share) = (report, times, new NodeShare(report.Node));
        _missingLinks = [.. report.Links.Where(l => l.Fault == LinkFault.Missing).Select(l => l.Link)];
        var owned = state.Slots.Values.Where(s => s.Owner == report.Node).ToArray();
        var absent = report
            .Slots.Where(r => r.Phase is RunPhase.Starting or RunPhase.Stopped)
            .Select(r => (r.Slot, r.Token))
            .ToHashSet();
        var running = owned
            .Where(s => s.Phase is not (SlotPhase.Free or SlotPhase.Assigned) && !absent.Contains((s.Id, s.Token)))
            .ToArray();
        _here = [.. running.Select(s => s.Id.Resource)];
        _unstoppable = [.. owned.Where(s => s.Phase == SlotPhase.Unknown).Select(s => s.Id.Resource)];
        foreach (var slot in report.Slots.Where(s => s is { Phase: RunPhase.Starting, Failures: > 0 }))
            _unstartable.Add(slot.Slot.Resource);
        _lacks = rows
            .Keys.Select(resource => (resource, Readiness.Lack(state, report.Node, resource)?.Known.Why))
            .Where(lack => lack.Why is not null)
            .ToImmutableSortedDictionary(lack => lack.resource, lack => lack.Why!);
        _unstartable.UnionWith(_lacks.Keys);
        _reconciler = new Reconciler(
            report.Node,
            report.Incarnation,
            new RunTable([
                .. running
                    .DistinctBy(s => s.Id.Resource)
                    .Select(s => new RunEntry(s.Id, s.Token, IsSettled: true, rows.GetValueOrDefault(s.Id.Resource))),
            ])
        );
    }

    public NodeId Id => _report.Node;

    /// <summary>When the node acts next by itself.</summary>
    public TimeSpan NextWake => _running.Count > 0 ? _running.Min(r => r.Ends) : TimeSpan.MaxValue;

    /// <summary>When a resource is due that waits for time, for example after a failure.</summary>
    public TimeSpan NextTry => _reconciler.NextWake;

    public bool IsActing => _running.Count > 0;

    public bool IsBroken(ResourceId resource) => _unstartable.Contains(resource);

    /// <summary>The interface or network that this node lacks for the resource, or for an address that has to start
    /// before it; null: it lacks none.</summary>
    public string? MissingLinkOf(ClusterState state, ResourceId resource)
    {
        if (_missingLinks.IsEmpty || _here.Contains(resource))
            return null;
        var rows = Topology.Of(state.Definition!).Resources;
        return _reconciler
            .Reports.Where(report => report.Slot.Resource == resource)
            .Select(report => report.WaitsFor ?? resource)
            .Prepend(resource)
            .Select(id => rows.GetValueOrDefault(id))
            .OfType<IpAddressDefinition>()
            .FirstOrDefault(ip => _missingLinks.Contains(ip.Link))
            ?.Link;
    }

    public NodeReport ReportOn(ClusterState state) =>
        _report with
        {
            Applied = state.Version,
            Epoch = state.Nodes.GetValueOrDefault(Id)?.Epoch ?? default,
            MountsSeenFor = state.ConfiguredAt,
            Slots = _reconciler.Reports,
            HoldsExclusive = _reconciler.HoldsExclusive,
        };

    /// <summary>The resource fails, and cannot be started here again.</summary>
    public void Break(TimeSpan now, ClusterState state, ResourceId resource)
    {
        Step(now, state, hasLease: true);
        _unstartable.Add(resource);
        _here.Remove(resource);
        _reconciler.ProcessEnded(now, resource);
    }

    /// <summary>Acts on the state of the log.</summary>
    /// <param name="hasLease">False: no majority is left, so exclusive resources are released.</param>
    /// <returns>The steps that begin now.</returns>
    public ImmutableArray<RunningAction> Step(TimeSpan now, ClusterState state, bool hasLease)
    {
        var before = _running.Count;
        do
        {
            TimeSpan? leaseEnd = hasLease ? now + Forecast.Horizon : null;
            var input = new ReconcilerInput(now, _share.Of(state), leaseEnd, hasLease, IsClosing: false)
            {
                MissingLinks = _missingLinks,
            };
            _reconciler.Step(input, this);
        } while (Answer(now));
        return [.. _running.Skip(before)];
    }

    /// <summary>Ends the actions that are due.</summary>
    /// <returns>These actions.</returns>
    public ImmutableArray<RunningAction> Finish(TimeSpan now)
    {
        ImmutableArray<RunningAction> ended = [.. _running.Where(r => r.Ends <= now)];
        _running.RemoveAll(r => r.Ends <= now);
        foreach (var action in ended)
        {
            var (resource, isStart) = (action.Request.Resource.Id, action.Request.Kind == ActionKind.Start);
            if (!action.Fails && isStart)
                _here.Add(resource);
            else if (!action.Fails)
                _here.Remove(resource);
            Tell(now, action.Request, action.Fails ? ActionOutcome.Failed : ActionOutcome.Succeeded);
        }
        return ended;
    }

    void IReconcilerEffects.Run(ActionRequest request) => _asked.Enqueue(request);

    void IReconcilerEffects.Kill(long actionId)
    {
        if (_running.Find(r => r.Request.Id == actionId) is not { } killed)
            return;
        _running.Remove(killed);
        Tell(killed.Begun, killed.Request, ActionOutcome.Killed);
    }

    void IReconcilerEffects.SaveRunTable(RunTable table)
    {
        // Nobody restarts the daemon of a forecast.
    }

    void IReconcilerEffects.Note(string text)
    {
        // The steps say the same.
    }

    /// <summary>Begins starts and stops, and answers at once what only looks.</summary>
    /// <returns>True: something was answered, so the reconciler has more to do.</returns>
    private bool Answer(TimeSpan now)
    {
        var isAnswered = false;
        while (_asked.TryDequeue(out var request))
        {
            if (request.Kind is ActionKind.Start or ActionKind.Stop)
            {
                Begin(now, request);
                continue;
            }
            Tell(now, request, _here.Contains(request.Resource.Id) ? ActionOutcome.Succeeded : ActionOutcome.Failed);
            isAnswered = true;
        }
        return isAnswered;
    }

    private void Begin(TimeSpan now, ActionRequest request)
    {
        var isStart = request.Kind == ActionKind.Start;
        var took = _times.Of(request.Resource.Id, isStart ? StepKind.Start : StepKind.Stop);
        var fails = (isStart ? _unstartable : _unstoppable).Contains(request.Resource.Id);
        // Actions end when the time advances, so even one that the history has as instant needs some.
        var ends = now + TimeSpan.FromTicks(Math.Max(1, (took ?? RunTimes.Assumed).Ticks));
        _running.Add(new RunningAction(request, now, ends, took, fails));
    }

    private string WhyFailed(ActionRequest request) =>
        _lacks.GetValueOrDefault(request.Resource.Id, "as it did before");

    private void Tell(TimeSpan now, ActionRequest request, ActionOutcome outcome) =>
        _reconciler.Finish(
            now,
            new ActionResult(request.Id, outcome, outcome == ActionOutcome.Succeeded ? "" : WhyFailed(request))
            {
                IsFault = true,
            },
            this
        );
}
