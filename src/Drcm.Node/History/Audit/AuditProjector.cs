using Drcm.Consensus;
using Drcm.Node.History.Observation;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;
using Microsoft.Data.Sqlite;

namespace Drcm.Node.History.Audit;

/// <summary>Writes committed entries to audit.db. Receives them from the beginning of the log and skips those that are
/// already written. Each transaction contains rows and the index up to which they reach. Entries that the log no longer
/// has are recorded as a gap. Single-threaded.</summary>
internal sealed class AuditProjector : IDisposable
{
    public const string AppliedKey = "applied_index";

    /// <summary>From this entry on, the log has the end of each repair.</summary>
    public const string RepairsKey = "repairs_from";

    private readonly AuditDatabase _database;
    private readonly TimeProvider _wallClock;
    private readonly AuditRows _rows;
    private readonly Statement _termOf;
    private readonly OpenRows _known;
    private readonly StoredBadChecks _badChecks;

    /// <summary>The state after the newest written entry.</summary>
    private ClusterState _replayed = ClusterState.Empty;
    private AuditTrail? _trail;
    private bool _isWriting;

    /// <exception cref="AuditDamagedException">The stored rows cannot be read.</exception>
    /// <exception cref="SqliteException">The file is damaged, or the disk refuses.</exception>
    public AuditProjector(AuditDatabase database, TimeProvider wallClock)
    {
        _database = database;
        _wallClock = wallClock;
        _rows = new AuditRows(database);
        _termOf = new Statement(
            database.Connection,
            $"select term from event_rows where id between ?1 and ?1 + {AuditSchema.OrdinalsPerEntry - 1} limit 1"
        );
        Applied = Committed = new LogIndex(database.Number(AppliedKey));
        _known = OpenRowsReader.Read(database.Connection);
        _badChecks = new StoredBadChecks(database);
        FalseGaps.Remove(database);
        if (Applied == LogIndex.None)
            _trail = new AuditTrail(ClusterState.Empty, _known);
    }

    /// <summary>Newest entry that is written, committed or in the open transaction.</summary>
    public LogIndex Applied { get; private set; }

    /// <summary>Newest entry in a committed transaction.</summary>
    public LogIndex Committed { get; private set; }

    /// <summary>Rows of the open transaction.</summary>
    public int RowsWaiting => _rows.Count;

    /// <summary>The stored open rows did not agree with the log, and were corrected.</summary>
    public bool Mended { get; private set; }

    /// <summary>Gaps that this object has found.</summary>
    public int Gaps { get; private set; }

    /// <summary>Takes the next entry of the log, in order.</summary>
    /// <exception cref="AuditDamagedException">The stored rows belong to another log.</exception>
    public void Take(CommittedEntry entry)
    {
        if (entry.IsSnapshot)
            TakeSnapshot(entry);
        else if (_trail is null && entry.Index <= Applied.Value)
            Replay(entry);
        else
            Append(entry);
    }

    /// <summary>Takes the last entries of the former log, unless earlier ones are missing. Call directly before the
    /// snapshot with which the new log begins.</summary>
    public void Take(FormerLogEnd end)
    {
        if (_trail is null || Applied < end.After)
            return;
        foreach (var entry in end.Entries)
            Take(entry);
    }

    /// <summary>Adds the run of a script that has ended on this node.</summary>
    public void Take(ScriptRunRow row)
    {
        Begin();
        _rows.Ran(row);
    }

    /// <summary>Ends the transaction, if there is one.</summary>
    /// <returns>Number of rows that it wrote.</returns>
    public int Commit()
    {
        if (!_isWriting)
            return 0;
        _rows.Flush();
        _database.Set(AppliedKey, Applied.Value);
        _database.Commit();
        _isWriting = false;
        Committed = Applied;
        return _rows.TakeCount();
    }

    public void Dispose()
    {
        _termOf.Dispose();
        _rows.Dispose();
    }

    private void Replay(CommittedEntry entry)
    {
        if (_termOf.With(1, entry.Index * AuditSchema.OrdinalsPerEntry).Number() is { } term && term != entry.Term)
            throw new AuditDamagedException(
                $"entry {entry.Index} is stored with term {term}; this node's log has it with term {entry.Term}"
            );
        _replayed = AppliedEntry.Take(_replayed, entry).State;
        if (entry.Index == Applied.Value)
            GoOn();
    }

    private void TakeSnapshot(CommittedEntry entry)
    {
        var state = AppliedEntry.Restore(entry);
        if (_trail is null && state.Version <= Applied)
        {
            _replayed = state;
            if (state.Version == Applied)
                GoOn();
            return;
        }
        if (state.Version <= Applied)
            return;
        Begin();
        if (HistoryGaps.Exists(Applied, state))
        {
            var why = HistoryGaps.Why(Applied, state);
            _rows.Gap(new LogIndex(Applied.Value + 1), state.Version, _wallClock.GetUtcNow(), why);
            Gaps++;
        }
        _rows.Flush();
        // The tables contain everything that the former trail knew, including the rows of this transaction.
        _trail = AuditTrail.Resume(state, OpenRowsReader.Read(_database.Connection), _rows);
        KeepNeeds(state, state.Version);
        _badChecks.Keep(state, AuditTrail.NewestTime(state));
        NoteRepairs(state);
        Applied = state.Version;
    }

    private void Append(CommittedEntry entry)
    {
        if (_trail is null)
        {
            throw new AuditDamagedException(
                $"rows are stored up to entry {Applied}; this node's log goes on at {entry.Index} and does "
                    + "not have that one"
            );
        }
        if (entry.Index <= Applied.Value)
            return;
        Begin();
        var (former, level) = (_trail.State.Definition, _trail.State.Level);
        var batch = EventCodec.Decode(entry.Payload);
        _trail.Apply(new LogIndex(entry.Index), new Term(entry.Term), batch, _rows);
        _badChecks.Keep(_trail.State, batch.At);
        Applied = _trail.State.Version;
        if (level < FeatureLevel.Third)
            NoteRepairs(_trail.State);
        if (!ReferenceEquals(former, _trail.State.Definition))
            KeepNeeds(_trail.State, Applied);
    }

    private void GoOn()
    {
        // Another program has changed a row.
        if (_known.Differences(_replayed).Any())
        {
            Begin();
            _trail = AuditTrail.Resume(_replayed, _known, _rows);
            Mended = true;
        }
        else
        {
            _trail = new AuditTrail(_replayed, _known);
        }
        // Earlier releases stored no needs. Those of today are the best guess for their part of the history.
        KeepNeeds(_replayed, StoredNeeds.IsEmpty(_database) ? LogIndex.None : Applied);
        _replayed = ClusterState.Empty;
    }

    private void NoteRepairs(ClusterState state)
    {
        if (state.Level >= FeatureLevel.Third && _database.Number(RepairsKey) == 0)
            _database.Set(RepairsKey, state.Version.Value);
    }

    private void KeepNeeds(ClusterState state, LogIndex from)
    {
        var changes = StoredNeeds.Changes(_database, state.Definition);
        if (changes is ([], []))
            return;
        Begin();
        StoredNeeds.Write(_database, changes, from);
    }

    private void Begin()
    {
        if (_isWriting)
            return;
        _database.Begin();
        _isWriting = true;
    }
}
