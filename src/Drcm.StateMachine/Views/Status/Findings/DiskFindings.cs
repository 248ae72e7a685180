using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Decisions.Drbd;
using Drcm.StateMachine.Replicas.Drbd;
using Drcm.StateMachine.Views.Alerts;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>What an operator has to know about DRBD resources.</summary>
internal static class DiskFindings
{
    public static IEnumerable<Finding> Of(ClusterStatus status)
    {
        foreach (var line in status.Disks)
        {
            if (line.SplitBrain is { } split)
                yield return SplitBrain(line, split);
            foreach (var finding in Unprotected(status, line))
                yield return finding;
            foreach (var finding in ReplicationFaults(status, line))
                yield return finding;
            foreach (var finding in TakeoverObstacles(status, line))
                yield return finding;
        }
    }

    private static IEnumerable<Finding> ReplicationFaults(ClusterStatus status, DiskLine line)
    {
        foreach (var copy in line.Copies.Where(c => c.IsFrozen))
        {
            yield return new(
                HealthLevel.Degraded,
                "frozen-writes",
                [copy.Node, line.Slot],
                $"{copy.Node} has frozen writes to {line.Disk} that were never acknowledged",
                $"reset that host (DRBD 9.1.7: drbdadm secondary --force {line.Disk} there). "
                    + $"If the host that has the disk now is StandAlone then, run drbdadm connect {line.Disk} there"
            );
        }
        foreach (var copy in line.Copies.Where(c => c.Synchronised is not null))
        {
            yield return new(
                HealthLevel.Degraded,
                "synchronising",
                [copy.Node, line.Slot],
                $"DRBD copies {line.Disk} to {copy.Node}: {copy.Synchronised} % is there, and "
                    + $"{Words.Size(copy.Missing!.Value)} is missing. {copy.Node} cannot take over until then"
            )
            {
                Incidents = Covered(status, line, copy.Node),
            };
        }
        if (line.Differing is { } bytes)
        {
            yield return new(
                HealthLevel.Degraded,
                "copies-differ",
                [line.Slot],
                $"the copies of {line.Disk} differ in {Words.Size(bytes)}, although DRBD calls both current",
                "When DRBD connects again, it overwrites these parts on the secondary, which may have the right "
                    + "data. So check the files on the primary first. "
                    + $"Then, on the secondary: drbdadm disconnect {line.Disk}; drbdadm connect {line.Disk}"
            );
        }
        if (IsApartAtRest(line))
        {
            yield return new(
                HealthLevel.Degraded,
                "copies-apart",
                [line.Slot],
                $"the copies of {line.Disk} are not connected, so only one would get new writes",
                $"check the network of DRBD; drbdadm status {line.Disk} shows when they connect"
            );
        }
    }

    private static IEnumerable<Finding> TakeoverObstacles(ClusterStatus status, DiskLine line)
    {
        if (line.NeedsAcceptLoss is { } heir)
        {
            yield return new(
                HealthLevel.Degraded,
                "outdated-copy",
                [heir, line.Slot],
                $"{heir} cannot take over {line.Disk}: its copy may lack the newest writes",
                "Bring back the host or disk that has them. "
                    + $"If it is lost for good, give them up: {StaleCopies.AcceptLoss(line.Disk, heir)}"
            )
            {
                Incidents = Covered(status, line, heir),
            };
        }
        foreach (var copy in line.Copies.Where(c => IsPrimaryByHand(status, line, c)))
        {
            yield return new(
                HealthLevel.Degraded,
                "foreign",
                [copy.Node, line.Slot],
                $"{copy.Node} is primary of {line.Disk} without drcm, so no other node can mount it",
                $"on {copy.Node}: drbdadm secondary {line.Disk}"
            );
        }
        foreach (var copy in line.Copies.Where(c => c.Node != line.NeedsAcceptLoss && IsOnlyOutdated(status, line, c)))
        {
            yield return new(
                HealthLevel.Degraded,
                "outdated-copy",
                [copy.Node, line.Slot],
                $"{copy.Node} cannot take over {line.Disk}: {copy.WhyNot}",
                $"DRBD copies the writes as soon as it connects; drbdadm status {line.Disk} on both hosts "
                    + "shows whether it does"
            );
        }
    }

