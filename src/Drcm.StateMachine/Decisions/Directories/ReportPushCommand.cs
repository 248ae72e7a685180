using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Directories;

internal static class ReportPushCommand
{
    public static void Run(Plan plan, ReportPush command)
    {
        var (detail, isKnown) = (Words.Clip(command.Detail), plan.State.Level >= FeatureLevel.Sixth);
        if (command.IsComplete)
        {
            plan.Emit(
                new SyncFinished(command.Name, command.Slot, command.Token, command.From, command.To, detail)
                {
                    IsLast = command.IsLast && isKnown,
                },
                $"{command.To} has a complete copy of {command.Name} from {command.From}: {detail}"
            );
            return;
        }
        plan.Emit(
            new SyncFailed(command.Name, command.Slot, command.Token, command.From, command.To, detail)
            {
                Source = isKnown ? command.Source : default,
            },
            $"{command.From} could not push {command.Name} to {command.To}: {detail}"
        );
        if (command.IsLast && IsStranded(plan.State, command))
        {
            plan.Emit(
                new NodeActivated(command.From),
                $"the last push of {command.Name} to {command.To} has failed: the standby of "
                    + $"{command.From} is cancelled"
            );
        }
    }

    /// <summary>Whether an operator's standby would leave only copies that lack the newest files. One that was behind
    /// before is accepted.</summary>
    private static bool IsStranded(ClusterState state, ReportPush push) =>
        state.Nodes.GetValueOrDefault(push.From)?.Standby == StandbyKind.Operator
        && state.Directories.GetValueOrDefault(push.Name) is { } known
        && known.On(push.To).HasMissedLastPush
        && known.Copies.All(copy =>
            copy.Value.HasMissedLastPush || copy.Value.IsBehind || state.Nodes[copy.Key].Standby != StandbyKind.None
        );
}
