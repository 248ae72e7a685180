using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>Which node can take which slot, and why others cannot. Each node is judged only once, because the answers
/// are needed for thousands of slots.</summary>
internal sealed class Board
{
    private readonly ClusterState _state;
    private readonly Topology _topology;
    private readonly Fitness[] _fitness;
    private readonly bool[] _isReachable;
    private readonly bool _isWaitingForFirstStart;
    private readonly WorkingLinks _links;
    private readonly BadChecks _checks;
    private readonly Leftovers _left;
    private readonly LeaderView _view;

    public Board(ClusterState state, LeaderView view)
    {
        Outsiders = new Outsiders(state, view);
        _links = new WorkingLinks(state, view);
        _left = new Leftovers(state, view);
        _checks = new BadChecks(state, view);
        Replicas = ReplicaRules.Of(state, view);
        _view = view;
        _topology = Topology.Of(state.Definition!);
        var nodes = _topology.Definition.Nodes;
        _fitness = new Fitness[nodes.Length];
        _isReachable = new bool[nodes.Length];
        _isWaitingForFirstStart = view.LeadingFor < _topology.Definition.Timing.InitDead;
        for (var i = 0; i < nodes.Length; i++)
        {
            var known = state.Nodes.GetValueOrDefault(nodes[i].Id);
            _fitness[i] = Judge(nodes[i], known);
            // Before a daemon has read of its own start, it reports nothing that an earlier one has left running.
            _isReachable[i] =
                known is not null
                && CurrentReports.Of(view, known) is { IsFresh: true } heard
                && heard.Report.Applied >= known.StartedAt
                && DiskOf(nodes[i].Id) < DiskPace.Stalled;
        }
        _state = state;
    }

    /// <summary>Reuses the judged nodes and the reports of a board, after some slots have changed.</summary>
    private Board(Board former, ClusterState state)
    {
        (_state, _topology, _fitness, _isReachable) = (state, former._topology, former._fitness, former._isReachable);
        (_isWaitingForFirstStart, Outsiders) = (former._isWaitingForFirstStart, former.Outsiders);
        (_links, _left, _checks, _view) = (former._links, former._left, former._checks, former._view);
        Replicas = ReplicaRules.Of(state, _view);
    }

    /// <summary>The resources that run without drcm.</summary>
    public Outsiders Outsiders { get; }

    /// <summary>The limits that replicated data put on placement.</summary>
    public ReplicaRules Replicas { get; }

    public Board At(ClusterState state) => new(this, state);

    /// <summary>The slots about which there may be something to decide, in ascending order.</summary>
    public IEnumerable<SlotTopology> Unsettled()
    {
        if (Outsiders.HasOriginals || _state.NotAtRest.Any(s => s.Stop is not null))
            return _topology.InOrder;
        return Doubtful()
            .Where(s => SlotOf(s.Id) is { } topology && !IsSettled(topology, s))
            .Select(s => SlotOf(s.Id)!.Unit)
            .Distinct()
            .SelectMany(u => u.Members)
            .OrderBy(s => s.Id);
    }

    /// <summary>The slots that may be unsettled. A slot at rest is among them only if something may be wrong with its
    /// home node.</summary>
    private IEnumerable<SlotState> Doubtful() =>
        !_links.AreWhole || !_left.AreNone || !_checks.AreNone || Replicas.MayHaveLostCopy
            ? _state.Slots.Values
            : _state.NotAtRest.Concat(
                Enumerable
                    .Range(0, _fitness.Length)
                    .Where(n => _fitness[n] != Fitness.Fit)
                    .SelectMany(n => _topology.AtHomeOn(Id(n)))
                    .Select(s => _state.Slots.GetValueOrDefault(s.Id))
                    .OfType<SlotState>()
            );

    private bool IsSettled(SlotTopology topology, SlotState slot) =>
        slot.IsPlaced
        && slot.Owner == slot.Id.Home
        && slot.MoveTarget is null
        && slot.Move?.FailedOn is null
        && !topology.UsesOthers
        && !Replicas.IsMoving(topology.Unit)
        && slot.HeldIdentity == topology.Identity
        && Of(topology.Candidates[0], topology, slot) == Fitness.Fit;

    /// <summary>The slot in the definition; null if it is not there.</summary>
    public SlotTopology? SlotOf(SlotId id) => _topology.SlotOf(id);

    public NodeId Id(int node) => _topology.Definition.Nodes[node].Id;

