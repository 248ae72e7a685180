using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Meters;

namespace Drcm.Simulation.Cluster.Hosts;

/// <summary>The disk of a spool: it may be full, give errors, pause, or be slow to flush.</summary>
/// <param name="random">Decides only what the faults of <see cref="SickDisks"/> leave on the disk.</param>
internal sealed class WorldDisk(SplitMix64 random)
{
    private readonly Queue<(long WriteId, PromiseTable Table, TimeSpan DoneAt)> _writes = new();
    private TimeSpan _fullUntil;
    private TimeSpan _failsUntil;
    private TimeSpan _pausedUntil;
    private (TimeSpan Until, TimeSpan Flush) _slow;
    private (TimeSpan Until, TimeSpan Flush) _slowPromises;
    private FlushTest? _test;
    private TimeSpan _testEndsAt;
    private TimeSpan? _slowTestAt;

    public bool IsWriting => _writes.Count > 0;

    public bool IsFull(TimeSpan now) => now < _fullUntil;

    public bool IsFailing(TimeSpan now) => now < _failsUntil;

    public bool IsPaused(TimeSpan now) => now < _pausedUntil;

    /// <summary>Each write ends with an error.</summary>
    public bool Refuses(TimeSpan now) => IsFull(now) || IsFailing(now);

    public bool Stores(TimeSpan now) => !Refuses(now) && !IsPaused(now);

    /// <summary>The time of a flush of any file.</summary>
    public TimeSpan FlushTime(TimeSpan now) => now < _slow.Until ? _slow.Flush : TimeSpan.Zero;

    public TimeSpan PromiseTime(TimeSpan now) =>
        FlushTime(now) + (now < _slowPromises.Until ? _slowPromises.Flush : TimeSpan.Zero);

    /// <summary>Its node may still report it as slow or stalled.</summary>
    public bool WasSlowLately(TimeSpan now) => now - _slowTestAt < FlushTest.Pause * 5;

    public void Fill(TimeSpan until) => _fullUntil = until;

    public void Fail(TimeSpan until) => _failsUntil = until;

    public void Pause(TimeSpan until) => _pausedUntil = until;

    public void Slow(TimeSpan until, TimeSpan flush) => _slow = (until, flush);

    /// <summary>Delays the promise file, but not the log.</summary>
    public void SlowPromises(TimeSpan until, TimeSpan flush) => _slowPromises = (until, flush);

    public void Heal()
    {
        _fullUntil = _failsUntil = _pausedUntil = TimeSpan.Zero;
        _slow = _slowPromises = default;
    }

    public void Write(TimeSpan now, long writeId, PromiseTable table) =>
        _writes.Enqueue((writeId, table, now + PromiseTime(now)));

    /// <summary>The daemon's newest test of this disk. Its times are those of the host's clock.</summary>
    public FlushTest Test(TimeSpan now, TimeSpan clock)
    {
        if (_test is not { } test || clock - test.EndedAt >= FlushTest.Pause)
            (test, _testEndsAt) = (new FlushTest(clock), now + FlushTime(now));
        if (test.EndedAt is null && now >= _testEndsAt && !IsPaused(now))
        {
            test = test with { EndedAt = clock, HasRoom = !Refuses(now) };
            HasFailedTest = IsFailing(now);
        }
        if (test.EndedAt is null)
            _slowTestAt = now;
        // The daemon repeats a test that has failed, until one succeeds.
        HasFailedTest &= IsFailing(now);
        return (_test = test).Value;
    }

    public bool HasFailedTest { get; private set; }

    public void Forget() => _writes.Clear();

    /// <summary>The process ends, or the power fails. A sick disk may have stored a write that it has not confirmed.
    /// </summary>
    /// <returns>What the file has now; null: what it had.</returns>
    public PromiseTable? Interrupt(TimeSpan now)
    {
        var isSick = IsPaused(now) || FlushTime(now) > TimeSpan.Zero;
        var landed = isSick && _writes.TryPeek(out var write) && random.Chance(0.5) ? write.Table : null;
        Forget();
        _test = null;
        return landed;
    }

    /// <param name="isOnDisk">Also true for some writes that have ended with an error.</param>
    public bool TryFinish(TimeSpan now, out (long WriteId, PromiseTable Table) write, out bool isOnDisk)
    {
        (write, isOnDisk) = (default, false);
        if (!_writes.TryPeek(out var next) || next.DoneAt > now || IsPaused(now))
            return false;
        _writes.Dequeue();
        write = (next.WriteId, next.Table);
        isOnDisk = !IsFull(now) && (!IsFailing(now) || random.Chance(0.2));
        return true;
    }
}
