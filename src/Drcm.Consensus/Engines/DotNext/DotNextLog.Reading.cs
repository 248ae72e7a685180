using System.Runtime.CompilerServices;
using Drcm.Consensus.Entries;
using Drcm.Consensus.Storage;

namespace Drcm.Consensus.Engines.DotNext;

public sealed partial class DotNextLog
{
    /// <summary>Number of entries read at a time for one reader, to limit its memory.</summary>
    private const int BatchEntriesMax = 1024;
    private const int BatchBytesMax = 1024 * 1024;

    /// <inheritdoc/>
    /// <exception cref="LogDamagedException">A committed entry could not be decoded, or the log can no longer be
    /// written.</exception>
    /// <exception cref="ObjectDisposedException">The log was stopped.</exception>
    public async IAsyncEnumerable<CommittedEntry> ReadCommittedAsync(
        long afterIndex,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        ArgumentOutOfRangeException.ThrowIfNegative(afterIndex);
        if (_engine is null)
        {
            throw new InvalidOperationException("the log has not been started");
        }

        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        List<CommittedEntry> batch = [];
        List<StoredEntry> stored = [];
        for (var cursor = afterIndex; ; )
        {
            var next = _committed.NextAdvance;
            if (cursor < _committed.AppliedIndex)
            {
                cursor = ReadBatch(cursor, _committed.AppliedIndex, stored, batch);
                foreach (var entry in batch)
                {
                    yield return entry;
                }

                continue;
            }

            _committed.ThrowIfFaulty();
            await WaitAsync(next, either.Token);
        }
    }

    /// <summary>Completes when further entries may have been applied. Take it before
    /// <see cref="ReadApplied"/>.</summary>
    internal Task NextAdvance => _committed.NextAdvance;

    /// <summary>The same as <see cref="ReadCommittedAsync"/>, but it ends where that would wait.</summary>
    internal IEnumerable<CommittedEntry> ReadApplied(long afterIndex)
    {
        ObjectDisposedException.ThrowIf(_stop.IsCancellationRequested, this);
        List<CommittedEntry> batch = [];
        List<StoredEntry> stored = [];
        for (var cursor = afterIndex; cursor < _committed.AppliedIndex; )
        {
            cursor = ReadBatch(cursor, _committed.AppliedIndex, stored, batch);
            foreach (var entry in batch)
            {
                yield return entry;
            }
        }

        _committed.ThrowIfFaulty();
    }

    /// <returns>Index of the last entry that was examined.</returns>
    private long ReadBatch(long cursor, long appliedIndex, List<StoredEntry> stored, List<CommittedEntry> batch)
    {
        batch.Clear();
        stored.Clear();
        ObjectDisposedException.ThrowIf(_stop.IsCancellationRequested, this);
        if (
            cursor < _committed.BaseIndex
            || !_store!.TryRead(cursor + 1, appliedIndex, BatchEntriesMax, BatchBytesMax, stored)
        )
        {
            var snapshot = _store!.Snapshot
                ?? throw new LogDamagedException($"entry {cursor + 1} is neither in the log nor in a snapshot");
            batch.Add(new(snapshot.Index, snapshot.Term, snapshot.State, IsSnapshot: true));
            return snapshot.Index;
        }

        foreach (var entry in stored)
        {
            if (_committed.IsEffective(entry.Index))
            {
                batch.Add(new(entry.Index, entry.Term, entry.Payload[EntryFrame.HeaderBytes..]));
            }
        }

        return stored[^1].Index;
    }

    /// <summary>Waits for a task. Reports a stop of the log as its disposal, and a cancelled token of the caller as
    /// cancellation.</summary>
    private async ValueTask WaitAsync(Task task, CancellationToken either)
    {
        try
        {
            await task.WaitAsync(either);
        }
        catch (OperationCanceledException e) when (_stop.IsCancellationRequested)
        {
            throw new ObjectDisposedException("the log was stopped", e);
        }
    }
}
