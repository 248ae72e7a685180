using Drcm.Consensus;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;

namespace Drcm.Node.History.Observation;

/// <summary>The newest applied entries, for readers that follow them. Older entries are read from the log
/// again.</summary>
internal sealed class EventHistory
{
    /// <summary>Entries kept in memory; a reader that falls further behind has to read the log.</summary>
    public const int EntriesMax = 4096;

    /// <summary>Events kept in memory, or those of the newest entry: one entry may move thousands of
    /// resources.</summary>
    public const int EventsMax = 8192;

    private readonly Lock _lock = new();
    private readonly Queue<AppliedEntry> _entries = new();
    private readonly ChangeSignal _changed = new();
    private readonly FlapDetector _flaps = new();
    private LogIndex _snapshotAt = LogIndex.None;
    private int _events;

    /// <summary>On the loop's thread.</summary>
    /// <param name="state">The state after the entry.</param>
    public void Add(
        LogIndex index,
        Term term,
        EventBatch batch,
        ImmutableArray<AppliedEvent> events,
        ClusterState state
    )
    {
        lock (_lock)
        {
            _flaps.Apply(batch, events, state);
            _events += events.Length;
            while ((_entries.Count == EntriesMax || _events > EventsMax) && _entries.TryDequeue(out var oldest))
                (DroppedUpTo, _events) = (oldest.Index, _events - oldest.Events.Length);
            _entries.Enqueue(new AppliedEntry(index, term, batch, events));
            _changed.Raise();
        }
    }

    /// <summary>Entries up to this index are no longer in memory.</summary>
    public LogIndex DroppedUpTo { get; private set; }

    /// <summary>Events up to this index are neither in memory nor in the log any more; a snapshot contains their
    /// result.</summary>
    public LogIndex BeginsAfter
    {
        get
        {
            lock (_lock)
                return _snapshotAt < DroppedUpTo ? _snapshotAt : DroppedUpTo;
        }
    }

    /// <summary>A snapshot has replaced the projection. The entries in memory are dropped, because the events before
    /// the snapshot are missing. On the loop's thread.</summary>
    public void Restored(ClusterState state)
    {
        lock (_lock)
        {
            _entries.Clear();
            _events = 0;
            DroppedUpTo = _snapshotAt = state.Version;
            _changed.Raise();
        }
    }

    /// <summary>The log has deleted its entries up to this index.</summary>
    public void Compacted(LogIndex index)
    {
        lock (_lock)
        {
            if (index > _snapshotAt)
                _snapshotAt = index;
        }
    }

    /// <summary>What happened too often within the last hour, and the time of a conflict in it.</summary>
    public (ImmutableArray<Flap> Flapping, DateTimeOffset? ConflictAt) LastHour(DateTimeOffset wall)
    {
        lock (_lock)
            return (_flaps.At(wall), _flaps.ConflictAt(wall));
    }

    /// <summary>Entries after <paramref name="after"/>, and a task that completes when there are more.</summary>
    public (ImmutableArray<AppliedEntry> Entries, Task More) After(LogIndex after)
    {
        lock (_lock)
            return ([.. _entries.Where(e => e.Index > after)], _changed.Next);
    }
}
