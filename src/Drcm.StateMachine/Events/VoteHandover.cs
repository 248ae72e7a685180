namespace Drcm.StateMachine.Events;

/// <summary>How far a node has handed its vote over to the others, on an operator's order (O11).</summary>
public enum VoteHandover
{
    /// <summary>It votes if the configuration says so.</summary>
    None,

    /// <summary>It is to leave the voters and the members of the log. Until then, majorities still count it.</summary>
    Ordered,

    /// <summary>It has left both.</summary>
    Done,
}

public sealed record VoteHandoverChanged(NodeId Node, VoteHandover Step)
    : ClusterEvent(NodeEventTypes.VoteHandoverChanged);
