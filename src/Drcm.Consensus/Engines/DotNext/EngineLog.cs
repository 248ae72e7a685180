using DotNext.IO;
using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Drcm.Consensus.Engines.DotNext.Waiting;
using Drcm.Consensus.Storage;

namespace Drcm.Consensus.Engines.DotNext;

/// <summary>Connects our <see cref="EntryStore"/> to the engine, in place of the engine's own log
/// (docs/internals/adr/0004). The engine's interface has one member that only the engine can implement. So this class
/// derives from the engine's log, which stays empty in a directory of its own, and implements everything else
/// itself.</summary>
internal sealed partial class EngineLog : WriteAheadLog, IPersistentState, IAuditTrail<IRaftLogEntry>
{
    /// <summary>Number of entries that are sent to one member, or applied, at a time.</summary>
    private const int BatchEntriesMax = 4096;
    private const int BatchBytesMax = 1024 * 1024;

    private readonly EntryStore _store;
    private readonly CommittedEntries _committed;
    private readonly DiskWaits _disks;
    private readonly SemaphoreSlim _appending = new(1, 1);
    private readonly SemaphoreSlim _applying = new(1, 1);
    private readonly Lock _sync = new();
    private readonly IndexWaiters _unapplied = new();
    private long _appliedIndex;

    public EngineLog(string directory, EntryStore store, CommittedEntries committed, DiskWaits disks)
        : base(
            new()
            {
                Location = Path.Combine(directory, "engine"),
                MemoryManagement = MemoryManagementStrategy.PrivateMemory,
            },
            IStateMachine.CreateNoOp()
        )
    {
        (_store, _committed, _disks) = (store, committed, disks);
        if (store.Snapshot is { } snapshot)
        {
            Restore(snapshot);
        }
    }

    /// <summary>Called when entries were added or removed, because the newest member list may have changed.</summary>
    public Action? ListsChanged { get; init; }

    /// <summary>How long the engine waits for a member's answer.</summary>
    public TimeSpan RequestTime { get; init; } = ElectionTimes.Default.Request;

    /// <summary>Called when the leader offers a snapshot. The argument is its index; the snapshot has to be fetched in
    /// parts.</summary>
    public Action<long>? SnapshotOffered { get; set; }

    /// <summary>Called with the index of a committed entry if a leader has another entry there.</summary>
    public Action<long>? Contradicted { get; set; }

    /// <summary>Called when a member received only a part of the available entries, so that another round should follow
    /// at once.</summary>
    public Action? MoreToSend { get; set; }

    /// <summary>Called when the commit index has grown.</summary>
    public Action? CommitMoved { get; set; }

    /// <summary>Whether the log contains uncommitted entries. If this member leads, another round will then
    /// follow.</summary>
    public bool HasUncommitted => _store.LastIndex > _store.CommitIndex;

    public new long LastEntryIndex => _store.LastIndex;

    public new long LastCommittedEntryIndex => _store.CommitIndex;

    int IPersistentState.Version => 0;

    bool IAuditTrail.IsLogEntryLengthAlwaysPresented => true;

    long IAuditTrail.LastCommittedEntryIndex => _store.CommitIndex;

    long IAuditTrail.LastEntryIndex => _store.LastIndex;

    Task IAuditTrail.InitializeAsync(CancellationToken token) => ApplyAsync(_store.CommitIndex, token);

    /// <summary>Appends a leader's entries. They are on stable storage before the member answers (Raft, section
    /// 5).</summary>
    async ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(
        ILogEntryProducer<TEntry> entries,
        long startIndex,
        bool skipCommitted,
        CancellationToken token
    )
    {
        await OwnVoteStoredAsync(token);
        List<StoredEntry> received = [];
        for (var index = startIndex; await entries.MoveNextAsync(); index++)
        {
            var entry = entries.Current;
            var payload = await PayloadOfAsync(entry, token);
            if (index > _store.CommitIndex)
            {
                received.Add(new(index, entry.Term, KindOf(entry), entry.CommandId, payload));
            }
            else if (!skipCommitted || (_store.TermAt(index) is > 0 and var term && term != entry.Term))
            {
                Contradicted?.Invoke(index);
                throw new InvalidOperationException($"entry {index} is committed and cannot be replaced");
            }
        }

        if (received.Count > 0)
        {
            await AppendFromLeaderAsync(received, token);
        }
    }

