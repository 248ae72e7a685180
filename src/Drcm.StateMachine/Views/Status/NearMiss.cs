using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Views.Status;

/// <summary>A pause of the last day that has used more than half of what the present timing tolerates.</summary>
public sealed record NearMiss(DateTimeOffset At, int LengthMs, int ToleratedMs)
{
    /// <summary>A timing should tolerate this multiple of the longest pause.</summary>
    internal const int Margin = 2;

    /// <summary>The worst among these pauses; null: there is none.</summary>
    /// <param name="lease">L of the answering node; null: the configured one.</param>
    public static NearMiss? Of(IEnumerable<Pause> pauses, ClusterState state, TimeSpan? lease, DateTimeOffset now)
    {
        var worst = pauses.Where(p => (now - p.At).Duration().TotalDays < 1).MaxBy(p => p.LengthMs);
        if (worst is null || state.Definition is null)
            return null;
        var timing = TimingChanges.InForce(state, state.Definition.Timing);
        var tolerated = ToleratedBy(state, timing, lease ?? timing.Lease);
        return worst.LengthMs > tolerated / Margin ? new(worst.At, worst.LengthMs, tolerated) : null;
    }

    /// <summary>The longest pause that never ends a lease, in milliseconds.</summary>
    internal static int ToleratedBy(ClusterState state, TimingDefinition timing, TimeSpan lease) =>
        (int)(lease - LeaseView.CalmPaceOf(state, timing)).TotalMilliseconds;
}
