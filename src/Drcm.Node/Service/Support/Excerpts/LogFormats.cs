using System.Text.RegularExpressions;

namespace Drcm.Node.Service.Support.Excerpts;

/// <summary>A line of a log without its time, and the indented lines that follow it.</summary>
internal sealed record TimedEntry(DateTimeOffset At, string Text, string[] More);

/// <summary>The formats of the logs that <c>drcm logs</c> reads. Lines and entries are ordered from the newest to the
/// oldest.</summary>
internal static partial class LogFormats
{
    /// <summary>The offset of each time zone is a multiple of this.</summary>
    private static readonly TimeSpan ZoneStep = TimeSpan.FromMinutes(15);

    /// <summary>The log of a kind of resource. Each text begins with the resource.</summary>
    public static IEnumerable<TimedEntry> OfScripts(IEnumerable<string> lines) =>
        Entries(lines, word => word.EndsWith('Z') ? Time(word) : null);

    /// <summary>The output of <c>journalctl --output=short-unix</c>.</summary>
    public static IEnumerable<TimedEntry> OfJournal(IEnumerable<string> lines) =>
        Entries(lines, word =>
            UnixTime().IsMatch(word)
                ? DateTimeOffset.UnixEpoch.AddTicks(
                    (long)(decimal.Parse(word, CultureInfo.InvariantCulture) * TimeSpan.TicksPerSecond)
                )
                : null
        );

    /// <summary>The log of PostgreSQL. Its abbreviations of time zones are ambiguous, so the offset follows from the
    /// newest line. A line with another zone keeps its own time in its text.</summary>
    /// <param name="writtenAt">When the newest line was written.</param>
    /// <exception cref="IOException">There are lines, but none has a time.</exception>
    public static IEnumerable<TimedEntry> OfServer(IEnumerable<string> lines, DateTimeOffset writtenAt)
    {
        var (newestZone, offset, hasLines) = ("", TimeSpan.Zero, false);
        foreach (var line in lines.Where(l => !l.StartsWith('\t')))
        {
            hasLines = true;
            var stamp = ServerTime().Match(line);
            if (Time(stamp.Groups["time"].Value) is not { } local)
                continue;
            var zone = stamp.Groups["zone"].Value;
            if (newestZone.Length == 0)
                (newestZone, offset) = (zone, ZoneStep * Math.Round((local - writtenAt) / ZoneStep));
            var text = zone == newestZone ? line.Remove(stamp.Index, stamp.Length) : line;
            yield return new(zone is "UTC" or "GMT" ? local : local - offset, text, []);
        }
        if (hasLines && newestZone.Length == 0)
            throw new IOException("the lines of the server's log have no time; add %m to log_line_prefix");
    }

    /// <summary>An entry of a script without its fencing token, and without rsync's statistics. The log file has
    /// both.</summary>
    /// <returns>Null: a monitor or a push has succeeded, and printed nothing else.</returns>
    public static TimedEntry? ForPeople(TimedEntry entry)
    {
        var isPush = entry.Text.Split(' ', 3) is [_, "push", _];
        string[] more = [.. entry.More.Where(line => !isPush || !RsyncStatistic().IsMatch(line))];
        return more.All(string.IsNullOrWhiteSpace) && GoodRoutine().IsMatch(entry.Text)
            ? null
            : new(entry.At, Token().Replace(entry.Text, "${head}:"), more);
    }

    private static IEnumerable<TimedEntry> Entries(IEnumerable<string> lines, Func<string, DateTimeOffset?> timeOf)
    {
        var more = new Stack<string>();
        foreach (var line in lines)
        {
            if (line.StartsWith(' '))
            {
                more.Push(line);
                continue;
            }
            if (line.Split(' ', 2) is [var word, var text] && timeOf(word) is { } at)
                yield return new(at, text, more.ToArray());
            more.Clear();
        }
    }

    private static DateTimeOffset? Time(string text) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at)
            ? at
            : null;

    [GeneratedRegex(@"^[0-9]{10}\.[0-9]{6}$", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex UnixTime();

    [GeneratedRegex(
        @"(?<time>2\d{3}-\d\d-\d\d \d\d:\d\d:\d\d(\.\d{3})?) (?<zone>[\w+-]+) ?",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex ServerTime();

    [GeneratedRegex(
        @"^\S+ (watch|push) token .*\bexit 0 ",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex GoodRoutine();

    [GeneratedRegex(@"^(?<head>\S+ \S+) token \S+:", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Token();

    [GeneratedRegex(
        @"^ +((Number of|Total|Literal|Matched|File list) [a-z ]+:|sent|total size is) [0-9]",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex RsyncStatistic();
}