    public NodeDefinition Defined(int node) => _topology.Definition.Nodes[node];

    /// <summary>The node's index in the definition; -1 if it is not among the slot's candidates.</summary>
    public int CandidateOf(SlotTopology slot, NodeId node)
    {
        foreach (var candidate in slot.Candidates)
        {
            if (Id(candidate) == node)
                return candidate;
        }
        return -1;
    }

    public Fitness Of(int node, SlotTopology topology, SlotState slot)
    {
        var fitness = WithoutLinks(node, topology, slot);
        if (fitness != Fitness.Fit)
            return fitness;
        if (Replicas.WhyNotWriter(Id(node), topology, slot) is not null)
            return Fitness.NotPrimary;
        if (!_topology.Follows.IsEmpty && LackOf(node, topology, slot) is not null)
            return Fitness.LacksUsed;
        if (!_links.AreWhole && FaultOf(node, topology) is { } fault && HasBetter(node, topology, slot, fault))
            return Fitness.Unlinked;
        if (!_left.AreNone && _left.Has(Id(node), topology.Id) && HasCleaner(node, topology))
            return Fitness.Unstopped;
        if (Replicas.WhyLost(Id(node), topology, slot) is not null && HasOther(node, topology))
            return Fitness.Stale;
        return !_checks.AreNone && HasWorseChecks(node, topology) ? Fitness.WorseChecks : Fitness.Fit;
    }

    /// <summary>Whether the node could run the slot after a failover, whatever its links and checks are.</summary>
    public bool CouldRun(NodeId node, SlotTopology topology) =>
        CandidateOf(topology, node) is >= 0 and var place
        && _state.Slots.TryGetValue(topology.Id, out var slot)
        && WithoutLinks(place, topology, slot) == Fitness.Fit;

    /// <summary>A node starts a slot only after it has stored the assignment, so it needs its disk for that.</summary>
    public DiskPace DiskOf(NodeId node) =>
        _view.Reports.GetValueOrDefault(node) is { IsFresh: true, Report.Flushes.Pace: var pace } ? pace : default;

    /// <summary>What is wrong with the node's disk, as a clause; null: nothing.</summary>
    public string? DiskClause(NodeId node) =>
        DiskOf(node) switch
        {
            DiskPace.Good => null,
            DiskPace.Slow => $"the disk of {node} is slow",
            DiskPace.Stalled or DiskPace.Hanging => $"the disk of {node} does not answer",
        };

    /// <summary>Why the node cannot take this one slot; null: it can. See also <see cref="WhyAny"/>.</summary>
    public Obstacle? Why(int node, SlotTopology topology, SlotState slot)
    {
        var fitness = Of(node, topology, slot);
        if (fitness == Fitness.Fit)
            return null;
        var link =
            fitness == Fitness.Unlinked && topology.Resource is IpAddressDefinition ip
                ? (ip.Link, FaultOf(node, topology)!.Value)
                : default((string, LinkFault)?);
        return new Obstacle(
            fitness,
            Id(node),
            slot,
            fitness == Fitness.LacksUsed ? LackOf(node, topology, slot) : null,
            link
        )
        {
            Data = fitness switch
            {
                Fitness.Stale when slot.IsPlacedOn(Id(node)) => Replicas.WhyLost(Id(node), topology, slot),
                Fitness.Stale => Replicas.WhyStale(Id(node), topology, slot),
                Fitness.NotPrimary => Replicas.WhyNotWriter(Id(node), topology, slot),
                _ => null,
            },
            Checks = fitness == Fitness.WorseChecks ? ChecksOf(node, topology) : [],
            Role = fitness == Fitness.WithoutRole ? RoleOf(topology) : null,
        };
    }

    /// <summary>Why the node cannot take the slot, or something that runs together with it; null: it can take
    /// all.</summary>
    public Obstacle? WhyAny(int node, SlotTopology topology, SlotState slot)
    {
        if (Why(node, topology, slot) is { } own)
            return own;
        foreach (var member in topology.Unit.Members)
        {
            if (
                member.Id != slot.Id
                && CandidateOf(member, Id(node)) >= 0
                && _state.Slots.TryGetValue(member.Id, out var other)
                && Why(node, member, other) is { } why
            )
                return why;
        }
        return null;
    }

