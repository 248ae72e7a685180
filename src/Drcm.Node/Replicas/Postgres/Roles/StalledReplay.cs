using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Notices a replica that receives WAL and replays none. It still answers and confirms commits. The status
/// warns of it, because a promotion would first have to replay all that WAL.</summary>
internal sealed class StalledReplay(ReplicaContext context)
{
    /// <summary>Reads the positions of a replay that lags, unless it waits for a query: a takeover ends such queries.
    /// <see cref="ReplayHolds"/> handles a paused replay.</summary>
    private const string Question = $"""
        select pg_last_wal_replay_lsn(), pg_last_wal_receive_lsn() from pg_stat_activity
        where backend_type = 'startup' and pg_last_wal_receive_lsn() > pg_last_wal_replay_lsn()
          and ({ReplicaPromotion.WaitsForQuery}) is not true
        """;

    private (string? Replayed, string? Received, long Since) _first;

    /// <summary>A clause for the status; null: the replica replays.</summary>
    public string? Problem { get; private set; }

    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public async Task CheckAsync(DatabaseSession session, CancellationToken cancellationToken)
    {
        var (replayed, received) = await session.AskAsync(Question, cancellationToken) is [[var first, var second]]
            ? (first, second)
            : (null, null);
        if (replayed != _first.Replayed)
            _first = (replayed, received, context.Time.GetTimestamp());
        // Without more WAL, the replay may only wait for the rest of a record.
        Problem =
            received != _first.Received && context.Time.GetElapsedTime(_first.Since) >= context.HungAfter()
                ? $"its replay stands still, which delays a takeover; see {ServerLog.PathOf(context.Files)}"
                : null;
    }
}
