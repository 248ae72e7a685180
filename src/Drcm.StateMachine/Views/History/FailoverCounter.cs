namespace Drcm.StateMachine.Views.History;

/// <summary>Counts failovers: moves that a fault has caused, to a backup node or to the home node. Moves away from one
/// node that overlap in time are one failover. For metrics only. Pure; single-threaded.</summary>
public sealed class FailoverCounter
{
    /// <summary>The newest failover away from each node. Any thread may read it.</summary>
    public ImmutableSortedDictionary<NodeId, Failover> Newest { get; private set; } =
        ImmutableSortedDictionary<NodeId, Failover>.Empty;

    /// <param name="now">When the move ended, by the clock of <see cref="MoveFault.Since"/>.</param>
    public void Add(TimeSpan now, Move move)
    {
        if (move.Fault is not { } fault)
            return;
        var (former, duration) = (Newest.GetValueOrDefault(fault.Node), now - fault.Since);
        var failover =
            former is not null && fault.Since <= former.EndedAt
                ? former with
                {
                    EndedAt = now,
                    Duration = duration > former.Duration ? duration : former.Duration,
                }
                : new Failover((former?.Number ?? 0) + 1, move.Cause, move.At, now, duration);
        Newest = Newest.SetItem(fault.Node, failover);
    }
}

/// <summary>All moves that one fault of a node has caused.</summary>
/// <param name="Number">Counts the failovers away from that node, from 1.</param>
/// <param name="At">When the first slot ran again, according to the log.</param>
/// <param name="EndedAt">When the last slot ran again, by this node's clock.</param>
/// <param name="Duration">That of the slowest move, from the fault on.</param>
public sealed record Failover(long Number, AuditCause Cause, DateTimeOffset At, TimeSpan EndedAt, TimeSpan Duration);
