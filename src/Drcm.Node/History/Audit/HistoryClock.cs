using Drcm.Node.Host.Clock;

namespace Drcm.Node.History.Audit;

/// <summary>The clock by which the history ages. A wall clock may jump by years, or start in 1970. This clock follows
/// it forwards, at no more than twice the speed of the monotonic clock: if a wrong time lasts an hour, it costs two
/// hours of the oldest history. After a long time without the daemon, the history is longer than configured until this
/// clock has caught up.</summary>
internal static class HistoryClock
{
    /// <summary>Key in <c>meta</c> of the newest value, in milliseconds since 1970.</summary>
    public const string Key = "aged_to_ms";

    public const int SpeedMax = 2;

    /// <param name="wall">Current time by the wall clock.</param>
    /// <param name="elapsed">Time since the last call in this process, by the monotonic clock; zero for the first
    /// call.</param>
    public static DateTimeOffset Advance(AuditDatabase database, DateTimeOffset wall, TimeSpan elapsed)
    {
        var stored = database.Number(Key);
        // An empty history has no event that could confirm the wall clock.
        if (
            (stored > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(stored) : AuditRetention.NewestEvent(database))
            is not { } known
        )
            return wall;
        var next = Next(known, wall, elapsed);
        if (next.ToUnixTimeMilliseconds() != stored)
            database.Set(Key, next.ToUnixTimeMilliseconds());
        return next;
    }

    internal static DateTimeOffset Next(DateTimeOffset known, DateTimeOffset wall, TimeSpan elapsed)
    {
        if (wall < HostClock.Earliest)
            return known;
        if (known < HostClock.Earliest)
            return wall;
        var most = known + (SpeedMax * elapsed);
        return wall < most ? wall : most;
    }
}
