namespace Drcm.StateMachine.Events.Databases;

/// <summary>The cause of a failover that nobody has planned.</summary>
/// <param name="After">Index of the promotion of the primary that was lost.</param>
/// <param name="At">Wall clock of the takeover.</param>
/// <param name="Why">A clause in the past tense, such as <c>PostgreSQL on n1 hung</c>.</param>
public sealed record PrimaryFault(LogIndex After, NodeId Node, DateTimeOffset At, string Why);
