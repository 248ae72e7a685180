using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Replicas.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Databases;

/// <summary>Copies of databases in a forecast: they do at once what the log says.</summary>
internal sealed class DatabasePrediction : ReplicaPrediction
{
    /// <summary>The home node of each database has the data.</summary>
    public override NodeReport WithFirstCopies(NodeReport report, ClusterDefinition definition) =>
        report with
        {
            Databases =
            [
                .. from slot in DatabasesOn(definition, report.Node)
                let end = slot.Id.Home == report.Node ? new WalEnd(1, 1) : default
                select new ReplicaReport(slot.Id.Resource.Nickname, FirstCopyOn(report.Node), ReplicaRole.Standby, end),
            ],
        };

    public override IEnumerable<Command> FirstCommands(ClusterDefinition definition) =>
        from slot in Topology.Of(definition).Databases
        select new BeginDatabase(slot.Id.Resource.Nickname, slot.Id.Home, FirstCopyOn(slot.Id.Home), 1);

    public override bool AwaitsFirstCommand(Unit unit) => !unit.Databases.IsEmpty;

    /// <summary>The copies of databases that have begun.</summary>
    public override NodeReport WithKnownCopies(NodeReport report, ClusterState state)
    {
        if (state.Databases.IsEmpty)
            return report;
        var begun = DatabasesOn(state.Definition!, report.Node)
            .Select(slot => state.Databases.GetValueOrDefault(slot.Id.Resource.Nickname))
            .OfType<DatabaseState>();
        return report with { Databases = [.. begun.Select(Known)] };

        // Other faults, such as those of settings, leave the server running.
        ReplicaReport Known(DatabaseState database) =>
            state.Nodes.GetValueOrDefault(report.Node)?.Unfit.GetValueOrDefault(database.FullName)?.FailsToStart == true
                ? CopyOn(report.Node, database) with
                {
                    Role = ReplicaRole.Down,
                    FailsToStart = true,
                }
                : CopyOn(report.Node, database);
    }

    public override HeardReport Following(HeardReport heard, ClusterState state)
    {
        var report = heard.Report;
        if (!heard.IsFresh || report.Databases.IsEmpty)
            return heard;
        var copies = report.Databases.Select(copy =>
            IsBroken(copy)
                ? copy
                : PredictedReplica.AfterCatchingUp(copy, state.Databases.GetValueOrDefault(copy.Database), report.Node)
        );
        return heard with { Report = report with { Databases = [.. copies] } };

        // A server that does not start follows no order.
        bool IsBroken(ReplicaReport copy) =>
            copy.Role == ReplicaRole.Down
            && report.Unfit.Any(unfit => unfit.What == $"{ResourceKinds.Database(copy.Database)}");
    }

    /// <summary>The time that a takeover waits for answers that rule 5 does not need.</summary>
    public override IEnumerable<TimeSpan> Deadlines(ClusterState state, LeaderView view) =>
        from database in state.Databases.Values
        where database.AwaitsPrimary
        from timeout in (TimeSpan[])[SwitchoverTarget.AnswerTime, SwitchoverTarget.Timeout(database)]
        select timeout - view.TakeoverFor.GetValueOrDefault(database.TakeoverAt);

    /// <summary>The log names the copies that may take over. Each node has one copy.</summary>
    private static ReplicaReport CopyOn(NodeId node, DatabaseState database)
    {
        if (database.Last.Node == node)
            return new(database.Name, database.Last.Copy, ReplicaRole.Primary, default) { Used = database.Last.At };
        var name = database.Successors.Copies.FirstOrDefault(copy => ReplicaName.IsOn(node, copy)) ?? FirstCopyOn(node);
        return new(database.Name, name, ReplicaRole.Standby, default);
    }

    private static IEnumerable<SlotTopology> DatabasesOn(ClusterDefinition definition, NodeId node) =>
        Topology.Of(definition).Databases.Where(slot => slot.Lists(definition, node));

    private static string FirstCopyOn(NodeId node) => $"{ReplicaName.PrefixFor(node)}1{ReplicaName.WithSlot}";
}
