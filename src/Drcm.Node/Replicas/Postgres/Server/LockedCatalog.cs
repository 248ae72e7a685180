using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Server;

/// <summary>Detects a replica that has replayed a lock on a system catalog, as that of <c>VACUUM FULL</c>, but not its
/// release. Sessions wait until the replica gets more WAL or is promoted, also after a restart. That would block a
/// failover, so the caller restarts the server without sessions, and reads the end of its WAL from the files.</summary>
internal static class LockedCatalog
{
    /// <summary>With this setting, the server accepts no session until it is promoted.</summary>
    public const string NoSessions = "hot_standby=off";

    /// <summary>Time between checks for a waiting session. The watched work usually ends before the first.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>Finds exclusive locks on system catalogs. User objects begin at OID 16384, and shared catalogs have
    /// database 0.</summary>
    private const string CatalogLocksQuery = """
        select 1 from pg_lock_status() where mode = 'AccessExclusiveLock' and relation < 16384
          and database in (0, (select oid from pg_database where datname = current_database()))
        """;

    /// <summary>Asks the server for such a lock. <c>WatchAsync</c> alone can miss it: a session that is already open
    /// may answer from its caches, and would first wait at the promotion.</summary>
    /// <exception cref="DatabaseException">A system catalog is locked, or the server does not answer.</exception>
    public static async Task RefuseIfLockedAsync(DatabaseSession session, CancellationToken cancellationToken)
    {
        if (await session.OneAsync(CatalogLocksQuery, cancellationToken) is not null)
            throw Locked();
    }

    /// <summary>Runs the work, and cancels it if a process title shows a local session that waits for a lock.</summary>
    /// <exception cref="DatabaseException">A session waits. The work's own exceptions are passed on too.</exception>
    public static async Task<T> WatchAsync<T>(
        DatabaseFiles files,
        Func<CancellationToken, Task<T>> start,
        CancellationToken cancellationToken
    )
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var work = start(end.Token);
        do
        {
            await ((Task)work.WaitAsync(PollInterval, files.Time, CancellationToken.None)).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing
            );
            if (work.IsCompleted)
                return await work;
        } while (!Postmaster.Titles(files).Any(IsOfWaitingSession));
        await end.CancelAsync();
        await ((Task)work).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return work.IsCompletedSuccessfully ? await work : throw Locked();
    }

    private static DatabaseException Locked() =>
        new("sessions wait for a lock from the WAL") { IsCatalogLocked = true };

    private static bool IsOfWaitingSession(string title) =>
        title.Contains(" [local] ", StringComparison.Ordinal) && title.EndsWith(" waiting", StringComparison.Ordinal);
}
