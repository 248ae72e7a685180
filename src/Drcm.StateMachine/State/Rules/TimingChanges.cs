using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>Lease and silence change in two steps, because nodes read the log at different times, and L + S &lt;= D has
/// to hold between any two nodes. At first, the shorter lease and the longer silence are in force. When every node that
/// is up has read the new configuration, the new values are in force.</summary>
internal static class TimingChanges
{
    /// <summary>Null if another change is still in progress.</summary>
    public static ClusterState? Begin(ClusterState state, LogIndex index, TimingDefinition next)
    {
        if (state.Definition?.Timing is not { } timing)
            return state with { TimingAt = index };
        if (timing.Lease == next.Lease && timing.DeadAfter == next.DeadAfter)
            return state;
        return state.FormerTiming is null
            ? state with
            {
                FormerTiming = new FormerTiming(timing.Lease, timing.DeadAfter),
                TimingAt = index,
            }
            : null;
    }

    public static Outcome Settled(ClusterState state, EventContext context, TimingSettled e)
    {
        if (state.FormerTiming is null)
            return "no change of times is under way";
        if (e.After != state.TimingAt)
            return $"it follows the times of index {e.After}; those of index {state.TimingAt} are in force";
        if (context.Index <= state.TimingAt)
            return "nobody can have read of them yet";
        if (VoterChanges.Unread(state, e.ReportedBy) is { } node)
            return $"{node} has not reported the times of index {state.TimingAt}";
        return state with { FormerTiming = null, TimingAt = context.Index };
    }

    /// <summary>The timing in force: while a change takes effect, the shorter lease and the longer silence
    /// (O11). The release has to fit into the former silence too, which other voters may still use.</summary>
    public static TimingDefinition InForce(ClusterState state, TimingDefinition timing) =>
        state.FormerTiming is { } former
            ? timing with
            {
                Lease = former.Lease < timing.Lease ? former.Lease : timing.Lease,
                DeadAfter = former.DeadAfter > timing.DeadAfter ? former.DeadAfter : timing.DeadAfter,
                StopBudget = TimeOrder.Earliest(
                    timing.StopBudget,
                    TimingRules.UsableOf(former.DeadAfter) - TimeOrder.Earliest(former.Lease, timing.Lease)
                ),
            }
            : timing;
}
