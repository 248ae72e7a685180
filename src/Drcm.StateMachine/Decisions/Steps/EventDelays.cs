using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Steps;

/// <summary>The time from a fault to its event, which may wait for a quorum. Outages include it. Each time is the
/// difference of two readings of one node's clock, so the clocks need not agree.</summary>
internal static class EventDelays
{
    public static TimeSpan OfStop(ClusterState state, SlotReport slot, NodeReport owner) =>
        state.Level >= FeatureLevel.Fifth && owner.Clock - slot.LeaseEndedAt is { Ticks: > 0 } age ? age : default;

    /// <summary>The time since a majority has expired the node; zero if the event follows within D.</summary>
    public static TimeSpan OfDeath(ClusterState state, LeaderView view, NodeState node) =>
        ExpiredFor(state, view, node, state.Majority) is var age && age > state.Definition!.Timing.DeadAfter
            ? age
            : default;

    /// <summary>The time since a node fell silent that is back after a reboot. It makes the majority itself.</summary>
    public static TimeSpan OfReboot(ClusterState state, LeaderView view, NodeState node) =>
        node.Status == NodeStatus.Up && ExpiredFor(state, view, node, state.Majority - 1) is { Ticks: > 0 } age
            ? age + state.Definition!.Timing.DeadAfter
            : default;

    /// <summary>The time since so many voters have expired the node; zero: fewer have. A voter that has started after
    /// the fault knows no time, and the others decide.</summary>
    private static TimeSpan ExpiredFor(ClusterState state, LeaderView view, NodeState node, int voters)
    {
        var by = Suspicion.Of(state, view, node).By;
        if (state.Level < FeatureLevel.Fifth || by.Length < voters) return default;
        return by.Select(voter => view.Reports[voter].Report.Expiries.First(expiry => expiry.Node == node.Id).Age)
            .OfType<TimeSpan>().OrderDescending().Take(voters).LastOrDefault();
    }
}
