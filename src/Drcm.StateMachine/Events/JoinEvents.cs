namespace Drcm.StateMachine.Events;

/// <summary>The node has opened an invitation for a new host.</summary>
public sealed record JoinInvited(NodeId Node) : ClusterEvent(NodeEventTypes.JoinInvited);

/// <summary>The node gives the auth key to a host that has shown the token of an invitation.</summary>
/// <param name="From">The address of that host.</param>
public sealed record JoinAdmitted(NodeId Node, string From) : ClusterEvent(NodeEventTypes.JoinAdmitted);

/// <summary>The node has refused a wrong, used or late token.</summary>
/// <param name="From">The address of the host that has shown it.</param>
public sealed record JoinRefused(NodeId Node, string From) : ClusterEvent(NodeEventTypes.JoinRefused);
