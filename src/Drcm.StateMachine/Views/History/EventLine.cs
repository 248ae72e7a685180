namespace Drcm.StateMachine.Views.History;

/// <summary>One committed event, as <c>drcm events</c> and the control socket show it.</summary>
/// <param name="Index">Index of its log entry.</param>
/// <param name="Ordinal">Position among the events of that entry, from 0.</param>
/// <param name="At">Wall clock of the node that proposed the entry, for people only.</param>
/// <param name="Actor"><c>node:NAME</c> or <c>operator:NAME</c>.</param>
/// <param name="Event">Stored name, for example <c>slot.assigned</c>.</param>
/// <param name="Node">The node that the event is about; null if there is none.</param>
/// <param name="Resource"><c>kind:nickname</c>; null if there is none.</param>
/// <param name="Slot"><c>kind:nickname@home</c>; null if there is none.</param>
/// <param name="Token">Token of the assignment that the event belongs to; null if there is none.</param>
/// <param name="Detail">Text of a failure, or name of a fence agent; null if there is none.</param>
/// <param name="Reason">Cause, rule, result, in one sentence.</param>
/// <param name="IsEffective">False if the event changed nothing, because it was outdated or did not apply.</param>
public sealed record EventLine(
    long Index,
    int Ordinal,
    long Term,
    DateTimeOffset At,
    string Actor,
    string Event,
    string? Node,
    string? Resource,
    string? Slot,
    long? Token,
    string? Detail,
    string Reason,
    bool IsEffective
);