    /// <summary>Whether the node is fit for everything that runs together with the slot.</summary>
    /// <param name="isReady">The node must also be reachable for the leader, have a disk that answers, and may mount
    /// the file systems: running slots are given up only for such a node.</param>
    public bool CanTakeAll(int node, Unit unit, bool isReady)
    {
        foreach (var member in unit.Members)
        {
            if (
                CandidateOf(member, Id(node)) != node
                || !_state.Slots.TryGetValue(member.Id, out var slot)
                || Of(node, member, slot) != Fitness.Fit
            )
                return false;
            if (isReady && (!_isReachable[node] || Outsiders.Against(member, Id(node)) is not null))
                return false;
        }
        return true;
    }

    /// <summary>A resource that the slot follows and that the node does not run, or fails to run; null: there is
    /// none.</summary>
    private SlotState? LackOf(int node, SlotTopology topology, SlotState slot)
    {
        foreach (var followed in _topology.Follows.GetValueOrDefault(topology.Id, []))
        {
            // A slot without a node may also go where the resource is about to start.
            if (!Serving(followed).Any(c => IsServing(node, c, slot.Phase is SlotPhase.Free or SlotPhase.Unknown)))
                return Serving(followed).MinBy(c => c.Owner == Id(node) ? 0 : 1);
        }
        return null;
    }

    private IEnumerable<SlotState> Serving(ResourceId resource) => _state.SlotsOf(resource).Where(s => !s.IsRetired);

    private bool IsServing(int node, SlotState instance, bool orWill) =>
        _topology.Slots.TryGetValue(instance.Id, out var topology)
        && CandidateOf(topology, Id(node)) >= 0
        && (instance.IsPlacedOn(Id(node)) || (orWill && instance.Phase == SlotPhase.Free))
        && WithoutLinks(node, topology, instance) == Fitness.Fit;

    private bool HasOther(int node, SlotTopology topology) =>
        topology.Candidates.Any(other => other != node && CanServeAll(other, topology, out _));

    /// <summary>Whether another node can take everything that runs together with the slot, and has stopped all of
    /// it.</summary>
    private bool HasCleaner(int node, SlotTopology topology) =>
        topology.Candidates.Any(other =>
            other != node
            && CanServeAll(other, topology, out _)
            && !topology.Unit.Members.Any(m => _left.Has(Id(other), m.Id))
        );

    /// <summary>The fault that keeps clients from reaching the slot on a node; null: there is none.</summary>
    public LinkFault? FaultOf(int node, SlotTopology topology) => _links.Of(Id(node), topology.Resource);

    /// <summary>Whether another node has a better link for the slot. A running slot leaves a broken link only for one
    /// that works. A free slot goes where the link is best.</summary>
    private bool HasBetter(int node, SlotTopology topology, SlotState slot, LinkFault fault)
    {
        if (slot.IsPlacedOn(Id(node)) && fault == LinkFault.Unsettled)
            return false;
        if (slot.IsPlaced && slot.Owner != Id(node))
            return true;
        foreach (var other in topology.Candidates)
        {
            if (other == node || !CanServeAll(other, topology, out var worst))
                continue;
            if (worst is null || (!slot.IsPlaced && worst == LinkFault.Unsettled && fault != LinkFault.Unsettled))
                return true;
        }
        return false;
    }

    /// <summary>The checks of the slot, and of what runs together with it, that are not good on the node.</summary>
    public ImmutableArray<BadCheck> ChecksOf(int node, SlotTopology topology) => _checks.On(Id(node), topology.Unit);

    /// <inheritdoc cref="BadChecks.RoleOf"/>
    public Role? RoleOf(SlotTopology topology) => _checks.RoleOf(topology);

    /// <summary>Whether more checks are good on another node that can take everything that runs together with the
    /// slot.</summary>
    private bool HasWorseChecks(int node, SlotTopology topology)
    {
        var unit = topology.Unit;
        if (_checks.AreGood(Id(node), unit))
            return false;
        foreach (var other in topology.Candidates)
        {
            if (other == node || BadWeightOn(other, node, unit) >= BadWeightOn(node, other, unit))
                continue;
            if (_checks.IsBehind(Id(other)) && Has(node, topology.Unit))
                continue;
            if (
                CanServeAll(other, topology, out var worst)
                && worst is null
                && !topology.Unit.Members.Any(m => _left.Has(Id(other), m.Id))
            )
                return true;
        }
        return false;
    }

    private int BadWeightOn(int node, int other, Unit unit) =>
        _checks.WeightOn(Id(node), Id(other), unit, Has(node, unit));

