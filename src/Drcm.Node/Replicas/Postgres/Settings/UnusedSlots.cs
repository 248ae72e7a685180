using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Settings;

/// <summary>Finds replication slots that nobody uses any more, such as those of a former manager. Such a slot keeps all
/// later WAL, until the disk is full.</summary>
internal static class UnusedSlots
{
    /// <summary>Finds inactive slots that keep more WAL than PostgreSQL does by itself.</summary>
    private const string Query = """
        select 'run SELECT pg_drop_replication_slot(''' || slot_name
          || ''') if nobody needs that slot any more: it is not in use, and keeps '
          || pg_size_pretty(kept) || ' of WAL'
        from (select slot_name, pg_wal_lsn_diff(
            case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_lsn() end,
            restart_lsn) as kept
          from pg_replication_slots where not active) s
        where kept > pg_size_bytes(current_setting('max_wal_size')) + pg_size_bytes(current_setting('wal_keep_size'))
        """;

    /// <returns>A sentence with the remedy for each.</returns>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public static async Task<IEnumerable<string>> FindAsync(
        DatabaseSession session,
        CancellationToken cancellationToken
    ) => (await session.AskAsync(Query, cancellationToken)).Select(row => row[0]!);
}
