using Drcm.Node.Replicas.Postgres.Access;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Notices a primary whose write of WAL hangs. It answers every query, but completes no commit.
/// <c>ServerWatch</c> counts that as a server that does not answer, so that a replica can take over.</summary>
internal sealed class StalledWal(TimeProvider time)
{
    /// <summary>How long the WAL must stand still before each query. The WAL of an idle server stands still too, and
    /// the query reads all sessions.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private const string Waiting =
        "select 1 from pg_stat_activity where wait_event ~* '^wal(init)?(write|sync)(lock)?$' limit 1";

    private long _flushed;
    private long _checkedAt;

    /// <summary>A process waits for the write, and the flushed WAL has not grown since the last check.</summary>
    public bool IsStuck { get; private set; }

    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public async Task CheckAsync(DatabaseSession session, ServerFacts facts, CancellationToken cancellationToken)
    {
        if (!facts.IsPrimary || facts.End.Position != _flushed)
            (_flushed, _checkedAt, IsStuck) = (facts.End.Position, time.GetTimestamp(), false);
        if (time.GetElapsedTime(_checkedAt) < Interval)
            return;
        (IsStuck, _checkedAt) = (await session.OneAsync(Waiting, cancellationToken) is not null, time.GetTimestamp());
    }
}