    private bool Has(int node, Unit unit) =>
        unit.Members.Any(m => _state.Slots.GetValueOrDefault(m.Id)?.IsPlacedOn(Id(node)) == true);

    /// <summary>Whether the node can take everything that runs together with the slot, apart from faults of
    /// links.</summary>
    /// <param name="worst">Worst fault of the links that these slots need; null: the links work.</param>
    private bool CanServeAll(int node, SlotTopology topology, out LinkFault? worst)
    {
        worst = null;
        foreach (var member in topology.Unit.Members)
        {
            if (
                CandidateOf(member, Id(node)) != node
                || !_state.Slots.TryGetValue(member.Id, out var slot)
                || WithoutLinks(node, member, slot) != Fitness.Fit
                || LackOf(node, member, slot) is not null
            )
                return false;
            if (Replicas.WhyNotWriter(Id(node), member, slot) is not null)
                return false;
            if (FaultOf(node, member) is { } fault && !(worst >= fault))
                worst = fault;
        }
        return true;
    }

    private Fitness WithoutLinks(int node, SlotTopology topology, SlotState slot)
    {
        var role = RoleOf(topology);
        // The other program may elect a node that stands by, and no other node could serve its clients.
        var takesInStandby = _fitness[node] == Fitness.Standby && (role is not null || IsWayBack(node, topology.Unit));
        if (_fitness[node] != Fitness.Fit && !takesInStandby)
            return _fitness[node];
        if (Maintenance.Bars(_state, Id(node), slot))
            return Fitness.Maintained;
        if (slot.Phase == SlotPhase.Unknown && slot.Owner == Id(node) && !slot.IsOccupied)
            return Fitness.Unstopped;
        if (!slot.IsPlacedOn(Id(node)) && Outsiders.Original(topology) is not null)
            return Fitness.LeftToOriginal;
        if (Replicas.WhyStale(Id(node), topology, slot) is not null)
            return Fitness.Stale;
        if (HasFailedTooOften(node, topology, slot))
            return Fitness.Failing;
        return role?.Allows(Id(node), Has(node, topology.Unit)) == false ? Fitness.WithoutRole : Fitness.Fit;
    }

    /// <summary>A takeover chooses the node with the newest commits, whatever has failed there before. Anywhere else,
    /// the slot would be of no use.</summary>
    private bool HasFailedTooOften(int node, SlotTopology topology, SlotState slot) =>
        !slot.Failures.IsEmpty
        && !topology.IsOnlyReported
        && !Replicas.IsAhead(Id(node), topology, slot)
        && slot.Failures.GetValueOrDefault(Id(node)) >= Math.Max(1, topology.Resource.MigrationThreshold);

    /// <summary>Whether a unit that has left a node for its standby has to go back: its start has failed, or no other
    /// node is left.</summary>
    private bool IsWayBack(int node, Unit unit) =>
        PlannedMoves.Open(_state, unit) is { } move
        && move.From == Id(node)
        && !IsShuttingDown(move.From)
        && (move.FailedOn is not null || !unit.Members[0].Candidates.Any(other => CanRunAll(other, unit)));

    private bool CanRunAll(int node, Unit unit) =>
        _fitness[node] == Fitness.Fit && unit.Members.All(member => CouldRun(Id(node), member));

    /// <summary>The log has no such mark for a node that stands by already.</summary>
    public bool IsShuttingDown(NodeId node) =>
        CurrentReports.Of(_view, _state.Nodes[node]) is { Report.IsLeaving: true };

    /// <summary>Whether the first start of the cluster still waits for this node.</summary>
    public bool IsAwaited(int node) => _isWaitingForFirstStart && _fitness[node] == Fitness.Pending;

    public static Fitness FitnessOf(StandbyKind standby) =>
        standby switch
        {
            StandbyKind.Operator => Fitness.Standby,
            StandbyKind.Trouble => Fitness.Troubled,
            StandbyKind.Shutdown => Fitness.Leaving,
            _ => Fitness.Fit,
        };

    private static Fitness Judge(NodeDefinition defined, NodeState? known) =>
        known switch
        {
            _ when !defined.IsActive => Fitness.Inactive,
            _ when defined.IsWitness => Fitness.Witness,
            null => Fitness.NotConfigured,
            { OriginalSince: not null } => Fitness.Original,
            { Status: NodeStatus.Pending } => Fitness.Pending,
            { Status: NodeStatus.Down } => Fitness.Down,
            _ => FitnessOf(known.Standby),
        };
}
