using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Databases;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>Ties what runs together with a replicated database to its primary. Of several databases, the first one decides, and the others
/// follow it. A running slot may also go to a node whose standbys can take over: <see cref="Handovers"/> come first then.</summary>
internal sealed class Primaries(ClusterState state, LeaderView view)
{
    /// <summary>There are no replicated databases, so nothing has to be asked for each slot.</summary>
    public bool AreNone { get; } = Topology.Of(state.Definition!).Databases.IsEmpty;

    /// <summary>The database that keeps the slot away from a node; null: there is none.</summary>
    public MissingPrimary? On(NodeId node, SlotTopology topology, SlotState slot)
    {
        if (topology.Unit.Databases is not [var first, ..] databases) return null;
        if (Of(first) is not { } leading) return new MissingPrimary(first);
        if (leading.PrimaryNode == node) return null;
        var owner = slot.IsPlaced ? slot.Owner : Companions.Anchor(state, topology) ?? WhyLeave(topology)?.Owner ?? OfFormerHome(topology)?.Owner;
        if (owner is null || owner == node || owner != leading.PrimaryNode) return new MissingPrimary(first);
        foreach (var id in databases)
        {
            if (Of(id) is { } database && database.PrimaryNode != node && WhyNot(database, node) is { } why) return new MissingPrimary(id) { Why = why, HasFailed = database.Failed.ContainsKey(node) };
        }
        return null;
    }

    /// <summary>The slot that the first database of the unit had before it got another home, while a node still runs it; null: there is none.</summary>
    public SlotState? OfFormerHome(SlotTopology topology) => topology.Unit.Databases is [var first, ..]
        ? state.NotAtRest.FirstOrDefault(s => s is { IsRetired: true, IsPlaced: true } && s.Id.Resource == first)
        : null;

    /// <summary>The node has the primary with which the slot runs, and does not have the slot yet.</summary>
    public bool IsAhead(NodeId node, SlotTopology topology, SlotState slot) =>
        topology.Unit.Databases is [var first, ..] && Of(first)?.PrimaryNode == node && !slot.IsPlacedOn(node);

    /// <summary>Why the first database of the unit cannot stay on its node, even if nothing else of the unit is there; null: it can.</summary>
    public Cause? WhyLeave(SlotTopology topology)
    {
        if (topology.Unit.Databases is not [var first, ..] || Of(first) is not { } leading) return null;
        if (state.Nodes.GetValueOrDefault(leading.PrimaryNode) is not { Status: NodeStatus.Up } node) return null;
        if (!topology.Lists(state.Definition!, node.Id)) return new Cause(CauseCode.Unlisted, node.Id);
        return Topology.Of(state.Definition!).Nodes[node.Id] switch
        {
            { IsActive: false } => new Cause(CauseCode.Inactive, node.Id),
            { IsWitness: true } => new Cause(CauseCode.Witness, node.Id),
            _ => node.Standby switch
            {
                StandbyKind.Operator => new Cause(CauseCode.Standby, node.Id),
                StandbyKind.Trouble => new Cause(CauseCode.Trouble, node.Id),
                StandbyKind.Shutdown => new Cause(CauseCode.Shutdown, node.Id),
                StandbyKind.None => state.Slots.TryGetValue(topology.Id, out var slot) && Maintenance.Bars(state, node.Id, slot)
                    ? new Cause(CauseCode.Maintenance, node.Id)
                    : null,
            },
        };
    }

    /// <summary>The database of the slot has its primary elsewhere than the first one of its unit. The slot starts when it has followed.</summary>
    public bool IsToFollow(SlotTopology topology) =>
        topology.Unit.Databases is [var first, _, ..] && topology.Id.Resource is { Kind: ResourceKind.Postgres } own && own != first
        && Of(first) is { } leading && Of(own)?.PrimaryNode != leading.PrimaryNode;

    /// <summary>The primary of a database of the unit is about to leave its node.</summary>
    public bool IsMoving(Unit unit) => !AreNone && unit.Databases.Any(d => Of(d)?.Move is not null);

    /// <summary>A database of the unit that would leave a gap in its WAL archive by a move; null: there is none.</summary>
    /// <param name="target">Null: any other node.</param>
    public DatabaseState? WithArchiveBehind(Unit unit, NodeId? target) =>
        ToMove(unit, target).FirstOrDefault(d => ReportOf(d.Last.Node, d.Name) is { IsArchiveBehind: true });

    /// <summary>A primary of the unit has not reported on its WAL archive yet. That comes with the proof of its list.</summary>
    public bool IsArchiveUnknown(Unit unit, NodeId target) =>
        !view.Reports.IsEmpty && ToMove(unit, target).Any(d => d.Move is null && ReportOf(d.Last.Node, d.Name) is not { IsInForce: true });

    /// <summary>The databases of the unit whose primary serves on another node than the target.</summary>
    public IEnumerable<DatabaseState> ToMove(Unit unit, NodeId? target) =>
        unit.Databases.Select(Of).OfType<DatabaseState>().Where(d => !d.AwaitsPrimary && d.Last.Node != target);

    /// <summary>The newest report of a node about its copy; null: none is known.</summary>
    public CopyReport? ReportOf(NodeId node, string database) => state.Nodes.TryGetValue(node, out var known)
        ? CurrentReports.Of(view, known)?.Report.Databases.FirstOrDefault(d => d.Database == database) : null;

    /// <summary>A clause: why the standby of a node cannot take over; null: it can. Without any reports, the log alone decides.</summary>
    public string? WhyNot(DatabaseState database, NodeId node) => state.Nodes.GetValueOrDefault(node)?.Status != NodeStatus.Up ? $"{node} is down"
        : view.Reports.IsEmpty ? PlannedSuccessor.WhyNobody(database)
        : PlannedSuccessor.WhyNot(database, node, ReportOf(node, database.Name));

    private DatabaseState? Of(ResourceId database) => state.Databases.GetValueOrDefault(database.Nickname);
}

/// <summary>A database whose primary is elsewhere.</summary>
internal sealed record MissingPrimary(ResourceId Database)
{
    /// <summary>A clause: why the standby of the node cannot take over; null: the slot has to go where the primary is.</summary>
    public string? Why { get; init; }

    /// <summary>That is because the node failed to become its primary.</summary>
    public bool HasFailed { get; init; }
}
