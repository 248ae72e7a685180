using System.Buffers;

namespace Drcm.StateMachine.Views.Text;

/// <summary>The purpose of a time. It determines the day for <c>22:10</c>, and which times are refused.</summary>
public enum TimeRange
{
    /// <summary>Something that has happened.</summary>
    Past,

    /// <summary>The end of a period, which may also be in the future.</summary>
    Any,

    /// <summary>Something in the future: <c>2h</c> means in two hours.</summary>
    ToCome,
}

/// <summary>Why a text cannot be used as a time here.</summary>
/// <param name="What">Continues a sentence that names the text: <c>is not a time</c>.</param>
public sealed record TimeFault(string What, string Remedy);

/// <summary>Reads times as people and programs write them: <c>30m</c>, <c>2 hours ago</c>, <c>yesterday 22:10</c>,
/// <c>2026-11-22 10:00</c>, or the output of <c>date</c> and logs. Times without a zone are local.</summary>
public sealed class TimeReader
{
    /// <summary>Longest accepted duration. No cluster is as old.</summary>
    private static readonly TimeSpan SpanMax = TimeSpan.FromDays(36_500);

    /// <summary>Tolerated difference between the clocks of two hosts.</summary>
    private static readonly TimeSpan ClocksApart = TimeSpan.FromMinutes(1);

    private static readonly SearchValues<char> NumberCharacters = SearchValues.Create("0123456789.");

    private static readonly SearchValues<char> ClockCharacters = SearchValues.Create("0123456789:.");

    private static readonly (string[] Words, TimeSpan Span)[] Units =
    [
        (["s", "sec", "second"], TimeSpan.FromSeconds(1)),
        (["m", "min", "minute"], TimeSpan.FromMinutes(1)),
        (["h", "hr", "hour"], TimeSpan.FromHours(1)),
        (["d", "day"], TimeSpan.FromDays(1)),
        (["w", "week"], TimeSpan.FromDays(7)),
    ];

    private static readonly TimeFault NoTime = new("is not a time", $"write {TimeText.Help}");

    private static readonly TimeFault NoTimeToCome = new(NoTime.What, "write 18:00, 2h, or 2026-12-24 08:00");

    private readonly DateTime _now;
    private readonly TimeRange _range;
    private DateTime? _date;
    private (int Month, int? Day, int? Year) _named;
    private TimeSpan? _clock;
    private TimeSpan? _offset;
    private TimeFault? _fault;

    private TimeReader(DateTimeOffset now, TimeRange range)
    {
        _now = now.LocalDateTime;
        _range = range;
    }

    /// <returns>Null if the text is a time, which is then in <paramref name="at"/>.</returns>
    public static TimeFault? Read(string text, DateTimeOffset now, TimeRange range, out DateTimeOffset at)
    {
        at = default;
        var words = text.ToLowerInvariant().Split([' ', '\t', ','], StringSplitOptions.RemoveEmptyEntries);
        var fault =
            SpanOf(words, out var isAgo) is { } span
                ? Shift(now, range == TimeRange.ToCome && !isAgo ? span : -span, out at)
            : words is ["now"] ? Shift(now, TimeSpan.Zero, out at)
            : new TimeReader(now, range).Read(words, out at);
        if (fault is not null)
            return fault == NoTime && range == TimeRange.ToCome ? NoTimeToCome : fault;
        if (range == TimeRange.Past && at > now + ClocksApart)
            return new TimeFault("is still to come", "name a time that has passed");
        return range == TimeRange.ToCome && at <= now ? new TimeFault("has passed", "name a time to come") : null;
    }

    /// <summary>Reads a duration such as <c>2h30m</c>; null if the text is something else, or too long.</summary>
    public static TimeSpan? ReadSpan(string text) =>
        SpanOf(text.ToLowerInvariant().Split(' ', StringSplitOptions.RemoveEmptyEntries), out var isAgo) is { } span
        && !isAgo
        && span > TimeSpan.Zero
        && span <= SpanMax
            ? span
            : null;

    private static TimeFault? Shift(DateTimeOffset now, TimeSpan by, out DateTimeOffset at)
    {
        at = by.Duration() <= SpanMax ? now + by : default;
        return at == default ? NoTime : null;
    }

