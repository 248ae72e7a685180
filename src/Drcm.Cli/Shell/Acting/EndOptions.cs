using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Shell.Acting;

/// <summary>The options <c>--for</c> and <c>--until</c>: what an operator wants ends by itself.</summary>
internal sealed class EndOptions
{
    private readonly Option<string?> _for = new("--for")
    {
        Description = "end it by itself after this time: 90m, 2h30m, 1d",
        HelpName = "TIME",
    };

    private readonly Option<string?> _until = new("--until")
    {
        Description = "end it by itself then: 18:00 (today or tomorrow), or 2026-12-24 08:00",
        HelpName = "TIME",
    };

    public void AddTo(Command command)
    {
        command.Options.Add(_for);
        command.Options.Add(_until);
    }

    /// <returns>The same request with its end, if there is one.</returns>
    public T Limit<T>(ParseResult parsed, T request)
        where T : ExpiringRequest
    {
        var now = DateTimeOffset.Now;
        if (Until(parsed, now) is not { } until)
            return request;
        DateTimeOffset? begin = parsed.GetValue(_for) is null ? null : now;
        return request with { End = new RequestEnd(until, begin) };
    }

    /// <returns>Null: neither option was given.</returns>
    /// <exception cref="ControlException">Both were, or the time cannot be used.</exception>
    public DateTimeOffset? Until(ParseResult parsed, DateTimeOffset now)
    {
        var (lasts, until) = (parsed.GetValue(_for), parsed.GetValue(_until));
        if (lasts is not null && until is not null)
            throw new ControlException("--for and --until exclude each other", "give one of them", ExitCodes.Usage);
        if (lasts is null)
            return TimeArgument.Of("--until", until, TimeRange.ToCome);
        return now
            + (
                TimeReader.ReadSpan(lasts)
                ?? throw new ControlException(
                    $"--for {lasts} is not a duration",
                    "write 90m, 2h30m or 1d; a time of day belongs to --until",
                    ExitCodes.Usage
                )
            );
    }

    /// <summary>Prints the end in local time. The sentences of the log have it in UTC.</summary>
    public static void PrintLocal(Terminal terminal, DateTimeOffset? until)
    {
        if (until?.ToLocalTime() is { } local && local.Offset != TimeSpan.Zero)
            terminal.Out.WriteLine(
                string.Create(CultureInfo.InvariantCulture, $"In local time, that is {local:yyyy-MM-dd HH:mm:ss}.")
            );
    }
}
