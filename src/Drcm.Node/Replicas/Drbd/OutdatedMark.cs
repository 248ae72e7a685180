using Drcm.StateMachine;
using Drcm.StateMachine.Replicas.Drbd;

namespace Drcm.Node.Replicas.Drbd;

/// <summary>Lifts DRBD's <c>Outdated</c> mark from this node's copy, only for <c>drcm drbd accept-loss</c>. DRBD sets
/// the mark on a secondary that stops cleanly. Without the peer, only a forced promotion lifts it.</summary>
internal sealed class OutdatedMark(NodeId self, DrbdPrograms programs, DiskMonitor monitor)
{
    /// <summary>How often a demotion is retried. Other programs, such as udev, may have the disk open for a
    /// moment.</summary>
    private const int DemotionRetriesMax = 50;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>A line for the operator, with the commands that lift the mark.</summary>
    public static string ManualLiftAdvice(string disk, string node, string why) =>
        $"DRBD still calls that copy Outdated ({why}); on {node}: drbdadm primary --force {disk}; "
        + $"drbdadm secondary {disk}";

    /// <summary>Forces a promotion, and demotes again. Cannot be cancelled, because the host would stay
    /// primary.</summary>
    /// <returns>A line for the operator; empty: there was no mark.</returns>
    public async Task<string> LiftAsync(string disk)
    {
        if (
            !monitor.Watches(disk)
            || await programs.StateAsync(disk, CancellationToken.None)
                is not { Disk: DrbdState.Outdated, IsPrimary: false } seen
        )
            return "";
        // A peer with current data makes the loss needless: DRBD copies from it.
        if (seen.Peers.Any(p => p.IsCurrent))
            return $"DRBD on {self} has connected to a newer copy of {disk}, so its own mark stays until "
                + "it has copied that";
        if (!monitor.TryReserve(disk, $"drcm drbd accept-loss still works on {disk}"))
            return $"another command still works on {disk} on {self}";
        try
        {
            var problem = await programs.ForcePrimaryAsync(disk, seen, CancellationToken.None);
            // Of several volumes, some may be primary also after a failure.
            var demoteError = await DemoteAsync(disk, seen);
            return problem is not null
                ? ManualLiftAdvice(disk, self.Value, problem)
                : $"DRBD on {self} no longer calls that copy "
                    + $"Outdated{(demoteError is null ? "" : $", but the host is still primary: {demoteError}")}";
        }
        finally
        {
            monitor.Release(disk);
        }
    }

    private async Task<string?> DemoteAsync(string disk, DrbdState seen)
    {
        for (var left = DemotionRetriesMax; ; left--, await Task.Delay(RetryInterval, monitor.Time))
        {
            var problem = await programs.DemoteAsync(disk, seen, CancellationToken.None);
            if (problem is null || left == 0)
                return problem;
        }
    }
}
