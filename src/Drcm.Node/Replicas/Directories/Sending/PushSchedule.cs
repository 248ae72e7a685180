using Drcm.Node.Host.Clock;
using Drcm.StateMachine;

namespace Drcm.Node.Replicas.Directories.Sending;

/// <summary>Tells when the next push of one row or list to one node is due. That is at once if the ownership
/// (<c>token</c>) is new, or the node has come up again (<c>epoch</c>).</summary>
internal sealed class PushSchedule
{
    /// <summary>Delay before a push is retried if it was refused, or if its result did not reach the cluster
    /// log.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    /// <summary>After so many failures in a row, only the interval counts.</summary>
    private const int DoublingsMax = 10;

    private volatile Attempt? _last;
    private int _failures;

    /// <summary>Held during a push, so that only one runs at a time.</summary>
    public SemaphoreSlim Busy { get; } = new(1, 1);

    /// <summary>The newest run of a list's script that the daemon has begun.</summary>
    public Task Script { get; set; } = Task.CompletedTask;

    public bool HasFailed => _last?.Pause is not null;

    /// <param name="interval">After a complete push.</param>
    /// <param name="longest">After a failure.</param>
    public bool IsDue(TimeSpan interval, TimeSpan longest, LogIndex token, LogIndex epoch) =>
        _last is not { } last
        || (last.Token, last.Epoch) != (token, epoch)
        || MonotonicClock.Now - last.BeganAt
            >= (last.Pause is { } pause ? (pause < longest ? pause : longest) : interval);

    public void Begin(LogIndex token, LogIndex epoch)
    {
        if (_last?.Epoch != epoch)
            _failures = 0;
        _last = new(token, epoch, MonotonicClock.Now, Pause: null);
    }

    /// <summary>A copy is behind after a failed push, so that is repeated soon, with a pause that doubles.</summary>
    public void End(PushOutcome outcome)
    {
        _failures = outcome == PushOutcome.Failed ? _failures + 1 : 0;
        if (outcome is PushOutcome.Failed or PushOutcome.Refused && _last is { } last)
        {
            var pause = RetryInterval * (1 << Math.Clamp(_failures - 1, 0, DoublingsMax));
            _last = last with { Pause = _failures > DoublingsMax ? TimeSpan.MaxValue : pause };
        }
    }

    private sealed record Attempt(LogIndex Token, LogIndex Epoch, TimeSpan BeganAt, TimeSpan? Pause);
}
