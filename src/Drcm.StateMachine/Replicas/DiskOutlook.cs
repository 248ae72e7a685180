using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.StateMachine.Replicas;

/// <summary>The health of a DRBD resource, for status, metrics and alerts.</summary>
/// <param name="Slot">The file system on it.</param>
/// <param name="Owner">The node that has the file system; null: none.</param>
/// <param name="Copies">The nodes of the file system, in order of preference.</param>
public sealed record DiskOutlook(string Disk, SlotId Slot, NodeId? Owner, ImmutableArray<DiskCopy> Copies)
{
    /// <summary>Wall clock of the entry by which the owner runs the file system; null: it does not.</summary>
    public DateTimeOffset? MountedSince { get; init; }

    /// <summary>The node that can continue only after <c>drcm drbd accept-loss</c>, because the newest copy is down;
    /// null: there is none.</summary>
    public NodeId? Heir { get; init; }

    /// <summary>The description of a split brain: facts for the operator's choice, and the commands that keep one copy.
    /// Null: there is none.</summary>
    public string? SplitBrain { get; init; }
}

/// <summary>The state of one node's copy of a DRBD resource.</summary>
/// <param name="Report">Null: the node is down, or the resource is not up there.</param>
/// <param name="IsOutdated">The log says that the copy may lack writes.</param>
/// <param name="WhyNot">Why the node may not take over, as a clause; null: it may, or it is the owner.</param>
public sealed record DiskCopy(NodeId Node, DiskReport? Report, bool IsOutdated, string? WhyNot)
{
    /// <summary>The node was cut off as the owner, and is still primary: its last writes are frozen. It counts as down
    /// until they are given up.</summary>
    public bool IsFrozen { get; init; }

    /// <summary>The last report of a node that is down, if it was <c>StandAlone</c> then. A split brain does not end
    /// with a host.</summary>
    public DiskReport? LastAlone { get; init; }
}