    /// <summary>Reads a duration such as <c>1h30m</c> or <c>2 days ago</c>; null if the text is something
    /// else.</summary>
    private static TimeSpan? SpanOf(string[] words, out bool isAgo)
    {
        isAgo = words is [.., "ago"];
        var text = string.Concat(isAgo ? words[..^1] : words);
        var sum = TimeSpan.Zero;
        for (var at = 0; at < text.Length; )
        {
            var digits = text.AsSpan(at).IndexOfAnyExcept(NumberCharacters);
            if (
                digits <= 0
                || !double.TryParse(
                    text.AsSpan(at, digits),
                    NumberStyles.AllowDecimalPoint,
                    CultureInfo.InvariantCulture,
                    out var count
                )
            )
                return null;
            at += digits;
            var letters = text.AsSpan(at).IndexOfAnyExceptInRange('a', 'z');
            var unit = text.Substring(at, letters < 0 ? text.Length - at : letters);
            if (
                Units
                    .FirstOrDefault(u =>
                        u.Words.Contains(unit) || (unit.Length > 2 && u.Words.Contains(unit.TrimEnd('s')))
                    )
                    .Span
                    is var span
                && span == default
            )
                return null;
            if (count * span.TotalDays > SpanMax.TotalDays)
                return TimeSpan.MaxValue;
            sum += span * count;
            at += unit.Length;
        }
        return text.Length == 0 ? null : sum;
    }

    private TimeFault? Read(string[] words, out DateTimeOffset at)
    {
        at = default;
        if (words.Length == 0)
            return NoTime;
        foreach (var word in words)
        {
            if (!Take(word))
                return _fault ?? NoTime;
        }
        if (_named.Month > 0 && !TakeNamed())
            return _fault ?? NoTime;
        if (_date is null && _clock is null)
            return NoTime;
        var local = (_date ?? _now.Date) + (_clock ?? TimeSpan.Zero);
        if (_date is null && _range == TimeRange.ToCome && local <= _now)
            local = local.AddDays(1);
        else if (_date is null && _range != TimeRange.ToCome && local > _now)
            local = local.AddDays(-1);
        at = new DateTimeOffset(local, _offset ?? TimeZoneInfo.Local.GetUtcOffset(local));
        return null;
    }

    private bool Take(string word)
    {
        // 2026-11-22t10:00 and 20261122t1000
        if (
            word.IndexOf('t', StringComparison.Ordinal) is > 0 and var t
            && char.IsAsciiDigit(word[t - 1])
            && t + 1 < word.Length
            && char.IsAsciiDigit(word[t + 1])
        )
            return Take(word[..t]) && TakeClock(word[(t + 1)..]);
        return word switch
        {
            "at" => true,
            "today" => TakeDate(_now.Date),
            "yesterday" => TakeDate(_now.Date.AddDays(-1)),
            "tomorrow" => TakeDate(_now.Date.AddDays(1)),
            "utc" or "gmt" or "z" => TakeOffset(TimeSpan.Zero),
            "am" or "pm" => TakeHalf(word),
            _ when word.Contains(':', StringComparison.Ordinal) => word[0] is '+' or '-'
                ? TakeOffset(word)
                : TakeClock(word),
            _ when word[0] is '+' or '-' => TakeOffset(word),
            _ when word[0] == '@' => TakeSeconds(word[1..]),
            _ when word.IndexOfAny(['-', '/', '.']) is > 0 and var place && place < word.Length - 1 => TakeNumbers(
                word
            ),
            _ => TakeWord(word),
        };
    }

    private bool TakeDate(DateTime date)
    {
        if (_date is not null)
            return false;
        _date = date;
        return true;
    }

    private bool TakeOffset(TimeSpan offset)
    {
        if (_offset is not null || offset.Duration() > TimeSpan.FromHours(14))
            return false;
        _offset = offset;
        return true;
    }

    /// <summary><c>+01:00</c>, <c>+0100</c>, <c>-5</c>.</summary>
    private bool TakeOffset(string word) =>
        TimeSpan.TryParseExact(
            word[1..],
            [@"h\:mm", @"hh\:mm", "hhmm", "%h", "hh"],
            CultureInfo.InvariantCulture,
            out var offset
        ) && TakeOffset(word[0] == '-' ? -offset : offset);

    private bool TakeSeconds(string word)
    {
        if (
            !long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            || seconds > DateTimeOffset.MaxValue.ToUnixTimeSeconds()
        )
            return false;
        var at = DateTimeOffset.FromUnixTimeSeconds(seconds);
        return TakeOffset(TimeSpan.Zero) && TakeDate(at.Date) && TakeClock(at.TimeOfDay);
    }

    private bool TakeClock(TimeSpan clock)
    {
        if (_clock is not null)
            return false;
        _clock = clock;
        return true;
    }

