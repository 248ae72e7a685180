using Drcm.StateMachine.Leases.KeepAlive.Meters;

namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>Counts the keep-alives to one node and their answers since the start. Has plain fields, because they are
/// written at every answer.</summary>
internal sealed class LinkCounters
{
    /// <summary>The reported maximum covers the current and the previous span of this length, so a reader that asks
    /// once in each span misses nothing.</summary>
    private static readonly TimeSpan Span = TimeSpan.FromSeconds(30);

    /// <summary>The minimum counts only after this many seconds with an answer, so that a busy moment cannot raise it.
    /// </summary>
    private const int SecondsLeast = 10;

    private static readonly (TimeSpan Least, int Seconds) Unmeasured = (TimeSpan.MaxValue, 0);

    private (TimeSpan Least, int Seconds) _measured = Unmeasured;
    private (TimeSpan Least, int Seconds) _formerMeasured = Unmeasured;
    private long _answeredSecond = -1;
    private long _answered;
    private TimeSpan _newest;
    private TimeSpan _sum;
    private TimeSpan _greatest;
    private TimeSpan _formerGreatest;
    private TimeSpan _spanBegan;

    public long Sent { get; set; }

    public LossMeter Loss { get; } = new();

    /// <summary>Counts the first answer to a keep-alive, of any kind.</summary>
    public void Answer(TimeSpan now, TimeSpan roundTrip)
    {
        Turn(now);
        _answered++;
        _newest = roundTrip;
        _sum += roundTrip;
        var second = now.Ticks / TimeSpan.TicksPerSecond;
        if (second != _answeredSecond)
            _measured.Seconds++;
        _answeredSecond = second;
        if (roundTrip < _measured.Least)
            _measured.Least = roundTrip;
        if (roundTrip > _greatest)
            _greatest = roundTrip;
    }

    public LinkFigures At(TimeSpan now, NodeId to)
    {
        Turn(now);
        return new LinkFigures(
            to,
            Sent,
            _answered,
            _newest,
            _sum,
            _greatest > _formerGreatest ? _greatest : _formerGreatest
        )
        {
            Least =
                _measured.Seconds + _formerMeasured.Seconds < SecondsLeast
                    ? null
                    : TimeOrder.Earliest(_measured.Least, _formerMeasured.Least),
        };
    }

    private void Turn(TimeSpan now)
    {
        if (now - _spanBegan < Span)
            return;
        _formerGreatest = now - _spanBegan < Span * 2 ? _greatest : TimeSpan.Zero;
        _greatest = TimeSpan.Zero;
        _formerMeasured = now - _spanBegan < Span * 2 ? _measured : Unmeasured;
        _measured = Unmeasured;
        _spanBegan = now;
    }
}

/// <summary>Losses and round trips of keep-alives to another node.</summary>
/// <param name="Sent">Keep-alives since the start.</param>
/// <param name="Answered">Keep-alives that were answered. The others were lost, or their answers are still on the
/// way.</param>
/// <param name="Newest">Round trip of the newest answer.</param>
/// <param name="Sum">Round trips of all <paramref name="Answered"/>.</param>
/// <param name="Greatest">Greatest round trip of the last 30 to 60 s.</param>
public sealed record LinkFigures(NodeId To, long Sent, long Answered, TimeSpan Newest, TimeSpan Sum, TimeSpan Greatest)
{
    /// <summary>Shortest round trip of the last 30 to 60 s, which is the network's share; null: too few answers.
    /// </summary>
    public TimeSpan? Least { get; init; }
}
