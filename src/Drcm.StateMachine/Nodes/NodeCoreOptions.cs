using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.StateMachine.Nodes;

/// <summary>What a node starts from: its identity, its own cm.cfg, and what it finds on its disk.</summary>
public sealed record NodeCoreOptions : LeaseCoreOptions
{
    /// <summary>Digest of the node's own cm.cfg.</summary>
    public required string ConfigDigest { get; init; }

    /// <summary>The node's own cm.cfg, if somebody edited it after a configuration was applied; null: nobody
    /// did.</summary>
    public EditedFile? Edited { get; init; }

    /// <summary>The node's own cm.cfg has <c>lease_ms</c> or <c>stop_budget_ms</c>.</summary>
    public bool SetsLease { get; init; }

    /// <summary>Resources that the previous incarnation of this boot left running.</summary>
    public required RunTable Adopted { get; init; }

    /// <summary>Lease end of the previous incarnation of this boot. Until then, the resources that it left may be kept,
    /// but nothing may start.</summary>
    public TimeSpan? InheritedLeaseEnd { get; init; }

    /// <summary>The newest deadline that the previous incarnation of this boot gave its guard.</summary>
    public TimeSpan? InheritedDeadline { get; init; }

    /// <summary>A guard is running from the beginning. False: <see cref="OwnHost.GuardChanged"/> reports it.</summary>
    public bool IsGuarded { get; init; } = true;

    /// <summary>The table of mounts is read for each configuration, and reported by <see cref="OwnHost.MountsSeen"/>.
    /// False: nothing is ever mounted without drcm.</summary>
    public bool LooksForMounts { get; init; }

    /// <summary>As <see cref="OwnHost.LinksSeen"/>, at the daemon's start.</summary>
    public ImmutableArray<SeenLink> Links { get; init; } = [];

    /// <summary>As <see cref="CheckResults.Unfit"/>, at the daemon's start.</summary>
    public ImmutableArray<UnfitReport> Unfit { get; init; } = [];

    /// <summary>How long a node must be without trouble before its slots return: a disk with a little free space fills
    /// up again.</summary>
    public TimeSpan TroubleMemory { get; init; } = TimeSpan.FromSeconds(30);
}
