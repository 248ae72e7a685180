using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Notices commits on a primary that wait for a replay (<c>remote_apply</c>). The replicas confirm their WAL,
/// so none of them leaves the list of synchronous replicas. The periodic check reports this, because clients would
/// otherwise hang while the status looks healthy.</summary>
internal sealed class UnappliedCommits(ReplicaContext context)
{
    private const string Oldest = """
        select pid || ' ' || query_start from pg_stat_activity
        where wait_event = 'SyncRep' and exists (
          select from pg_stat_replication
          where sync_state in ('sync', 'quorum') and flush_lsn = sent_lsn and replay_lsn < flush_lsn)
        order by query_start limit 1
        """;

    private (string? Commit, long Since) _oldest;

    /// <returns>A clause with the remedy; null: no commit waits that long.</returns>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public async Task<string?> FindAsync(DatabaseSession session, CancellationToken cancellationToken)
    {
        var commit = await session.OneAsync(Oldest, cancellationToken);
        if (commit != _oldest.Commit)
            _oldest = (commit, context.Time.GetTimestamp());
        return commit is not null && context.Time.GetElapsedTime(_oldest.Since) >= context.HungAfter()
            ? "commits with remote_apply wait, because no replica replays them; end the query that holds it up "
                + "there, or lower max_standby_streaming_delay"
            : null;
    }
}
