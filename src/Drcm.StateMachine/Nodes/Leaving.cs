using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Leases.Solo;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Nodes;

/// <summary>Orderly shutdown: the node hands over slots that others can take, stops the resources that no setting
/// keeps, and then exits.</summary>
internal sealed class Leaving(
    NodeCoreOptions options,
    INodeEffects effects,
    LeaseCore lease,
    PairCore pair,
    Reconciler reconciler
)
{
    /// <summary>If no other node takes a slot for this long, in units of D, the node stops its resources itself.
    /// Without a lease there is no majority either, and one D is enough.</summary>
    private const int HandoverTimeout = 4;

    private TimeSpan _progressAt;

    /// <summary>Stops that had failed before. Waiting for them would only delay a restart, during which the addresses
    /// are down.</summary>
    private ImmutableArray<ResourceId> _unstopped = [];

    private bool _hasToldStuck;
    private int _held = int.MaxValue;
    private LogIndex? _lastVersion;

    /// <summary>The daemon has been asked to shut down.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>The host shuts down as well, so no setting keeps a resource running.</summary>
    public bool IsOfHost { get; private set; }

    /// <summary>Remaining resources are stopped here, whether another node takes them or not.</summary>
    public bool IsClosing { get; private set; }

    /// <summary>The daemon has been allowed to exit.</summary>
    private bool _isOver;

    public void Begin(TimeSpan now, bool isOfHost)
    {
        HasBegun = true;
        IsOfHost = isOfHost;
        _progressAt = now;
        _unstopped = [.. reconciler.Unstopped.Select(u => u.Resource)];
        effects.Note("shutting down: handing over what other nodes can take");
    }

    /// <param name="own">This node's latest report.</param>
    /// <returns>True: from now on this node stops its resources itself.</returns>
    public bool BeginsToClose(TimeSpan now, ClusterState state, NodeReport? own)
    {
        if (!HasBegun || _isOver)
            return false;
        var held = HeldToGive(state);
        if (held.Count < _held)
        {
            _held = held.Count;
            _progressAt = now;
        }
        var timeout = pair.MayStart(now) ? DeadAfter(state) * HandoverTimeout : DeadAfter(state);
        if (IsClosing || !((held.Count == 0 && IsKnownToLeave(state, own)) || now - _progressAt > timeout))
            return false;
        var stopping = held.Where(s => s.Phase is not (SlotPhase.Assigned or SlotPhase.Started)).ToArray();
        if (stopping.Length > 0)
            effects.Note($"still stopping {Words.List([.. stopping.Select(s => s.Id.Resource).Distinct()])}");
        if (stopping.Length < held.Count)
            effects.Note($"no other node took over {held.Count - stopping.Length} slots in time: stopping them here");
        return IsClosing = true;
    }

    /// <summary>Tells the daemon to exit when nothing is left to wait for.</summary>
    public void End(TimeSpan now, ClusterState state, bool isLeading)
    {
        if (!IsClosing || _isOver)
            return;
        var isReleased = reconciler.HasReleasedAllBut(_unstopped);
        // Resources that cannot be stopped are left after a while; they stay unknown to the cluster.
        var rest = (DeadAfter(state) * HandoverTimeout * 2) - (now - _progressAt);
        var isStuck = !isReleased && (reconciler.IsIdle || reconciler.IsStuck);
        if (isStuck && !_hasToldStuck)
            effects.Note($"not all resources have stopped; trying for {Math.Max(0, rest.TotalSeconds):0} s more");
        _hasToldStuck |= isStuck;
        if (!isReleased && !(isStuck && rest < TimeSpan.Zero))
            return;
        _lastVersion ??= state.Version;
        // If a leader left at once, the other nodes would learn of their new resources only from the next leader, an
        // election later.
        if (isLeading && !IsReadByOthers(now, _lastVersion.Value) && now - _progressAt <= DeadAfter(state))
            return;
        _isOver = true;
        effects.Leave();
    }

    private TimeSpan DeadAfter(ClusterState state) => (state.Definition ?? options.Definition).Timing.DeadAfter;

    private bool IsReadByOthers(TimeSpan now, LogIndex version) =>
        lease
            .HeardReports(now)
            .All(p => p.Key == options.Self || !p.Value.IsFresh || p.Value.Report.Applied >= version);

    /// <summary>No leader answers a node that has been removed.</summary>
    private bool IsRemoved(ClusterState state) =>
        state.Definition?.Nodes.Any(n => n.Id == options.Self) == false
        && !state.Slots.Values.Any(s => s.Owner == options.Self);

    private bool IsKnownToLeave(ClusterState state, NodeReport? own) =>
        IsRemoved(state) || (IsOnStandby(state) && !HoldsUpCommits(state, own));

    /// <summary>The log gets no event for the shutdown of a node on an operator's standby. So the node waits until
    /// commits no longer wait for its replicas, which stop with the host.</summary>
    private bool HoldsUpCommits(ClusterState state, NodeReport? own) =>
        IsOfHost
        && state.Level >= FeatureLevel.Sixth
        && state.Nodes[options.Self] is { Standby: StandbyKind.Operator, Status: NodeStatus.Up }
        && own?.Databases.Any(replica =>
            state.Databases.GetValueOrDefault(replica.Database)?.List.Copies.Contains(replica.Copy) == true
        ) == true;

    private bool IsOnStandby(ClusterState state) =>
        state.Nodes.TryGetValue(options.Self, out var self)
        && (self.Standby is StandbyKind.Operator or StandbyKind.Shutdown || self.Status != NodeStatus.Up);

    /// <summary>Slots of this node that a handover takes away. In maintenance, no other node takes them.</summary>
    private List<SlotState> HeldToGive(ClusterState state)
    {
        var definition = state.Definition;
        var node = definition?.Nodes.FirstOrDefault(n => n.Id == options.Self);
        // A leader of an earlier release does not know that the host shuts down, and leaves kept slots where they are.
        var keepsNothing = IsOfHost && state.Level >= FeatureLevel.Third;
        List<SlotState> held = [];
        if (definition is null || node is null)
            return held;
        foreach (var slot in state.Slots.Values)
        {
            if (slot.Owner != options.Self || Maintenance.Covers(state, slot.Id))
                continue;
            var isExclusive =
                slot.HeldIdentity.Length > 0
                || (definition.Resources.FirstOrDefault(r => r.Id == slot.Id.Resource)?.IsExclusive ?? true);
            if (isExclusive || keepsNothing || !node.Keeps(slot.Id.Resource.Kind))
                held.Add(slot);
        }
        return held;
    }
}
