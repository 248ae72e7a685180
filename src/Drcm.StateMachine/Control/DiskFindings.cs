namespace Drcm.StateMachine.Control;

/// <summary>What an operator has to know about DRBD resources.</summary>
internal static class DiskFindings
{
    public static IEnumerable<Finding> Of(ClusterStatus status)
    {
        foreach (var line in status.Disks)
        {
            if (line.SplitBrain is { } split) yield return new(HealthLevel.Critical, "split-brain", [line.Slot], split);
            foreach (var copy in line.Copies.Where(c => c.IsFrozen))
            {
                yield return new(HealthLevel.Degraded, "frozen-writes", [copy.Node, line.Slot],
                    $"{copy.Node} has frozen writes to {line.Disk} that were never acknowledged",
                    $"reset that host (DRBD 9.1.7: drbdadm secondary --force {line.Disk} there), then run "
                    + $"drbdadm connect {line.Disk} on the host that has the disk now");
            }
            foreach (var copy in line.Copies.Where(c => c.Synchronised is not null))
            {
                yield return new(HealthLevel.Degraded, "synchronising", [copy.Node, line.Slot],
                    $"DRBD copies {line.Disk} to {copy.Node}: {copy.Synchronised} % is there, and "
                    + $"{Words.Size(copy.Missing!.Value)} is missing. {copy.Node} cannot take over until then");
            }
            foreach (var copy in line.Copies.Where(c => IsOnlyOutdated(status, line, c)))
            {
                yield return new(HealthLevel.Degraded, "outdated-copy", [copy.Node, line.Slot], $"{copy.Node} cannot take over {line.Disk}: {copy.WhyNot}",
                    $"DRBD copies the writes as soon as it connects; drbdadm status {line.Disk} on both hosts shows whether it does");
            }
        }
    }

    /// <summary>The node is up and finds no fault with its own copy, as after a cut of the replication link.</summary>
    private static bool IsOnlyOutdated(ClusterStatus status, DiskLine line, DiskCopyLine copy) => line.SplitBrain is null && copy is { State: not null, WhyNot: not null, Synchronised: null }
        && !status.Unfit.Any(u => u.Node == copy.Node && u.What == DrbdSource.NameOf(line.Disk));

    /// <summary>True if the findings above say more about it.</summary>
    public static bool Cover(ClusterStatus status, UnfitLine unfit) => status.Disks.Any(d =>
        DrbdSource.NameOf(d.Disk) == unfit.What && (d.SplitBrain is not null || d.Copies.Any(c => c.Node == unfit.Node && c.Synchronised is not null)));
}
