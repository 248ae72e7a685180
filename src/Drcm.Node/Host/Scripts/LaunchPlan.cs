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
    internal static (LaunchPlan? Plan, string? Problem) Make(ScriptCall call) =>
        Make(call, new HostLookup(isRecent: false));

    /// <summary>For a thread that must not wait for a disk. It does wait if the call could not run a moment ago.
    /// </summary>
    /// <returns>Null: the call cannot run here.</returns>
    internal static LaunchPlan? Recent(ScriptCall call) =>
        Make(call, new HostLookup(isRecent: true)).Plan ?? Make(call).Plan;

    private static (LaunchPlan? Plan, string? Problem) Make(ScriptCall call, HostLookup host)
    {
        if (call.Problem is not null)
            return (null, call.Problem);
        if (call.Words.IsEmpty)
            return (null, $"{call.Resource} has no program to {call.Action.Word()} it; give one in its row of cm.cfg");
        if (call.RunAs is { } account)
            return ForAccount(call, account, host);
        return host.Program(call.Words[0]) is { } path
            ? (new LaunchPlan(path, call.Words, ScriptEnvironment.Of(call, Daemon(host)), "/", null), null)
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

    private static (LaunchPlan? Plan, string? Problem) ForAccount(ScriptCall call, RunAs runAs, HostLookup host)
    {
        if (host.User(runAs.User) is not { } account)
            return (
                null,
                $"unknown user {runAs.User}; create the account on this node or correct the row of "
                    + $"{call.Resource} in cm.cfg"
            );
        if ((runAs.Group.Length > 0 ? host.Group(runAs.Group) : account.Group) is not { } group)
            return (
                null,
                $"unknown group {runAs.Group}; create it on this node or correct the row of {call.Resource} in cm.cfg"
            );
        if (host.Program("bash") is not { } shell)
            return (null, "bash not found; install it: applications run in its login shell");
        var me = Posix.EffectiveUser();
        if (account.User == me && System.Environment.GetEnvironmentVariable(PretendedHome) is { Length: > 0 } pretended)
        {
            account = account with { Home = pretended };
        }
        var environment = ScriptEnvironment.Of(call, account);
        if (account.User == me && group == Posix.EffectiveGroup())
        {
            var home = host.HasDirectory(account.Home) ? account.Home : "/";
            return (new LaunchPlan(shell, ["bash", .. InLoginShell(call)], environment, home, null), null);
        }
        return me == Root
            ? ThroughSetpriv(call, account, group, shell, environment, host)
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
        ImmutableArray<string> environment,
        HostLookup host
    )
    {
        if (host.Program("setpriv") is not { } setpriv || host.Program("env") is not { } env)
            return (
                null,
                "setpriv or env not found; install util-linux and coreutils: applications change their user with them"
            );
        var home = host.HasDirectory(account.Home) ? account.Home : "/";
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

    private static Account Daemon(HostLookup host) =>
        host.User(Posix.EffectiveUser()) ?? new Account("root", Root, Root, "/root", "/bin/sh");

    /// <inheritdoc cref="HostLookup.Program"/>
    public static string? Find(string program) => new HostLookup(isRecent: false).Program(program);
}
