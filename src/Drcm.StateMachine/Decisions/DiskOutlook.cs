using Drcm.StateMachine.KeepAlive;

namespace Drcm.StateMachine.Decisions;

/// <summary>A DRBD resource as a node sees it: for people, metrics and alerts.</summary>
/// <param name="Slot">The file system on it.</param>
/// <param name="Owner">The node that has the file system; null: none.</param>
/// <param name="Copies">The nodes of the file system, in order of preference.</param>
public sealed record DiskOutlook(string Disk, SlotId Slot, NodeId? Owner, ImmutableArray<DiskCopy> Copies)
{
    /// <summary>Both copies were written while they were apart: what each node has written alone, and the commands that keep one copy. Null: they were not.</summary>
    public string? SplitBrain => Copies.Where(c => c.Report is { IsAlone: true, OutOfSync: > 0 }).ToArray() is [var one, var other]
        ? $"{Disk} was written on two nodes while they were apart (split brain), and drcm keeps both copies: {one.Written}, {other.Written}. {Keep(one, other)}. {Keep(other, one)}"
        : null;

    /// <summary>The commands that keep one copy, as a sentence.</summary>
    private string Keep(DiskCopy kept, DiskCopy lost)
    {
        var row = ShellWords.Quoted(Slot.Resource.ToString());
        var (before, after) = lost.Node == Owner
            ? ($"drcm resource stop {row}; ", $"{(kept.IsOutdated ? $"; drcm drbd accept-loss {Disk} {ShellWords.Quoted(kept.Node)}" : "")}; drcm resource start {row}")
            : ("", "");
        return $"To keep that of {kept.Node}: {before}on {lost.Node}: drbdadm secondary {Disk}; drbdadm connect --discard-my-data {Disk}; on {kept.Node}: drbdadm connect {Disk}{after}";
    }
}

/// <param name="Report">Null: the node is down, or the resource is not up there.</param>
/// <param name="IsOutdated">The log says that the copy may lack writes.</param>
/// <param name="WhyNot">Why the node may not take over, as a clause; null: it may, or it is the owner.</param>
public sealed record DiskCopy(NodeId Node, DiskReport? Report, bool IsOutdated, string? WhyNot)
{
    /// <summary>The node was cut off as the owner, and is still primary: its last writes are frozen. It counts as down
    /// until they are given up.</summary>
    public bool IsFrozen { get; init; }

    /// <summary>What only this copy has, as a clause.</summary>
    internal string Written => string.Create(CultureInfo.InvariantCulture, $"{Node} has written {Report!.OutOfSync} KiB alone, the last before {Report.ChangedAt.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC");
}
