using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Promotes a replica, with its list of synchronous replicas already set. Ends the sessions that would delay
/// the promotion or keep writers out.</summary>
internal sealed class ReplicaPromotion(DatabaseServer server, DatabaseSettings settings, ServerLimits limits)
{
    /// <summary>True in the startup process's row of <c>pg_stat_activity</c> if the replay waits for a query.</summary>
    public const string WaitsForQuery =
        "wait_event like 'RecoveryConflict%' or wait_event_type in ('Lock', 'BufferPin')";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Most promotions end within this time. Until then, drcm polls more often, and leaves out the costly
    /// search for what holds up the replay.</summary>
    private static readonly TimeSpan UsualTime = TimeSpan.FromMilliseconds(150);

    private static readonly TimeSpan QuickPollInterval = TimeSpan.FromMilliseconds(3);

    /// <summary>Ends the sessions of clients if replay waits for one of their queries. Otherwise it could wait for
    /// <c>max_standby_streaming_delay</c>, by default 30 s.</summary>
    private const string FreeReplayQuery = $"""
        select pg_is_in_recovery(), (select count(pg_terminate_backend(c.pid)) from pg_stat_activity c
          where c.backend_type = 'client backend' and c.application_name <> $1
          and exists (select from pg_stat_activity where backend_type = 'startup' and ({WaitsForQuery})))
        """;

    /// <summary>Ends the sessions of clients if they use all connections. Sessions outlast a promotion, so no writer
    /// would get one.</summary>
    private const string MakeRoom = """
        with client as (select * from pg_stat_activity where backend_type = 'client backend')
        select pg_terminate_backend(pid) from client where application_name <> $1
          and (select count(*) from client)
            >= current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
        """;

    /// <summary>Promotes the server, and returns when it accepts writing sessions. It acknowledges their commits as the
    /// list says.</summary>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public async Task RunAsync(DatabaseSession session, SyncList list, CancellationToken cancellationToken)
    {
        settings.WriteDetached(list);
        await DatabaseSettings.ReloadAsync(session, cancellationToken);
        _ = await session.AskAsync(MakeRoom, cancellationToken, DatabaseSession.Name);
        _ = await session.AskAsync("select pg_promote(false)", cancellationToken);
        await FinishAsync(session, cancellationToken);
    }

    /// <summary>Ends the sessions of clients if the replay waits for one of them.</summary>
    /// <returns>Whether the server is a primary.</returns>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public static async Task<bool> FreeReplayAsync(DatabaseSession session, CancellationToken cancellationToken) =>
        await session.OneAsync(FreeReplayQuery, cancellationToken, DatabaseSession.Name) == "f";

    /// <summary>Promotes a server that accepts no session yet.</summary>
    /// <exception cref="DatabaseException">The server has ended.</exception>
    public async Task RunClosedAsync(
        ClosedReplica closed,
        LocalSession localSession,
        SyncList list,
        CancellationToken cancellationToken
    )
    {
        settings.WriteDetached(list);
        server.Reload();
        await closed.PromoteAsync(cancellationToken);
        await FinishAsync(await localSession.GetAsync(cancellationToken), cancellationToken);
    }

    private async Task FinishAsync(DatabaseSession session, CancellationToken cancellationToken)
    {
        if (!await EndsInUsualTimeAsync(session, cancellationToken))
            await WaitForReplayAsync(session, cancellationToken);
        // The promotion has removed standby.signal. Put it back, so that any next start is as a replica.
        server.WriteStandbySignal();
    }

    private async Task<bool> EndsInUsualTimeAsync(DatabaseSession session, CancellationToken cancellationToken)
    {
        var begun = server.Time.GetTimestamp();
        while (server.Time.GetElapsedTime(begun) < UsualTime)
        {
            if (await session.OneAsync("select pg_is_in_recovery()", cancellationToken) == "f")
                return true;
            await Task.Delay(QuickPollInterval, server.Time, cancellationToken);
        }
        return false;
    }

    private async Task WaitForReplayAsync(DatabaseSession session, CancellationToken cancellationToken)
    {
        while (!await FreeReplayAsync(session, cancellationToken))
        {
            if (await limits.IsReplayPausedAsync(session, cancellationToken))
                throw new DatabaseException("its WAL needs higher limits than it has");
            await Task.Delay(PollInterval, server.Time, cancellationToken);
        }
    }
}
