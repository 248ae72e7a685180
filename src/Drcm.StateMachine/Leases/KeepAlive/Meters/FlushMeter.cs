using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.StateMachine.Leases.KeepAlive.Meters;

/// <summary>What the tests of this node's own disk have shown. An idle cluster writes nothing, so nothing else would
/// find a disk that hangs before a failover needs it.</summary>
internal sealed class FlushMeter
{
    /// <summary>One pause does not make a disk slow, and two slow flushes do.</summary>
    private const int TestsKept = 3;

    private readonly Queue<TimeSpan> _times = new();
    private FlushTest? _newest;
    private TimeSpan _usual;

    /// <summary>Since when each test has succeeded without a long wait; null: the newest one has not.</summary>
    private TimeSpan? _goodSince;

    /// <summary>When the newest of those tests began.</summary>
    private TimeSpan _goodAt;

    /// <summary>Takes the newest test, any number of times.</summary>
    public void See(FlushTest test)
    {
        if (test == _newest)
            return;
        _newest = test;
        if (test.EndedAt - test.BeganAt is not { } time)
            return;
        _goodSince = test.HasRoom && time < FlushReport.HangsAfter / 2 ? _goodSince ?? test.BeganAt : null;
        _goodAt = test.BeganAt;
        _times.Enqueue(time);
        if (_times.Count > TestsKept)
            _times.Dequeue();
        _usual = _times.Order().ElementAt((_times.Count - 1) / 2);
    }

    /// <returns>Null: no test has begun.</returns>
    public FlushReport? ReportAt(TimeSpan now) =>
        _newest is { } test
            ? new FlushReport(_usual, test.EndedAt is null && now > test.BeganAt ? now - test.BeganAt : default)
            : null;

    /// <summary>Whether the disk writes now, and has done so for as long as it takes to call another one hanging. After
    /// a pause of all disks, the first one to return thus gives the others time.</summary>
    public bool IsProven(TimeSpan now) =>
        _goodAt - _goodSince >= FlushReport.HangsAfter && ReportAt(now)?.Pace < DiskPace.Stalled;
}

/// <summary>One test of the spool's disk: a sector is written and flushed.</summary>
/// <param name="EndedAt">Null: it has not ended.</param>
/// <param name="HasRoom">It has succeeded, and the disk has room for a new log.</param>
public readonly record struct FlushTest(TimeSpan BeganAt, TimeSpan? EndedAt = null, bool HasRoom = false)
{
    /// <summary>The pause between two tests. A hang is then known before O7 would act on it.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);
}
