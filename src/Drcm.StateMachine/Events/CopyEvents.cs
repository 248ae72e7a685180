using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Events;

/// <summary>The primary of a database that works is to hand over to a replica.</summary>
/// <param name="After">Index of the last promotion.</param>
/// <param name="Node">The next primary.</param>
/// <param name="Copy">Name of its copy.</param>
public sealed record DatabaseMoveOrdered(string Database, LogIndex After, NodeId Node, string Copy)
    : ClusterEvent(ReplicaEventTypes.DatabaseMoveOrdered);

/// <summary>The primary stays where it is.</summary>
/// <param name="After">Index of the order.</param>
public sealed record DatabaseMoveCancelled(string Database, LogIndex After)
    : ClusterEvent(ReplicaEventTypes.DatabaseMoveCancelled);

/// <summary>The last primary of a database is to be replaced: all its nodes end their replication first (rule 4 of
/// docs/internals/postgres.md).</summary>
/// <param name="After">Index of the last promotion.</param>
public sealed record DatabaseTakeoverBegun(string Database, LogIndex After)
    : ClusterEvent(ReplicaEventTypes.DatabaseTakeoverBegun)
{
    /// <summary>How long the primary has hung; zero: it is replaced for another reason.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary><see cref="PrimaryFault.Why"/>. Empty: the takeover is planned, or the feature level is below 6.
    /// </summary>
    public string Fault { get; init; } = "";
}

/// <summary>The node may start its copy of a database as the primary, once.</summary>
/// <param name="After">Index of the takeover; 0: the database is new.</param>
/// <param name="Copy">Name of the copy.</param>
/// <param name="From">End of its WAL.</param>
/// <param name="List">Copies that have to confirm its commits.</param>
public sealed record DatabasePromoted(
    string Database,
    LogIndex After,
    NodeId Node,
    string Copy,
    WalEnd From,
    SyncList List
) : ClusterEvent(ReplicaEventTypes.DatabasePromoted);

/// <summary>Other copies have to confirm the commits of a database from here on.</summary>
/// <param name="After">Index of the former list.</param>
public sealed record DatabaseListChanged(string Database, LogIndex After, SyncList List)
    : ClusterEvent(ReplicaEventTypes.DatabaseListChanged);

/// <summary>The copies of the list may replace the primary of a database from here on: they have all its acknowledged
/// rows.</summary>
/// <param name="After">Index of the list.</param>
public sealed record DatabaseSecured(string Database, LogIndex After) : ClusterEvent(ReplicaEventTypes.DatabaseSecured);

/// <summary>An operator gave up rows of a database that only lost copies have: this copy may replace the last
/// primary.</summary>
/// <param name="After">Index of the last promotion.</param>
/// <param name="Copy">Name of the copy.</param>
public sealed record DatabaseLossAccepted(string Database, LogIndex After, NodeId Node, string Copy)
    : ClusterEvent(ReplicaEventTypes.DatabaseLossAccepted);

/// <summary><c>drcm postgres init</c> has failed: the database has not begun.</summary>
/// <param name="After">Index of the last promotion.</param>
public sealed record DatabaseWithdrawn(string Database, LogIndex After)
    : ClusterEvent(ReplicaEventTypes.DatabaseWithdrawn);

/// <summary>The node has deleted a folder with former data of the database.</summary>
public sealed record DatabaseDataDeleted(string Database, NodeId Node, string Folder)
    : ClusterEvent(ReplicaEventTypes.DatabaseDataDeleted);

/// <summary>The node has restored a backup as a test, and has found its databases usable.</summary>
public sealed record DatabaseRehearsed(string Database, NodeId Node, int Seconds)
    : ClusterEvent(ReplicaEventTypes.DatabaseRehearsed);

/// <summary>The node has tried to restore a backup as a test, and has failed.</summary>
public sealed record DatabaseRehearsalFailed(string Database, NodeId Node, int Seconds)
    : ClusterEvent(ReplicaEventTypes.DatabaseRehearsalFailed);

/// <summary>The copy of a node has a history of its own, and counts for nothing (rule 9). Changes no state.</summary>
public sealed record DatabaseCopySetAside(string Database, NodeId Node)
    : ClusterEvent(ReplicaEventTypes.DatabaseCopySetAside);

/// <summary>The DRBD of the slot's owner acknowledges no write without its peer before the log has
/// <see cref="DiskOutdated"/> (docs/drbd.md).</summary>
/// <param name="Disk">Name of the DRBD resource.</param>
public sealed record DiskGuarded(string Disk, SlotId Slot, LogIndex Token)
    : ClusterEvent(ReplicaEventTypes.DiskGuarded);

/// <summary>Ends <see cref="DiskGuarded"/>: somebody has changed the options of DRBD.</summary>
public sealed record DiskUnguarded(string Disk, SlotId Slot, LogIndex Token)
    : ClusterEvent(ReplicaEventTypes.DiskUnguarded);

/// <summary>A copy of a DRBD resource may lack acknowledged writes from here on. If it is the copy of an owner that is
/// down, the slot is free.</summary>
/// <param name="Node">The node that has the copy.</param>
/// <param name="Slot">File system on the disk.</param>
public sealed record DiskOutdated(string Disk, NodeId Node, SlotId Slot, LogIndex Token)
    : ClusterEvent(ReplicaEventTypes.DiskOutdated);

/// <summary>The copy has all writes again.</summary>
/// <param name="After">Index of the <see cref="DiskOutdated"/> that this ends. A newer one stays in force.</param>
public sealed record DiskCurrent(string Disk, NodeId Node, LogIndex After)
    : ClusterEvent(ReplicaEventTypes.DiskCurrent);

/// <summary>An operator has stopped the database: all its nodes stop their servers.</summary>
public sealed record DatabaseStopped(string Database) : ClusterEvent(ReplicaEventTypes.DatabaseStopped);

/// <summary>The servers of a stopped database start again. A takeover begins, which prefers the last primary.</summary>
public sealed record DatabaseStarted(string Database) : ClusterEvent(ReplicaEventTypes.DatabaseStarted);

/// <summary>An operator has replaced a stopped database by restored data. All other copies count for nothing.</summary>
/// <param name="After">The last promotion before it.</param>
/// <param name="End">End of the restored WAL, on a timeline that the database has never had.</param>
/// <param name="Former">The newest timeline of the history that ends here.</param>
public sealed record DatabaseRestored(string Database, LogIndex After, NodeId Node, string Copy, WalEnd End, int Former)
    : ClusterEvent(ReplicaEventTypes.DatabaseRestored);
