namespace Drcm.StateMachine.Events.Databases;

/// <summary>A promotion that the log has ordered.</summary>
/// <param name="At">Its log index, which allows one start as a primary (rule 1).</param>
/// <param name="Copy">The promoted copy.</param>
/// <param name="From">End of the copy's WAL at the promotion: the new timeline begins there.</param>
public sealed record Promotion(LogIndex At, NodeId Node, string Copy, WalEnd From);
