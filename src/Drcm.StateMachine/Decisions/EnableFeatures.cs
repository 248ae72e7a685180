using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.StateMachine.Decisions;

/// <summary>The cluster gets the features of the newest level that every configured node knows.</summary>
internal static class EnableFeatures
{
    public static void Run(Plan plan, LeaderView view) => Raise(plan, plan.State.Definition!, view.Reports);

    /// <summary>Raises the level as far as possible, before a configuration that may need new features.</summary>
    /// <returns>False: the configuration needs features that a node does not know, and is refused.</returns>
    public static bool Allow(Plan plan, ClusterDefinition definition, Configure command)
    {
        var reports = command.Reports;
        var level = LevelOfAll(plan, definition, reports);
        var missing = FeatureTable
            .Missing(plan.Features, definition, level)
            .AddRange(CmConfigReader.Missing(command.File, level));
        foreach (var feature in missing)
        {
            var behind = Upgrade.Behind(plan.State, definition, reports, feature.Level);
            plan.Refuse(
                RefusalCode.NeedsUpgrade,
                $"{feature.Name} needs a newer drcm on {string.Join(", ", behind)}: upgrade drcm there, "
                    + "or take the node out of the configuration first"
            );
        }
        if (missing.IsEmpty)
            Raise(plan, definition, reports);
        return missing.IsEmpty;
    }

    private static void Raise(
        Plan plan,
        ClusterDefinition definition,
        ImmutableSortedDictionary<NodeId, HeardReport> reports
    )
    {
        var level = LevelOfAll(plan, definition, reports);
        if (level == plan.State.Level)
            return;
        plan.Emit(
            new FeaturesEnabled(level),
            plan.State.Definition is null
                ? "a new cluster has all features that its nodes know"
                : "every configured node knows the new features: they are available, and older releases are refused"
        );
    }

    /// <summary>The level that the cluster can have with this configuration.</summary>
    public static int LevelOfAll(
        Plan plan,
        ClusterDefinition definition,
        ImmutableSortedDictionary<NodeId, HeardReport> reports
    )
    {
        // Without reports, as in an offline question, the level stays.
        if (reports.IsEmpty)
            return plan.State.Level;
        var level = FeatureLevel.Newest;
        while (level > plan.State.Level && !Upgrade.Behind(plan.State, definition, reports, level).IsEmpty)
            level--;
        return Math.Max(level, plan.State.Level);
    }
}
