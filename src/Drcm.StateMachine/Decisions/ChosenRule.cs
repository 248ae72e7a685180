using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model.Uses;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions;

/// <summary>Chooses the <see cref="UseRule"/> of a new configuration. A cluster gets the newest rule with its first
/// configuration, or when an operator applies one and no use ends because of it. An upgrade alone, or an edited cm.cfg,
/// changes no rule.</summary>
internal static class ChosenRule
{
    /// <param name="isEdited">The configuration comes from an edited cm.cfg, not from an operator's command.</param>
    public static Configure For(Plan plan, Configure command, bool isEdited)
    {
        if (DefinitionText.Read(command.Definition, out _) is not { } definition)
            return command;
        var rule = For(plan.State, definition, EnableFeatures.LevelOfAll(plan, definition, command.Reports), isEdited);
        return rule == definition.UseRule
            ? command
            : command with
            {
                Definition = CanonicalText.Under(rule, command.Definition),
            };
    }

    private static UseRule For(ClusterState state, ClusterDefinition definition, int level, bool isEdited)
    {
        if (level < FeatureLevel.Third)
            return UseRule.First;
        if (state.Definition is not { } current)
            return UseRule.Second;
        return isEdited || !EndingUses.Of(current, definition).IsEmpty ? current.UseRule : UseRule.Second;
    }
}
