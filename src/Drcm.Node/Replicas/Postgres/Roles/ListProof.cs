using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Sets a primary's list of synchronous replicas (<c>synchronous_standby_names</c>), and proves with test
/// commits that it is in force. Only then may a failover rely on the list (rule 3 of docs/internals/postgres.md).
/// PostgreSQL's processes read the setting one after the other, and <c>SHOW</c> and <c>pg_stat_replication</c> show it
/// before commits wait.</summary>
/// <remarks><c>pg_stat_replication</c> does not show how many replicas must confirm. So a marked list is set first:
/// <c>FIRST k</c> with a dummy name in front, which raises all priorities above 1. The changes of priority show that
/// each WAL sender has read the new setting.</remarks>
internal sealed class ListProof(DatabaseFiles files, DatabaseSettings settings)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(1);

    /// <summary>How long a test commit may wait before its session is ended. A working replica confirms it
    /// sooner.</summary>
    private static readonly TimeSpan CommitTimeout = TimeSpan.FromMilliseconds(100);

    /// <summary>Time after which the reload is repeated. A reload takes some milliseconds.</summary>
    private static readonly TimeSpan ReloadTimeout = TimeSpan.FromSeconds(1);

    /// <summary>A commit that waits for replicas, without any change to the data.</summary>
    private const string TestCommit = "select pg_logical_emit_message(true, 'drcm', '')";

    private const string WaitsForReplicasQuery =
        "select 1 from pg_stat_activity where pid = $1::int and wait_event = 'SyncRep'";

    /// <summary>Finds WAL senders that have not read the list yet, by their priority: 0 outside the list, 1 in it, and
    /// above 1 in the marked list.</summary>
    private const string StaleSendersQuery = """
        select 1 from pg_stat_replication where state <> 'backup' and
          case when application_name = any(string_to_array($1, ','))
          then sync_priority < $2::int or ($2 = '1' and sync_priority > 1)
          else sync_priority > 0 end
        """;

    /// <summary>Stores the list and waits until all commits use it.</summary>
    /// <returns>A WAL position after which all commits use the list.</returns>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public async Task<long> EnforceAsync(
        Postmaster server,
        DatabaseSession session,
        SyncList list,
        CancellationToken cancellationToken
    )
    {
        if (!list.IsNobody)
        {
            settings.WriteMarked(list);
            await DatabaseSettings.ReloadAsync(session, cancellationToken);
            await WaitUntilSendersHaveListAsync(session, list, priority: 2, cancellationToken);
        }
        settings.Write("", list);
        await DatabaseSettings.ReloadAsync(session, cancellationToken);
        await WaitUntilSendersHaveListAsync(session, list, priority: 1, cancellationToken);
        await ProveAsync(server, session, !list.IsNobody, cancellationToken);
        return WalText.Position(await session.OneAsync("select pg_current_wal_flush_lsn()", cancellationToken))!.Value;
    }

    private static string Names(SyncList list) => string.Join(',', list.Copies);

    private async Task WaitUntilSendersHaveListAsync(
        DatabaseSession session,
        SyncList list,
        int priority,
        CancellationToken cancellationToken
    )
    {
        var reloadedAt = files.Time.GetTimestamp();
        while (await session.OneAsync(StaleSendersQuery, cancellationToken, Names(list), $"{priority}") is not null)
        {
            await Task.Delay(PollInterval, files.Time, cancellationToken);
            if (files.Time.GetElapsedTime(reloadedAt) < ReloadTimeout)
                continue;
            // With a broken line in any file, PostgreSQL ignores a reload.
            var faults = await SettingFaults.FindAsync(session, null, 0, cancellationToken);
            if (faults.FirstOrDefault(f => f.Effects.HasFlag(ProblemEffects.IgnoresReloads)) is { } fault)
                throw new DatabaseException(fault.Text);
            await DatabaseSettings.ReloadAsync(session, cancellationToken);
            reloadedAt = files.Time.GetTimestamp();
        }
    }

    /// <summary>Makes test commits until one is seen to wait for replicas or, for an empty list, until one
    /// completes.</summary>
    private async Task ProveAsync(
        Postmaster server,
        DatabaseSession session,
        bool mustWaitForReplicas,
        CancellationToken cancellationToken
    )
    {
        await using var probe = await LockedLogin.OpenAsync(server, files, cancellationToken);
        while (true)
        {
            var commit = probe.AskAsync(TestCommit, CancellationToken.None);
            try
            {
                if (
                    mustWaitForReplicas
                    && await IsSeenWaitingAsync(session, $"{probe.ProcessId}", commit, cancellationToken)
                )
                    return;
                _ = await commit.WaitAsync(cancellationToken);
                if (!mustWaitForReplicas)
                    return;
            }
            finally
            {
                await EndSessionIfWaitingAsync(probe.ProcessId, commit);
            }
        }
    }

    /// <returns>False: the commit has ended without being seen to wait.</returns>
    private static async Task<bool> IsSeenWaitingAsync(
        DatabaseSession session,
        string process,
        Task commit,
        CancellationToken cancellationToken
    )
    {
        while (!commit.IsCompleted)
        {
            if (await session.OneAsync(WaitsForReplicasQuery, cancellationToken, process) is not null)
                return true;
        }
        return false;
    }

    /// <summary>Ends the session of a test commit that still waits. The commit has changed no data, so it does not
    /// matter whether a replica has it.</summary>
    private async Task EndSessionIfWaitingAsync(int process, Task commit)
    {
        await commit.WaitAsync(CommitTimeout, files.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!commit.IsCompleted)
            Postmaster.EndProcess(files, process);
    }
}
