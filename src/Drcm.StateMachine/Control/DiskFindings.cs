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
        }
    }

    /// <summary>True if the findings above say more about it.</summary>
    public static bool Cover(ClusterStatus status, UnfitLine unfit) => status.Disks.Any(d =>
        DrbdSource.NameOf(d.Disk) == unfit.What && (d.SplitBrain is not null || d.Copies.Any(c => c.Node == unfit.Node && c.Synchronised is not null)));
}
