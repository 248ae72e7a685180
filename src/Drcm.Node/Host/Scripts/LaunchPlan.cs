using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts.Native;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Host.Scripts;

/// <summary>A call that is ready to start: its program and account have been found.</summary>
/// <param name="Path">File to execute.</param>
/// <param name="Arguments">Its argument vector.</param>
/// <param name="Environment">The complete environment.</param>
/// <param name="Owner">Account that must be able to open its own stdout again; null: the daemon's own account.</param>
internal sealed record LaunchPlan(
    string Path,
    ImmutableArray<string> Arguments,
    ImmutableArray<string> Environment,
    string WorkingDirectory,
    Account? Owner
)
{
    private const uint Root = 0;

    /// <returns>No plan, but the reason and the remedy, if the call cannot run here.</returns>
    internal static (LaunchPlan? Plan, string? Problem) Make(ScriptCall call)
    {
        if (call.Problem is not null)
            return (null, call.Problem);
        if (call.Words.IsEmpty)
            return (null, $"{call.Resource} has no program to {call.Action.Word()} it; give one in its row of cm.cfg");
        if (call.RunAs is { } account)
            return ForAccount(call, account);
        return Find(call.Words[0]) is { } path
            ? (new LaunchPlan(path, call.Words, ScriptEnvironment.Of(call, Daemon()), "/", null), null)
            : (
                null,
                $"script not found: {call.Words[0]}; "
                    + $"install it or correct {(call.Resource == default ? "its row" : $"the row of {call.Resource}")} "
                    + "in cm.cfg"
            );
    }

    /// <summary>Replaces the home directory of the daemon's account for simulated hosts that share accounts. The
    /// figures of the demo must not depend on a login profile.</summary>
    private const string PretendedHome = "DRCM_HOME";

    private static (LaunchPlan? Plan, string? Problem) ForAccount(ScriptCall call, RunAs runAs)
    {
        if (!Accounts.TryFindUser(runAs.User, out var account))
            return (
                null,
                $"unknown user {runAs.User}; create the account on this node or correct the row of "
                    + $"{call.Resource} in cm.cfg"
            );
        var group = account.Group;
        if (runAs.Group.Length > 0 && !Accounts.TryFindGroup(runAs.Group, out group))
            return (
                null,
                $"unknown group {runAs.Group}; create it on this node or correct the row of {call.Resource} in cm.cfg"
            );
        if (Find("bash") is not { } shell)
            return (null, "bash not found; install it: applications run in its login shell");
        var me = Posix.EffectiveUser();
        if (account.User == me && System.Environment.GetEnvironmentVariable(PretendedHome) is { Length: > 0 } pretended)
        {
            account = account with { Home = pretended };
        }
        var environment = ScriptEnvironment.Of(call, account);
        if (account.User == me && group == Posix.EffectiveGroup())
        {
            var home = Directory.Exists(account.Home) ? account.Home : "/";
            return (new LaunchPlan(shell, ["bash", .. InLoginShell(call)], environment, home, null), null);
        }
        return me == Root
            ? ThroughSetpriv(call, account, group, shell, environment)
            : (
                null,
                $"only root can run {call.Resource} as {runAs.User}:{runAs.Group}; start drcmd as root or as "
                    + "that user and group"
            );
    }

    /// <summary>setpriv and env replace themselves with the program that follows. So it is one process from first to
    /// last, and stays in our session and in the group that we kill. The directory is changed after the user, because
    /// root may not enter a home on a file server that squashes root.</summary>
    private static (LaunchPlan? Plan, string? Problem) ThroughSetpriv(
        ScriptCall call,
        Account account,
        uint group,
        string shell,
        ImmutableArray<string> environment
    )
    {
        if (Find("setpriv") is not { } setpriv || Find("env") is not { } env)
            return (
                null,
                "setpriv or env not found; install util-linux and coreutils: applications change their user with them"
            );
        var home = Directory.Exists(account.Home) ? account.Home : "/";
        ImmutableArray<string> arguments =
        [
            "setpriv",
            $"--reuid={account.User}",
            $"--regid={group}",
            "--init-groups",
            env,
            $"--chdir={home}",
            shell,
            .. InLoginShell(call),
        ];
        return (new LaunchPlan(setpriv, arguments, environment, "/", account), null);
    }

    private static ImmutableArray<string> InLoginShell(ScriptCall call) =>
        call.HasProfile ? ["--noprofile", "-lc", call.Words[0]] : ["-lc", call.Words[0]];

    private static Account Daemon() =>
        Accounts.TryFindUser(Posix.EffectiveUser(), out var account)
            ? account
            : new Account("root", Root, Root, "/root", "/bin/sh");

    /// <summary>Finds a program by its path, or in the standard directories of scripts; null: this host does not have
    /// it.</summary>
    public static string? Find(string program)
    {
        if (program.Contains('/', StringComparison.Ordinal))
            return File.Exists(program) ? program : null;
        return ScriptEnvironment.StandardPath.Split(':').Select(d => $"{d}/{program}").FirstOrDefault(File.Exists);
    }
}
