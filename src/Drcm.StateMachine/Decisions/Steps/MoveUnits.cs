using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Members;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Steps;

/// <summary>Planned moves. What runs together moves together, and only to a node that is fit and reachable: the owner
/// stops all of it first.</summary>
internal static class MoveUnits
{
    public static void Run(Plan plan, LeaderView view)
    {
        if (Membership.IsLeaderLeaving(plan.State, view))
            return;
        var board = plan.BoardOf(view);
        var before = plan.State.Slots;
        foreach (var topology in board.Unsettled())
        {
            if (!before.TryGetValue(topology.Id, out var slot) || slot is { IsRetired: true } or { IsPlaced: false })
                continue;
            if (plan.State.Slots != before && plan.State.Slots[slot.Id].Phase != slot.Phase)
                continue;
            if (Maintenance.Covers(plan.State, slot.Id) || !Running.IsFirst(plan.State, topology))
                continue;
            if (plan.IsFull)
                return;
            Consider(plan, new Placement(plan.State, view, board), Running.With(plan.State, topology, slot));
        }
    }

    private static void Consider(Plan plan, Placement placement, Running running)
    {
        var placed = placement.OfRunning(running);
        var isPlanned =
            placed.Cause?.Code
            is CauseCode.Operator
                or CauseCode.Standby
                or CauseCode.Failback
                or CauseCode.DelayedFailback;
        if (isPlanned && placement.Board.Replicas.MovesOnlyAfterStart(running))
            placed = new Placed(running.Owner, " until the start there has ended, so that a last push can follow");
        if (placed.Cause is { } cause)
            plan.Revoke([.. running.Slots.Select(s => plan.State.Slots[s.Id])], cause, running.Names);
        else if (placed.Why is not null)
            plan.Refuse($"{running.Stay} on {running.Owner}{placed.Why}", [.. running.Slots.Select(s => s.Id)]);
    }
}
