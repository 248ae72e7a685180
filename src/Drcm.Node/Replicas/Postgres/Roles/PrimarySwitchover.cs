using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Server;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Prepares a primary to be stopped for a switchover: waits until the target has nearly caught up, ends the
/// sessions of clients, and waits until the target has all WAL. Writes pause only for a moment.</summary>
/// <param name="session">A session on the primary.</param>
/// <param name="postmasterPid">Main process of the primary, which starts the sessions of clients.</param>
/// <param name="targetName">Name of the target's copy, which is its <c>application_name</c>.</param>
internal sealed class PrimarySwitchover(DatabaseSession session, int postmasterPid, string targetName)
{
    /// <summary>The replication lag below which sessions are ended. A replica receives and replays this much within a
    /// few milliseconds.</summary>
    private const int LagBytesMax = 1 << 20;

    /// <summary>Time for the target to receive the remaining WAL while clients are locked out, in addition to two
    /// round trips. After it, the attempt fails.</summary>
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromMilliseconds(200);

    /// <summary>A target that needs longer to confirm WAL is stalled, not far away.</summary>
    private static readonly TimeSpan RoundTripMax = TimeSpan.FromSeconds(1);

    /// <summary>The pause after a failed attempt, in which clients can work again.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(10);

    /// <summary>How long to wait for the WAL archive. The stop would end the archive's command in the middle of a file.
    /// An archive that lags does not hold up the switchover.</summary>
    private static readonly TimeSpan ArchiveTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan LagPollInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(1);
    private const int PollsPerRound = 10;

    private const string IsNearlyCaughtUpQuery = """
        select 1 from pg_stat_replication where application_name = $1 and state = 'streaming'
          and pg_wal_lsn_diff(pg_current_wal_flush_lsn(), flush_lsn) < $2::int
          and pg_wal_lsn_diff(flush_lsn, replay_lsn) < $2::int
        """;

    private const string IsArchivingQuery =
        "select 1 from pg_ls_archive_statusdir() where name like '%.ready' and current_setting('archive_mode') <> "
        + "'off' limit 1";

    private const string HasAllWalQuery = """
        select 1 from pg_stat_replication
        where application_name = $1 and state = 'streaming' and flush_lsn >= pg_current_wal_insert_lsn()
        """;

    private const string HasReached =
        "select 1 from pg_stat_replication where application_name = $1 and flush_lsn >= $2::pg_lsn";

    /// <summary>Ends the sessions of clients and autovacuum. Spares those that wait for synchronous replicas: ending
    /// one would make a commit visible that may be lost. Returns a row for each session, also for a spared one, which
    /// may still commit again.</summary>
    private const string TerminateSessions = """
        select case when wait_event is distinct from 'SyncRep' then pg_terminate_backend(pid) end from pg_stat_activity
        where backend_type in ('client backend', 'autovacuum worker') and application_name <> $1
        """;

    /// <summary>Ends the sessions that have begun a statement since they were spared, which shows that replicas confirm
    /// their commits. Over a far link, a busy session waits nearly all the time, and would be spared forever.</summary>
    private const string TerminateBusySessions = """
        select count(pg_terminate_backend(pid)) from pg_stat_activity
        where backend_type = 'client backend' and application_name <> $1
          and extract(epoch from query_start) > $2::float8
        """;

    /// <summary>An empty commit that flushes the WAL. PostgreSQL sends only flushed WAL, and flushes the last records
    /// of ended sessions up to 0.2 s later.</summary>
    private const string FlushWal =
        "select set_config('synchronous_commit', 'local', true), pg_logical_emit_message(true, 'drcm', '')";

    /// <summary>Writes nothing if all WAL is flushed. Otherwise a far target would never have the newest WAL.</summary>
    private const string FlushRest = FlushWal + " where pg_current_wal_insert_lsn() > pg_current_wal_flush_lsn()";

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The commands that run before and after the sessions are ended; null: none.</summary>
    public SwitchoverHooks? Commands { get; init; }

