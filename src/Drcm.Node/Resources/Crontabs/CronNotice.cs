namespace Drcm.Node.Resources.Crontabs;

/// <summary>Cron checks once a minute whether the time of a file or of its directory has changed, in whole seconds. It
/// would miss a second change within the second of its check. Both therefore get a time that cron cannot have seen
/// yet.</summary>
internal static class CronNotice
{
    /// <param name="path">Path of the file that was installed or removed.</param>
    public static void Give(string path)
    {
        var directory = Path.GetDirectoryName(path)!;
        var next = Later(Directory.GetLastWriteTimeUtc(directory));
        if (File.Exists(path))
            File.SetLastWriteTimeUtc(path, next);
        Directory.SetLastWriteTimeUtc(directory, next);
    }

    /// <summary>The next whole second after the current time, and after a time that was set in this way
    /// before.</summary>
    private static DateTime Later(DateTime former)
    {
        var now = TimeProvider.System.GetUtcNow().UtcDateTime;
        var next = now.AddTicks(TimeSpan.TicksPerSecond - (now.Ticks % TimeSpan.TicksPerSecond));
        return former >= next && former - next < TimeSpan.FromMinutes(1) ? former.AddSeconds(1) : next;
    }
}
