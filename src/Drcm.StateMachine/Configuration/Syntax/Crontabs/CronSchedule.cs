namespace Drcm.StateMachine.Configuration.Syntax.Crontabs;

/// <summary>When a line is due, by the rules of crons that descend from Vixie's.</summary>
public sealed record CronSchedule
{
    private CronField Minutes { get; init; }

    private CronField Hours { get; init; }

    private CronField Days { get; init; }

    private CronField Months { get; init; }

    private CronField Weekdays { get; init; }

    /// <summary>False for <c>@reboot</c> and for random times (<c>0~59</c>), because nobody can determine later when
    /// such lines were due.</summary>
    public bool IsPredictable { get; private init; } = true;

    /// <summary>True for a line that is bound to a time of day, not to an interval. If a clock change skips or repeats
    /// that time, cron runs the line once.</summary>
    public bool IsFixed => !Minutes.IsStar && !Hours.IsStar;

    private static CronSchedule Unpredictable { get; } = new() { IsPredictable = false };

    /// <param name="word">The word with its <c>@</c>.</param>
    public static CronSchedule? OfWord(string word) =>
        word switch
        {
            "@reboot" => Unpredictable,
            "@yearly" or "@annually" => OfFields(["0", "0", "1", "1", "*"], out _),
            "@monthly" => OfFields(["0", "0", "1", "*", "*"], out _),
            "@weekly" => OfFields(["0", "0", "*", "*", "0"], out _),
            "@daily" or "@midnight" => OfFields(["0", "0", "*", "*", "*"], out _),
            "@hourly" => OfFields(["0", "*", "*", "*", "*"], out _),
            _ => null,
        };

    /// <param name="fields">Minute, hour, day of month, month, day of week.</param>
    /// <param name="bad">The name of the field that cannot be read.</param>
    /// <param name="weekMayEndOnSunday">True if <c>fri-sun</c> is a range.</param>
    public static CronSchedule? OfFields(ReadOnlySpan<string> fields, out string bad, bool weekMayEndOnSunday = false)
    {
        bad = "";
        foreach (var field in fields)
        {
            if (field.Contains('~', StringComparison.Ordinal))
                return Unpredictable;
        }
        ReadOnlySpan<CronField.Bounds> bounds =
        [
            CronField.Minute,
            CronField.Hour,
            CronField.DayOfMonth,
            CronField.Month,
            CronField.DayOfWeek,
        ];
        Span<CronField> read = stackalloc CronField[bounds.Length];
        for (var i = 0; i < bounds.Length; i++)
        {
            if (
                CronField.TryParse(
                    weekMayEndOnSunday && bounds[i] == CronField.DayOfWeek ? SundayLast(fields[i]) : fields[i],
                    bounds[i],
                    out read[i]
                )
            )
                continue;
            bad = bounds[i].Name;
            return null;
        }
        return new CronSchedule
        {
            Minutes = read[0],
            Hours = read[1],
            Days = read[2],
            Months = read[3],
            Weekdays = read[4],
        };
    }

    /// <summary>Writes 7 for a Sunday at the end of a range.</summary>
    private static string SundayLast(string days) =>
        days.Replace("-sun", "-7", StringComparison.OrdinalIgnoreCase).Replace("-0", "-7", StringComparison.Ordinal);

    /// <summary>True if the line is due in this minute of the local clock. If neither day field begins with <c>*</c>,
    /// one matching day field is enough.</summary>
    public bool IsDueAt(DateTime local)
    {
        if (!IsPredictable || !Minutes.Has(local.Minute) || !Hours.Has(local.Hour) || !Months.Has(local.Month))
            return false;
        var weekday = (int)local.DayOfWeek;
        var isWeekday = Weekdays.Has(weekday) || (weekday == 0 && Weekdays.Has(7));
        return Days.IsStar || Weekdays.IsStar ? Days.Has(local.Day) && isWeekday : Days.Has(local.Day) || isWeekday;
    }
}
