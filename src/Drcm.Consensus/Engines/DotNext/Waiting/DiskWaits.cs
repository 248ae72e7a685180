using System.Collections.Concurrent;
using System.Diagnostics;

namespace Drcm.Consensus.Engines.DotNext.Waiting;

/// <summary>What a member repeats to the others while it waits for a disk. The values are kinds of frames. Releases
/// before feature level 6 ignore them.</summary>
internal enum DiskNotice : byte
{
    /// <summary>The sender waits for its own disk.</summary>
    Flushing = 3,

    /// <summary>The sender leads or stands, and waits for the disks of members that it needs for a majority.</summary>
    AwaitingMajority = 4,
}

/// <summary>Who waits for a disk now: this member, and the others by their notices. That distinguishes a slow member
/// from a dead one. Only timeouts depend on it, so a lost or wrong notice costs at most an election.</summary>
internal sealed class DiskWaits : IDisposable
{
    /// <summary>Notices within one limit for an answer, so that one may be late.</summary>
    private const int NoticesInLimit = 4;

    private readonly TimeSpan _waitMax;
    private readonly Action<DiskNotice> _tell;
    private readonly ITimer _timer;
    private readonly Lock _sync = new();
    private readonly ConcurrentDictionary<EndPoint, long> _flushingAt = new();
    private long _awaitingAt;
    private int _ownWaits;
    private long _progressAt;
    private bool _isTicking;
    private long _lastOwnTicks;

    /// <param name="answerMax">The limit for an answer. A notice counts for this long.</param>
    /// <param name="waitMax">A disk that has finished nothing for this long hangs. Its member sends no more
    /// notices.</param>
    /// <param name="tell">Sends a notice to all other members; must not block.</param>
    public DiskWaits(TimeSpan answerMax, TimeSpan waitMax, Action<DiskNotice> tell)
    {
        (AnswerMax, _waitMax, _tell) = (answerMax, waitMax, tell);
        _timer = TimeProvider.System.CreateTimer(_ => Tick(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public TimeSpan AnswerMax { get; }

    /// <summary>Time between two notices.</summary>
    public TimeSpan Interval => AnswerMax / NoticesInLimit;

    /// <summary>How long this member waited for its disk the last time.</summary>
    public TimeSpan LastOwn => TimeSpan.FromTicks(Math.Min(Volatile.Read(ref _lastOwnTicks), _waitMax.Ticks));

    public bool IsAnyFlushing => _flushingAt.Any(notice => Counts(notice.Value));

    public bool IsMajorityAwaited => Counts(Volatile.Read(ref _awaitingAt));

    public bool IsFlushing(EndPoint member) => Counts(_flushingAt.GetValueOrDefault(member));

    public void Hear(DiskNotice notice, EndPoint member)
    {
        if (notice == DiskNotice.Flushing)
            _flushingAt[member] = Stopwatch.GetTimestamp();
        else
            Volatile.Write(ref _awaitingAt, Stopwatch.GetTimestamp());
    }

    public void TellAwaitingMajority() => _tell(DiskNotice.AwaitingMajority);

    /// <summary>Waits for this member's disk.</summary>
    public async Task WaitAsync(Task disk)
    {
        if (disk.IsCompleted)
        {
            await disk;
            return;
        }

        var began = Stopwatch.GetTimestamp();
        lock (_sync)
        {
            if (_ownWaits++ == 0)
                _progressAt = began;
            _isTicking = _isTicking || _timer.Change(Interval, Timeout.InfiniteTimeSpan);
        }

        try
        {
            await disk;
        }
        finally
        {
            Volatile.Write(ref _lastOwnTicks, Stopwatch.GetElapsedTime(began).Ticks);
            lock (_sync)
            {
                _ownWaits--;
                _progressAt = Stopwatch.GetTimestamp();
            }
        }
    }

    public void Dispose() => _timer.Dispose();

    private bool Counts(long noticeAt) => noticeAt != 0 && Stopwatch.GetElapsedTime(noticeAt) < AnswerMax;

    /// <summary>A fast disk causes no notice, and an idle one no tick.</summary>
    private void Tick()
    {
        TimeSpan waited;
        lock (_sync)
        {
            _isTicking = _ownWaits > 0 && _timer.Change(Interval, Timeout.InfiniteTimeSpan);
            waited = _isTicking ? Stopwatch.GetElapsedTime(_progressAt) : TimeSpan.Zero;
        }

        if (waited > Interval / 2 && waited < _waitMax)
            _tell(DiskNotice.Flushing);
    }
}
