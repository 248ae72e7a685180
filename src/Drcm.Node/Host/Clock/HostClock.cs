namespace Drcm.Node.Host.Clock;

/// <summary>The wall clock with the time zone that the host has now. .NET reads the zone once and keeps it, but cron
/// has another one after its restart.</summary>
internal sealed class HostClock : TimeProvider
{
    /// <summary>Earlier than any event. A clock that shows an earlier time was not set.</summary>
    public static readonly DateTimeOffset Earliest = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public override TimeZoneInfo LocalTimeZone
    {
        get
        {
            PosixTimeZone.Use();
            return TimeZoneInfo.Local;
        }
    }
}
