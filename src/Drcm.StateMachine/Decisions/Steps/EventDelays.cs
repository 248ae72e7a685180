using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Steps;

/// <summary>The time from a fault to its event, which may wait for a quorum. Outages include it. Each time is the
/// difference of two readings of one node's clock, so the clocks need not agree.</summary>
internal static class EventDelays
{
    /// <summary>With the default timing, every voter sends a keep-alive within this time.</summary>
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromMilliseconds(600);

    public static TimeSpan OfStop(ClusterState state, SlotReport slot, NodeReport owner) =>
        state.Level >= FeatureLevel.Fifth && owner.Clock - slot.OutSince is { Ticks: > 0 } age ? age : default;

    /// <summary>The time since a majority has expired the node; zero if the event follows within D.</summary>
    public static TimeSpan OfDeath(ClusterState state, LeaderView view, NodeState node) =>
        ExpiredFor(state, view, node, state.Majority) is var age && age > state.Definition!.Timing.DeadAfter
            ? age
            : default;

    /// <summary>The time since a node fell silent that is back after a reboot. It makes the majority itself. If the
    /// quorum has just returned, most voters may have been off too, so one is enough.</summary>
    /// <param name="before">The state before this decision, which may introduce several nodes.</param>
    public static TimeSpan OfReboot(ClusterState before, ClusterState state, LeaderView view, NodeState node)
    {
        var (deadAfter, voters) = (state.Definition!.Timing.DeadAfter, state.Majority - 1);
        if (view.LeadingFor < deadAfter || HaveRebootsCostQuorum(before, view))
            voters = Math.Min(voters, Suspicion.Of(state, view, node).By.Length);
        return node.Status == NodeStatus.Up && ExpiredFor(state, view, node, voters) is { Ticks: > 0 } age
            ? age + deadAfter
            : default;
    }

    /// <summary>Whether a new leader still lacks a report that may date the reboot of this node. The node gets no
    /// lease in that time anyway (O9).</summary>
    public static bool AwaitsReports(ClusterState state, LeaderView view, NodeState node) =>
        state.Level >= FeatureLevel.Fifth
        && node.Status == NodeStatus.Up
        && view.LeadingFor < ReportTimeout
        && state.Voters.Any(voter =>
            !view.Reports.ContainsKey(voter) && state.Nodes.GetValueOrDefault(voter)?.Status == NodeStatus.Up
        );

    /// <summary>Whether the voters without a new boot are no majority. That also shows if the first entry of a new
    /// leader has taken longer than D.</summary>
    private static bool HaveRebootsCostQuorum(ClusterState state, LeaderView view) =>
        state.Voters.Count(voter =>
            !view.Reports.TryGetValue(voter, out var heard)
            || heard.Report.BootId == state.Nodes.GetValueOrDefault(voter)?.BootId
        ) < state.Majority;

    /// <summary>The time since so many voters have expired the node; zero: fewer have. A voter that has started after
    /// the fault knows no time, and the others decide.</summary>
    private static TimeSpan ExpiredFor(ClusterState state, LeaderView view, NodeState node, int voters)
    {
        var by = Suspicion.Of(state, view, node).By;
        if (state.Level < FeatureLevel.Fifth || by.Length < voters)
            return default;
        return by.Select(voter => view.Reports[voter].Report.Expiries.First(expiry => expiry.Node == node.Id).Age)
            .OfType<TimeSpan>()
            .OrderDescending()
            .Take(voters)
            .LastOrDefault();
    }
}
