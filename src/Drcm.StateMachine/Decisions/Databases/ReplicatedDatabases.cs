using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Databases;

/// <summary>The leader's decisions about replicated databases: which node is primary, and which replicas are
/// synchronous (docs/internals/postgres.md). Also handles an accepted loss, a restore, and the nodes' reports of stray
/// or deleted data.</summary>
internal static class ReplicatedDatabases
{
    public static void Run(Plan plan, LeaderView view)
    {
        if (plan.State.Level < FeatureLevel.Third)
            return;
        foreach (var slot in Topology.Of(plan.State.Definition!).Databases)
            Decide(plan, DatabaseViews.Of(plan.State, view, slot), slot.Id);
    }

    public static void Run(Plan plan, AcceptCommitLoss command)
    {
        var (state, name) = (plan.State, command.Database);
        var slot = state.Definition is null
            ? null
            : Topology.Of(state.Definition).Databases.FirstOrDefault(s => s.Id.Resource.Nickname == name);
        if (state.Level < FeatureLevel.Third)
            plan.Refuse(Upgrade.NeedsAll);
        else if (slot is null)
            plan.Refuse(RefusalCode.NotFound, $"{ResourceKinds.Database(name)} is not configured");
        else if (state.Databases.GetValueOrDefault(name) is not { } database)
            plan.Refuse(BeginDatabaseCommand.Missing(name), slot.Id);
        else if (StopDatabase.WhyRefused(state, slot.Id) is { } stopped)
            plan.Refuse(stopped, slot.Id);
        else
        {
            var view = DatabaseViews.Of(state, command.View, slot);
            var (accepted, whyNot) = AcceptedLoss.Of(database, view, command.Node, command.HeardBy);
            if (accepted is null)
                plan.Refuse(whyNot!, slot.Id);
            else
            {
                plan.EmitAndAnswer(accepted.Event, accepted.Reason);
                var others = slot
                    .Candidates.Select(c => state.Definition!.Nodes[c].Id)
                    .Where(n => n != command.Node)
                    .ToArray();
                if (plan.State.Databases != state.Databases && others.Length > 0)
                    plan.Note(WhereKept((DatabaseDefinition)slot.Resource, command.Node, others));
            }
        }
    }

    public static void Run(Plan plan, UseRestoredCopy command)
    {
        var (state, name) = (plan.State, command.Database);
        var slot = state.Definition is null
            ? null
            : Topology.Of(state.Definition).Databases.FirstOrDefault(s => s.Id.Resource.Nickname == name);
        if (state.Level < FeatureLevel.Fourth)
            plan.Refuse(Upgrade.NeedsAll);
        else if (slot is null || state.Databases.GetValueOrDefault(name) is not { } database)
            plan.Refuse(RefusalCode.NotFound, BeginDatabaseCommand.Missing(name));
        else
        {
            var restored = new ReportedReplica(
                command.Node,
                new ReplicaReport(name, command.Copy, ReplicaRole.Down, command.End)
            );
            var (used, whyNot) = RestoredCopy.Use(
                database,
                DatabaseViews.Of(state, command.View, slot),
                restored,
                Words.Clip(command.Source)
            );
            if (used is null)
                plan.Refuse(whyNot!, slot.Id);
            else
                plan.EmitAndAnswer(used.Event, used.Reason);
        }
    }

    /// <summary>The sentence that tells an operator where to find the commits that are given up.</summary>
    private static string WhereKept(DatabaseDefinition row, NodeId chosen, NodeId[] others) =>
        $"{Words.List(others)} will copy the data of {chosen}; the former data are set aside there, "
        + $"beside the data directory in {row.Cluster.TrimEnd('/').Split('/')[^1]}.replaced-DATE";

    public static void Run(Plan plan, ReportStrayCopy command)
    {
        if (plan.State.Level < FeatureLevel.Fourth)
            plan.Refuse(Upgrade.NeedsAll);
        else
        {
            plan.EmitAndAnswer(
                new DatabaseCopySetAside(command.Database, command.Node),
                $"the copy of {ResourceKinds.Database(command.Database)} on {command.Node} {Words.Clip(command.Why)}: "
                    + "it counts for nothing, and is replaced; its data will be kept"
            );
        }
    }

