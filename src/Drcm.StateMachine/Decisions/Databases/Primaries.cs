using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Directories;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Databases;

/// <summary>Ties what runs together with a replicated database to its primary. Of several databases, the first one
/// decides, and the others follow it. A running slot may also go to a node whose replicas can take over:
/// <see cref="Switchovers"/> come first then.</summary>
internal sealed class Primaries(ClusterState state, LeaderView view) : ReplicaRules
{
    /// <summary>Slots may have stayed behind a switchover that nobody asks for any more.</summary>
    public override bool MayHaveLostCopy =>
        state.Databases.Values.Any(d => state.SlotsOf(d.Id).Any(s => s.IsPlaced && s.Owner != d.PrimaryNode));

    public override ReplicaObstacle? WhyNotWriter(NodeId node, SlotTopology topology, SlotState slot)
    {
        if (topology.Unit.Databases is not [var first, ..] databases)
            return null;
        var primary = Of(first)?.PrimaryNode;
        if (primary == node)
            return null;
        if (primary is null || OwnerOf(topology, slot) != primary)
        {
            return new ReplicaObstacle(
                Of(first)?.FaultOf(node) ?? $"{node} does not have the primary of {first}",
                $"{node} becomes the primary of {first}",
                new Cause(CauseCode.Primary, node, Of: first.ToString())
            );
        }
        foreach (var database in databases.Select(Of).OfType<DatabaseState>().Where(d => d.PrimaryNode != node))
        {
            if (WhyNot(database, node) is not { } why)
                continue;
            var remedy = database.Failed.ContainsKey(node) ? Sentences.Forgotten(node, database.FullName) : null;
            return new ReplicaObstacle(why, remedy, new Cause(CauseCode.Primary, node, Of: database.FullName));
        }
        return null;
    }

    public override SlotState? OfFormerHome(SlotTopology topology) =>
        topology.Unit.Databases is [var first, ..]
            ? state.NotAtRest.FirstOrDefault(s => s is { IsRetired: true, IsPlaced: true } && s.Id.Resource == first)
            : null;

    public override bool IsAhead(NodeId node, SlotTopology topology, SlotState slot) =>
        topology.Unit.Databases is [var first, ..] && Of(first)?.PrimaryNode == node && !slot.IsPlacedOn(node);

    /// <summary>Why the first database of the unit cannot stay on its node, even if nothing else of the unit is there;
    /// null: it can.</summary>
    public Cause? WhyLeave(SlotTopology topology)
    {
        if (topology.Unit.Databases is not [var first, ..] || Of(first) is not { } leading)
            return null;
        if (state.Nodes.GetValueOrDefault(leading.PrimaryNode) is not { Status: NodeStatus.Up } node)
            return null;
        if (!topology.Lists(state.Definition!, node.Id))
            return new Cause(CauseCode.Unlisted, node.Id);
        return Topology.Of(state.Definition!).Nodes[node.Id] switch
        {
            { IsActive: false } => new Cause(CauseCode.Inactive, node.Id),
            { IsWitness: true } => new Cause(CauseCode.Witness, node.Id),
            _ => node.Standby switch
            {
                StandbyKind.Operator => new Cause(CauseCode.Standby, node.Id),
                StandbyKind.Trouble => new Cause(CauseCode.Trouble, node.Id),
                StandbyKind.Shutdown => new Cause(CauseCode.Shutdown, node.Id),
                StandbyKind.None => WhyUnusable(node.Id, topology),
            },
        };
    }

    /// <summary>The database of the slot has its primary elsewhere than the first one of its unit. The slot starts when
    /// it has followed.</summary>
    public override bool IsToFollow(SlotTopology topology) =>
        topology.Unit.Databases is [var first, _, ..]
        && topology.Resource is DatabaseDefinition { Id: var own }
        && own != first
        && Of(first) is { } leading
        && Of(own)?.PrimaryNode != leading.PrimaryNode;

    public override bool ComesLast(Unit unit, NodeId node) => RefusingReplicas(unit, node) is not null;

    public override bool IsMoving(Unit unit) => unit.Databases.Any(d => Of(d)?.Move is not null);

