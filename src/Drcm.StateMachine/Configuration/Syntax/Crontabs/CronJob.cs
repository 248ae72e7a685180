namespace Drcm.StateMachine.Configuration.Syntax.Crontabs;

/// <summary>A line of a crontab that contains a command.</summary>
public sealed record CronJob
{
    /// <summary>Line number, from 1.</summary>
    public required int Line { get; init; }

    public required CronSchedule Schedule { get; init; }

    /// <summary>The user who runs the command; empty in the crontab of a user.</summary>
    public required string User { get; init; }

    /// <summary>The text before the command, unchanged.</summary>
    public required string Head { get; init; }

    /// <summary>The command, unchanged, up to the first <c>%</c> that is not escaped.</summary>
    public required string Command { get; init; }

    /// <summary>The text from that <c>%</c> on, unchanged. It is the input of the command; empty if there is
    /// none.</summary>
    public required string Input { get; init; }

    /// <summary>The environment lines above this line, in order. If a name occurs more than once, its last value
    /// counts.</summary>
    public required ImmutableArray<KeyValuePair<string, string>> Environment { get; init; }

    /// <summary>The shell that runs the command.</summary>
    public string Shell => Value("SHELL") ?? "/bin/sh";

    /// <summary>The last value that the crontab sets for a variable; null if there is none.</summary>
    public string? Value(string name) => Environment.LastOrDefault(v => v.Key == name).Value;
}

/// <param name="Line">Line number, from 1; 0 for the file as a whole.</param>
public sealed record CrontabFault(int Line, string What, string Remedy)
{
    public string Render(string file) => $"{PlaceIn(file)}: {What}; {Remedy}";

    public string PlaceIn(string file) => Line == 0 ? file : $"{file}:{Line}";
}

/// <summary>Splits the command of a line as cron does when it runs it: <c>\%</c> is a percent sign, and the text after
/// the first plain percent sign is the input of the command.</summary>
public static class CronCommand
{
    /// <summary>The command for the shell.</summary>
    public static string Text(CronJob job)
    {
        var text = new StringBuilder(job.Command.Length);
        var isEscaped = false;
        foreach (var c in job.Command)
        {
            if (isEscaped && c == '%')
                text.Length--;
            text.Append(c);
            isEscaped = !isEscaped && c == '\\';
        }
        return text.ToString();
    }

    /// <summary>The input of the command on stdin. Further percent signs become line ends, and the last line gets one
    /// as well. Empty if there is no input.</summary>
    public static string Input(CronJob job)
    {
        var input = new StringBuilder(job.Input.Length + 1);
        var (isEscaped, isOpen) = (false, false);
        for (var i = 1; i < job.Input.Length; i++)
        {
            var c = job.Input[i];
            if (isEscaped && c != '%')
                input.Append('\\');
            if (!isEscaped && c == '%')
                c = '\n';
            isEscaped = c == '\\';
            if (isEscaped)
                continue;
            input.Append(c);
            isOpen = c != '\n';
        }
        if (isEscaped)
            input.Append('\\');
        return isOpen ? input.Append('\n').ToString() : input.ToString();
    }
}
