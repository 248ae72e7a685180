using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Steps;

/// <summary>Ends the wishes whose time is over or whose job is gone, as the opposite command would.</summary>
internal static class EndWishes
{
    public static void Run(Plan plan, LeaderView view)
    {
        EndStopsOfJobs(plan);
        if (ClusterClock.Of(plan.State, view.Reports) is not { } now || !IsAnyOver(plan, now))
            return;
        foreach (var wish in Wishes.Of(plan.State).Where(w => w.Until <= now))
            End(plan, wish);
    }

    /// <summary>A job ends with its daemon. One that is only cut off fails at its next command.</summary>
    private static void EndStopsOfJobs(Plan plan)
    {
        foreach (var slot in plan.State.NotAtRest)
        {
            if (slot.StopNote?.Job is not { } job || Maintenance.Covers(plan.State, slot.Id))
                continue;
            if (
                plan.State.Nodes.GetValueOrDefault(job.Node) is { Status: NodeStatus.Up } node
                && node.Incarnation == job.Incarnation
            )
                continue;
            plan.Emit(new StartRequested(slot.Id), $"'{job.Title}' has ended with its daemon: {slot.Id} starts again");
        }
    }

    /// <summary>Decisions are frequent, and ends are rare.</summary>
    private static bool IsAnyOver(Plan plan, DateTimeOffset now) =>
        plan.State.MaintenanceNote?.Until <= now
        || plan.State.Maintained.Values.Any(n => n.Until <= now)
        || AlertState.Of(plan.State).Silences.Values.Any(s => s.Until <= now)
        || plan.State.Nodes.Values.Any(n => n.StandbyNote?.Until <= now)
        || plan.State.NotAtRest.Any(s => s.MoveNote?.Until <= now || s.StopNote?.Until <= now);

    private static void End(Plan plan, Wish wish)
    {
        var until = $"until {WishEnd.TimeOf(wish.Until!.Value)}";
        switch (wish.Kind)
        {
            case WishKind.Standby:
                var node = new NodeId(wish.Subject);
                plan.Emit(
                    new NodeActivated(node),
                    $"{node} was to stand by {until}: "
                        + $"{Sentences.Unless(plan.State, node, "it may run resources again")}"
                );
                break;
            case WishKind.Move:
                plan.Emit(
                    new MoveExpired(wish.Slots[0]),
                    $"an operator wanted {wish.Subject} on {wish.Target} {until}: the cluster places it again"
                );
                break;
            case WishKind.Stop:
                // As 'drcm resource start', which is refused in maintenance: the end waits for that.
                foreach (var slot in wish.Slots.Where(s => !Maintenance.Covers(plan.State, s)))
                    plan.Emit(new StartRequested(slot), $"{slot} was to be stopped {until}: the cluster places it");
                break;
            case WishKind.Maintenance when wish.Subject.Length > 0:
                plan.Emit(
                    new PartMaintenanceLeft(wish.Subject),
                    $"maintenance of {wish.Subject} was wanted {until}: the cluster places it again"
                );
                break;
            case WishKind.Maintenance:
                plan.Emit(new MaintenanceLeft(), $"maintenance was wanted {until}: drcm manages the resources again");
                break;
            case WishKind.Silence when plan.State.Level >= FeatureLevel.Third:
                plan.Emit(
                    new AlertSilenced(wish.Subject, DateTimeOffset.MinValue, wish.By),
                    $"alerts of {wish.Subject} were silenced {until}: they are sent again"
                );
                break;
        }
    }
}
