using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;

namespace Drcm.Node.Replicas.Directories.Sending;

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

/// <summary>Result of one push, for <c>drcm sync</c>, the scripts, the metrics and the cluster log.</summary>
/// <param name="Source">The state of this node's directory, if that has refused the push.</param>
internal sealed record PushResult(PushOutcome Outcome, string Detail, PushSource Source = default)
{
    /// <summary>The fencing token under which the sender owned the directory.</summary>
    public LogIndex Token { get; init; }

    /// <summary>Wall clock time of its end, for people.</summary>
    public DateTimeOffset At { get; } = TimeProvider.System.GetUtcNow();

    /// <summary>Monotonic time of its end.</summary>
    public TimeSpan EndedAt { get; } = MonotonicClock.Now;

    /// <summary>What a complete copy lacks, or why pushes are slow; empty: nothing. The detail contains it.</summary>
    public string Warning { get; init; } = "";

    /// <summary>The folder on the other node with the files that it has set aside; empty: none.</summary>
    public string Aside { get; init; } = "";

    /// <summary>What rsync has said; null: the push has failed for another reason.</summary>
    public ScriptResult? Rsync { get; init; }
}

/// <summary>Ends a push that is not complete.</summary>
internal sealed class PushException(PushResult result) : Exception(result.Detail)
{
    public PushException(PushOutcome outcome, string detail)
        : this(new PushResult(outcome, detail)) { }

    public PushResult Result => result;
}
