using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model.Uses;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions;

/// <summary>Chooses the <see cref="UseRule"/> of a new configuration. A cluster gets the newest rule with its first
/// configuration, or when an operator applies one and no use ends because of it. An upgrade alone, or an edited cm.cfg,
/// changes no rule. The ranking by <c>nodes=</c> begins in the same way.</summary>
internal static class ChosenRule
{
    /// <param name="isEdited">The configuration comes from an edited cm.cfg, not from an operator's command.</param>
    public static Configure For(Plan plan, Configure command, bool isEdited)
    {
        if (DefinitionText.Read(command.Definition, out _) is not { } definition)
            return command;
        var level = EnableFeatures.LevelOfAll(plan, definition, command.Reports);
        var text = CanonicalText.Under(For(plan.State, definition, level, isEdited), command.Definition);
        var begins = level >= FeatureLevel.Fifth && !isEdited && !IsSideEffect(plan.State, command, definition);
        if (begins || StoredRanking.IsIn(plan.State.DefinitionText))
            return command with { Definition = StoredRanking.With(text) };
        if (!definition.Rankings.IsEmpty && !isEdited)
            plan.Note("the order in nodes= counts from the first drcm config apply after all nodes are upgraded");
        return command with { Definition = StoredRanking.Without(text) };
    }

    /// <summary>Whether the configuration comes from a join, a removal or the upgrade of a database.</summary>
    private static bool IsSideEffect(ClusterState state, Configure command, ClusterDefinition next) =>
        command.Upgraded is not null
        || (command.After != LogIndex.None && state.Definition?.Nodes.Length != next.Nodes.Length);

    private static UseRule For(ClusterState state, ClusterDefinition definition, int level, bool isEdited)
    {
        if (level < FeatureLevel.Third)
            return UseRule.First;
        if (state.Definition is not { } current)
            return UseRule.Second;
        return isEdited || !EndingUses.Of(current, definition).IsEmpty ? current.UseRule : UseRule.Second;
    }
}
