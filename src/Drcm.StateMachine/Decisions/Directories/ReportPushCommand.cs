using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;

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
    }
}
