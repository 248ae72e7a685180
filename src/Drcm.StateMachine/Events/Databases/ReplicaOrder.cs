using Drcm.StateMachine.Replicas.Databases;

namespace Drcm.StateMachine.Events.Databases;

/// <summary>What a node has to do with its server of a database, according to the newest log entry that it has applied
/// (<see cref="ReplicaOrders"/>). An order replaces the one before it. The rules are those of
/// docs/internals/postgres.md.</summary>
/// <param name="Entry">Log index of what the order follows from. Reports name it
/// (<see cref="ReplicaReport.Entry"/>).</param>
public closed record ReplicaOrder(LogIndex Entry)
{
    /// <summary>See <see cref="DatabaseState.Loss"/>.</summary>
    public Promotion? Loss { get; init; }

    /// <summary>The promotions so far.</summary>
    public ImmutableArray<Promotion> History { get; init; } = [];

    /// <summary>See <see cref="DatabaseState.IsInDoubt"/>.</summary>
    public bool IsInDoubt { get; init; }

    /// <summary>The copy with which an operator lets the database continue, whatever its history is; null: there is
    /// none.</summary>
    public string? Chosen { get; init; }
}

/// <summary>Run as a replica of a node. If the copy has WAL that the primary lacks (<see cref="Lineage"/>), it must not
/// connect under its name, but has to be rewound or replaced first.</summary>
/// <param name="Primary">The node to receive WAL from.</param>
public sealed record Follow(LogIndex Entry, NodeId Primary) : ReplicaOrder(Entry);

/// <summary>End all replication before a takeover (rule 4). A primary stops at once (<c>immediate</c>). A replica ends
/// its WAL receiver and keeps it off, also after a restart. Then the node reports <see cref="ReplicaReport.IsSilent"/>
/// with the end of its WAL.</summary>
public sealed record DetachReplica(LogIndex Entry) : ReplicaOrder(Entry);

/// <summary>Become primary: store that the promotion is used, write the list of synchronous replicas, then promote the
/// server. Each promotion allows that once (rule 1).</summary>
/// <param name="Entry">The promotion, see <see cref="ReplicaReport.Used"/>.</param>
public sealed record Promote(LogIndex Entry, SyncList List) : ReplicaOrder(Entry);

/// <summary>Stay primary, with this list of synchronous replicas in place of the former one (rule 2).</summary>
public sealed record Serve(LogIndex Entry, SyncList List) : ReplicaOrder(Entry);

/// <summary>The primary's part of a switchover. As soon as the target has nearly all WAL: end all sessions, wait until
/// the target has flushed the rest, and stop at once. If that times out, stay primary.</summary>
/// <param name="To">Name of the target's copy.</param>
public sealed record DemoteForSwitchover(LogIndex Entry, string To) : ReplicaOrder(Entry);

/// <summary>Shut PostgreSQL down cleanly, and keep it stopped. The copy keeps its name and its settings.</summary>
public sealed record StayStopped(LogIndex Entry) : ReplicaOrder(Entry);

/// <summary>The database is not configured, or not for this node: stop PostgreSQL, and remove drcm's settings, slots
/// and stored state. The data stay.</summary>
public sealed record StopManaging(LogIndex Entry) : ReplicaOrder(Entry);
