using Drcm.Cli.Shell.Programs;

namespace Drcm.Cli.Watching;

/// <summary><c>drcm log</c>, <c>drcm audit</c> and <c>drcm cron-exec</c> replace themselves with <c>drcmd</c> and the
/// same arguments, because only that program can read the files of the log's engine and SQLite.</summary>
internal static class LogCommand
{
    public const string Name = "log";

    public const string AuditName = "audit";

    public const string CronExecName = "cron-exec";

    /// <summary>Listed here for help, completions and the manual; <c>drcmd</c> parses the arguments that
    /// follow.</summary>
    public static Command Create() =>
        new(Name, "verify or inspect the log on this node's disk, offline")
        {
            With(new Command("verify", "check it byte by byte"), ToolOption.LogVerify),
            With(new Command("inspect", "print its content"), ToolOption.LogInspect),
        };

    public static Command CreateAudit() =>
        With(
            new Command(AuditName, "the history of the cluster: availability, incidents, timeline, owners")
            {
                With(
                    new Command("verify", "check the history against the log and the live state"),
                    ToolOption.AuditPlace
                ),
                With(new Command("rebuild", "rebuild the history from the log"), ToolOption.AuditPlace),
            },
            ToolOption.Audit
        );

    /// <summary>Installed crontab lines call <c>drcmd</c> directly.</summary>
    public static Command CreateCronExec() =>
        new(CronExecName, "run a crontab job only while this node owns the crontab") { Hidden = true };

    /// <summary>Leaves the rest to <c>drcmd</c>.</summary>
    /// <param name="title">Name that process lists show; null: the path of the program.</param>
    public static int Become(Terminal terminal, string[] words, string? title = null)
    {
        string program;
        try
        {
            program = DaemonProgram.Find();
        }
        catch (FileNotFoundException e)
        {
            terminal.Error.WriteLine($"drcm: {e.Message}");
            return ExitCodes.Failed;
        }
        // Reports use no function of the terminal, and must leave its keypad as it is. Jobs get their own variables.
        return terminal.HandOver(program, [title ?? program, .. words], keepsKeypad: words is [Name or AuditName, ..]);
    }

    private static Command With(Command command, ImmutableArray<ToolOption> options)
    {
        foreach (var (name, value, meaning) in options)
        {
            Option option = value.Length > 0 ? new Option<string>(name) { HelpName = value } : new Option<bool>(name);
            option.Description = meaning;
            command.Add(option);
        }
        return command;
    }
}
