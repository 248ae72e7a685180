using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions.Requests;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Databases;

/// <summary>The point of no return of a major upgrade: one event has the new row and the new history.</summary>
public static class UpgradeDatabase
{
    /// <summary>Whether the text is the configuration in force, except for that cluster and those programs.</summary>
    /// <param name="canonical">See <see cref="CanonicalText"/>.</param>
    public static bool HasOnlyNewRow(
        ClusterState state,
        string database,
        string cluster,
        string programs,
        string canonical
    )
    {
        var (definition, row) = (state.Definition!, RowIn(state.Definition!, database));
        if (row is null || row.Cluster == cluster)
            return false;
        var rows = definition.Resources.Replace(row, row with { Cluster = cluster, Programs = programs });
        return CanonicalText.AreOfSameFile(CanonicalText.Render(definition with { Resources = rows }), canonical);
    }

    internal static void Run(Plan plan, UseUpgradedCopy command)
    {
        if (plan.State.Level < FeatureLevel.Fourth)
            plan.Refuse(Upgrade.NeedsAll);
        else if (WhyNot(plan.State, command) is { } why)
            plan.Refuse(RefusalCode.Invalid, why);
        else
            ConfigureCommand.Run(plan, command.Next with { Upgraded = command.Copy, Reports = command.View.Reports });
    }

    private static string? WhyNot(ClusterState state, UseUpgradedCopy command)
    {
        var (copy, text) = (command.Copy, command.Next.Definition);
        if (DatabaseRecords.WhyOutdated(state, copy) is { } outdated)
            return outdated;
        var row = DefinitionText.Read(text, out _) is { } next ? RowIn(next, copy.Database) : null;
        if (row is null || !HasOnlyNewRow(state, copy.Database, row.Cluster, row.Programs, text))
            return "another cm.cfg was applied meanwhile; repeat the command";
        var slot = Topology.Of(state.Definition!).Databases.First(s => s.Id.Resource == row.Id);
        var view = DatabaseViews.Of(state, command.View, slot);
        return RestoredCopy.WhyNot(state.Databases[copy.Database], view)
            ?? (view.Up.Contains(copy.Node) ? null : $"{copy.Node} is down, and no other node has the upgraded data");
    }

    private static DatabaseDefinition? RowIn(ClusterDefinition definition, string database) =>
        definition.Resources.OfType<DatabaseDefinition>().FirstOrDefault(row => row.Id.Nickname == database);
}
