using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Databases;

/// <summary>Databases: the log promotes a node, and the slots follow it.</summary>
internal sealed class DatabaseReplication : Replication
{
    protected override ReplicaPrediction Prediction { get; } = new DatabasePrediction();

    public override ReplicaRules? RulesAt(ClusterState state, LeaderView view) =>
        Topology.Of(state.Definition!).Databases.IsEmpty ? null : new Primaries(state, view);

    public override bool TryRun(Plan plan, Command command)
    {
        switch (command)
        {
            case BeginDatabase c:
                BeginDatabaseCommand.Run(plan, c);
                return true;
            case AcceptCommitLoss c:
                ReplicatedDatabases.Run(plan, c);
                return true;
            case UseRestoredCopy c:
                ReplicatedDatabases.Run(plan, c);
                return true;
            case UseUpgradedCopy c:
                UpgradeDatabase.Run(plan, c);
                return true;
            case ReportStrayCopy c:
                ReplicatedDatabases.Run(plan, c);
                return true;
            case ReportRehearsal c:
                ReplicatedDatabases.Run(plan, c);
                return true;
            case ReportDeletion c:
                ReplicatedDatabases.Run(plan, c);
                return true;
            default:
                return false;
        }
    }

    public override void Decide(Plan plan, LeaderView view) => ReplicatedDatabases.Run(plan, view);

    public override void BeforeStarts(Plan plan, LeaderView view) => Switchovers.Gather(plan, view);

    public override void AfterStarts(Plan plan, LeaderView view) => Switchovers.Cancel(plan);

    public override void AfterRecovery(Plan plan, NodeId[] lost) => ReplicatedDatabases.AfterRecovery(plan, lost);

    public override void AfterConfigure(Plan plan, ClusterState before) => WaitingCommits.Enforce(plan, before);

    public override string? WhyNotConfigure(ClusterState state, ClusterDefinition next) =>
        Ended(state, next).Concat(Orphaned(state, Topology.Of(next))).FirstOrDefault();

    public override bool IsSubjectOf(string what) => DatabaseRemarks.IsOfDatabase(what);

    /// <summary>A daemon that has just started reports the gap in a WAL archive only after some seconds.</summary>
    public override bool IsStillUnfit(ClusterState state, NodeReport report, string what)
    {
        var database = state.Databases.Values.FirstOrDefault(d => what == DatabaseRemarks.Archive(d.Name));
        if (database is null || database.Last.Node != report.Node)
            return false;
        var copy = report.Databases.FirstOrDefault(c => c.Database == database.Name);
        return copy is null || (copy.Archive is { GapBefore: > 0 } mark && mark.At == database.Last.At);
    }

    public override string? WhyNotRestart(SlotId slot)
    {
        var id = slot.Resource;
        if (!id.Kind.IsDatabase())
            return null;
        var restart = id.Kind.Command($"restart {ShellWords.Quoted(id.Nickname)} --all");
        return $"this would not restart {id.Kind.Server()}: run {restart}";
    }

    public override string? NoteOnStop(ClusterState state, SlotId slot)
    {
        var id = slot.Resource;
        if (!id.Kind.IsDatabase())
            return null;
        if (!state.Databases.ContainsKey(id.Nickname))
            return $"{id} has not begun, so drcm leaves {id.Kind.Server()} as it is";
        return Stops.EndsServers(state, id)
            ? $"the primary of {id} stops, then its replicas; that empties unlogged tables"
            : $"the servers of {id} keep running, and accept writes at the address of their node, until all nodes run "
                + "this release; to stop them now: drcm maintenance on, then pg_ctl stop";
    }

    /// <summary>A database ends when its row gets another cluster or another nickname, and no rollback brings it back.
    /// That is mostly a typing error.</summary>
    private static IEnumerable<string> Ended(ClusterState state, ClusterDefinition to) =>
        from row in state.Definition!.Resources.OfType<DatabaseDefinition>()
        where state.Databases.ContainsKey(row.Id.Nickname)
        where !to.Resources.Any(r => r.Id == row.Id && r.Identity == row.Identity)
        from next in to.Resources.OfType<DatabaseDefinition>()
        where next.Id == row.Id || next.Identity == row.Identity
        select $"the row '{next.Id.Nickname}, {next.Cluster}' would stop {row.Id}, which runs as "
            + $"'{row.Id.Nickname}, {row.Cluster}' on {state.Databases[row.Id.Nickname].Last.Node}; correct it, or "
            + $"first apply a file without that row, then add the new one and run {row.Id.Kind.Command("init")}";

    /// <summary>A row that no node lists would stop all servers, and their copies would count for nothing
    /// afterwards.</summary>
    private static IEnumerable<string> Orphaned(ClusterState state, Topology to) =>
        from database in state.Databases.Values
        where to.Resources.ContainsKey(database.Id) && !to.SlotsOf(database.Id).Any()
        select $"no node is the home of {database.FullName}, which runs on {database.Last.Node}; "
            + "correct the keys of its [CM_NODE], or remove its row to end it";
}
