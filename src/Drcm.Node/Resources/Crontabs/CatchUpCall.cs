using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Host.Scripts.Native;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax.Crontabs;

namespace Drcm.Node.Resources.Crontabs;

/// <summary>The call that runs one missed line as cron would: as its user, in the home directory, with cron's
/// environment and the crontab's own, and with the same check before the command (<see cref="CronExec"/>). The limits
/// and sessions that PAM would add are left out.</summary>
internal static class CatchUpCall
{
    /// <summary>No time limit, as for cron's own runs. Only the end of the ownership ends the run.</summary>
    private static readonly TimeSpan NoLimit = TimeSpan.MaxValue;

    private static readonly UTF8Encoding Strict = new(
        encoderShouldEmitUTF8Identifier: false,
        throwOnInvalidBytes: true
    );

    /// <param name="crontab">The row. In cron's spool, the name of the file is that of the user.</param>
    public static ScriptCall Of(CrontabDefinition crontab, CronJob job, string runDir, ScriptContext context)
    {
        var call = new ScriptCall
        {
            Resource = crontab.Id,
            Action = ScriptAction.CatchUp,
            Context = context,
            Words = [],
            Timeout = NoLimit,
            IsAcquirer = true,
        };
        var user = crontab.Form == CrontabForm.System ? job.User : Path.GetFileName(crontab.TemplateFile);
        if (!Accounts.TryFindUser(user, out var account))
            return call with
            {
                Problem =
                    $"unknown user {user} in line {job.Line} of {crontab.TemplateFile}; "
                    + "create the account on this node",
            };
        try
        {
            return call with
            {
                Words =
                [
                    .. AsUser(account),
                    "env",
                    "-i",
                    .. Home(job, account),
                    .. Environment(job, account),
                    .. GuardProgram.WordsForMissed(runDir, crontab.Id.ToString()),
                    "--",
                    Utf8(CronCommand.Text(job)),
                ],
                Input = Utf8(CronCommand.Input(job)),
            };
        }
        catch (DecoderFallbackException)
        {
            return call with
            {
                Problem =
                    $"line {job.Line} of {crontab.TemplateFile} is not UTF-8; "
                    + "write it so, or put the command into a script",
            };
        }
    }

    private static ImmutableArray<string> AsUser(Account account) =>
        account.User == Posix.EffectiveUser()
            ? []
            : ["setpriv", $"--reuid={account.User}", $"--regid={account.Group}", "--init-groups"];

    private static ImmutableArray<string> Home(CronJob job, Account account)
    {
        var home = job.Value("HOME") is { } own ? Utf8(own) : account.Home;
        return Directory.Exists(home) ? [$"--chdir={home}"] : [];
    }

    /// <summary>Cron's own variables. Those of the crontab replace them, except for the name of the user.</summary>
    private static IEnumerable<string> Environment(CronJob job, Account account)
    {
        string[] cron = ["SHELL=/bin/sh", "PATH=/usr/bin:/bin", $"HOME={account.Home}"];
        string[] user = [$"LOGNAME={account.Name}", $"USER={account.Name}"];
        return
        [
            .. cron,
            .. job
                .Environment.Where(v => v.Key.Length > 0 && v.Key[0] != '-')
                .Select(v => $"{Utf8(v.Key)}={Utf8(v.Value)}"),
            .. user,
        ];
    }

    /// <summary>Decodes text of a crontab, which has one character for each byte.</summary>
    private static string Utf8(string text) => Strict.GetString(Encoding.Latin1.GetBytes(text));
}
