using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.Commands;

/// <summary>A node's report of data that it keeps, or of their new size.</summary>
public sealed record ReportSetAside(NodeId Node, SetAsideData Data) : Command;

/// <summary>A node's report that data which it had set aside are gone.</summary>
/// <param name="How">A clause: who has deleted them.</param>
public sealed record ReportRemoved(NodeId Node, string Path, string How) : Command;

/// <summary>A node's report that it destroys data.</summary>
/// <param name="Why">The evidence as a clause, or the person who has confirmed it.</param>
public sealed record ReportReplaced(NodeId Node, string Subject, string Path, ReplacementGround Ground, string Why)
    : Command;
