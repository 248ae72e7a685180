using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Notices a primary whose write of WAL hangs. It answers every question, and ends no commit.</summary>
internal sealed class StalledWal(TimeProvider time)
{
    /// <summary>The WAL of an idle server stands, too, and the question reads all sessions.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private const string Waiting =
        "select 1 from pg_stat_activity where wait_event ~* '^wal(init)?(write|sync)(lock)?$' limit 1";

    private long _flushed;
    private long _lookedAt;

    /// <summary>A process waits for the write, and the flushed WAL has not grown since the last look.</summary>
    public bool IsStuck { get; private set; }

    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public async Task CheckAsync(DatabaseSession session, ServerFacts look, CancellationToken cancellationToken)
    {
        if (!look.IsPrimary || look.End.Position != _flushed)
            (_flushed, _lookedAt, IsStuck) = (look.End.Position, time.GetTimestamp(), false);
        if (time.GetElapsedTime(_lookedAt) < Interval)
            return;
        (IsStuck, _lookedAt) = (await session.OneAsync(Waiting, cancellationToken) is not null, time.GetTimestamp());
    }
}
