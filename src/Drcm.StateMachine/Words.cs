namespace Drcm.StateMachine;

/// <summary>Words for people, in reasons and refusals.</summary>
public static class Words
{
    private const int Kilo = 1024;

    private static readonly string[] Units = ["kB", "MB", "GB", "TB"];

    /// <summary>Name of a phase, a status or the like.</summary>
    public static string Of<T>(T member)
        where T : struct, Enum => member.ToString().ToLowerInvariant();

    /// <summary><c>1.5 s</c>, to the millisecond.</summary>
    public static string Seconds(TimeSpan time) => $"{time.Ticks / TimeSpan.TicksPerMillisecond / 1000m:0.###} s";

    /// <summary>Roughly: <c>12 min</c>.</summary>
    public static string Span(TimeSpan span) =>
        span switch
        {
            { TotalSeconds: < 120 } => string.Create(
                CultureInfo.InvariantCulture,
                $"{Math.Max(0, span.TotalSeconds):0} s"
            ),
            { TotalMinutes: < 120 } => string.Create(CultureInfo.InvariantCulture, $"{span.TotalMinutes:0} min"),
            { TotalHours: < 48 } => string.Create(CultureInfo.InvariantCulture, $"{span.TotalHours:0} h"),
            _ => string.Create(CultureInfo.InvariantCulture, $"{span.TotalDays:0} days"),
        };

    /// <summary>Bytes as PostgreSQL writes them: <c>12 MB</c>.</summary>
    public static string Size(long bytes)
    {
        if (bytes < Kilo)
            return $"{bytes} B";
        var (size, unit) = ((double)bytes / Kilo, 0);
        for (; size >= Kilo && unit < Units.Length - 1; unit++)
            size /= Kilo;
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{(size < 10 ? Math.Floor(size * 10) / 10 : Math.Floor(size)):0.#} {Units[unit]}"
        );
    }

    /// <summary>Comma-separated; after a few names, the others are only counted.</summary>
    public static string List<T>(IReadOnlyCollection<T> names, int most = 7) =>
        names.Count <= most
            ? string.Join(", ", names)
            : $"{string.Join(", ", names.Take(most))} and {names.Count - most} more";

    /// <summary>The text, cut to the given number of characters.</summary>
    public static string Clip(string text, int charsMax = Limits.DetailCharsMax) =>
        text.Length <= charsMax ? text : text[..(charsMax - 1)] + "…";
}