    /// <summary><c>22:10</c>, <c>22:10:05.123</c>, <c>10:10pm</c>, <c>22:10z</c>, <c>22:10+01:00</c>.</summary>
    private bool TakeClock(string word)
    {
        var end = word.AsSpan().IndexOfAnyExcept(ClockCharacters);
        if (end > 0)
            return TakeClock(word[..end]) && Take(word[end..]);
        return TimeSpan.TryParseExact(
                word,
                [@"h\:mm", @"hh\:mm", @"hh\:mm\:ss", @"h\:mm\:ss", @"hh\:mm\:ss\.FFFFFFF", "hhmm", "hhmmss"],
                CultureInfo.InvariantCulture,
                out var clock
            ) && TakeClock(clock);
    }

    private bool TakeHalf(string word)
    {
        if (_clock is not { Hours: >= 1 and <= 12 } clock)
            return false;
        _clock =
            clock - TimeSpan.FromHours(clock.Hours) + TimeSpan.FromHours((clock.Hours % 12) + (word == "pm" ? 12 : 0));
        return true;
    }

    /// <summary>Reads a date in numbers. <c>05/06/2026</c> is refused, because it means different days in Europe and
    /// America.</summary>
    private bool TakeNumbers(string word)
    {
        var separator = word.First(c => !char.IsAsciiDigit(c));
        var parts = word.Split(separator);
        if (parts.Length != 3 || !parts.All(p => p.Length is >= 1 and <= 4 && p.All(char.IsAsciiDigit)))
            return false;
        var numbers = parts.Select(p => int.Parse(p, CultureInfo.InvariantCulture)).ToArray();
        if (parts[0].Length == 4)
            return TakeDate(numbers[0], numbers[1], numbers[2]);
        if (parts[2].Length != 4)
            return false;
        var (first, second, year) = (numbers[0], numbers[1], numbers[2]);
        if (separator != '.' && first != second && first is >= 1 and <= 12 && second is >= 1 and <= 12)
        {
            _fault = new TimeFault(
                "may be one of two days",
                $"write {Iso(year, second, first)} or {Iso(year, first, second)}"
            );
            return false;
        }
        return separator != '.' && second > 12 ? TakeDate(year, first, second) : TakeDate(year, second, first);
    }

    private bool TakeDate(int year, int month, int day) =>
        year is >= 1970 and <= 9998
        && month is >= 1 and <= 12
        && day >= 1
        && day <= DateTime.DaysInMonth(year, month)
        && TakeDate(new DateTime(year, month, day, 0, 0, 0, DateTimeKind.Unspecified));

    /// <summary>Reads a weekday, the name of a month, the day or year beside such a name, or <c>20261122</c>.</summary>
    private bool TakeWord(string word)
    {
        if (
            word.Length >= 3
            && CultureInfo.InvariantCulture.DateTimeFormat.DayNames.Any(d =>
                d.StartsWith(word, StringComparison.OrdinalIgnoreCase)
            )
        )
            return true;
        var month =
            word.Length < 3
                ? -1
                : Array.FindIndex(CultureInfo.InvariantCulture.DateTimeFormat.MonthNames, m =>
                    m.StartsWith(word, StringComparison.OrdinalIgnoreCase)
                );
        if (month >= 0 && _named.Month == 0)
        {
            _named.Month = month + 1;
            return true;
        }
        if (!int.TryParse(word.TrimEnd('.'), NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            return false;
        if (word.Length == 8)
            return TakeDate(number / 10_000, number / 100 % 100, number % 100);
        if (word.Length == 4 && _named.Year is null)
            _named.Year = number;
        else if (word.Length <= 3 && _named.Day is null)
            _named.Day = number;
        else
            return false;
        return true;
    }

    /// <summary>A date such as <c>Nov 22</c> in a log has no year. It means the latest such day or, for a time in the
    /// future, the next one.</summary>
    private bool TakeNamed()
    {
        if (_named.Day is not { } day)
            return false;
        if (_named.Year is { } year)
            return TakeDate(year, _named.Month, day);
        var isLater = (_named.Month, day).CompareTo((_now.Month, _now.Day)) > 0;
        return TakeDate(
            _now.Year
                + (
                    _range == TimeRange.ToCome ? (isLater ? 0 : 1)
                    : isLater ? -1
                    : 0
                ),
            _named.Month,
            day
        );
    }

    private static string Iso(int year, int month, int day) =>
        string.Create(CultureInfo.InvariantCulture, $"{year}-{month:00}-{day:00}");
}
