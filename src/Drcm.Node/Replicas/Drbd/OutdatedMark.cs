using Drcm.StateMachine;
using Drcm.StateMachine.Replicas.Drbd;

namespace Drcm.Node.Replicas.Drbd;

/// <summary>DRBD marks the copy of a secondary that stops in order as <c>Outdated</c>. Without the peer, only a forced
/// promotion lifts that mark. The daemon does that only for <c>drcm drbd accept-loss</c>.</summary>
internal sealed class OutdatedMark(NodeId self, DrbdPrograms programs, DiskMonitor monitor)
{
    /// <summary>Others may have the disk open for a moment: udev reads it.</summary>
    private const int DemotionsMax = 50;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>A line for the operator, with the commands that lift the mark.</summary>
    public static string Stays(string disk, string node, string why) =>
        $"DRBD still calls that copy Outdated ({why}); on {node}: drbdadm primary --force {disk}; "
            + $"drbdadm secondary {disk}";

    /// <summary>Cannot be cancelled, because the host would stay primary.</summary>
    /// <returns>A line for the operator; empty: there was no mark.</returns>
    public async Task<string> LiftAsync(string disk)
    {
        if (
            !monitor.Watches(disk)
            || await programs.StateAsync(disk, CancellationToken.None)
                is not { Disk: DrbdState.Outdated, IsPrimary: false } seen
        )
            return "";
        if (seen.Peers.Any(p => p.IsCurrent))
            return $"DRBD on {self} has connected to a newer copy of {disk}, so its own mark stays until "
                + "it has copied that";
        if (!monitor.TryHold(disk, $"drcm drbd accept-loss still works on {disk}"))
            return $"another command still works on {disk} on {self}";
        try
        {
            var problem = await programs.ForcePrimaryAsync(disk, seen, CancellationToken.None);
            // Of several volumes, some may be primary also after a failure.
            var stays = await DemoteAsync(disk, seen);
            return problem is not null
                ? Stays(disk, self.Value, problem)
                : $"DRBD on {self} no longer calls that copy "
                    + $"Outdated{(stays is null ? "" : $", but the host is still primary: {stays}")}";
        }
        finally
        {
            monitor.Release(disk);
        }
    }

    private async Task<string?> DemoteAsync(string disk, DrbdState seen)
    {
        for (var left = DemotionsMax; ; left--, await Task.Delay(Pause, monitor.Time))
        {
            var problem = await programs.DemoteAsync(disk, seen, CancellationToken.None);
            if (problem is null || left == 0)
                return problem;
        }
    }
}
