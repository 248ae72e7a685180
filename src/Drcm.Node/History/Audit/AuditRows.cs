using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;

namespace Drcm.Node.History.Audit;

/// <summary>Writes rows into the tables of <see cref="AuditSchema"/>, within the caller's transaction. Keeps the rows
/// of ownership and outages that the transaction has begun: most of them start and end within it, so each is written
/// once, when it ends, and not three times. Single-threaded.</summary>
internal sealed class AuditRows(AuditDatabase database) : IAuditRows, IDisposable
{
    private readonly StoredNames _names = new(database);
    private readonly Statement _event = New(
        database,
        "insert into event_rows (id, term, at_ms, actor, event, node, slot, token, detail, reason, is_effective) "
            + "values (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11)"
    );
    private readonly Statement _node = New(
        database,
        "insert or replace into node_intervals (node, from_idx, from_ms, status, standby, why) values (?1, "
            + "?2, ?3, ?4, ?5, ?6)"
    );
    private readonly Statement _nodeEnded = New(
        database,
        "update node_intervals set until_idx = ?3, until_ms = ?4 where node = ?1 and from_idx = ?2"
    );
    private readonly Statement _gap = New(
        database,
        "insert or replace into gaps (from_idx, to_idx, noticed_ms, why) values (?1, ?2, ?3, ?4)"
    );
    private readonly Statement _run = New(
        database,
        "insert into script_runs (at_ms, resource, action, token, exit_code, outcome, duration_ms, output) values (?1, "
            + "?2, ?3, ?4, ?5, ?6, ?7, ?8)"
    );
    private readonly Statement _ownership = New(
        database,
        "insert or replace into ownership_rows (slot, token, owner, kind, cause, why, from_ms, started_ms, until_idx, "
            + "until_ms, until_cause) "
            + "values (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11)"
    );
    private readonly Statement _ownershipStarted = New(
        database,
        "update ownership_rows set started_ms = ?3 where slot = ?1 and token = ?2"
    );
    private readonly Statement _ownershipEnded = New(
        database,
        "update ownership_rows set until_idx = ?3, until_ms = ?4, until_cause = ?5 where slot = ?1 and token = ?2"
    );
    private readonly Statement _outage = New(
        database,
        "insert or replace into outage_rows (slot, from_idx, from_ms, silence_ms, cause, why, until_idx, until_ms, "
            + "owner) values (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9)"
    );
    private readonly Statement _outageEnded = New(
        database,
        "update outage_rows set until_idx = ?3, until_ms = ?4, owner = ?5 where slot = ?1 and from_idx = ?2"
    );

    /// <summary>Intervals that began in this transaction and have not ended.</summary>
    private readonly Dictionary<SlotId, Owned> _owned = [];
    private readonly Dictionary<SlotId, Lost> _lost = [];

    /// <summary>Key of the newest event. Most intervals begin with the newest event, and have its reason.</summary>
    private long _newest;
    private string? _newestReason;

    /// <summary>The reason in a row: either the event that has the same reason, or a text.</summary>
    /// <param name="Event">Key of the event.</param>
    /// <param name="Text">Null: the reason is that of <paramref name="Event"/>.</param>
    private readonly record struct AuditSentence(long Event, string? Text)
    {
        public Statement Into(Statement statement, int place) =>
            Text is null ? statement.With(place, Event) : statement.With(place, Text);
    }

    private sealed record Owned(
        LogIndex Token,
        NodeId Owner,
        DateTimeOffset At,
        OwnershipKind Kind,
        AuditCause Cause,
        AuditSentence Why
    )
    {
        public long? StartedAt { get; set; }
    }

    private sealed record Lost(AuditMoment From, TimeSpan Silence, AuditCause Cause, AuditSentence Why);

    /// <summary>Rows since the last <see cref="TakeCount"/>, whether they are in the tables yet or wait for
    /// <see cref="Flush"/>.</summary>
    public int Count { get; private set; }

    public int TakeCount()
    {
        var count = Count;
        Count = 0;
        return count;
    }

    /// <summary>Writes the intervals that have begun and not ended. Call before the end of the transaction, and before
    /// the tables are read.</summary>
    public void Flush()
    {
        foreach (var (slot, row) in _owned)
            Write(slot, row, null, null);
        foreach (var (slot, row) in _lost)
            Write(slot, row, null, null);
        _owned.Clear();
        _lost.Clear();
    }

    public void Happened(in AuditedEvent happened)
    {
        var about = happened.About;
        (_newest, _newestReason) = (
            happened.Index.Value * AuditSchema.OrdinalsPerEntry + happened.Ordinal,
            happened.Event.Reason
        );
        _event
            .With(1, _newest)
            .With(2, happened.Term.Value)
            .With(3, Milliseconds(happened.Batch.At))
            .With(4, _names.Of(happened.Batch.Actor))
            .With(5, _names.Of(happened.Name))
            .With(6, _names.Of(about.Node))
            .With(7, _names.Of(about.Slot))
            .With(8, about.Token)
            .With(9, about.Detail)
            .With(10, _newestReason)
            .With(11, happened.IsEffective ? 1L : 0L)
            .Run();
        Count++;
    }

    public void OwnershipBegan(
        SlotId slot,
        LogIndex token,
        NodeId owner,
        DateTimeOffset at,
        OwnershipKind kind,
        AuditCause cause,
        string why
    )
    {
        Count++;
        if (_owned.Remove(slot, out var former))
            Write(slot, former, null, null);
        _owned[slot] = new Owned(token, owner, at, kind, cause, Sentence(why));
    }

