using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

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
        var isBeforeMove = IsBeforeMove(plan.State, command);
        plan.Emit(
            new SyncFailed(command.Name, command.Slot, command.Token, command.From, command.To, detail)
            {
                Source = isKnown ? command.Source : default,
            },
            command.Source is PushSource.Replaced or PushSource.Missing
                ? $"{command.From} does not find its copy of {command.Name}: {detail}"
                : $"{command.From} could not push {command.Name} to {command.To}: {detail}"
        );
        var hasMissed = command.IsLast && CopyOf(plan.State, command)?.HasMissedLastPush == true;
        if ((hasMissed || isBeforeMove) && IsStranded(plan.State, command))
        {
            plan.Emit(
                new NodeActivated(command.From),
                $"the {(hasMissed ? "last push" : "push")} of {command.Name} to {command.To} has failed: the standby of "
                    + $"{command.From} is cancelled"
            );
        }
    }

    private static DirectoryCopy? CopyOf(ClusterState state, ReportPush push) =>
        state.Directories.GetValueOrDefault(push.Name)?.On(push.To);

    /// <summary>Whether the copy was current until this push, and the resource has not begun to move. A group with a
    /// database would otherwise have to switch over twice.</summary>
    private static bool IsBeforeMove(ClusterState state, ReportPush push) =>
        CopyOf(state, push) is { IsBehind: false }
        && state.Slots.GetValueOrDefault(push.Slot)?.Phase == SlotPhase.Started
        && !Maintenance.Covers(state, push.Slot);

    /// <summary>Whether an operator's standby would leave only copies that lack the newest files. One that was behind
    /// before is accepted.</summary>
    private static bool IsStranded(ClusterState state, ReportPush push) =>
        state.Nodes.GetValueOrDefault(push.From)?.Standby == StandbyKind.Operator
        && state.Directories.GetValueOrDefault(push.Name) is { } known
        && known.Copies.All(copy =>
            copy.Value.HasMissedLastPush || copy.Value.IsBehind || state.Nodes[copy.Key].Standby != StandbyKind.None
        );
}
