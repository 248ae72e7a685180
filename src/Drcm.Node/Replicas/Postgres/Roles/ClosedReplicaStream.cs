using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Asks the primary how much WAL the local replica has received while that replica accepts no session
/// (<see cref="ClosedReplica"/>). It must be able to become a synchronous replica, because the commit that would open
/// it may wait for one.</summary>
/// <remarks>Such a replica is called closed: it is not consistent yet, or waits for the end of a transaction with over
/// 64 subtransactions. <c>ReplicaStream</c> polls this class, and the result goes into the node's report to the
/// leader.</remarks>
internal sealed class ClosedReplicaStream(ReplicaContext context, OwnServer postgres, WorkState orderWork)
{
    private const string WalSenderQuery = """
        select left(pg_walfile_name(pg_current_wal_lsn()), 8), flush_lsn, replay_lsn, pg_current_wal_insert_lsn()
        from pg_stat_replication where application_name = $1 and replay_lsn is not null
        order by backend_start desc limit 1
        """;

    /// <summary>The end of the primary's WAL at its first answer. A rewound or new copy is consistent once it is
    /// replayed up to there. Only then is the mark of an unfinished rewind removed, and its WAL reported.</summary>
    private long? _consistentAt;

    private WalEnd? _flushedWalEnd;

    /// <param name="session">A session on the primary.</param>
    /// <returns>The position at which the replica waits for WAL; null: it receives some.</returns>
    /// <exception cref="DatabaseException">The primary does not answer.</exception>
    /// <exception cref="IOException">The own WAL cannot be read.</exception>
    public async Task<long?> FindNeededPositionAsync(ISqlSession session, CancellationToken cancellationToken)
    {
        // The primary still shows the connection from before a power cut.
        if (
            !Postmaster.Named(context.Files, "walreceiver").Any()
            || await session.AskAsync(WalSenderQuery, cancellationToken, context.StateFile.Stored.Name)
                is not [[var timeline, var flushed, var replayed, var written]]
        )
        {
            return await postgres.ClosedServer.FindNeededPositionAsync(cancellationToken);
        }
        _consistentAt ??= WalText.Position(written);
        if (WalText.Position(replayed) >= _consistentAt)
        {
            postgres.RewindMark.Remove();
            _flushedWalEnd = new WalEnd(Convert.ToInt32(timeline, 16), WalText.Position(flushed) ?? 0);
        }
        orderWork.SetWaitReason(
            "PostgreSQL receives WAL, and accepts no session yet; a transaction with over 64 subtransactions on the "
                + "primary delays that until it ends"
        );
        return null;
    }

    /// <summary>Updates the facts for the node's report. The replica counts as streaming only if the primary has shown
    /// it as connected and consistent since the last call.</summary>
    public void Report()
    {
        var progress = orderWork.Progress;
        orderWork.Progress = _flushedWalEnd is { } end
            ? progress with
            {
                FactsWithoutSession = ServerFacts.OfClosed(end) with { IsStreaming = true },
                IsRejoining = false,
            }
            : progress with
            {
                FactsWithoutSession = progress.FactsWithoutSession is { } former
                    ? former with
                    {
                        IsStreaming = false,
                    }
                    : null,
            };
        _flushedWalEnd = null;
    }
}
