using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Databases;

/// <summary>Gathers what state, configuration and reports say about the database of a slot.</summary>
public static class DatabaseViews
{
    public static DatabaseView Of(ClusterState state, LeaderView view, SlotTopology slot)
    {
        var (row, name) = ((DatabaseDefinition)slot.Resource, slot.Id.Resource.Nickname);
        // A node that cannot keep the primary gets it only if no other has the newest rows. The last primary may have
        // left the list.
        NodeId[] listed = [.. slot.Candidates.Select(c => state.Definition!.Nodes[c].Id)];
        NodeId[] all = state.Databases.TryGetValue(name, out var database)
            ? [.. listed.Union([database.Last.Node])]
            : listed;
        var sites = Topology.Of(state.Definition!).Sites;
        var lastSite = database is null ? null : sites.Of(database.Last.Node);
        NodeState[] nodes =
        [
            .. all.Select(state.Nodes.GetValueOrDefault)
                .OfType<NodeState>()
                .OrderBy(n =>
                    n.Standby != StandbyKind.None || Maintenance.Covers(state, n.Id) || !listed.Contains(n.Id)
                )
                .ThenBy(n => n.Unfit.ContainsKey(DatabaseRemarks.Settings(name)))
                .ThenBy(n => slot.RankAt(Array.IndexOf(all, n.Id)))
                .ThenBy(n => lastSite is not null && sites.Of(n.Id) != lastSite),
        ];
        NodeId[] lost = [.. RecoveryState.StillLost(state)];
        var isMaintained = Maintenance.Covers(state, slot.Id);
        var seen = new DatabaseView
        {
            Copies = [.. nodes.Select(n => CopyOf(view, n, name)).OfType<ReportedReplica>()],
            Parting = [.. nodes.Where(n => IsShuttingDown(view, n) || !listed.Contains(n.Id)).Select(n => n.Id)],
            Remote = [.. row.RemoteNodes],
            Up = [.. nodes.Where(n => n.Status == NodeStatus.Up).Select(n => n.Id)],
            WithoutCopy =
            [
                .. nodes
                    .Where(n =>
                        CopyOf(view, n, name) is null
                        && CurrentReports.Of(view, n)?.Report.Unfit.Any(u => u.What == row.Id.ToString()) == true
                    )
                    .Select(n => n.Id),
            ],
            Lost = [.. lost.Intersect(all)],
            IsRestUp = nodes.All(n => n.Status == NodeStatus.Up || lost.Contains(n.Id)),
            Needed = row.SyncCopies,
            IsAlways = row.IsStrict,
            NeedsOtherSite = row.Sync == SyncMode.Sites,
            Sites = sites,
            HangTimeout = state.Level >= FeatureLevel.Fifth ? row.HangTimeout : default,
            IsMaintained = isMaintained,
            Maintained = [.. all.Where(node => !isMaintained && Maintenance.Covers(state, node))],
            StandingBy = [.. nodes.Where(n => n.Standby != StandbyKind.None).Select(n => n.Id)],
            IsAlone = state.Pair is { IsSolo: true },
            HasWatched = view.HasWatched,
            TakeoverFor = view.TakeoverFor.GetValueOrDefault(database?.TakeoverAt ?? LogIndex.None),
        };
        return database is null ? seen : SetBack.Marked(database, seen);
    }

    /// <summary>A node keeps an operator's standby through its shutdown, so then only its report tells.</summary>
    private static bool IsShuttingDown(LeaderView view, NodeState node) =>
        node.Standby == StandbyKind.Shutdown
        || (node.Standby == StandbyKind.Operator && CurrentReports.Of(view, node) is { Report.IsLeaving: true });

    private static ReportedReplica? CopyOf(LeaderView view, NodeState node, string name) =>
        CurrentReports.Of(view, node)?.Report.Databases.FirstOrDefault(d => d.Database == name) is { } report
            ? new ReportedReplica(node.Id, report) { IsOverdue = !CurrentReports.IsFresh(view, node) }
            : null;
}
