using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Native;
using Drcm.Node.Resources.Crontabs.Native;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine;

namespace Drcm.Node.Resources.Crontabs;

/// <summary><c>drcmd cron-exec</c>: runs before each command of an installed crontab. Under a valid lease, this process
/// becomes the command. Otherwise it exits with 0 and writes one line to the system log, so that cron sends no mail.
/// Before it becomes the command, it sets a timer that kills it at the end of the lease, even if it was frozen until
/// then (O17). The timer ends when the command's own program begins.</summary>
internal static class CronExec
{
    public const string Usage = """
        Usage: drcmd cron-exec [--missed] RUN_DIR cron:NICKNAME -- COMMAND

        Runs COMMAND with $SHELL -c, as cron would, if this node holds a lease and the crontab. Otherwise it does nothing and writes a line
        to the system log. drcmd puts it before each command of the crontabs that it installs, unless cron_guard = 0 is set in [CM_SERVER].

          RUN_DIR        run_dir of the daemon
          cron:NICKNAME  the crontab, as in [CM_CRONTABS]
          COMMAND        a single argument
          --missed       for a missed run (catch_up = once): also runs in the minute of the installation; if it may not run, it prints
                         the reason to stderr and exits with 75
        """;

    /// <summary>First word of the arguments for a run that cron missed.</summary>
    public const string MissedOption = "--missed";

    private const int BadUsage = 2;
    private const int CannotExecute = 126;

    /// <summary>Exit code for a run that was missed, and may not run now either (sysexits.h: EX_TEMPFAIL).</summary>
    public const int MayNotRun = 75;

    public static int Run(string[] words)
    {
        if (words is ["--help" or "-h" or "-?"])
        {
            Console.Out.WriteLine(Usage);
            return 0;
        }
        var isMissed = words is [MissedOption, ..];
        if (
            (isMissed ? words[1..] : words) is not [var runDir, var name, "--", _]
            || !ResourceId.TryParse(name, out var resource)
        )
        {
            Console.Error.WriteLine(
                "drcmd: cron-exec needs a run directory, a crontab, -- and one command; see drcmd cron-exec --help"
            );
            return BadUsage;
        }
        var bootId = IdentityReader.ReadBootId();
        if (Ask(out var whyNot) is not { } first)
            return Skip(resource, isMissed, whyNot);
        // Before the second look: a stop that does not find the mark has refused the job, so no run counts as missed
        // that has begun.
        if (!isMissed)
            JobMark.Set(runDir, resource);
        using var end = new KillTimer();
        end.Set(first.LeaseEnd - MonotonicClock.Now);
        if (Ask(out whyNot) is not { } pass || pass.LeaseEnd < first.LeaseEnd)
            return Skip(resource, isMissed, whyNot);
        Console.Error.WriteLine($"drcmd: {JobProcess.Become(resource, pass.Token)}");
        return CannotExecute;

        CronPass? Ask(out string whyNot) =>
            CronPass.Ask(
                runDir,
                resource,
                bootId,
                MonotonicClock.Now,
                isMissed ? FirstMinute.Never : FirstMinute.Of(TimeProvider.System.GetUtcNow()),
                out whyNot
            );
    }

    private static int Skip(ResourceId resource, bool isMissed, string whyNot)
    {
        if (isMissed)
        {
            Console.Error.WriteLine($"drcmd: did not run: {whyNot}");
            return MayNotRun;
        }
        SystemLog.Write($"did not run a job of {resource}: {whyNot}");
        return 0;
    }
}
