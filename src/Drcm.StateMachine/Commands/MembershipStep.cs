namespace Drcm.StateMachine.Commands;

/// <summary>One step from the present voters to the configured ones.</summary>
internal enum MembershipStepKind
{
    /// <summary>The node becomes a member of the log.</summary>
    AddToLog,

    /// <summary>The node counts for leases (<c>voter.added</c>).</summary>
    AddVoter,

    /// <summary>The node no longer counts for leases (<c>voter.removed</c>).</summary>
    RemoveVoter,

    /// <summary>The node leaves the members of the log.</summary>
    RemoveFromLog,

    /// <summary>The node leads, and has to leave the log: another node has to lead first.</summary>
    GiveUpLeadership,

    /// <summary>Nothing depends on the node's former spool any more (<c>node.joined</c>).</summary>
    Rejoin,
}

/// <param name="Wish">Reason for the step; shown without the result while the step has to wait.</param>
/// <param name="Result">Result of the step, added to the sentence when the step is taken.</param>
internal sealed record MembershipStep(MembershipStepKind Kind, NodeId Node, string Wish, string Result)
{
    /// <summary>Cause, rule, result, in one sentence.</summary>
    public string Reason => $"{Wish}{Result}";
}

/// <summary>A change of the log's own members, to be made by its leader.</summary>
/// <param name="Kind">Kind of the change.</param>
/// <param name="Reason">The sentence for people.</param>
public sealed record LogStep(LogStepKind Kind, NodeId Node, string Reason);

public enum LogStepKind
{
    Add,

    Remove,

    /// <summary>Give leadership up: the next leader removes this member.</summary>
    Resign,
}
