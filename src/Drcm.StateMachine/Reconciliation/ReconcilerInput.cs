using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Reconciliation;

/// <summary>Input of one step of the reconciler.</summary>
/// <param name="State">The projection.</param>
/// <param name="LeaseEnd">Until when this node may keep and start exclusive resources; null: no lease.</param>
/// <param name="MayStart">This incarnation has obtained the lease itself. With an inherited lease, resources may only
/// be kept.</param>
/// <param name="IsClosing">The daemon is about to exit: stop everything that its <c>keep_*</c> settings do not keep,
/// whatever the log assigns to this node.</param>
/// <param name="IsRemoved">The configuration no longer names this node, nor does the log, or the cluster was recovered
/// without it: drcm may run nothing here.</param>
/// <param name="IsGuarded">A guard is running that releases exclusive resources if this daemon does not (O16). Without
/// a guard, nothing exclusive is started.</param>
public readonly record struct ReconcilerInput(
    TimeSpan Now,
    ClusterState State,
    TimeSpan? LeaseEnd,
    bool MayStart,
    bool IsClosing,
    bool IsRemoved = false,
    bool IsGuarded = true
)
{
    /// <summary>Exclusive file systems that are or may be mounted here, by drcm or by others.</summary>
    public ImmutableArray<ResourceId> Mounted { get; init; }

    /// <summary>Interfaces (<see cref="IpAddressDefinition.Link"/>) that do not exist now. Their addresses start as
    /// soon as the interface exists.</summary>
    public ImmutableArray<string> MissingLinks { get; init; } = [];

    /// <summary>The cluster was recovered without this node, so no newer configuration will arrive.</summary>
    public bool IsDiscarded { get; init; }

    /// <summary>Null: the node has its lease, or has never had one.</summary>
    public LeaseLoss? Loss { get; init; }

    public bool HoldsLease => LeaseEnd is { } end && Now < end;
}

/// <summary>The end of a node's lease.</summary>
/// <param name="At">By the wall clock of that node; null: unknown.</param>
/// <param name="Why">A clause about the node.</param>
public sealed record LeaseLoss(DateTimeOffset? At, string Why);

/// <summary>A mount of an exclusive file system on this node, made by drcm or by others.</summary>
/// <param name="Point">Mount point.</param>
/// <param name="Row">The file system in cm.cfg that is configured for this mount point; null: none.</param>
public readonly record struct SeenMount(ResourceId Filesystem, string Point, ResourceId? Row)
{
    /// <summary>A later mount at the same point, or above it, hides it.</summary>
    public bool IsCovered { get; init; }
}
