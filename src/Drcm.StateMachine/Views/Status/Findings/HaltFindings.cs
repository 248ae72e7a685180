using Drcm.StateMachine.Leases.KeepAlive;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Resources that do not run, and that drcm leaves as they are.</summary>
internal static class HaltFindings
{
    public static IEnumerable<Finding> Of(ClusterStatus status)
    {
        foreach (
            var halted in status
                .Slots.Where(slot => slot.Halted is not null)
                .GroupBy(slot => slot.Halted!.Cause)
                .OrderBy(g => g.Key)
        )
        {
            ImmutableArray<string> slots = [.. halted.Select(slot => slot.Slot)];
            var details = FindingWords.Names([.. halted.Select(slot => $"{slot.Slot} ({slot.Halted!.Detail})")]);
            var restart = $"drcm resource restart {ShellWords.Quoted(slots[0])}";
            yield return halted.Key switch
            {
                HaltCause.ByHand => new(
                    HealthLevel.Degraded,
                    "stopped-by-hand",
                    slots,
                    $"Stopped by hand during maintenance: {FindingWords.Names(slots)}",
                    "drcm starts what is still stopped when the maintenance ends"
                ),
                HaltCause.Ended => new(
                    HealthLevel.Good,
                    "ended",
                    slots,
                    $"Ended, and not started again: {details}",
                    $"{restart} starts it again"
                ),
                HaltCause.Failed => new(
                    HealthLevel.Degraded,
                    "ended",
                    slots,
                    $"Ended with an error, and not started again: {details}",
                    $"{restart} does that now, restart=on-failure in [CM_OPTIONS] always"
                ),
            };
        }
    }
}
