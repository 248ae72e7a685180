using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Leases.Guarding;

/// <summary>The lease of a node that needs almost no time to release. It gets most of S, so the node tolerates longer
/// pauses. L + S does not grow, so no other node has to know (docs/internals/timing.md).</summary>
public static class LongerLease
{
    /// <summary>With a shorter D, the daemon would have too little time to confirm the end of its lease.</summary>
    internal static readonly TimeSpan DeadAfterMin = TimeSpan.FromSeconds(1);

    /// <summary>Eight ninths of D for L, and a twentieth for S. The deadline is then a twelfth of D before D: the
    /// kernel's timers are that much slower while chrony corrects the clock at its highest rate.</summary>
    public static TimingDefinition Of(TimingDefinition timing) =>
        timing with
        {
            Lease = TimeSpan.FromMilliseconds(Math.Floor(timing.DeadAfter.TotalMilliseconds * 8 / 9)),
            StopBudget = timing.DeadAfter / 20,
        };

    /// <summary>Whether all nodes have this release, and L and S are the defaults of a D that is settled
    /// (O11).</summary>
    public static bool IsAllowed(ClusterState state) =>
        state is { Level: >= FeatureLevel.Fifth, FormerTiming: null, Definition.Timing: { } timing }
        && timing.DeadAfter >= DeadAfterMin
        && timing.Lease == TimingRules.DefaultLease(timing.DeadAfter)
        && timing.StopBudget == TimingRules.DefaultStopBudget(timing.DeadAfter, timing.Lease);

    /// <summary>Whether other nodes assume that the owner's lease has ended the configured S before its death. They do
    /// for the missed jobs of a crontab, and for a release budget (O19).</summary>
    public static bool NeedsStopBudget(SlotState slot) =>
        slot.Id.Resource.Kind == ResourceKind.Cron
        || (slot.ReleaseBudget > TimeSpan.Zero && slot.ReleaseBudget != ReleaseRules.Unbounded);

    /// <summary>Whether the text of a cm.cfg sets L or S. The definition does not show a key that is set to its
    /// default.</summary>
    public static bool IsRuledOutBy(string file)
    {
        foreach (var line in file.AsSpan().EnumerateLines())
        {
            var key = line.TrimStart();
            if (
                key.StartsWith("lease_ms", StringComparison.OrdinalIgnoreCase)
                || key.StartsWith("stop_budget_ms", StringComparison.OrdinalIgnoreCase)
            )
                return true;
        }
        return false;
    }
}