    public void OwnershipStarted(SlotId slot, LogIndex token, AuditMoment at)
    {
        Count++;
        if (_owned.TryGetValue(slot, out var row) && row.Token == token)
            row.StartedAt = Milliseconds(at.At);
        else
            _ownershipStarted.With(1, $"{slot}").With(2, token.Value).With(3, Milliseconds(at.At)).Run();
    }

    public void OwnershipEnded(SlotId slot, LogIndex token, AuditMoment at, AuditCause cause)
    {
        Count++;
        if (_owned.TryGetValue(slot, out var row) && row.Token == token)
        {
            _owned.Remove(slot);
            Write(slot, row, at, cause);
            return;
        }
        _ownershipEnded
            .With(1, $"{slot}")
            .With(2, token.Value)
            .With(3, at.Index.Value)
            .With(4, Milliseconds(at.At))
            .With(5, cause.Word())
            .Run();
    }

    public void OutageBegan(SlotId slot, AuditMoment at, TimeSpan silence, AuditCause cause, string why)
    {
        Count++;
        if (_lost.Remove(slot, out var former))
            Write(slot, former, null, null);
        _lost[slot] = new Lost(at, silence, cause, Sentence(why));
    }

    public void OutageEnded(SlotId slot, LogIndex began, AuditMoment at, NodeId? owner)
    {
        Count++;
        if (_lost.TryGetValue(slot, out var row) && row.From.Index == began)
        {
            _lost.Remove(slot);
            Write(slot, row, at, owner);
            return;
        }
        _outageEnded
            .With(1, $"{slot}")
            .With(2, began.Value)
            .With(3, at.Index.Value)
            .With(4, Milliseconds(at.At))
            .With(5, owner?.Value)
            .Run();
    }

    public void NodeChanged(NodeId node, AuditMoment at, NodeStatus status, StandbyKind standby, string why) =>
        Write(
            _node
                .With(1, node.Value)
                .With(2, at.Index.Value)
                .With(3, Milliseconds(at.At))
                .With(4, AuditWords.Of(status))
                .With(5, AuditWords.Of(standby))
                .With(6, why)
        );

    public void NodeIntervalEnded(NodeId node, LogIndex began, AuditMoment at) =>
        Write(_nodeEnded.With(1, node.Value).With(2, began.Value).With(3, at.Index.Value).With(4, Milliseconds(at.At)));

    /// <summary>Records entries of the log that this node does not have.</summary>
    public void Gap(LogIndex from, LogIndex to, DateTimeOffset noticed, string why) =>
        Write(_gap.With(1, from.Value).With(2, to.Value).With(3, Milliseconds(noticed)).With(4, why));

    public void Ran(ScriptRunRow row) =>
        Write(
            _run.With(1, Milliseconds(row.At))
                .With(2, row.Resource)
                .With(3, row.Action)
                .With(4, row.Token)
                .With(5, (long?)row.ExitCode)
                .With(6, row.Outcome)
                .With(7, (long)row.Duration.TotalMilliseconds)
                .With(8, row.Output)
        );

    public void Dispose()
    {
        foreach (
            var statement in (ReadOnlySpan<Statement>)
                [
                    _event,
                    _node,
                    _nodeEnded,
                    _gap,
                    _run,
                    _ownership,
                    _ownershipStarted,
                    _ownershipEnded,
                    _outage,
                    _outageEnded,
                ]
        )
            statement.Dispose();
        _names.Dispose();
    }

    private void Write(SlotId slot, Owned row, AuditMoment? until, AuditCause? cause) =>
        row
            .Why.Into(_ownership, 6)
            .With(1, $"{slot}")
            .With(2, row.Token.Value)
            .With(3, row.Owner.Value)
            .With(4, AuditWords.Of(row.Kind))
            .With(5, row.Cause.Word())
            .With(7, Milliseconds(row.At))
            .With(8, row.StartedAt)
            .With(9, until?.Index.Value)
            .With(10, Milliseconds(until))
            .With(11, cause?.Word())
            .Run();

    private void Write(SlotId slot, Lost row, AuditMoment? until, NodeId? owner) =>
        row
            .Why.Into(_outage, 6)
            .With(1, $"{slot}")
            .With(2, row.From.Index.Value)
            .With(3, Milliseconds(row.From.At))
            .With(4, (long)row.Silence.TotalMilliseconds)
            .With(5, row.Cause.Word())
            .With(7, until?.Index.Value)
            .With(8, Milliseconds(until))
            .With(9, owner?.Value)
            .Run();

    private void Write(Statement statement)
    {
        statement.Run();
        Count++;
    }

    /// <summary>Compares references, not texts. That costs nothing, and if it misses an equal text, the text is only
    /// stored twice.</summary>
    private AuditSentence Sentence(string why) =>
        ReferenceEquals(why, _newestReason) ? new(_newest, null) : new(0, why);

    private static Statement New(AuditDatabase database, string text) => new(database.Connection, text);

    private static long? Milliseconds(AuditMoment? at) => at is { } moment ? Milliseconds(moment.At) : null;

    /// <summary>Milliseconds since 1970, UTC.</summary>
    private static long Milliseconds(DateTimeOffset at) => at.ToUnixTimeMilliseconds();
}
