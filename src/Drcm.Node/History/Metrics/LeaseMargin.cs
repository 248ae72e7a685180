namespace Drcm.Node.History.Metrics;

/// <summary>How close the lease recently came to its end: the least time that was left when it was renewed. Only for
/// the loop's thread.</summary>
internal sealed class LeaseMargin
{
    /// <summary>The reported minimum covers the current and the previous span of this length. A reader that asks once
    /// in each span misses nothing, and several readers do not disturb each other.</summary>
    private static readonly TimeSpan Span = TimeSpan.FromSeconds(30);

    private TimeSpan? _end;
    private TimeSpan _least = TimeSpan.MaxValue;
    private TimeSpan _formerLeast = TimeSpan.MaxValue;
    private TimeSpan _spanBegan;

    /// <param name="end">Null: the lease was given up.</param>
    public void Moved(TimeSpan now, TimeSpan? end)
    {
        Turn(now);
        if (_end is { } former)
            Note(end is null ? TimeSpan.Zero : former - now);
        _end = end;
    }

    /// <summary>Never below zero. Zero: there is no lease, or there was none recently.</summary>
    public TimeSpan Read(TimeSpan now)
    {
        Turn(now);
        if (_end is not { } end)
            return TimeSpan.Zero;
        Note(end - now);
        return _least < _formerLeast ? _least : _formerLeast;
    }

    private void Note(TimeSpan left)
    {
        var real = left > TimeSpan.Zero ? left : TimeSpan.Zero;
        if (real < _least)
            _least = real;
    }

    private void Turn(TimeSpan now)
    {
        if (now - _spanBegan < Span)
            return;
        _formerLeast = now - _spanBegan < Span * 2 ? _least : TimeSpan.MaxValue;
        _least = TimeSpan.MaxValue;
        _spanBegan = now;
    }
}
