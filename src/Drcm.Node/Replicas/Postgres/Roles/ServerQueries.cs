using Drcm.Node.Host.Clock;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Asks a running server for its role, its WAL positions and its replicas.</summary>
internal static class ServerQueries
{
    private const string PrimaryQuery = """
        select ('x' || left(pg_walfile_name(pg_current_wal_flush_lsn()), 8))::bit(32)::int, pg_current_wal_flush_lsn(),
          timeline_id, checkpoint_lsn, false, pg_current_wal_flush_lsn(), null, null
        from pg_control_checkpoint() where not pg_is_in_recovery()
        """;

    /// <summary>Has the same columns as the primary's query. A receiver also shows <c>streaming</c> while it hangs, so
    /// its last message must be recent. The last column is the pid of a receiver that has written no WAL yet: it counts
    /// as streaming only if it stays connected (<see cref="IdleReceiver"/>).</summary>
    private const string ReplicaQuery = """
        select received_tli, flushed_lsn, timeline_id, pg_last_wal_replay_lsn(),
          status = 'streaming' and sender_host = $1 and sender_port = $2::int
            and (current_setting('wal_receiver_timeout') = '0'
              or last_msg_receipt_time > clock_timestamp() - 2 * current_setting('wal_receiver_timeout')::interval),
          pg_last_wal_replay_lsn(), latest_end_lsn, case when written_lsn is null then pid end
        from pg_control_checkpoint() left join (pg_stat_wal_receiver r join pg_stat_activity a using (pid)) on true
        where pg_is_in_recovery()
        """;

    private const string SendersQuery = """
        select application_name, flush_lsn, state = 'streaming', sync_priority > 0
        from pg_stat_replication where flush_lsn is not null
        """;

    /// <param name="followed">The server that a replica has to follow; null: none.</param>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public static async Task<ServerFacts> TakeAsync(
        DatabaseSession session,
        PrimaryAddress? followed,
        IdleReceiver receiver,
        CancellationToken cancellationToken
    )
    {
        var isPrimary = await session.OneAsync("select pg_is_in_recovery()", cancellationToken) == "f";
        var asked = MonotonicClock.Now;
        var rows = isPrimary
            ? await session.AskAsync(PrimaryQuery, cancellationToken)
            : await session.AskAsync(
                ReplicaQuery,
                cancellationToken,
                followed?.ShownHost ?? "",
                $"{followed?.Port ?? 0}"
            );
        var facts = rows
            is [
                [
                    var timeline,
                    var end,
                    var knownTimeline,
                    var known,
                    var streams,
                    var replayed,
                    var primaryEnd,
                    var idle,
                ],
            ]
            ? new ServerFacts(
                isPrimary,
                EndOf(timeline, end),
                EndOf(knownTimeline, known),
                streams == "t" && (idle is null || receiver.HasLasted(idle, asked, MonotonicClock.Now)),
                WalText.Position(replayed) ?? 0,
                WalText.Position(primaryEnd)
            )
            : throw new DatabaseException("PostgreSQL changes its role");
        // DurableWalEnd must not be inside a record: a crash drops a partly flushed one, which would look like a return
        // to an older snapshot (rule 11 of docs/internals/postgres.md).
        return !isPrimary
            ? facts
            : facts with
            {
                CheckpointTimeline = facts.DurableWalEnd.Timeline,
                DurableWalEnd = Lineage.EndsRecord(facts.End) ? facts.End : facts.DurableWalEnd,
            };
    }

    /// <returns>For each connection of a replica: its name, the end of the WAL on its disk, whether it has caught up,
    /// and whether it is listed as a synchronous replica.</returns>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public static async Task<(string Copy, long Flushed, bool IsStreaming, bool IsAwaited)[]> ReplicasAsync(
        DatabaseSession session,
        CancellationToken cancellationToken
    ) =>
        [
            .. from row in await session.AskAsync(SendersQuery, cancellationToken)
            select (row[0] ?? "", WalText.Position(row[1])!.Value, row[2] == "t", row[3] == "t"),
        ];

    private static WalEnd EndOf(string? timeline, string? position) =>
        timeline is null
            ? default
            : new WalEnd(int.Parse(timeline, CultureInfo.InvariantCulture), WalText.Position(position) ?? 0);
}
