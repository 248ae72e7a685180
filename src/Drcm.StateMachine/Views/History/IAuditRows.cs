using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.History;

/// <summary>Receives what <see cref="AuditTrail"/> writes: the tables of docs/internals/audit-tables.md. Each interval
/// is opened once, and closed once by the key under which it was opened.</summary>
public interface IAuditRows
{
    void Happened(in AuditedEvent happened);

    /// <summary>A slot got an owner. The key of the row is (slot, token).</summary>
    void OwnershipBegan(
        SlotId slot,
        LogIndex token,
        NodeId owner,
        DateTimeOffset at,
        OwnershipKind kind,
        AuditCause cause,
        string why
    );

    void OwnershipStarted(SlotId slot, LogIndex token, AuditMoment at);

    void OwnershipEnded(SlotId slot, LogIndex token, AuditMoment at, AuditCause cause);

    /// <summary>A slot no longer has an owner that runs it. The key of the row is (slot, index of
    /// <paramref name="at"/>).</summary>
    /// <param name="silence">How long the owner may have been gone before that: D after a death, otherwise
    /// zero.</param>
    void OutageBegan(SlotId slot, AuditMoment at, TimeSpan silence, AuditCause cause, string why);

    /// <param name="began">Index under which the outage was opened.</param>
    /// <param name="owner">The node that started the slot; null if the slot needs no owner any more.</param>
    void OutageEnded(SlotId slot, LogIndex began, AuditMoment at, NodeId? owner);

    /// <summary>The status or standby of a node changed. The key of the row is (node, index of
    /// <paramref name="at"/>).</summary>
    void NodeChanged(NodeId node, AuditMoment at, NodeStatus status, StandbyKind standby, string why);

    /// <param name="began">Index under which the interval was opened.</param>
    void NodeIntervalEnded(NodeId node, LogIndex began, AuditMoment at);
}

/// <summary>One event of a committed entry.</summary>
/// <param name="Ordinal">Position among the events of the entry, from 0.</param>
/// <param name="IsEffective">False if the event changed nothing, because it was outdated or did not apply.</param>
public readonly record struct AuditedEvent(LogIndex Index, int Ordinal, Term Term, EventBatch Batch, bool IsEffective)
{
    public ReasonedEvent Event => Batch.Events[Ordinal];

    public string Name => EventNames.Of(Event.Event);

    public EventAbout About => Event.Event.Type.About(Event.Event, Index);
}

/// <summary>A log index, and the wall clock of the node that proposed the entry.</summary>
public readonly record struct AuditMoment(LogIndex Index, DateTimeOffset At);

/// <summary>Why a node got a slot.</summary>
public enum OwnershipKind
{
    /// <summary>The home node got it for the first time, or after an outage at home.</summary>
    Start,

    /// <summary>A node other than its home node got it.</summary>
    Takeover,

    /// <summary>The home node got it back from another node.</summary>
    Failback,
}
