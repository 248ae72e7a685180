using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Steps;

/// <summary>Ends the wait for a node that died again and again (<see cref="Deaths"/>).</summary>
internal static class EndFailbackWaits
{
    public static void Run(Plan plan, LeaderView view)
    {
        foreach (var node in plan.State.Nodes.Values)
        {
            if (node is not { DelaysFailback: true, Status: NodeStatus.Up, Standby: StandbyKind.None })
                continue;
            // A boot that this decision records has no time stamp yet.
            if (node.StartedAt == plan.Index)
                continue;
            if (!CurrentReports.IsFresh(view, node) || !IsQuiet(plan.State, view, node))
                continue;
            plan.Emit(new NodeActivated(node.Id), $"{node.Id} {Deaths.Quiet}: failback to it waits no longer");
        }
    }

    /// <summary>The time stamp in the log outlasts a change of the leader. The leader's own measurement counts as well,
    /// because a clock that was ahead may have written that stamp.</summary>
    private static bool IsQuiet(ClusterState state, LeaderView view, NodeState node) =>
        ClusterClock.Of(state, view.Reports) >= node.FailbackWaitsUntil
        || view.UpFor.GetValueOrDefault(node.Id) >= Deaths.QuietTime;
}
