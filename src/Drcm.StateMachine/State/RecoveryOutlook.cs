namespace Drcm.StateMachine.State;

/// <summary>Consequences of a recovery at this moment, as one node sees it.</summary>
/// <param name="Lost">Nodes that the cluster would continue without.</param>
/// <param name="Remaining">Nodes that would continue, the asked one included.</param>
/// <param name="Starts">Slots that would run on the remaining nodes, and that a lost host may still run.</param>
public sealed record RecoveryOutlook(
    ImmutableArray<LostNode> Lost,
    ImmutableArray<NodeId> Remaining,
    ImmutableArray<SlotId> Starts
)
{
    /// <summary>Why no recovery can begin now on this node, and what to do instead; null: it can begin.</summary>
    public (string WhyNot, string Remedy)? Refusal { get; init; }
}

/// <param name="SilentFor">Time since its newest message; null: this run of the daemon has received none.</param>
/// <param name="DownSince">Wall clock, from the log; null: the log has it as up, or as never started.</param>
/// <param name="HasNewSpool">It is reachable, with another spool than the log knows: its stored data is lost, and it
/// rejoins by itself.</param>
public sealed record LostNode(NodeId Node, TimeSpan? SilentFor, DateTimeOffset? DownSince, bool HasNewSpool);

/// <summary>An operator's confirmation that hosts are switched off and will not come back as they were.</summary>
/// <param name="Lost">The nodes on these hosts.</param>
/// <param name="By">The operator and the reason given.</param>
/// <param name="At">Wall clock, for people only.</param>
public sealed record RecoveryOrder(ImmutableSortedSet<NodeId> Lost, string By, DateTimeOffset At);