    public static void Run(Plan plan, ReportRehearsal command)
    {
        var (name, node, hasPassed, seconds, detail) = command;
        if (plan.State.Level < FeatureLevel.Fifth)
            plan.Refuse(Upgrade.NeedsAll);
        else
        {
            plan.EmitAndAnswer(
                hasPassed
                    ? new DatabaseRehearsed(name, node, seconds)
                    : new DatabaseRehearsalFailed(name, node, seconds),
                Words.Clip(
                    $"a rehearsed restore of {ResourceKinds.Database(name)} on {node} has "
                        + $"{(hasPassed ? "passed" : "failed")} after {seconds} s: {detail}"
                )
            );
        }
    }

    public static void Run(Plan plan, ReportDeletion command)
    {
        if (plan.State.Level < FeatureLevel.Fourth)
            plan.Refuse(Upgrade.NeedsAll);
        else
        {
            plan.EmitAndAnswer(
                new DatabaseDataDeleted(command.Database, command.Node, Words.Clip(command.Folder)),
                $"{command.Node} has deleted former data of {ResourceKinds.Database(command.Database)}: "
                    + command.Folder
            );
        }
    }

    /// <summary>Accepts a loss after <c>drcm cluster recover</c> if a node of a database is lost, although the last
    /// primary in the log remains. The recovered log may lack a later promotion of the lost node (rule 8).</summary>
    public static void AfterRecovery(Plan plan, NodeId[] lost)
    {
        var definition = plan.State.Definition!;
        foreach (var slot in Topology.Of(definition).Databases)
        {
            if (
                plan.State.Databases.GetValueOrDefault(slot.Id.Resource.Nickname) is { } database
                && AcceptedLoss.AfterRecoveryWithPrimary(
                    database,
                    [.. lost.Where(n => n == database.Last.Node || slot.Lists(definition, n))]
                )
                    is { } accepted
            )
                plan.Emit(accepted.Event, accepted.Reason);
        }
    }

    /// <summary>What a node knows about each database, except those that an operator has stopped.</summary>
    public static ImmutableArray<DatabaseOutlook> Outlooks(ClusterState state, LeaderView view)
    {
        if (state.Definition is not { } definition)
            return [];
        var found = ImmutableArray.CreateBuilder<DatabaseOutlook>();
        foreach (var slot in Topology.Of(definition).Databases)
        {
            if (Stops.By(state, slot.Id) is null)
                found.Add(OutlookOf(state, DatabaseViews.Of(state, view, slot), slot));
        }
        return found.DrainToImmutable();
    }

    private static DatabaseOutlook OutlookOf(ClusterState state, DatabaseView view, SlotTopology slot)
    {
        var name = slot.Id.Resource.Nickname;
        var database = state.Databases.GetValueOrDefault(name);
        ImmutableArray<NodeId> listed = [.. slot.Candidates.Select(c => state.Definition!.Nodes[c].Id)];
        return new DatabaseOutlook(
            slot.Id,
            database,
            view,
            listed,
            database is not null && IsDecidableWithout(state, database.Last.Node),
            database is null ? BeginDatabaseCommand.Missing(name) : WhyNoPrimary.Of(database, view, listed)
        );
    }

    private static bool IsDecidableWithout(ClusterState state, NodeId node) =>
        Pairs.IsArmed(state)
        || state.Voters.Count(v => v != node && state.Nodes.GetValueOrDefault(v)?.Status == NodeStatus.Up)
            >= state.Majority;

    /// <summary>Nodes of an earlier release would not store the fault, and get another state.</summary>
    private static ClusterEvent ForLevel(ClusterEvent decided, int level) =>
        level < FeatureLevel.Sixth && decided is DatabaseTakeoverBegun begun ? begun with { Fault = "" } : decided;

    private static void Decide(Plan plan, DatabaseView view, SlotId slot)
    {
        var name = slot.Resource.Nickname;
        if (plan.State.Databases.GetValueOrDefault(name) is not { } database)
            plan.Refuse(BeginDatabaseCommand.Missing(name), slot);
        else if (
            database.MayBeWithdrawn
            && view.Of(database.Last.Node) is { HasGivenUp: true } first
            && first.Entry >= database.Promotions[0].At
        )
            BeginDatabaseCommand.Withdraw(plan, database);
        else if (UnmanagedPrimary.Next(database, view) is { } unmanaged)
            plan.Emit(unmanaged.Event, unmanaged.Reason);
        else if (StopDatabase.Holds(plan, database, view, slot))
            return;
        else if (DatabaseDecider.Next(database, view) is { } next)
            plan.Emit(ForLevel(next.Event, plan.State.Level), next.Reason);
        else if ((WhyNoPrimary.Of(database, view) ?? ChoosePrimary.WhyHeldBack(database, view)) is { } why)
            plan.Refuse(why, slot);
    }
}