    /// <summary>The disk on which a file system is; null: it is on none.</summary>
    public static DiskLine? Under(ClusterStatus status, MountLine mount) =>
        status.Disks.FirstOrDefault(d => d.Slot.StartsWith($"{mount.Filesystem}@", StringComparison.Ordinal));

    /// <summary>The command that a host needs after an unmount, because it stays primary.</summary>
    public static string Demotion(DiskLine line) => $"drbdadm secondary {line.Disk}";

    /// <summary>What lets the copies diverge, before they have done so.</summary>
    private static IEnumerable<Finding> Unprotected(ClusterStatus status, DiskLine line)
    {
        ImmutableArray<string> primaries = [.. line.Copies.Where(c => c.IsPrimary).Select(c => c.Node)];
        if (primaries.Length > 1 && line.SplitBrain is null)
        {
            yield return new(
                HealthLevel.Critical,
                "two-primaries",
                [.. primaries, line.Slot],
                $"{line.Disk} is primary on {Words.List(primaries)}: writes of two hosts destroy its file system",
                $"run {Demotion(line)} on {Words.List(primaries.RemoveAll(node => node == line.Owner))}"
            );
        }
        if (line.IsUnguarded)
        {
            // An upgrade waits for HEALTHY after each node.
            var level = status.Cluster.FeatureLevel < FeatureLevel.Fifth ? HealthLevel.Good : HealthLevel.Degraded;
            yield return new(
                level,
                "disk-unguarded",
                [line.Owner!, line.Slot],
                $"DRBD on {line.Owner} may write to {line.Disk} without its peer and without asking drcm, so a "
                    + "failover waits for fencing, and may lose writes",
                $"correct the options that drcm config check names there, then run drbdadm adjust {line.Disk}"
            );
        }
    }

    private static Finding SplitBrain(DiskLine line, string advice)
    {
        ImmutableArray<string> nodes = [.. line.Copies.Select(c => c.Node)];
        var title = $"{line.Disk} was written on {Incident.List(nodes)} while they were apart";
        return new(HealthLevel.Critical, "split-brain", [line.Slot], advice)
        {
            Incidents = [new(IncidentKind.SplitBrain, line.Slot, null, title, advice) { Others = nodes }],
        };
    }

    /// <summary>The alert of a report that <see cref="Cover"/> leaves to a finding here.</summary>
    private static IEnumerable<Incident> Covered(ClusterStatus status, DiskLine line, string node) =>
        status
            .Unfit.Where(u => line.SplitBrain is null && u.Node == node && u.What == DiskSource.NameOf(line.Disk))
            .Select(UnfitFindings.IncidentOf);

    /// <summary>Without a primary, no copy becomes outdated.</summary>
    private static bool IsApartAtRest(DiskLine line) =>
        line is { Owner: null, SplitBrain: null }
        && line.Copies.All(c => c is { WhyNot: null, Connection: not (null or DrbdPeer.Connected) });

    /// <summary>A mount without drcm has a finding of its own. So has a primary that may not take over, such as one
    /// with frozen writes.</summary>
    private static bool IsPrimaryByHand(ClusterStatus status, DiskLine line, DiskCopyLine copy) =>
        copy.IsPrimary
        && (copy.WhyNot is null || copy.IsUncertain)
        && copy.Node != line.Owner
        && !line.Copies.Any(c => c.Node == line.Owner && c.IsPrimary)
        && !status.Mounts.Any(m => m.Node == copy.Node && Under(status, m)?.Disk == line.Disk);

    /// <summary>The node is up and finds no fault with its own copy, as after a cut of the replication link.</summary>
    private static bool IsOnlyOutdated(ClusterStatus status, DiskLine line, DiskCopyLine copy) =>
        line.SplitBrain is null
        && copy is { State: not null, WhyNot: not null, Synchronised: null }
        && !copy.IsUncertain
        && !status.Unfit.Any(u => u.Node == copy.Node && u.What == DiskSource.NameOf(line.Disk));

    /// <summary>True if the findings above say more about it.</summary>
    public static bool Cover(ClusterStatus status, UnfitLine unfit) =>
        status.Disks.Any(d =>
            DiskSource.NameOf(d.Disk) == unfit.What
            && (
                d.SplitBrain is not null
                || d.NeedsAcceptLoss == unfit.Node
                || d.Copies.Any(c => c.Node == unfit.Node && c.Synchronised is not null)
            )
        );
}
