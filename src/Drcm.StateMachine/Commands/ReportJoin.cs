namespace Drcm.StateMachine.Commands;

/// <summary>A node reports what happens to its invitations.</summary>
/// <param name="From">The address of the other host; empty: there is none yet.</param>
/// <param name="What">What follows the name of the node in a sentence.</param>
public sealed record ReportJoin(NodeId Node, JoinNews News, string From, string What) : Command;

public enum JoinNews
{
    Invited,
    Admitted,
    Refused,
}
