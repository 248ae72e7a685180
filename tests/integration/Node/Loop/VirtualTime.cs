using Drcm.Node.Host.Clock;

namespace Drcm.Integration.Tests.Node.Loop;

/// <summary>A clock that only the test moves, and everything that happens beside the loop: other nodes, the network,
/// and the work that the loop leaves to other threads. All of it runs on the test's thread, in the order of its
/// times.</summary>
internal sealed class VirtualTime : SynchronizationContext, IClock
{
    /// <summary>Later than any host's uptime: the guard's link sets a real kernel timer that would kill this process at
    /// a deadline.</summary>
    private static readonly TimeSpan Beginning = TimeSpan.FromDays(50 * 365);

    private readonly PriorityQueue<Action, (TimeSpan At, long Order)> _due = new();
    private readonly Stack<Action> _stalled = new();
    private bool _isStalled;
    private long _order;

    public TimeSpan Now { get; private set; } = Beginning;

    public DateTimeOffset Wall => DateTimeOffset.UnixEpoch + Now;

    /// <summary>Called whenever time has passed.</summary>
    public Action? Moved { get; set; }

    public void After(TimeSpan delay, Action happen) => _due.Enqueue(happen, (Now + delay, _order++));

    /// <summary>The loop is busy, or stands still. The rest of the world goes on.</summary>
    public void Spend(TimeSpan time) => PassUntil(Now + time, () => false);

    public void PassUntil(TimeSpan end, Func<bool> isWoken)
    {
        while (!isWoken())
        {
            if (!_due.TryPeek(out var happen, out var next) || next.At > end)
            {
                MoveTo(end);
                return;
            }
            _due.Dequeue();
            MoveTo(next.At);
            happen();
        }
    }

    /// <summary>From now on, work that the loop leaves to other threads does not end, as on a disk that
    /// hangs.</summary>
    public void StallWork() => _isStalled = true;

    /// <summary>The newest work ends first, because threads keep no order.</summary>
    public void ResumeWork()
    {
        _isStalled = false;
        while (_stalled.TryPop(out var work))
            After(TimeSpan.Zero, work);
    }

    public override void Post(SendOrPostCallback d, object? state)
    {
        if (_isStalled)
            _stalled.Push(() => d(state));
        else
            After(TimeSpan.Zero, () => d(state));
    }

    private void MoveTo(TimeSpan time)
    {
        if (time <= Now)
            return;
        Now = time;
        Moved?.Invoke();
    }
}
