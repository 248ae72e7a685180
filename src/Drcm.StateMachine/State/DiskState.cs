namespace Drcm.StateMachine.State;

/// <summary>What the log knows about the copies of a DRBD resource (docs/drbd.md).</summary>
/// <param name="Name">Name of the resource.</param>
public sealed record DiskState(string Name)
{
    /// <summary>Token of the newest owner whose DRBD acknowledges no write without its peer before the log calls the
    /// peer's copy outdated.</summary>
    public LogIndex GuardedFor { get; init; }

    /// <summary>Nodes whose copies may lack acknowledged writes, each with the newest entry that says so.</summary>
    public ImmutableSortedDictionary<NodeId, LogIndex> Outdated { get; init; } =
        ImmutableSortedDictionary<NodeId, LogIndex>.Empty;

    /// <summary>Index of the newest first state of a generation that may lack entries about this disk. It has called
    /// all copies outdated.</summary>
    public LogIndex DoubtAt { get; init; }

    /// <summary>The node's copy was seen to miss writes, and nothing that this log may lack has happened
    /// since.</summary>
    public bool IsSeenOutdated(NodeId node) => Outdated.GetValueOrDefault(node) > DoubtAt;

    /// <summary>A node whose copy was seen to miss writes only after that entry; null: there is none.</summary>
    public NodeId? OutdatedAfter(LogIndex at) =>
        Outdated.Where(o => o.Value > at && o.Value > DoubtAt).Select(o => (NodeId?)o.Key).FirstOrDefault();

    /// <summary>The node's copy counts as outdated only because the log may lack entries.</summary>
    public bool IsInDoubt(NodeId node) => Outdated.TryGetValue(node, out var at) && at == DoubtAt;
}
