using System.Collections.Concurrent;
using Drcm.Node.Host.Clock;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Directories;

/// <summary>The time and target of each push of a row. Thread-safe.</summary>
internal sealed class RowState
{
    /// <summary>A refused push transferred nothing, so it costs little to ask again soon.</summary>
    private static readonly TimeSpan RefusedPause = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<NodeId, Turn> _turns = new();

    /// <summary>One push of a row at a time.</summary>
    public SemaphoreSlim Busy { get; } = new(1, 1);

    /// <summary>Whether the schedule requires a push now. A node that has just come up gets one at once, because it may
    /// need it to take its resources home.</summary>
    public bool IsDue(ReplicationDefinition row, NodeId to, LogIndex token, LogIndex epoch)
    {
        if (!_turns.TryGetValue(to, out var last) || last.Token != token || last.Epoch != epoch)
            return true;
        return MonotonicClock.Now - last.BeganAt
            >= (last.IsSoonAgain && RefusedPause < row.Every ? RefusedPause : row.Every);
    }

    public void Begin(NodeId to, LogIndex token, LogIndex epoch) =>
        _turns[to] = new Turn(token, epoch, MonotonicClock.Now, IsSoonAgain: false);

    public void SoonAgain(NodeId to) => _turns[to] = _turns[to] with { IsSoonAgain = true };

    private sealed record Turn(LogIndex Token, LogIndex Epoch, TimeSpan BeganAt, bool IsSoonAgain);
}
