using System.Runtime.CompilerServices;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Drcm.Consensus.Storage;

namespace Drcm.Consensus.Engines.DotNext;

internal sealed partial class EngineLog
{
    private readonly List<StoredEntry> _batch = [];
    private readonly ConditionalWeakTable<object, LinkPace> _paces = [];
    private volatile bool _offersSnapshots;
    private (CancellationToken Token, Func<Task> Turn)? _standing;

    /// <summary>Sets a callback that is awaited after the election timeout, before this member asks the others to agree
    /// to an election. At that moment, the engine reads the term of its newest entry with <paramref name="token"/>,
    /// which it uses for no other read.</summary>
    public void BeforeStanding(Func<Task> turn, CancellationToken token) => _standing = (token, turn);

    /// <summary>May return fewer entries than requested: the engine then continues after the last one it
    /// received.</summary>
    async ValueTask<TResult> IAuditTrail<IRaftLogEntry>.ReadAsync<TResult>(
        ILogEntryConsumer<IRaftLogEntry, TResult> reader,
        long startIndex,
        long endIndex,
        CancellationToken token
    )
    {
        ArgumentOutOfRangeException.ThrowIfNegative(startIndex);
        if (startIndex > endIndex)
        {
            return await reader.ReadAsync<EngineEntry, EngineEntry[]>([], null, token);
        }

        if (reader.LogEntryMetadataOnly && startIndex == endIndex)
        {
            if (_standing is var (own, turn) && token == own)
            {
                await turn();
            }

            return await reader.ReadAsync<EngineEntry, EngineEntry[]>(
                [new(new StoredEntry(startIndex, _store.TermAt(startIndex), EntryKind.Ordinary, null, default))],
                null,
                token
            );
        }

        // The engine uses one reader object for each member as long as this member leads. For a joining member, it uses
        // a new one for each attempt.
        var pace = _paces.GetValue(reader, _ => new(RequestTime, BatchBytesMax, _offersSnapshots));
        List<StoredEntry> entries = [];
        if (
            startIndex > _store.LastIndex
            || !_store.TryRead(startIndex, endIndex, BatchEntriesMax, pace.Bytes, entries)
        )
        {
            return await SendSnapshotAsync(reader, pace, startIndex, token);
        }

        if (pace.AwaitsSnapshot)
        {
            return await PollForSnapshotAsync(reader, pace, token);
        }

        var list = new EngineEntry[entries.Count];
        var bytes = 0;
        for (var i = 0; i < list.Length; i++)
        {
            list[i] = new(entries[i]);
            bytes += entries[i].Payload.Length;
        }

        var result = await pace.SendAsync(reader.ReadAsync<EngineEntry, EngineEntry[]>(list, null, token), bytes);
        if (entries[^1].Index < endIndex)
        {
            MoreToSend?.Invoke();
            return Uncounted(result);
        }

        return result;
    }

    private async ValueTask<TResult> SendSnapshotAsync<TResult>(
        ILogEntryConsumer<IRaftLogEntry, TResult> reader,
        LinkPace pace,
        long startIndex,
        CancellationToken token
    )
    {
        if (_store.Snapshot is not { } snapshot || snapshot.Index < startIndex)
        {
            throw new ArgumentOutOfRangeException(nameof(startIndex), startIndex, "no such entry");
        }

        var entry = pace.OffersSnapshot ? EngineEntry.Offer(snapshot) : new(snapshot);
        try
        {
            return Uncounted(
                HasSnapshot(
                    await pace.SendSnapshotAsync(
                        reader.ReadAsync<EngineEntry, EngineEntry[]>([entry], snapshot.Index, token)
                    )
                )
            );
        }
        finally
        {
            _offersSnapshots = pace.OffersSnapshot;
        }
    }

    private async ValueTask<TResult> PollForSnapshotAsync<TResult>(
        ILogEntryConsumer<IRaftLogEntry, TResult> reader,
        LinkPace pace,
        CancellationToken token
    )
    {
        var answer = await reader.ReadAsync<EngineEntry, EngineEntry[]>([], null, token);
        if (!IsRejected(answer))
        {
            pace.AwaitsSnapshot = false;
            MoreToSend?.Invoke();
        }

        return Uncounted(answer);
    }

