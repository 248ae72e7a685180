using Drcm.Node.Host.Scripts;
using Drcm.Node.Host.Scripts.Native;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Directories;

/// <summary>Runs <c>file_system_sync/sync_LIST.sh</c>, which copies (pushes) a list of directories to the other node.
/// <c>Replicator</c> calls it when the primary node returns, and before a planned move, so that neither waits for cron.
/// The script runs as the user whose crontab contains it. Its processes end with the resource (<c>follows</c>), so that
/// a former owner cannot overwrite the new owner's files.</summary>
internal sealed class ListScripts(
    NodeId self,
    string configurationDirectory,
    ScriptRunner runner,
    StartedGroups groups,
    ResourceLogs logs
)
{
    /// <returns>Null: nothing was run, because the list has no script of its own or the user has no account.</returns>
    public async Task<ScriptResult?> RunAsync(
        string list,
        uint user,
        ResourceId follows,
        LogIndex token,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        var script = Path.Combine(configurationDirectory, "file_system_sync", $"sync_{list}.sh");
        if (!File.Exists(script) || !Accounts.TryFindUser(user, out var account))
            return null;
        var call = new ScriptCall
        {
            Resource = follows,
            Action = ScriptAction.Push,
            Context = new ScriptContext(self, token, $"push of {list} before {follows} moves"),
            Words = [$"'{script.Replace("'", @"'\''", StringComparison.Ordinal)}'"],
            RunAs = new RunAs(account.Name, ""),
            Timeout = limit,
            IsAcquirer = true,
            OnStarted = group => groups.Remember(follows, group),
        };
        var result = await runner.RunAsync(call, cancellationToken);
        logs.Append(call, result);
        groups.Tidy(follows);
        return result;
    }
}
