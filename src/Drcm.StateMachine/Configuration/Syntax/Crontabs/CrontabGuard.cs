namespace Drcm.StateMachine.Configuration.Syntax.Crontabs;

/// <summary>Puts <c>drcmd cron-exec</c> before every command of a crontab (O21). For cron, nothing else changes: times,
/// users, environment, <c>%</c> and the input of the commands stay the same.</summary>
public static class CrontabGuard
{
    /// <summary>Shells that read a word in single quotes as POSIX requires. The job's own shell is the first to read
    /// the line.</summary>
    private static readonly ImmutableSortedSet<string> PosixShells = ImmutableSortedSet.Create(
        StringComparer.Ordinal,
        "sh",
        "bash",
        "rbash",
        "dash",
        "ash",
        "ksh",
        "ksh93",
        "mksh",
        "lksh",
        "pdksh",
        "zsh",
        "yash",
        "busybox"
    );

    /// <param name="guard">Program and arguments that check the lease and then run the single argument after <c>--</c>
    /// with the job's shell.</param>
    /// <param name="rules">Rules of the host's cron; null for Debian's cron.</param>
    /// <returns>The text to install; empty if there are faults that forbid it.</returns>
    public static (string Text, ImmutableArray<CrontabFault> Faults) Wrap(
        string text,
        CrontabForm form,
        IEnumerable<string> guard,
        CronRules? rules = null
    )
    {
        rules ??= CronRules.Debian;
        var crontab = Crontab.Read(text, form, rules);
        var before = string.Join(' ', guard.Select(Word)) + " -- ";
        var faults = (rules.SkipsBadLines ? [] : crontab.Faults).ToBuilder();
        var lines = text.Split('\n');
        foreach (var job in crontab.Jobs)
        {
            var command = before + Quoted(job.Command) + job.Input;
            if (Fault(job, command, rules) is { } fault)
                faults.Add(fault);
            lines[job.Line - 1] = job.Head + command;
        }
        return faults.Count > 0 ? ("", faults.ToImmutable()) : (string.Join('\n', lines), []);
    }

    private static CrontabFault? Fault(CronJob job, string command, CronRules rules)
    {
        var shell = job.Shell[(job.Shell.LastIndexOf('/') + 1)..];
        if (!PosixShells.Contains(shell))
        {
            return new CrontabFault(
                job.Line,
                $"its shell, {job.Shell}, does not quote as sh does",
                "leave SHELL at /bin/sh and put the command into a script for that shell, or set cron_guard = 0"
            );
        }
        return command.Length <= rules.LineCharsMax
            ? null
            : new CrontabFault(
                job.Line,
                $"the command has {command.Length} characters with its guard, and cron drops what is beyond "
                    + $"{rules.LineCharsMax}",
                "put it into a script"
            );
    }

    /// <summary>Quotes a text as one word for a POSIX shell, whatever it contains. Cron still reads backslashes and
    /// percent signs as before: a quote after a backslash is a plain character for cron, and each replacement ends
    /// outside of an escape.</summary>
    private static string Quoted(string text) => "'" + text.Replace("'", "'\\''", StringComparison.Ordinal) + "'";

    /// <summary>Quotes paths and names that drcm has chosen, but only if necessary. Percent signs are escaped for
    /// cron.</summary>
    private static string Word(string text) =>
        text.All(c => char.IsAsciiLetterOrDigit(c) || "/._-:@=+,".Contains(c, StringComparison.Ordinal))
            ? text
            : Quoted(text).Replace("%", "\\%", StringComparison.Ordinal);
}
