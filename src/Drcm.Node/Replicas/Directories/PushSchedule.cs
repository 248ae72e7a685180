using System.Collections.Concurrent;
using Drcm.Node.Host.Clock;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Directories;

/// <summary>Tells <c>Replicator</c> when the next rsync run (push) of one directory to each node is due. The
/// directory's row of <c>[CM_REPLICATION]</c> in cm.cfg sets the interval. A push is due at once if the ownership
/// (<c>token</c>) is new, or the target has come up again (<c>epoch</c>). Thread-safe.</summary>
internal sealed class PushSchedule
{
    /// <summary>Delay before a push is retried if it was refused, or if its result did not reach the cluster
    /// log.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<NodeId, Attempt> _lastAttempts = new();

    /// <summary>Held during a push, so that only one push of the row runs at a time.</summary>
    public SemaphoreSlim Busy { get; } = new(1, 1);

    /// <summary>Whether the schedule requires a push now. A node that has just come up gets one at once, because it may
    /// need it to take its resources home.</summary>
    public bool IsDue(ReplicationDefinition row, NodeId to, LogIndex token, LogIndex epoch)
    {
        if (!_lastAttempts.TryGetValue(to, out var last) || last.Token != token || last.Epoch != epoch)
            return true;
        return MonotonicClock.Now - last.BeganAt
            >= (last.IsSoonAgain && RetryInterval < row.Every ? RetryInterval : row.Every);
    }

    public void Begin(NodeId to, LogIndex token, LogIndex epoch) =>
        _lastAttempts[to] = new Attempt(token, epoch, MonotonicClock.Now, IsSoonAgain: false);

    public void RetrySoon(NodeId to) => _lastAttempts[to] = _lastAttempts[to] with { IsSoonAgain = true };

    private sealed record Attempt(LogIndex Token, LogIndex Epoch, TimeSpan BeganAt, bool IsSoonAgain);
}
