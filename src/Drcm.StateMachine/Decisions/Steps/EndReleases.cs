using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Steps;

/// <summary>A slot whose owner went down is free when the rest of its release budget is over by this leader's clock
/// (O19).</summary>
internal static class EndReleases
{
    public static void Run(Plan plan, LeaderView view)
    {
        var stopBudget = plan.State.Definition!.Timing.StopBudget;
        foreach (var slot in plan.State.NotAtRest)
        {
            if (slot.Phase != SlotPhase.Releasing)
                continue;
            if (plan.IsFull)
                return;
            var wait = ReleaseRules.HoldBack(slot.ReleaseBudget, stopBudget);
            if (IsStillThere(plan, view, slot))
                plan.Refuse(
                    $"{slot.Id} is not released: {slot.Owner} is reachable again and has not stopped it yet",
                    slot.Id
                );
            else if (view.ReleasingFor.TryGetValue(slot.Id, out var since) && since >= wait)
            {
                plan.Emit(
                    new SlotReleased(slot.Id, slot.Token),
                    $"{slot.Owner} went down {Words.Seconds(wait)} ago: by now {slot.Id} is stopped there, "
                        + "or its host is reset"
                );
            }
            else
            {
                plan.Refuse(
                    $"{slot.Id} waits {Words.Seconds(wait)} after the death of {slot.Owner}, which has that long to "
                        + "stop it or to reset itself",
                    slot.Id
                );
            }
        }
    }

    /// <summary>Whether the owner reports that it still has the slot. Its own report counts more than the
    /// clock.</summary>
    private static bool IsStillThere(Plan plan, LeaderView view, SlotState slot) =>
        plan.State.Nodes.TryGetValue(slot.Owner!.Value, out var owner)
        && CurrentReports.Of(view, owner) is { IsFresh: true } heard
        && heard.Report.Slots.Any(s => s.Slot == slot.Id && s.Token == slot.Token && s.Phase != RunPhase.Stopped);
}
