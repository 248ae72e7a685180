using System.Buffers;
using Drcm.Consensus.Entries;
using Drcm.Consensus.Storage;

namespace Drcm.Consensus.Engines.DotNext;

public sealed partial class DotNextLog
{
    /// <summary>Number of entries that are read at a time to find the first one of a caller.</summary>
    private const int LookEntries = 64;

    /// <summary>Why this member does not take part now: its disk refuses writes. Null if there is no problem. The
    /// member recovers by itself, except after a failed flush.</summary>
    public string? Trouble => _store is { Broken: not null } ? "a flush has failed" : _store?.Trouble;

    /// <summary>Current positions in the log. Thread-safe.</summary>
    public LogFigures Figures =>
        _store is { } store ? new(store.LastIndex, store.FlushedIndex, store.CommitIndex, _committed.Version) : default;

    /// <summary>Term and index of the last entry, committed or not.</summary>
    internal (long Term, long Index) Tip =>
        _store is { LastIndex: var last } store ? (store.TermAt(last), last) : default;

    /// <summary>Whether the log has an entry of a caller, committed or not, or a snapshot. Leaders write further
    /// entries of their own.</summary>
    internal bool HasEntries
    {
        get
        {
            if (_store is not { Snapshot: null } store)
            {
                return true;
            }

            List<StoredEntry> batch = [];
            try
            {
                for (var last = 0L; last < store.LastIndex; last = batch[^1].Index)
                {
                    batch.Clear();
                    if (
                        !store.TryRead(last + 1, store.LastIndex, LookEntries, LogLimits.EntryBytesMax, batch)
                        || batch.Exists(IsOfCaller)
                    )
                    {
                        return true;
                    }
                }

                return false;
            }
            catch (ObjectDisposedException)
            {
                // A new generation has closed this log meanwhile. Nothing proves that it was empty.
                return true;
            }
        }
    }

    /// <summary>Whether the other members have started a new cluster, and this log has no entry that they could
    /// miss.</summary>
    internal bool IsObsolete { get; private set; }

    /// <summary>Called on any thread when <see cref="Trouble"/> changes; must not block.</summary>
    public Action? HealthChanged { get; set; }

    /// <inheritdoc/>
    public async ValueTask CompactAsync(long index, ReadOnlyMemory<byte> state, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(state.Length, LogLimits.SnapshotBytesMax);
        _committed.ThrowIfFaulty();
        if (!_committed.IsEffective(index) && index != _committed.BaseIndex)
        {
            throw new ArgumentException($"{index} is not the index of an effective entry", nameof(index));
        }

        // Runs on another thread, because the flush of a large state would delay the caller.
        try
        {
            await Task.Run(() => _log!.Compact(index, state), cancellationToken);
        }
        catch (StoreUnavailableException e)
        {
            throw new IOException(e.Message, e);
        }
    }

    /// <summary>A leader has another entry at the index of a committed one. That happens if a majority has lost
    /// its spools, or they were restored from backups.</summary>
    private void OnContradicted(long index)
    {
        if (HasEntries)
        {
            _committed.Contradict(index);
        }
        else
        {
            IsObsolete = true;
            MembersChanged?.Invoke();
        }
    }

    private static bool IsOfCaller(StoredEntry entry) =>
        entry.Kind != EntryKind.Configuration
        && !entry.Payload.IsEmpty
        && !(EntryFrame.TryRead(new ReadOnlySequence<byte>(entry.Payload), out var header) && header.IsBarrier);

    private void OnHealthChanged()
    {
        if (_store?.Broken is { } broken)
        {
            _committed.Fail(broken);
        }

        _members?.Refresh();

        PublishLeadership();
        _standingChanged.Raise();
        HealthChanged?.Invoke();
    }
}
