using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Agent;

/// <summary>The result of one poll of a server.</summary>
/// <param name="Flushed">The synchronous replicas that have flushed the WAL up to the position from which commits are
/// proven to wait for them.</param>
public sealed record ServerAnswer(ServerFacts Facts, ImmutableArray<string> Flushed)
{
    /// <summary>The server has not answered this poll, and may be ending. The facts are older.</summary>
    public bool IsStale { get; init; }
}

/// <summary>What a node knows when it reports its replica.</summary>
/// <param name="Progress">As it was before the server was asked.</param>
/// <param name="MemoryBefore">As it was before the progress was read. A promotion is in the progress before it is in
/// the memory; read the other way round, it could look like a stopped primary.</param>
/// <param name="Answer">Null: drcm's server does not run, or is about to start or to stop.</param>
/// <param name="End">The end of the WAL: the final one of the progress, or else by the answer or the memory.</param>
public sealed record ReplicaPoll(
    TimeSpan Now,
    OrderProgress Progress,
    StoredReplica MemoryBefore,
    StoredReplica Memory,
    ServerAnswer? Answer,
    WalEnd End
);

/// <summary>Decides what a node reports about its replica, in the fields from which the leader chooses the primary and
/// the synchronous replicas. The engine adds what it knows about the server's health.</summary>
public sealed class ReplicaReporter(string database, WorkState work)
{
    /// <summary>Time of the first poll that found no stream, since the last stream or the order.</summary>
    private TimeSpan? _notStreamingSince;

    /// <summary>Another order has come, so the replica has not lost its new primary yet.</summary>
    public void BeginOrder() => _notStreamingSince = null;

    /// <param name="lostAfter">How long a replica may receive nothing before commits stop waiting for it.</param>
    /// <param name="hungAfter">The same for the first connection after a takeover, when hosts are busiest.</param>
    /// <param name="isQueryPending">The poll still waits, perhaps for a lock. That says nothing about the stream, and
    /// the primary reports a replica that hangs.</param>
    public ReplicaReport Report(
        ReplicaOrder? order,
        ReplicaPoll poll,
        TimeSpan lostAfter,
        TimeSpan hungAfter,
        bool isQueryPending = false
    )
    {
        ArgumentNullException.ThrowIfNull(poll);
        var (progress, memory, facts) = (poll.Progress, poll.Memory, poll.Answer?.Facts);
        NoteStream(order, facts, isQueryPending ? null : poll.Now);
        if (work.IsFirstConnection && facts is not null && hungAfter > lostAfter)
            lostAfter = hungAfter;
        var isPrimary = facts is { IsPrimary: true };
        // Data from before an accepted loss must win no takeover.
        var end = memory.IsInHistoryAfter(progress.Loss) || memory.IsStray ? poll.End : default;
        return new ReplicaReport(database, memory.Name, progress.RoleWith(facts), end)
        {
            Entry = progress.Entry,
            Used = memory.Name == poll.MemoryBefore.Name ? poll.MemoryBefore.UsedPromotion : memory.UsedPromotion,
            IsStray = memory.IsStray,
            WasUnmanaged = memory.WasUnmanaged,
            IsSilent = progress.FinalWalEnd is not null && !isPrimary,
            Receipt =
                facts is { IsStreaming: true } ? StreamState.Streaming
                : progress.IsRejoining || poll.Now - _notStreamingSince >= lostAfter ? StreamState.Lost
                : StreamState.Waiting,
            Replayed = facts?.Replayed ?? 0,
            Copied = progress.IsRejoining ? (int)(100 * work.BackupProgress) : null,
            IsInForce = isPrimary && progress.InForceSince is not null,
            InForceSince = isPrimary ? progress.InForceSince ?? 0 : 0,
            Flushed = poll.Answer?.Flushed ?? [],
            IsStale = isPrimary && poll.Answer!.IsStale,
        };
    }

    private void NoteStream(ReplicaOrder? order, ServerFacts? facts, TimeSpan? answeredAt)
    {
        _notStreamingSince = facts is { IsStreaming: true } ? null : _notStreamingSince ?? answeredAt;
        // A replica may connect before the promotion has ended, and then loses its stream once more.
        if (facts is { IsStreaming: true } && facts.End.Timeline > order?.History.LastOrDefault()?.From.Timeline)
            work.IsFirstConnection = false;
    }
}