    async ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(
        TEntry entry,
        long startIndex,
        CancellationToken token
    )
    {
        await OwnVoteStoredAsync(token);
        var payload = await PayloadOfAsync(entry, token);
        if (!entry.IsSnapshot)
        {
            await AppendFromLeaderAsync([new(startIndex, entry.Term, KindOf(entry), entry.CommandId, payload)], token);
            return;
        }

        if (EngineEntry.IsOffer(payload))
        {
            SnapshotOffered?.Invoke(startIndex);
            return;
        }

        if (
            StoredSnapshot.Read(payload) is not { } snapshot
            || snapshot.Index != startIndex
            || snapshot.Term != entry.Term
        )
        {
            throw new InvalidOperationException($"the snapshot received for entry {startIndex} is not whole");
        }

        await InstallAsync(snapshot, token);
    }

    /// <summary>Installs a snapshot that was not received through the engine, from the content of its file.</summary>
    /// <exception cref="IOException">The file is incomplete or damaged.</exception>
    public async Task InstallAsync(ReadOnlyMemory<byte> file, CancellationToken token)
    {
        var snapshot = StoredSnapshot.Read(file)
            ?? throw new IOException("the snapshot received in parts is not whole");
        await _appending.WaitAsync(token);
        try
        {
            await InstallAsync(snapshot, token);
        }
        finally
        {
            _appending.Release();
        }
    }

    /// <summary>The base class calls this method, and then <see cref="Dispose(bool)"/> like a finalizer. So the store
    /// must be closed here.</summary>
    protected override ValueTask DisposeAsyncCore()
    {
        _store.Dispose();
        return base.DisposeAsyncCore();
    }

    private async Task InstallAsync(StoredSnapshot snapshot, CancellationToken token)
    {
        await _applying.WaitAsync(token);
        try
        {
            await OnWriterAsync(() => _store.Install(snapshot));
            Restore(snapshot);
            ListsChanged?.Invoke();
        }
        finally
        {
            _applying.Release();
        }
    }

    private async ValueTask AppendFromLeaderAsync(List<StoredEntry> entries, CancellationToken token)
    {
        await _appending.WaitAsync(token);
        try
        {
            // Replacing entries needs flushes.
            if (entries[0].Index <= _store.LastIndex)
                await OnWriterAsync(() => _store.AppendFromLeader(entries));
            else
                _store.AppendFromLeader(entries);
        }
        finally
        {
            ListsChanged?.Invoke();
            _appending.Release();
        }

        await _disks.WaitAsync(_store.FlushedAsync(entries[^1].Index));
    }

    /// <summary>A flush must not block a thread of the pool. A witness has only one, and needs it for its
    /// notices.</summary>
    private Task OnWriterAsync(Action change) => _disks.WaitAsync(_store.RunAsync(change));

    private static EntryKind KindOf<TEntry>(TEntry entry)
        where TEntry : IRaftLogEntry => entry.IsConfiguration ? EntryKind.Configuration : EntryKind.Ordinary;

    /// <summary>Copies the payload, because the engine may reuse its buffer.</summary>
    private static async ValueTask<ReadOnlyMemory<byte>> PayloadOfAsync<TEntry>(TEntry entry, CancellationToken token)
        where TEntry : IRaftLogEntry
    {
        if (entry is BinaryLogEntry own)
        {
            return own.Content;
        }

        var bytesMax = entry.IsSnapshot ? StoredSnapshot.FileBytesMax : Record.PayloadBytesMax;
        if (entry.Length is null || entry.Length > bytesMax)
        {
            throw new IOException($"an entry of {entry.Length} bytes was received; at most {bytesMax} are allowed");
        }

        return entry.TryGetMemory(out var memory) ? memory.ToArray() : await entry.ToByteArrayAsync(token: token);
    }

    private static byte[] BytesOf(ClusterMemberId id)
    {
        var bytes = new byte[ClusterMemberId.Size];
        id.Format(bytes);
        return bytes;
    }
}