    public override Cause? WhyStop(SlotTopology topology, SlotState slot)
    {
        if (topology.Unit.Databases is not [var first, ..])
            return null;
        var owner = slot.Owner!.Value;
        // What runs may have served clients before a withdrawn database began, so it stays.
        ResourceId? needed =
            topology.Resource is DatabaseDefinition ? slot.Id.Resource
            : slot.Phase == SlotPhase.Assigned ? first
            : null;
        if (needed is { } withdrawn && Of(withdrawn) is null)
            return new(CauseCode.Primary, owner, Of: $"{withdrawn}");
        // The target of a switchover was lost before the slots had followed it. Clients would reach a replica.
        if (
            Of(first) is { Move: null, Last.Node: var promoted }
            && promoted != owner
            && state.Nodes.GetValueOrDefault(promoted)?.Status != NodeStatus.Up
        )
            return new(CauseCode.Primary, owner, Of: $"{first}");
        // The primary is on a node that takes no slots. It is handed over when they are free.
        return WhyLeave(topology) is { } leaving && leaving.Owner != owner
            ? new(CauseCode.Primary, owner, Of: $"{first}")
            : null;
    }

    public override FailbackVerdict? HoldsFailback(Running running)
    {
        if (RefusingReplicas(running.Unit, running.Home) is { } alone)
            return new(Cause: null, Awaited: $"the replicas of {alone.FullName} can connect to {running.Home}");
        if (WithArchiveBehind(running.Unit, running.Home) is { } behind)
            return new FailbackVerdict(Cause: null, Awaited: $"the WAL archive of {behind.FullName} has caught up");
        return IsArchiveUnknown(running.Unit, running.Home) ? new FailbackVerdict(Cause: null) : null;
    }

    public override IEnumerable<MoveRisks> RisksOfMove(Unit unit, NodeId? target) =>
        [DatabaseRisks.Of(state, this, unit, target)];

    public override IEnumerable<MoveRisks> RisksOfStandby(Placement placement, NodeId node) =>
        from slot in Topology.Of(state.Definition!).Databases.DistinctBy(s => s.Unit.Databases[0])
        where slot.Candidates.Length > 1 && !Maintenance.Covers(state, slot.Id)
        where Of(slot.Unit.Databases[0])?.PrimaryNode == node
        let target = placement.Refuge(new Running(slot.Unit, slot.Unit.Members, node))
        select DatabaseRisks.WithOthers(DatabaseRisks.Of(state, this, slot.Unit, target), placement, slot, node);

    public override IEnumerable<string> WhyNeeded(ImmutableArray<NodeId> nodes) => WaitingCommits.Without(state, nodes);

    public override bool SwitchesOverBeforeMove(Plan plan, Unit unit, Cause cause, string names) =>
        Switchovers.Order(plan, this, unit, cause, names) || KeepsAddress(plan, unit, cause.Owner);

    public override bool SwitchesOverBeforeStart(Plan plan, SlotTopology topology, NodeId node) =>
        WhyLeave(topology) is { } cause
        && Switchovers.Order(plan, this, topology.Unit, cause with { Target = node }, $"{topology.Id}");

    public override bool SwitchesOverBeforeStop(
        Plan plan,
        Placement placement,
        SlotTopology topology,
        SlotState slot,
        Cause cause
    ) =>
        Switchovers.ComesFirst(plan, this, placement, topology, slot, cause)
        || (cause.Code == CauseCode.Shutdown && KeepsAddress(plan, topology.Unit, cause.Owner));

    /// <summary>A database of the unit that would leave a gap in its WAL archive by a move; null: there is
    /// none.</summary>
    /// <param name="target">Null: any other node.</param>
    public DatabaseState? WithArchiveBehind(Unit unit, NodeId? target) =>
        ToMove(unit, target).FirstOrDefault(d => ReportOf(d.Last.Node, d.Name) is { IsArchiveBehind: true });

    /// <summary>A database of the unit whose replicas could not connect to the target; null: there is none.</summary>
    public DatabaseState? RefusingReplicas(Unit unit, NodeId target) =>
        ToMove(unit, target).FirstOrDefault(d => ReportOf(target, d.Name) is { RefusesReplicas: true });

    /// <summary>A primary of the unit has not reported on its WAL archive yet. That comes with the proof of its
    /// list.</summary>
    public bool IsArchiveUnknown(Unit unit, NodeId target) =>
        !view.Reports.IsEmpty
        && ToMove(unit, target)
            .Where(d => d.Move is null)
            .Any(d => ReportOf(d.Last.Node, d.Name) is not { IsInForce: true });

