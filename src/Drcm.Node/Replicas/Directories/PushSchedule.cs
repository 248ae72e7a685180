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

    /// <summary>After so many failures in a row, only the row's interval counts.</summary>
    private const int DoublingsMax = 10;

    private readonly ConcurrentDictionary<NodeId, Attempt> _lastAttempts = new();
    private readonly ConcurrentDictionary<NodeId, int> _failures = new();

    /// <summary>Held during a push, so that only one push of the row runs at a time.</summary>
    public SemaphoreSlim Busy { get; } = new(1, 1);

    /// <summary>Whether the schedule requires a push now. A node that has just come up gets one at once, because it may
    /// need it to take its resources home.</summary>
    public bool IsDue(ReplicationDefinition row, NodeId to, LogIndex token, LogIndex epoch)
    {
        if (!_lastAttempts.TryGetValue(to, out var last) || last.Token != token || last.Epoch != epoch)
            return true;
        return MonotonicClock.Now - last.BeganAt >= (last.RetryAfter < row.Every ? last.RetryAfter : row.Every);
    }

    public void Begin(NodeId to, LogIndex token, LogIndex epoch)
    {
        if (_lastAttempts.GetValueOrDefault(to)?.Epoch != epoch)
            _failures.TryRemove(to, out _);
        _lastAttempts[to] = new Attempt(token, epoch, MonotonicClock.Now, RetryAfter: null);
    }

    public void RetrySoon(NodeId to) => _lastAttempts[to] = _lastAttempts[to] with { RetryAfter = RetryInterval };

    /// <summary>A copy is behind after a failed push, so that is repeated soon, with a pause that doubles.</summary>
    public void End(NodeId to, bool hasFailed)
    {
        var failures = _failures.AddOrUpdate(to, hasFailed ? 1 : 0, (_, before) => hasFailed ? before + 1 : 0);
        if (failures is > 0 and <= DoublingsMax)
            _lastAttempts[to] = _lastAttempts[to] with { RetryAfter = RetryInterval * (1 << (failures - 1)) };
    }

    private sealed record Attempt(LogIndex Token, LogIndex Epoch, TimeSpan BeganAt, TimeSpan? RetryAfter);
}
