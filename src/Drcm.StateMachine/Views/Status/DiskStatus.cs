using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Drbd;
using Drcm.StateMachine.Replicas;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.StateMachine.Views.Status;

/// <summary>DRBD resources in status, alerts and metrics.</summary>
internal sealed class DiskStatus : ReplicaStatus
{
    private static readonly ReplicaGauge SplitBrain = new(
        "drcm_disk_split_brain",
        "",
        "1: both copies of a replicated disk were written while they were apart."
    );

    private static readonly ReplicaGauge Ready = new(
        "drcm_disk_ready",
        "",
        "1: the node has the file system on the replicated disk, or may take it over."
    );

    private static readonly ReplicaGauge OutOfSync = new(
        "drcm_disk_out_of_sync",
        "By",
        "Data in which the copies of a disk differ, as the node knows it."
    );

    public override ImmutableArray<ReplicaGauge> Gauges { get; } = [SplitBrain, Ready, OutOfSync];

    public override IEnumerable<ReplicaReading> Readings(ClusterStatus status, ClusterState state, LeaderView view) =>
        ReplicatedDisks.Outlooks(state, view).Zip(status.Disks, Readings).SelectMany(readings => readings);

    public override ClusterStatus WithLines(ClusterStatus status, ClusterState state, LeaderView view) =>
        status with
        {
            Disks =
            [
                .. ReplicatedDisks
                    .Outlooks(state, view)
                    .Select(disk => ReplicaDoubts.Applied(LineOf(disk, state, status), status)),
            ],
        };

    internal override IEnumerable<Finding> Findings(ClusterStatus status) => DiskFindings.Of(status);

    internal override bool Explains(ClusterStatus status, UnfitLine unfit) => DiskFindings.Cover(status, unfit);

    internal override bool HasWayOut(ClusterStatus status, string slot) =>
        status.Disks.Any(line => line.Slot == slot && line.NeedsAcceptLoss is not null);

    internal override MountedReplica? Under(ClusterStatus status, MountLine mount) =>
        DiskFindings.Under(status, mount) is { } line
            ? new(line.Disk, [.. line.Copies.Where(c => c.IsPrimary).Select(c => c.Node)], DiskFindings.Demotion(line))
            : null;

    private static DiskLine LineOf(DiskOutlook disk, ClusterState state, ClusterStatus status) =>
        DiskLine.Of(disk) with
        {
            IsUnguarded = IsUnguarded(disk, state),
            WhyHeld =
                Maintenance.Covers(state, disk.Slot) ? Maintenance.Why(state, disk.Slot)
                : status.LastHomes.FirstOrDefault(line => line.Slot == disk.Slot.ToString()) is { } last
                    ? Words.List(last.Why)
                : null,
        };

    /// <summary>Neither the log nor the report of the owner has the guard. Each of them alone may be late.</summary>
    private static bool IsUnguarded(DiskOutlook disk, ClusterState state) =>
        disk.MountedSince is not null
        && state.Disks.GetValueOrDefault(disk.Disk)?.GuardedFor != state.Slots[disk.Slot].Token
        && disk.Copies.Any(copy => copy.Node == disk.Owner && copy.Report is { IsPrimary: true, IsGuarded: false });

    private static IEnumerable<ReplicaReading> Readings(DiskOutlook disk, DiskLine line)
    {
        var name = ("disk", disk.Disk);
        yield return new(SplitBrain, disk.SplitBrain is not null, [name]);
        foreach (var (copy, shown) in disk.Copies.Zip(line.Copies))
        {
            var node = ("node", copy.Node.Value);
            yield return new(Ready, shown is { WhyNot: null, State: not null }, [name, node]);
            if (shown.State is not null && copy.Report?.OutOfSync * DiskCopyLine.Kilo is { } bytes)
                yield return new(OutOfSync, bytes, [name, node]);
        }
    }
}
