using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Steps;

/// <summary>A process that reports for the first time is introduced to the log (O9).</summary>
internal static class Introduce
{
    public static void Run(Plan plan, LeaderView view)
    {
        var before = plan.State;
        foreach (var (id, heard) in view.Reports)
        {
            if (!heard.IsFresh || heard.Report.Node != id)
                continue;
            if (!plan.State.Nodes.TryGetValue(id, out var node) || heard.Report.Incarnation <= node.Incarnation)
                continue;
            if (Recovering.IsDiscarded(plan.State, id, heard.Report.Identity))
                continue;
            if (heard.Report.Level < plan.State.Level)
            {
                plan.Refuse(
                    $"{id} is refused: it runs drcm {heard.Report.Release}, and the cluster has features that this "
                        + "release does not know; upgrade drcm there",
                    id
                );
                continue;
            }
            if (node.BootId != heard.Report.BootId && EventDelays.AwaitsReports(plan.State, view, node))
                continue;
            var what =
                node.BootId.Length == 0 ? "for the first time"
                : node.BootId == heard.Report.BootId
                    ? $"again; {Sentences.Unless(plan.State, id, "its resources stay assigned to it")}"
                : $"after a reboot; {Sentences.Unless(plan.State, id, "its resources are free")}";
            plan.Emit(
                new NodeStarted(id, heard.Report.Incarnation, heard.Report.BootId, heard.Report.Identity)
                {
                    Delay =
                        node.BootId == heard.Report.BootId
                            ? default
                            : EventDelays.OfReboot(before, plan.State, view, node),
                },
                $"drcmd on {id} started {what}{OtherSpool(node, heard.Report)}{KilledAtDeadline(heard.Report)}"
            );
        }
    }

    private static string OtherSpool(NodeState node, NodeReport report) =>
        node.Identity.Length > 0 && report.Identity.Length > 0 && node.Identity != report.Identity
            ? "; its spool is new, so its promises and votes are lost"
            : "";

    private static string KilledAtDeadline(NodeReport report) =>
        report.FormerStoodStillFor > TimeSpan.Zero
            ? "; the daemon before it was killed at its deadline, because it "
                + Sentences.Paused(report.FormerStoodStillFor)
            : "";
}
