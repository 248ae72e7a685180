namespace Drcm.Consensus;

/// <summary>A totally ordered log of opaque entries, the same on every member. There are two engines: one in memory
/// (for tests and simulation), and DotNext's Raft. The interface does not depend on either. Thread-safe; one instance
/// per daemon, disposed once.</summary>
public interface IReplicatedLog : IAsyncDisposable
{
    /// <summary>Opens the stored log and starts to take part in the cluster. Completes when the committed entries on
    /// disk can be read; does not wait for a leader.</summary>
    /// <exception cref="LogDamagedException">The stored log cannot be read; the message names the file and the
    /// remedy.</exception>
    Task StartAsync(CancellationToken cancellationToken);

    /// <summary>Newest known leadership. A member reports itself as leader only after it has committed an entry of its
    /// own term and applied everything before it. It stops doing so as soon as it loses the majority.</summary>
    Leadership Leadership { get; }

    /// <summary>Returns the current leadership, then every change. A slow reader receives only the newest state, not
    /// every one in between.</summary>
    IAsyncEnumerable<Leadership> WatchLeadershipAsync(CancellationToken cancellationToken);

    /// <summary>Appends on the leader and waits for the entry's commit. The entry takes effect only if the newest
    /// effective entry before it has index <paramref name="expectedVersion"/> (0: there is none yet). Every member
    /// decides this from the log alone, so the result is the same on all members and with any engine.</summary>
    /// <param name="payload">1 byte to <see cref="LogLimits.EntryBytesMax"/>.</param>
    /// <remarks>Cancelling only stops the wait: the entry may still commit.</remarks>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    /// <exception cref="LogDamagedException">The log has stopped: an entry could not be decoded, or the disk
    /// failed.</exception>
    ValueTask<AppendOutcome> AppendAsync(
        long expectedVersion,
        ReadOnlyMemory<byte> payload,
        CancellationToken cancellationToken
    );

    /// <summary>Committed, effective entries with index &gt; <paramref name="afterIndex"/>, in order, each once; waits
    /// for more at the end. If older entries have been compacted, the newest snapshot comes first
    /// (<see cref="CommittedEntry.IsSnapshot"/>), then the entries after it. A member that falls far behind may also
    /// receive a snapshot later. Entries with a stale expected version are left out, and so are the engine's own
    /// entries. Any number of readers may start at any index.</summary>
    /// <exception cref="LogDamagedException">The log has stopped: an entry could not be decoded, or the disk
    /// failed.</exception>
    /// <exception cref="ObjectDisposedException">The log was disposed.</exception>
    IAsyncEnumerable<CommittedEntry> ReadCommittedAsync(long afterIndex, CancellationToken cancellationToken);

    /// <summary>Stores <paramref name="state"/>, the result of all effective entries up to <paramref name="index"/>,
    /// and deletes these entries except for the newest ones. Each member decides for itself when to do this.</summary>
    /// <param name="index">Index of an effective entry that was read from this log; not above the newest.</param>
    /// <param name="state">At most <see cref="LogLimits.SnapshotBytesMax"/>; must not be changed afterwards.</param>
    /// <exception cref="ArgumentException">The state is too large.</exception>
    /// <exception cref="IOException">The disk refused the write; nothing has changed.</exception>
    ValueTask CompactAsync(long index, ReadOnlyMemory<byte> state, CancellationToken cancellationToken);

    /// <summary>Completes when this member can read everything that was committed anywhere in the cluster before the
    /// call. Waits while no leader has a majority.</summary>
    /// <returns>A reader has all of that when it has reached this index; 0: there is nothing to read.</returns>
    ValueTask<long> ReadBarrierAsync(CancellationToken cancellationToken);

    /// <summary>Whether this node is a member of the log.</summary>
    LogRole Role { get; }

    /// <summary>The members, whose majority commits entries, by name. This is the newest committed list that this node
    /// knows; empty while a learner knows none.</summary>
    IReadOnlyList<LogMember> Members { get; }

