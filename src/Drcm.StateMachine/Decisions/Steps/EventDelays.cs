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
    public static TimeSpan OfDeath(ClusterState state, LeaderView view, NodeId node, ImmutableArray<NodeId> expiredBy)
    {
        var ages = expiredBy.Select(voter => view.Reports[voter].Report.Expiries.First(e => e.Node == node).Age);
        var age = ages.OrderDescending().ElementAtOrDefault(state.Majority - 1);
        return state.Level >= FeatureLevel.Fifth && age > state.Definition!.Timing.DeadAfter ? age : default;
    }
}
