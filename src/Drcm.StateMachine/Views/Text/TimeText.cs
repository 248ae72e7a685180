namespace Drcm.StateMachine.Views.Text;

/// <summary>Formats times for people.</summary>
public static class TimeText
{
    /// <summary>Examples of times, for help texts. <see cref="TimeReader"/> accepts more forms.</summary>
    public const string Help = "30m, 24h, 7d, 22:10, yesterday, or 2026-11-22 10:00";

    /// <summary>Local time for a table. The date is left out if it is today.</summary>
    public static string Short(DateTimeOffset? at, DateTimeOffset now)
    {
        if (at is not { } when)
            return "";
        var local = when.ToLocalTime();
        return local.Date == now.ToLocalTime().Date
            ? local.ToString("HH:mm:ss", CultureInfo.InvariantCulture)
            : local.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);
    }

    /// <summary>Local time with milliseconds, for event lines.</summary>
    public static string Exact(DateTimeOffset at) =>
        at.ToLocalTime().ToString("yyyy-MM-dd HH:mm:ss.fff", CultureInfo.InvariantCulture);
}
