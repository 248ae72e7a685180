using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Server;

/// <summary>Finds out whether enough replicas confirm the commits of a primary, with a commit that changes no data.
/// <c>pg_stat_replication</c> cannot tell: it lists a replica that is cut off until <c>wal_sender_timeout</c>. The
/// probe needs neither the log nor cm.cfg. One call at a time.</summary>
/// <remarks><c>PrimaryWatch</c> uses it when the node's lease runs out, as after a loss of quorum. It stops a primary
/// whose commits are not confirmed, so that clients move to the new one.</remarks>
/// <param name="postmasterPid">The main process.</param>
internal sealed class CommitProbe(int postmasterPid) : IAsyncDisposable
{
    private const string EmptyCommit = "select pg_logical_emit_message(true, 'drcm', '')";

    private (DatabaseFiles Files, LocalSession Session)? _connection;

    /// <summary>Makes the empty commit, and waits until the synchronous replicas have confirmed it.</summary>
    /// <returns>True also for a server that is stopping in order, whose last checkpoint should not be cut off. False:
    /// the server refuses, or the call was cancelled.</returns>
    public async Task<bool> IsConfirmedAsync(CancellationToken cancellationToken)
    {
        try
        {
            var (files, local) = _connection ??= LocateServer();
            var isStopping = Postmaster.Of(files) is { IsStopping: true };
            if (isStopping)
                await local.DisposeAsync();
            else
                _ = await (await local.GetAsync(cancellationToken)).AskAsync(EmptyCommit, cancellationToken);
            return true;
        }
        catch (Exception e)
            when (e is DatabaseException or IOException or UnauthorizedAccessException or OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>Closes the session. The next call opens another one.</summary>
    public ValueTask DisposeAsync() => _connection?.Session.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>Finds what a session needs: the data directory, which is the server's working directory, and its
    /// owner.</summary>
    private (DatabaseFiles, LocalSession) LocateServer()
    {
        var data = FileFacts.RealPath($"/proc/{postmasterPid}/cwd");
        var files = new DatabaseFiles(data, Settings: "", Programs: "", Version: 0, FileOwner.Of(data), Log: "");
        return (files, new LocalSession(files));
    }
}
