using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Databases;

/// <summary>What <c>sync=always</c> does to commits when an operator applies a configuration or begins a database.
/// </summary>
public static class WaitingCommits
{
    /// <summary>The warnings for a new configuration, each a sentence without its full stop.</summary>
    public static IEnumerable<string> After(ClusterState state, ClusterDefinition next) =>
        from slot in Topology.Of(next).Databases
        where slot.Resource is DatabaseDefinition { IsStrict: true }
        let database = state.Databases.GetValueOrDefault(slot.Id.Resource.Nickname)
        where database is not null
        let needed = ((DatabaseDefinition)slot.Resource).SyncCopies
        where
            database.List.IsShorterThan(needed)
            || (LacksReplicas(state, next, database) && !LacksReplicas(state, state.Definition!, database))
        let down = Replicas(next, slot, database.Last.Node).Where(node => !IsUp(state, node)).ToArray()
        select Warning((DatabaseDefinition)slot.Resource, "can confirm them")
            + (down is [] ? "" : $": {Words.List(down)} {(down.Length == 1 ? "is" : "are")} down");

    /// <summary>The warning for a database that begins, without its full stop; null: its commits do not wait.</summary>
    public static string? AtBeginning(DatabaseDefinition row) =>
        row.IsStrict ? Warning(row, "can confirm them, after copying all data") : null;

    /// <summary>A clause for each database whose commits would wait while these nodes are off.</summary>
    internal static IEnumerable<string> Without(ClusterState state, ImmutableArray<NodeId> nodes) =>
        from slot in Topology.Of(state.Definition!).Databases
        where slot.Resource is DatabaseDefinition { IsStrict: true }
        let row = (DatabaseDefinition)slot.Resource
        let database = state.Databases.GetValueOrDefault(row.Id.Nickname)
        where database is { IsStopped: false }
        let up = Replicas(state.Definition!, slot, database.Last.Node).Where(node => IsUp(state, node)).ToArray()
        where up.Any(nodes.Contains) && up.Except(nodes).Count() < row.SyncCopies
        select $"commits of {row.Id} would wait for its replica, because of sync={row.Sync.Word()}";

    /// <summary>Adds to the entry of a new configuration.</summary>
    /// <param name="before">The state without that entry.</param>
    internal static void Enforce(Plan plan, ClusterState before)
    {
        var (state, definition) = (plan.State, plan.State.Definition!);
        foreach (var warning in After(before, definition))
            plan.Note(warning);
        foreach (var row in Topology.Of(definition).Databases.Select(slot => (DatabaseDefinition)slot.Resource))
        {
            if (
                state.Databases.GetValueOrDefault(row.Id.Nickname) is { } database
                && ChooseList.AtApply(database, row.IsStrict, row.SyncCopies) is { } closed
            )
                plan.Emit(closed.Event, closed.Reason);
        }
    }

    private static string Warning(DatabaseDefinition row, string until) =>
        $"COMMITS WILL WAIT: {row.Id} has sync={row.Sync.Word()}, so its commits wait until "
        + $"{(row.SyncCopies == 1 ? "a replica" : $"{row.SyncCopies} replicas")} "
        + $"{(row.Sync == SyncMode.Sites ? "at another site " : "")}{until}";

    private static bool LacksReplicas(ClusterState state, ClusterDefinition definition, DatabaseState database) =>
        Topology
            .Of(definition)
            .Databases.Any(slot =>
                slot.Id.Resource == database.Id
                && slot.Resource is DatabaseDefinition { IsStrict: true } row
                && Replicas(definition, slot, database.Last.Node).Count(node => IsUp(state, node)) < row.SyncCopies
            );

    private static IEnumerable<NodeId> Replicas(ClusterDefinition definition, SlotTopology slot, NodeId primary) =>
        DatabasePromise
            .NodesOf(definition, slot)
            .Where(node =>
                slot.Resource is DatabaseDefinition { Sync: SyncMode.Sites }
                    ? !Topology.Of(definition).Sites.AreTogether(node, primary)
                    : node != primary
            );

    private static bool IsUp(ClusterState state, NodeId node) =>
        state.Nodes.GetValueOrDefault(node)?.Status == NodeStatus.Up;
}
