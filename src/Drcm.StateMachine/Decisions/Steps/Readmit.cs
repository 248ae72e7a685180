using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Steps;

/// <summary>A node comes up when it knows of its own death, has introduced itself, and holds nothing exclusive
/// (O5).</summary>
internal static class Readmit
{
    public static void Run(Plan plan, LeaderView view)
    {
        var topology = Topology.Of(plan.State.Definition!);
        foreach (var node in plan.State.Nodes.Values)
        {
            if (node.Status == NodeStatus.Up)
                continue;
            if (!topology.Nodes.TryGetValue(node.Id, out var defined) || !defined.IsActive)
                continue;
            if (CurrentReports.Of(view, node) is not { IsFresh: true } heard)
                continue;
            var report = heard.Report;
            if (report.IsLeaving || report.Applied < node.DownAt || report.Applied < node.StartedAt)
                continue;
            if (view.WithoutMajority.Contains(node.Id))
            {
                plan.Refuse(
                    $"{node.Id} may not run resources yet: " + "it does not reach a majority of the voters",
                    node.Id
                );
                continue;
            }
            if (report.HoldsExclusive)
            {
                plan.Refuse(
                    $"{node.Id} may not run resources yet: it has not reported yet that it holds nothing exclusive. "
                        + "If this lasts, drcm status there names what it cannot stop",
                    node.Id
                );
                continue;
            }
            var result = Sentences.Unless(
                plan.State,
                node.Id,
                node.Standby == StandbyKind.None ? "it may run resources" : "it is up and stands by"
            );
            if (node.DelaysFailback)
                result += $"; it {Deaths.Often}, so failback waits until it {Deaths.Quiet}";
            plan.Emit(
                new NodeUp(node.Id, node.Incarnation),
                node.Epoch == LogIndex.None
                    ? $"{node.Id} is reachable and up to date: {result}"
                    : $"{node.Id} is reachable again, and holds nothing exclusive: {result}"
            );
        }
    }
}