    private static bool IsRejected<TResult>(TResult result) =>
        result is Result<ReplicationStatus> { Value.Result: HeartbeatResult.Rejected };

    /// <summary>If a member refuses a snapshot of the current term, it has already committed at least as much. This
    /// counts as success, because the engine would otherwise send the same snapshot again and again.</summary>
    private TResult HasSnapshot<TResult>(TResult result) =>
        result is Result<ReplicationStatus> { Value.Result: HeartbeatResult.Rejected } answer
        && answer.Term <= _store.Term
            ? (TResult)
                (object)
                    new Result<ReplicationStatus>
                    {
                        Term = answer.Term,
                        Value = answer.Value with { Result = HeartbeatResult.Replicated },
                    }
            : result;

    /// <summary>To find out what a majority has, the engine takes the median of the answers that form its majority.
    /// With four or more members, this is only correct if each of these members received everything that the round
    /// should send. So a member that received only a part, or a snapshot, does not count for the majority in this
    /// round.</summary>
    private static TResult Uncounted<TResult>(TResult result) =>
        result is Result<ReplicationStatus> { Value.Result: HeartbeatResult.ReplicatedWithLeaderTerm } answer
            ? (TResult)
                (object)
                    new Result<ReplicationStatus>
                    {
                        Term = answer.Term,
                        Value = answer.Value with { Result = HeartbeatResult.Replicated },
                    }
            : result;

    async ValueTask<long> IAuditTrail.CommitAsync(long endIndex, CancellationToken token)
    {
        var before = _store.CommitIndex;
        if (endIndex > before)
        {
            await _disks.WaitAsync(_store.FlushedAsync(endIndex));
            _store.Commit(endIndex);
            CommitMoved?.Invoke();
        }

        // An earlier call may have been cancelled after the commit, before the entries were applied.
        if (Volatile.Read(ref _appliedIndex) < endIndex)
        {
            await ApplyAsync(endIndex, token);
        }

        return Math.Max(0, endIndex - before);
    }

    ValueTask IAuditTrail.WaitForApplyAsync(CancellationToken token) =>
        ((IAuditTrail)this).WaitForApplyAsync(Volatile.Read(ref _appliedIndex) + 1, token);

    async ValueTask IAuditTrail.WaitForApplyAsync(long index, CancellationToken token)
    {
        Task applied;
        lock (_sync)
        {
            // Under the lock, because a fault wakes only those who wait already.
            _committed.ThrowIfFaulty();
            if (index <= _appliedIndex)
            {
                return;
            }

            applied = _unapplied.AddAsync(index);
        }

        await applied.WaitAsync(token);
    }

    /// <summary>Passes on committed entries, in order, each exactly once.</summary>
    private async Task ApplyAsync(long endIndex, CancellationToken token)
    {
        await _applying.WaitAsync(token);
        try
        {
            while (_appliedIndex < endIndex)
            {
                _batch.Clear();
                if (!_store.TryRead(_appliedIndex + 1, endIndex, BatchEntriesMax, BatchBytesMax, _batch))
                {
                    throw new LogDamagedException($"entry {_appliedIndex + 1} is committed but not in the log");
                }

                foreach (var entry in _batch)
                {
                    _committed.Apply(entry);
                }

                SetApplied(_batch[^1].Index);
            }
        }
        catch (LogDamagedException e)
        {
            lock (_sync)
            {
                _unapplied.Fail(e);
            }

            throw;
        }
        finally
        {
            _applying.Release();
        }
    }

    /// <summary>Replaces the entries up to <paramref name="index"/> with a snapshot of the state.</summary>
    public void Compact(long index, ReadOnlyMemory<byte> state)
    {
        _store.Compact(index, state);
        _committed.ForgetBefore(_store.FirstIndex);
    }

    private void Restore(StoredSnapshot snapshot)
    {
        _committed.Restore(snapshot.Index);
        SetApplied(snapshot.Index);
    }

    private void SetApplied(long index)
    {
        lock (_sync)
        {
            Volatile.Write(ref _appliedIndex, Math.Max(_appliedIndex, index));
            _unapplied.Reach(index);
        }

        _committed.Advance();
    }
}