    /// <summary>On the leader: adds a node to the members. The leader asks the node to become a voter and sends it the
    /// existing entries. The node counts as soon as the new member list is in the log. Only one change can run at a
    /// time. If the node is already a member with this address, the result is "committed".</summary>
    /// <remarks>If the result is "unknown", the list may still commit: read <see cref="Members"/>, or repeat the
    /// call.</remarks>
    /// <exception cref="OperationCanceledException">The token was cancelled. The list may still commit.</exception>
    ValueTask<AppendOutcome> AddMemberAsync(LogMember member, CancellationToken cancellationToken);

    /// <summary>On the leader: removes a member, which no longer counts as soon as the new member list is in the log.
    /// Only one change can run at a time. If there is no such member, the result is "committed". A leader that should
    /// remove itself resigns and rejects the call: the next leader can remove it.</summary>
    /// <remarks>If the result is "unknown", the list may still commit: read <see cref="Members"/>, or repeat the
    /// call.</remarks>
    /// <exception cref="OperationCanceledException">The token was cancelled. The list may still commit.</exception>
    ValueTask<AppendOutcome> RemoveMemberAsync(string name, CancellationToken cancellationToken);

    /// <summary>On the leader: hands leadership over to the other members, for an orderly shutdown. On other members:
    /// does nothing.</summary>
    ValueTask ResignAsync(CancellationToken cancellationToken);

    /// <summary>Lets all other members become candidates before this one, or ends that. Only a hint.</summary>
    void StandLast(bool isLast) { }
}

public enum LogRole
{
    /// <summary>The node copies what the members commit.</summary>
    Learner,

    /// <summary>The node is one of the members.</summary>
    Voter,
}

/// <summary>A member of the log: its name, and the address of its log port.</summary>
public sealed record LogMember(string Name, IPEndPoint EndPoint);

/// <param name="Term">Raft term in which this was observed.</param>
/// <param name="Leader">Name of the leader; null if none is known.</param>
/// <param name="IsSelf">Whether this member is the leader.</param>
public readonly record struct Leadership(long Term, string? Leader, bool IsSelf)
{
    /// <summary>Why a member that does not lead rejects a command.</summary>
    internal string WhyNotHere =>
        Leader is null ? "not the leader; no leader is known" : $"not the leader; {Leader} leads";
}

/// <param name="Index">Position in the log, from 1. Later entries have greater indexes, but some indexes are
/// skipped.</param>
/// <param name="Term">Term in which the entry was appended.</param>
/// <param name="IsSnapshot">Whether the payload is the state that results from all entries up to the index, instead of
/// an entry.</param>
public readonly record struct CommittedEntry(
    long Index,
    long Term,
    ReadOnlyMemory<byte> Payload,
    bool IsSnapshot = false
);

public enum AppendStatus
{
    /// <summary>The entry is committed and took effect at <see cref="AppendOutcome.Index"/>.</summary>
    Committed,

    /// <summary>The entry has no effect and never will: the expected version was stale.</summary>
    Stale,

    /// <summary>The entry has no effect and never will: this member is not the leader, or a limit was
    /// exceeded.</summary>
    Rejected,

    /// <summary>The entry may or may not commit later. Read the log to find out.</summary>
    Unknown,
}

/// <param name="Index">If committed, the index of the entry. If stale, the current version. Otherwise 0.</param>
/// <param name="Reason">Empty if committed; otherwise a sentence for people.</param>
public readonly record struct AppendOutcome(AppendStatus Status, long Index, string Reason);

public static class LogVersion
{
    /// <summary>As an expected version: the entry takes effect whatever the current version is.</summary>
    public const long Any = -1;
}

public static class LogLimits
{
    /// <summary>Largest payload of one entry. Events for a thousand slots fit into it; the caller splits larger
    /// batches.</summary>
    public const int EntryBytesMax = 1024 * 1024;

    /// <summary>Largest snapshot. A cluster with a hundred nodes and ten thousand slots needs much less.</summary>
    public const int SnapshotBytesMax = 64 * 1024 * 1024;
}

/// <summary>The stored log cannot be used; the message names the file and the remedy.</summary>
public sealed class LogDamagedException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>The log is intact, but a later release has written it.</summary>
    internal bool IsOfLaterRelease { get; init; }

    /// <summary>The content of the log is wrong, so neither another start nor another release helps. False if the cause
    /// is an error of the disk or the engine, which may pass.</summary>
    public bool IsLasting =>
        InnerException is null ? !IsOfLaterRelease : InnerException is LogDamagedException { IsLasting: true };
}
