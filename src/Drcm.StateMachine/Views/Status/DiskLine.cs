using Drcm.StateMachine.Replicas;

namespace Drcm.StateMachine.Views.Status;

/// <summary>A DRBD resource as the answering node sees it.</summary>
/// <param name="Disk">Name of the resource.</param>
/// <param name="Slot">The file system on it, <c>filesystem:nickname@home</c>.</param>
/// <param name="Owner">The node that has the file system; null if there is none.</param>
/// <param name="SplitBrain">Null, unless both copies were written while they were apart: facts for the choice, and the
/// commands that keep one copy.</param>
public sealed record DiskLine(
    string Disk,
    string Slot,
    string? Owner,
    string? SplitBrain,
    ImmutableArray<DiskCopyLine> Copies
)
{
    /// <summary>The node that can continue only after <c>drcm drbd accept-loss</c>, because the newest copy is down;
    /// null if there is none.</summary>
    public string? NeedsAcceptLoss { get; init; }

    /// <summary>Bytes in which the copies differ although both are current, as <c>drbdadm verify</c> finds them; null
    /// if none are known.</summary>
    public long? Differing { get; init; }

    /// <summary>True if DRBD on the owner is not known to ask drcm before it writes without its peer.</summary>
    public bool IsUnguarded { get; init; }

    /// <summary>Why no failover would begin now, whatever the data allow, as a clause; null if one would.</summary>
    public string? WhyHeld { get; init; }

    public static DiskLine Of(DiskOutlook disk) =>
        new(
            disk.Disk,
            disk.Slot.ToString(),
            disk.Owner?.Value,
            disk.SplitBrain,
            [.. disk.Copies.Select(DiskCopyLine.Of)]
        )
        {
            NeedsAcceptLoss = disk.Heir?.Value,
            Differing = disk.Copies.All(c => c.Report is { State: "UpToDate", Connection: "Connected", OutOfSync: > 0 })
                ? disk.Copies.Max(c => c.Report?.OutOfSync) * DiskCopyLine.Kilo
                : null,
        };
}

/// <summary>One copy of a DRBD resource.</summary>
/// <param name="State">State of the copy in the words of DRBD, for example <c>UpToDate</c>; null if the resource is not
/// up, or the node is down.</param>
/// <param name="Connection">State of the connection in the words of DRBD, for example <c>Connected</c>; null as for
/// <paramref name="State"/>.</param>
/// <param name="IsPrimary">True if the node can use the disk now.</param>
/// <param name="Synchronised">Per cent of the disk that it has, while DRBD copies the rest to it; otherwise
/// null.</param>
/// <param name="Missing">Bytes that it lacks, while DRBD copies them to it; otherwise null.</param>
/// <param name="WhyNot">Why the node may not take over, as a clause; null if it may, or if it has the file
/// system.</param>
public sealed record DiskCopyLine(
    string Node,
    string? State,
    string? Connection,
    bool IsPrimary,
    int? Synchronised,
    long? Missing,
    string? WhyNot
)
{
    internal const int Kilo = 1024;

    /// <summary>True if DRBD blocks the writes of this copy. The node cannot release the disk, so it counts as
    /// down.</summary>
    public bool IsFrozen { get; init; }

    /// <summary>True if <see cref="WhyNot"/> is a lack of knowledge: the node might still take over.</summary>
    public bool IsUncertain { get; init; }

    internal static DiskCopyLine Of(DiskCopy copy) =>
        new(
            copy.Node.Value,
            copy.Report?.State,
            copy.Report?.Connection,
            copy.Report?.IsPrimary == true,
            copy.Report?.Synchronised,
            copy.Report?.Synchronised is null ? null : copy.Report.OutOfSync * Kilo,
            copy.WhyNot
        )
        {
            IsFrozen = copy.IsFrozen,
        };
}
