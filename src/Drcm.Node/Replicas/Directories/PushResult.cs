using Drcm.StateMachine;
using Drcm.StateMachine.Events;

namespace Drcm.Node.Replicas.Directories;

internal enum PushOutcome
{
    /// <summary>The other node has a complete copy, and has recorded that.</summary>
    Complete,

    /// <summary>One of the two nodes refused the push. Nothing was changed on the other node. The push is retried
    /// within seconds.</summary>
    Refused,

    /// <summary>The push began, but did not complete. It is repeated with growing pauses.</summary>
    Failed,

    /// <summary>The push was cancelled, for example because the node lost its lease or the resource.
    /// <c>drcm sync</c> counts it as a failure, but the cluster log does not record it.</summary>
    Ended,
}

/// <summary>Result of one push, the rsync run that replicates a directory to one node, for <c>drcm sync</c>, the
/// metrics and the cluster log. <c>Token</c> is the fencing token under which the sender owned the directory.</summary>
/// <param name="At">Wall clock time of its end, for people.</param>
internal sealed record PushResult(NodeId To, LogIndex Token, PushOutcome Outcome, string Detail, DateTimeOffset At)
{
    /// <summary>Monotonic time of its end.</summary>
    public TimeSpan EndedAt { get; init; }

    /// <summary>The state of this node's directory, if that has refused the push.</summary>
    public PushSource Source { get; init; }

    /// <summary>What a complete copy lacks, such as ACLs; empty: nothing.</summary>
    public string Warning { get; init; } = "";
}

/// <summary>Options of one push.</summary>
/// <param name="Limit">Time of a handover for the pushes to all nodes; null: only the directory's timeout.</param>
/// <param name="IsDryRun">Nothing is changed.</param>
/// <param name="IsOverwriting">Replaces changes that only the other node has; they are set aside.</param>
/// <param name="IsHandover">This is the last push before a planned move. Its result is reported to the cluster log even
/// if it repeats the previous one.</param>
internal sealed record PushOptions(
    TimeSpan? Limit = null,
    bool IsDryRun = false,
    bool IsOverwriting = false,
    bool IsHandover = false
)
{
    public static PushOptions Scheduled { get; } = new();
}
