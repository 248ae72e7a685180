using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Steps;

/// <summary>Turns the owners' reports about their slots into events, each report only once (O10).</summary>
internal static class CountResourceReports
{
    public static void Run(Plan plan, LeaderView view)
    {
        var starting = plan
            .State.NotAtRest.Where(s => s.Phase == SlotPhase.Assigned || s.IsInRepair)
            .Select(s => s.Owner)
            .ToHashSet();
        foreach (var (id, heard) in view.Reports)
        {
            if (!plan.State.Nodes.TryGetValue(id, out var node) || CurrentReports.Of(view, node) is null)
                continue;
            foreach (var report in heard.Report.Slots)
            {
                // Nearly all resources run as they should. The log knows that, unless the node is still starting some.
                if (report is { Phase: RunPhase.Started, Failures: 0, Restart: null } && !starting.Contains(id))
                    continue;
                if (plan.IsFull)
                    return;
                Count(plan, node, report, heard.Report);
                if (report.Phase == RunPhase.Started && !plan.IsFull)
                    CountRepair(plan, node, report, heard.Report);
            }
        }
    }

    private static void Count(Plan plan, NodeState node, SlotReport report, NodeReport all)
    {
        if (!plan.State.Slots.TryGetValue(report.Slot, out var slot))
            return;
        if (slot.Owner != node.Id || slot.Token != report.Token)
            return;
        if (report.Restart is var (number, lasted) && number > slot.RestartsCounted)
        {
            plan.Emit(
                new ResourceRestarted(slot.Id, slot.Token, node.Incarnation, number, lasted),
                $"{slot.Id} ended on {node.Id}, and systemd, a script or an administrator started it again"
            );
        }
        if (report.Failures > slot.FailuresCounted && !IsEndedByConfiguration(plan.State, slot))
            Failed(plan, node, slot, report);
        switch (report.Phase)
        {
            case RunPhase.Started when slot.Phase == SlotPhase.Assigned:
                plan.Emit(new ResourceStarted(slot.Id, slot.Token, node.Incarnation), $"{node.Id} started {slot.Id}");
                break;
            case RunPhase.Stopped:
                plan.Emit(
                    new ResourceStopped(slot.Id, slot.Token, node.Incarnation)
                    {
                        RunsLeftFrom = CountCrontabReports.RunsLeftFrom(plan.State, slot, all),
                        Delay = EventDelays.OfStop(plan.State, report, all),
                    },
                    $"{node.Id} stopped {slot.Id}{Because(report)}"
                );
                break;
            case RunPhase.Unknown when slot.Phase != SlotPhase.Unknown:
                plan.Emit(
                    new ResourceUnknown(slot.Id, slot.Token, node.Incarnation, Words.Clip(report.Detail)),
                    $"{node.Id} could not stop {slot.Id}{Because(report)}; it may still run there"
                );
                break;
            case RunPhase.Starting or RunPhase.Started or RunPhase.Stopping or RunPhase.Unknown:
                break;
        }
    }

    /// <summary>Whether the slot is a database that was removed from cm.cfg. Nodes stop its server at once, and a
    /// monitor may report that as a failure before the slot is revoked.</summary>
    private static bool IsEndedByConfiguration(ClusterState state, SlotState slot) =>
        slot.IsRetired
        && slot.Id.Resource.Kind.IsDatabase()
        && !Topology.Of(state.Definition!).SlotsOf(slot.Id.Resource).Any();

    /// <summary>Records the end of a repair, once the resources that were stopped for it have started too, or have
    /// failed themselves.</summary>
    private static void CountRepair(Plan plan, NodeState node, SlotReport report, NodeReport all)
    {
        if (plan.State.Slots.GetValueOrDefault(report.Slot) is not { IsInRepair: true } slot)
            return;
        // A new leader may have a report from before the failure.
        if (slot.Owner != node.Id || slot.Token != report.Token || report.Failures < slot.FailuresCounted)
            return;
        var order = Topology.Of(plan.State.Definition!).After;
        if (
            all.Slots.Any(other =>
                other is { Phase: RunPhase.Starting or RunPhase.Stopping, IsFailing: false, Halt: null }
                && (other.WaitsFor is null || other.WaitsFor == slot.Id.Resource)
                && order.GetValueOrDefault(other.Slot.Resource, []).Contains(slot.Id.Resource)
            )
        )
            return;
        plan.Emit(new ResourceRepaired(slot.Id, slot.Token, node.Incarnation), $"{slot.Id} runs again on {node.Id}");
    }

    private static void Failed(Plan plan, NodeState node, SlotState slot, SlotReport report)
    {
        var total = slot.Failures.GetValueOrDefault(node.Id) + (long)report.Failures - slot.FailuresCounted;
        plan.Emit(
            new ResourceFailed(slot.Id, slot.Token, node.Incarnation, report.Failures, Words.Clip(report.Detail))
            {
                IsConflict = report.IsConflict,
            },
            report.IsConflict
                ? $"{slot.Id} is not started on {node.Id}{Because(report)}: tried again there, because another host "
                    + "blocks it for every node"
                : $"{slot.Id} failed on {node.Id}{Because(report)}{Until(plan.State, slot, total)}"
        );
    }

    /// <summary>End of a sentence: how many failures there were, and how many of them move the slot.</summary>
    private static string Until(ClusterState state, SlotState slot, long failures)
    {
        if (Topology.Of(state.Definition!).Slots.GetValueOrDefault(slot.Id) is not { } known)
            return ": it has left the configuration, and is to be stopped";
        var (threshold, what) = (known.Resource.MigrationThreshold, known.Group?.Name ?? "it");
        if (PlannedMoves.AtFailure(state, slot) is { } move && move.FailedOn == slot.Owner)
            return $": {what} goes back to {move.From} if that is possible";
        return known.IsOnlyReported ? $": {what} stays where it is"
            : failures > threshold ? $": {failures} failures, and {threshold} are enough for {what} to move"
            : $": {failures} of {threshold} failures until {what} moves";
    }

    private static string Because(SlotReport report) =>
        report.Detail.Length == 0 ? "" : $" ({Words.Clip(report.Detail)})";
}
