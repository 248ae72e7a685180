using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.Decisions.Directories;

internal static class ReportPushCommand
{
    public static void Run(Plan plan, ReportPush command)
    {
        var detail = Words.Clip(command.Detail);
        if (command.IsComplete)
        {
            plan.Emit(
                new SyncFinished(command.Name, command.Slot, command.Token, command.From, command.To, detail),
                $"{command.To} has a complete copy of {command.Name} from {command.From}: {detail}"
            );
            return;
        }
        plan.Emit(
            new SyncFailed(command.Name, command.Slot, command.Token, command.From, command.To, detail),
            $"{command.From} could not push {command.Name} to {command.To}: {detail}"
        );
    }
}
