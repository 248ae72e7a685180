namespace Drcm.StateMachine.Configuration.Syntax.Crontabs;

/// <summary>A crontab as cron reads it. Texts have one character for each byte of the file (Latin-1), so that nothing
/// is lost.</summary>
/// <param name="Jobs">In the order of the file.</param>
/// <param name="Faults">Lines that cron would refuse. Some crons then refuse the whole file.</param>
public sealed record Crontab(ImmutableArray<CronJob> Jobs, ImmutableArray<CrontabFault> Faults)
{
    private const int FieldCount = 5;

    /// <summary>Highest number of lines. Nobody writes as many by hand, so a longer file is a mistake.</summary>
    public const int LinesMax = 10_000;

    /// <summary>U+00A0 in UTF-8, one character for each byte.</summary>
    private const string NoBreakSpace = "\u00C2\u00A0";

    /// <summary>cronie's option before a command.</summary>
    private const string MailOption = "-n";

    /// <param name="rules">Rules of the host's cron; null for an unknown cron.</param>
    public static Crontab Read(string text, CrontabForm form, CronRules? rules = null)
    {
        var lines = text.Split('\n');
        if (lines.Length > LinesMax + 1)
            return new Crontab(
                [],
                [new CrontabFault(LinesMax + 1, $"the file has more than {LinesMax} lines", "split it")]
            );
        var reading = new Reading(form, rules ?? CronRules.Any);
        for (var i = 0; i < lines.Length - 1; i++)
            reading.Line(i + 1, lines[i]);
        if (lines[^1].Length > 0)
            reading.Faults.Add(
                new CrontabFault(
                    lines.Length,
                    "the last line does not end",
                    "end it with a newline: cron leaves out the whole file without it"
                )
            );
        return new Crontab(reading.Jobs.ToImmutable(), reading.Faults.ToImmutable());
    }

    private sealed class Reading(CrontabForm form, CronRules rules)
    {
        private ImmutableArray<KeyValuePair<string, string>> _environment = [];

        public ImmutableArray<CronJob>.Builder Jobs { get; } = ImmutableArray.CreateBuilder<CronJob>();

        public ImmutableArray<CrontabFault>.Builder Faults { get; } = ImmutableArray.CreateBuilder<CrontabFault>();

        public void Line(int number, string line)
        {
            var rest = line.TrimStart(' ', '\t');
            if (rest.Length == 0 || rest[0] == '#')
                return;
            if (EnvironmentLine.TryParse(rest, rules, out var variable, out var fault))
            {
                if (fault is (var what, var remedy))
                    Faults.Add(new CrontabFault(number, what, remedy));
                if (variable.Key is not null)
                    _environment = _environment.Add(variable);
                return;
            }
            var words = new LineWords(line);
            if (Schedule(number, words) is not { } schedule)
                return;
            var user = form == CrontabForm.System ? words.Next() : "";
            var start = words.RestStart();
            if (start == line.Length)
            {
                var missing = form == CrontabForm.System && user.Length == 0 ? "user and command" : "command";
                Faults.Add(new CrontabFault(number, $"the line has no {missing}", Remedy()));
                return;
            }
            // Such a word sets a variable, perhaps to a password, so no message may quote it.
            if (form == CrontabForm.System && user.Contains('=', StringComparison.Ordinal))
            {
                Faults.Add(new CrontabFault(number, "the line has no user", Remedy()));
                return;
            }
            if (form == CrontabForm.System && !rules.HasUser(user))
            {
                Faults.Add(
                    user.All(c => char.IsAsciiDigit(c) || "*,-/".Contains(c, StringComparison.Ordinal))
                        ? new CrontabFault(number, "the line has six times, and cron knows no seconds", Remedy())
                        : new CrontabFault(
                            number,
                            $"there is no user {user} on this host; the word after the times names one",
                            Remedy()
                        )
                );
                return;
            }
            if (words.Peek() == MailOption)
            {
                words.Next();
                start = words.RestStart();
                if (!rules.TakesMailOption || start == line.Length)
                {
                    Faults.Add(
                        new CrontabFault(
                            number,
                            rules.TakesMailOption
                                ? "the line has no command"
                                : $"{rules.Name} knows no {MailOption}, and takes it as the command",
                            $"remove {MailOption}"
                        )
                    );
                    return;
                }
            }
            var input = PercentSign(line, start);
            Jobs.Add(
                new CronJob
                {
                    Line = number,
                    Schedule = schedule,
                    User = user,
                    Head = line[..start],
                    Command = line[start..input],
                    Input = line[input..],
                    Environment = _environment,
                }
            );
        }

        private CronSchedule? Schedule(int number, LineWords words)
        {
            var first = words.Next();
            if (rules.TakesDash)
                first = first.TrimStart('-');
            if (first.StartsWith('@'))
            {
                var named = CronSchedule.OfWord(first);
                if (named is null)
                    Faults.Add(
                        new CrontabFault(
                            number,
                            $"{first} is not a time that cron knows",
                            "write @reboot, @hourly, @daily, @weekly, @monthly, @yearly or five fields"
                        )
                    );
                return named;
            }
            string[] fields = [first, .. Enumerable.Range(1, FieldCount - 1).Select(_ => words.Next())];
            var schedule = CronSchedule.OfFields(fields, out var bad, rules.WeekMayEndOnSunday);
            if (schedule is null)
                Faults.Add(
                    fields.Any(f => f.Contains(NoBreakSpace, StringComparison.Ordinal))
                        ? new CrontabFault(
                            number,
                            "a no-break space stands between its times",
                            "type an ordinary blank"
                        )
                        : new CrontabFault(number, $"its {bad} cannot be read", Remedy())
                );
            return schedule;
        }

        private string Remedy() =>
            form == CrontabForm.System
                ? "write minute, hour, day of month, month, day of week, user and command"
                : "write minute, hour, day of month, month, day of week and command";
    }

    /// <summary>Position of the first percent sign that is not escaped with a backslash. The command ends there, or at
    /// the end of the line.</summary>
    private static int PercentSign(string line, int start)
    {
        for (var i = start; i < line.Length; i++)
        {
            if (line[i] == '\\')
                i++;
            else if (line[i] == '%')
                return i;
        }
        return line.Length;
    }

    private sealed class LineWords(string line)
    {
        private int _at;

        /// <summary>The next word; empty at the end of the line.</summary>
        public string Next()
        {
            var start = RestStart();
            while (_at < line.Length && line[_at] is not (' ' or '\t'))
                _at++;
            return line[start.._at];
        }

        public string Peek()
        {
            var start = _at;
            var word = Next();
            _at = start;
            return word;
        }

        public int RestStart()
        {
            while (_at < line.Length && line[_at] is ' ' or '\t')
                _at++;
            return _at;
        }
    }
}
