using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Detaches a replica: ends its WAL receiver, and finds the end of its WAL. A takeover compares these ends, so
/// the replica must confirm no commit afterwards: the new primary could lack it. The settings must already name no
/// primary.</summary>
internal sealed class ReplicaDetach(DatabaseFiles files)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);

    /// <summary>Time after which a reload counts as ignored. A reload takes some milliseconds.</summary>
    private static readonly TimeSpan ReloadTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Reads the state of replication, with the processes that have to end. <c>pg_stat_wal_receiver</c> is
    /// empty while a receiver connects, but its process is there. A promotion would wait for the process that copies
    /// slots, which may wait for the lost primary.</summary>
    private const string ReceiverStateQuery = """
        select (select string_agg(pid::text, ' ') from pg_stat_activity
            where backend_type in ('walreceiver', 'slotsync worker')),
          current_setting('primary_conninfo'), pg_last_wal_receive_lsn(),
          (select wait_event from pg_stat_activity where backend_type = 'startup')
        where pg_is_in_recovery()
        """;

    private const string HasNotPassedQuery = "select 1 where pg_last_wal_replay_lsn() <= $1::pg_lsn";

    private (Postmaster Server, long? Received, WalEnd End)? _reached;

    /// <summary>Confirms the result of <see cref="ReachAsync"/> without a reload and a new connection. drcm must not
    /// have named a primary since, because a receiver that is about to start would go unnoticed.</summary>
    /// <returns>Null: the server has restarted, is no longer detached, or has got more WAL.</returns>
    /// <exception cref="DatabaseException">The server does not answer, or somebody has promoted it.</exception>
    public async Task<WalEnd?> ConfirmAsync(
        Postmaster server,
        DatabaseSession session,
        CancellationToken cancellationToken
    )
    {
        if (_reached is not { } reached || reached.Server != server)
            return null;
        var state = await ReadReceiverAsync(session, cancellationToken);
        var isSame =
            state.IsDetached
            && state.Received == reached.Received
            && await session.AskAsync(HasNotPassedQuery, cancellationToken, WalText.Of(reached.End.Position)) is [_];
        return isSame ? reached.End : null;
    }

    /// <returns>The end of the flushed WAL, replayed or not. No more WAL is received until the settings name a
    /// primary.</returns>
    /// <exception cref="DatabaseException">The server does not answer, uses other settings, or somebody has promoted
    /// it. It may be repeated.</exception>
    /// <exception cref="IOException">The WAL cannot be read.</exception>
    /// <exception cref="OperationCanceledException">A receiver may still run.</exception>
    public async Task<WalEnd> ReachAsync(
        Postmaster server,
        DatabaseSession session,
        CancellationToken cancellationToken
    )
    {
        await DatabaseSettings.ReloadAsync(session, cancellationToken);
        var reloadedAt = files.Time.GetTimestamp();
        while (true)
        {
            var before = await ReadReceiverAsync(session, cancellationToken);
            // With a broken line in any file, PostgreSQL ignores a reload. The next one may succeed.
            if (before.PrimaryConninfo is not "" && files.Time.GetElapsedTime(reloadedAt) > ReloadTimeout)
                throw new DatabaseException(await WhyNotReloadedAsync(session, cancellationToken));
            // The process that replays WAL ends the receiver, but not while it waits for a query.
            foreach (var receiver in before.ProcessIds)
                Postmaster.EndProcess(files, receiver);
            if (before.IsDetached)
            {
                var (end, isFromFiles) = await FindWalEndAsync(server, cancellationToken);
                // A receiver that was requested before this new session was accepted has a process by now.
                var after = await ReadReceiverAsync(session, cancellationToken);
                if (
                    after.IsDetached
                    && after.Received == before.Received
                    && (isFromFiles || before.IncludesAllReceivedWal(end))
                )
                {
                    _reached = (server, after.Received, end);
                    return end;
                }
            }
            await Task.Delay(PollInterval, files.Time, cancellationToken);
        }
    }

    /// <summary>Asks for the end of the WAL on a replication connection, or else reads it from the files. Backups may
    /// have taken all of <c>max_wal_senders</c>. The files have all WAL that a receiver has flushed at its
    /// end.</summary>
    private async Task<(WalEnd End, bool IsFromFiles)> FindWalEndAsync(
        Postmaster server,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return (await DatabaseSession.ReadWalEndAsync(server, files.Owner, cancellationToken), false);
        }
        catch (DatabaseException e) when (e.IsFull)
        {
            return (await Task.Run(() => WalReader.EndOf(files, cancellationToken), cancellationToken), true);
        }
    }

    private static async Task<string> WhyNotReloadedAsync(
        DatabaseSession session,
        CancellationToken cancellationToken
    ) =>
        await SettingFaults.FindAsync(session, null, 0, cancellationToken) is [var fault, ..]
            ? fault.Text
            : "PostgreSQL does not read its settings";

    private static async Task<ReceiverState> ReadReceiverAsync(
        DatabaseSession session,
        CancellationToken cancellationToken
    )
    {
        var rows = await session.AskAsync(ReceiverStateQuery, cancellationToken);
        if (rows is not [[var receivers, var primary, var received, var startup]])
            throw new DatabaseException("PostgreSQL is no replica any more; somebody has promoted it");
        int[] processes = [.. (receivers ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse)];
        return new ReceiverState(processes, primary, WalText.Position(received), startup);
    }

    /// <param name="Received">Where the receiver has ended; null: it has not run since the start of the server.</param>
    /// <param name="StartupWaitEvent">What the process that replays WAL waits for.</param>
    private sealed record ReceiverState(
        int[] ProcessIds,
        string? PrimaryConninfo,
        long? Received,
        string? StartupWaitEvent
    )
    {
        public bool IsDetached =>
            ProcessIds is []
            && PrimaryConninfo is ""
            && StartupWaitEvent is not ("RecoveryWalStream" or "WalReceiverExit");

        /// <summary>Whether the end that the server has reported covers all received WAL. If not, the detach asks
        /// again. PostgreSQL leaves out received WAL after a restart, and while a new timeline is not replayed
        /// yet.</summary>
        public bool IncludesAllReceivedWal(WalEnd end) =>
            Received <= end.Position || StartupWaitEvent == "RecoveryRetrieveRetryInterval";
    }
}
