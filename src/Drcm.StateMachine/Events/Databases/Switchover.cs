namespace Drcm.StateMachine.Events.Databases;

/// <summary>The log has ordered that a replica takes over from a primary that works.</summary>
/// <param name="At">Log index of the order.</param>
/// <param name="Node">The next primary.</param>
/// <param name="Copy">Its copy.</param>
public sealed record Switchover(LogIndex At, NodeId Node, string Copy);
