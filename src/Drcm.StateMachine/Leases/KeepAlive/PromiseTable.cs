namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>What a voter has promised about one node (O6).</summary>
/// <param name="ExpiredInRound">Null: not expired.</param>
/// <param name="EpochFloor">Keep-alives of older epochs are refused.</param>
public readonly record struct Promise(LogIndex? ExpiredInRound, LogIndex EpochFloor);

/// <summary>The promise file's content: per node, across incarnations. Written and flushed before first use.</summary>
public sealed record PromiseTable(ImmutableSortedDictionary<NodeId, Promise> Promises)
{
    /// <summary>The newest voters that this node has reported as applied (O11). A restarted node that replays the log
    /// does not go back to older ones.</summary>
    public ImmutableSortedSet<NodeId> Voters { get; init; } = ImmutableSortedSet<NodeId>.Empty;

    /// <summary>Index of <see cref="Voters"/>.</summary>
    public LogIndex VotersAt { get; init; }

    /// <summary>L and D that this node has reported as applied.</summary>
    public TimeSpan Lease { get; init; }

    public TimeSpan DeadAfter { get; init; }

    /// <summary>Index of <see cref="Lease"/> and <see cref="DeadAfter"/>.</summary>
    public LogIndex TimingAt { get; init; }

    /// <summary>The node's generation (T5). The fields above belong to it, and so does the log that the node
    /// opens.</summary>
    public Generation Generation { get; init; }

    /// <summary>The generation of a cluster that continued without this spool and has refused it: the node takes no
    /// part until its spool is erased. The first generation means none.</summary>
    public Generation DiscardedIn { get; init; }

    public static PromiseTable Empty { get; } = new(ImmutableSortedDictionary<NodeId, Promise>.Empty);
}