    /// <summary>The databases of the unit whose primary serves on another node than the target.</summary>
    public IEnumerable<DatabaseState> ToMove(Unit unit, NodeId? target) =>
        unit.Databases.Select(Of).OfType<DatabaseState>().Where(d => !d.AwaitsPrimary && d.Last.Node != target);

    /// <summary>The newest report of a node about its copy; null: none is known.</summary>
    public ReplicaReport? ReportOf(NodeId node, string database) =>
        state.Nodes.TryGetValue(node, out var known)
            ? CurrentReports.Of(view, known)?.Report.Databases.FirstOrDefault(d => d.Database == database)
            : null;

    /// <summary>A clause: why the replica of a node cannot take over; null: it can. Without any reports, the log alone
    /// decides.</summary>
    public string? WhyNot(DatabaseState database, NodeId node) =>
        state.Nodes.GetValueOrDefault(node)?.Status != NodeStatus.Up ? $"{node} is down"
        : IsRemote(database, node) ? $"{node} is a remote copy of {database.FullName} ([CM_OPTIONS])"
        : view.Reports.IsEmpty ? SwitchoverSuccessor.WhyNobody(database)
        : SwitchoverSuccessor.WhyNot(database, node, ReportOf(node, database.Name), IsFitNeighbour(database, node));

    /// <summary>Why an active node with the primary cannot start the slot; null: it can.</summary>
    private Cause? WhyUnusable(NodeId node, SlotTopology topology) =>
        !state.Slots.TryGetValue(topology.Id, out var slot) ? null
        : Maintenance.Bars(state, node, slot) ? new Cause(CauseCode.Maintenance, node)
        : topology.Unit.Members.Any(member => state.Slots.GetValueOrDefault(member.Id)?.IsPlaced == true) ? null
        : state.Directories.IsEmpty || new OldCopies(state, view).WhyStale(node, topology, slot) is null ? null
        : new Cause(CauseCode.OldCopy, node);

    /// <summary>Whether the slots stay on a former primary until the next one serves, so that their address is on no
    /// host only for a moment. Members of other kinds need time to stop and start, so their unit does not wait.
    /// </summary>
    private bool KeepsAddress(Plan plan, Unit unit, NodeId owner)
    {
        if (unit.Databases is not [var first, ..] || Of(first) is not { } database || database.PrimaryNode == owner)
            return false;
        if (ReportOf(owner, database.Name) is not { IsHandingOver: true })
            return false;
        var addresses = unit.Members.Count(member => member.Id.Resource.Kind == ResourceKind.Ip);
        if (addresses == 0 || addresses + unit.Databases.Length < unit.Members.Length)
            return false;
        if (ReportOf(database.PrimaryNode, database.Name) is { Role: ReplicaRole.Primary })
            return false;
        plan.Refuse($"the address of {first} stays on {owner} until {database.PrimaryNode} has become the primary");
        return true;
    }

    /// <summary>The node that has the slot, or else what runs together with it.</summary>
    private NodeId? OwnerOf(SlotTopology topology, SlotState slot) =>
        slot.IsPlaced
            ? slot.Owner
            : Companions.Anchor(state, topology) ?? WhyLeave(topology)?.Owner ?? OfFormerHome(topology)?.Owner;

    private bool IsFitNeighbour(DatabaseState database, NodeId node) =>
        Topology.Of(state.Definition!).Sites.AreTogether(node, database.Last.Node)
        && ReportOf(database.Last.Node, database.Name) is { } primary
        && ReportOf(node, database.Name) is { } replica
        && !primary.Stalled.Contains(replica.Copy)
        && (
            database.Move?.Node == node
            || primary.End.Position - replica.End.Position <= SwitchoverSuccessor.UnreplayedMax
        );

    private bool IsRemote(DatabaseState database, NodeId node) =>
        Topology.Of(state.Definition!).Resources.GetValueOrDefault(database.Id) is DatabaseDefinition row
        && row.RemoteNodes.Contains(node);

    private DatabaseState? Of(ResourceId database) => state.Databases.GetValueOrDefault(database.Nickname);
}
