using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Steps;

/// <summary>A requested move is over when the slot is at home, or when its target can no longer take it and what runs
/// together with it.</summary>
internal static class FinishMoves
{
    public static void Run(Plan plan, LeaderView view)
    {
        if (!plan.State.NotAtRest.Any(s => s.MoveTarget is not null))
            return;
        var board = plan.BoardOf(view);
        foreach (var slot in plan.State.NotAtRest)
        {
            if (slot.MoveTarget is not { } target || slot.IsRetired || board.SlotOf(slot.Id) is not { } topology)
                continue;
            if (plan.IsFull)
                return;
            if (board.CandidateOf(topology, target) is not (>= 0 and var candidate))
                plan.Emit(
                    new MoveExpired(slot.Id),
                    $"{target} is no longer listed for {slot.Id}: the requested move is cancelled"
                );
            // In a maintenance, daemons are restarted and hosts rebooted. What counts is the target afterwards.
            else if (Maintenance.Covers(plan.State, slot.Id))
                continue;
            else if (board.WhyAny(candidate, topology, slot) is { } obstacle)
                plan.Emit(
                    new MoveExpired(slot.Id),
                    $"{obstacle.Clause(slot.Id)}: the requested move of {slot.Id} is cancelled"
                );
            else if (
                PlannedMoves.Open(plan.State, topology.Unit)?.FailedOn == target
                && PlannedMoves.Failed(plan.State, topology.Unit) is { } failed
            )
                plan.Emit(
                    new MoveExpired(slot.Id),
                    $"{Sentences.FailedMove(failed)}: the requested move of {slot.Id} is cancelled"
                );
            else if (target == slot.Id.Home && slot.IsPlacedOn(target))
                plan.Emit(new MoveExpired(slot.Id), $"{slot.Id} is at home on {target}: the requested move is done");
        }
    }
}
