namespace Drcm.Node.Host.Clock;

/// <summary>The wall clock with the time zone that the host has now. .NET reads the zone once and keeps it, but cron
/// has another one after its restart.</summary>
internal sealed class HostClock : TimeProvider
{
    public override TimeZoneInfo LocalTimeZone
    {
        get
        {
            PosixTimeZone.Use();
            return TimeZoneInfo.Local;
        }
    }
}
