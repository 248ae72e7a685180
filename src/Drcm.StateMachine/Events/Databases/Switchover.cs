namespace Drcm.StateMachine.Events.Databases;

/// <summary>A switchover that the log has ordered: a replica takes over from a primary that works.</summary>
/// <param name="At">Log index of the order.</param>
/// <param name="Node">The next primary.</param>
/// <param name="Copy">Name of that node's copy.</param>
public sealed record Switchover(LogIndex At, NodeId Node, string Copy);