    /// <summary>Returns when the target has all WAL, and the sessions of clients were told to end. The server lets no
    /// new client in until <see cref="DatabaseServer.LetClientsIn"/>.</summary>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        // The server will start as a replica soon, and then replays the WAL since its last checkpoint.
        _ = await session.AskAsync("checkpoint", cancellationToken);
        while (true)
        {
            if (Commands is not null && await Commands.PushFiles(cancellationToken) is { } why)
                throw new DatabaseException($"the switchover waits for {why}");
            var begun = Time.GetTimestamp();
            while (
                Time.GetElapsedTime(begun) < ArchiveTimeout
                && await session.OneAsync(IsArchivingQuery, cancellationToken) is not null
            )
                await Task.Delay(LagPollInterval, Time, cancellationToken);
            while (
                await session.OneAsync(IsNearlyCaughtUpQuery, cancellationToken, targetName, $"{LagBytesMax}") is null
            )
                await Task.Delay(LagPollInterval, Time, cancellationToken);
            if (await TryAsync(cancellationToken))
                return;
            await Task.Delay(RetryPause, Time, cancellationToken);
        }
    }

    /// <summary>Makes one attempt. If it fails, clients that <c>before_move</c> has paused work again until the next
    /// one.</summary>
    private async Task<bool> TryAsync(CancellationToken cancellationToken)
    {
        var timeout = CatchUpTimeout + (2 * await RoundTripAsync(cancellationToken));
        var isDone = false;
        try
        {
            if (Commands is not null)
                await Commands.BeginAsync(cancellationToken);
            return isDone = await EndSessionsAsync(timeout, cancellationToken);
        }
        finally
        {
            Commands?.End(isDone);
        }
    }

    /// <summary>Measures how long the target takes to confirm new WAL; zero: it is stalled.</summary>
    private async Task<TimeSpan> RoundTripAsync(CancellationToken cancellationToken)
    {
        _ = await session.AskAsync(FlushWal, cancellationToken);
        var begun = Time.GetTimestamp();
        var end = await session.OneAsync("select pg_current_wal_flush_lsn()::text", cancellationToken);
        while (Time.GetElapsedTime(begun) is var waited && waited < RoundTripMax)
        {
            if (await session.OneAsync(HasReached, cancellationToken, targetName, end!) is not null)
                return waited;
            await Task.Delay(PollInterval, Time, cancellationToken);
        }
        return TimeSpan.Zero;
    }

    /// <returns>False: the replica did not get the rest in time.</returns>
    private async Task<bool> EndSessionsAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var begun = Time.GetTimestamp();
        var (isDone, targetHasAllWal) = (false, false);
        // Halt the postmaster. A client that reconnects at once could make a commit that only another replica has,
        // which would then have to take over.
        _ = Posix.Kill(postmasterPid, DatabaseServer.Halt);
        try
        {
            string? sparedAt = null;
            while (!isDone && Time.GetElapsedTime(begun) < timeout)
            {
                _ = await session.AskAsync(TerminateSessions, cancellationToken, DatabaseSession.Name);
                sparedAt ??= await session.OneAsync("select extract(epoch from now())::text", cancellationToken);
                if (Time.GetElapsedTime(begun) > CatchUpTimeout / 2)
                    await session.AskAsync(TerminateBusySessions, cancellationToken, DatabaseSession.Name, sparedAt!);
                _ = await session.AskAsync(FlushRest, cancellationToken);
                for (var poll = 0; !isDone && poll < PollsPerRound; poll++)
                {
                    await Task.Delay(PollInterval, Time, cancellationToken);
                    var isWalFinal = await HaveSessionsEndedAsync();
                    targetHasAllWal = await session.OneAsync(HasAllWalQuery, cancellationToken, targetName) is not null;
                    // The server may have started a session in its last moment.
                    isDone = isWalFinal && targetHasAllWal && await HaveSessionsEndedAsync();
                }
            }
            // Some sessions do not end, such as a parallel query, which waits for the halted server.
            // The stop ends them.
            isDone |= targetHasAllWal;
            return isDone;
        }
        finally
        {
            if (!isDone)
                DatabaseServer.LetClientsIn(postmasterPid);
        }

        async Task<bool> HaveSessionsEndedAsync() =>
            await session.AskAsync(TerminateSessions, cancellationToken, DatabaseSession.Name) is [];
    }
}
