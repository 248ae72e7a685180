using Drcm.StateMachine.Commands;

namespace Drcm.StateMachine.Views.Protocol.Requests;

/// <summary>A request to move all resources away from a node.</summary>
/// <param name="AcceptsGap">Also if that may leave a gap in the WAL archive of a database.</param>
/// <param name="AcceptsLoss">Also if the next owner has an old copy of a directory.</param>
/// <param name="IsForced">Also if an outage is known beforehand.</param>
public sealed record NodeStandbyRequest(
    string? Node,
    bool AcceptsGap = false,
    bool AcceptsLoss = false,
    bool IsForced = false
) : ExpiringRequest(ControlProtocol.NodeStandby)
{
    /// <inheritdoc cref="SetStandby.HandsOverVotes"/>
    public bool HandsOverVotes { get; init; }
}

/// <summary>A request to end the standby of a node.</summary>
public sealed record NodeActivateRequest(string? Node) : ControlRequest(ControlProtocol.NodeActivate);

/// <summary>An operator's confirmation that the host of a node is switched off.</summary>
/// <param name="Reason">Why the operator is sure, for the log.</param>
public sealed record ConfirmDownRequest(string? Node, string? Reason = null)
    : ControlRequest(ControlProtocol.ConfirmDown);

/// <summary>A request to invite a new host. The invitation lasts as long as the two times are apart.</summary>
public sealed record NodeInviteRequest(DateTimeOffset? SentAt, DateTimeOffset? Until)
    : ControlRequest(ControlProtocol.NodeInvite);

/// <summary>A request to end the daemon of a removed node.</summary>
/// <param name="FormerConfigText">A cm.cfg that still has the address of the node.</param>
public sealed record NodeDismissRequest(string? Node, string? FormerConfigText)
    : ControlRequest(ControlProtocol.NodeDismiss);

/// <summary>A node's report to the leader about one of its invitations.</summary>
/// <param name="HostAddress">The address of the new host; empty: there is none yet.</param>
public sealed record JoinReportRequest(string? Node, JoinNews News, string HostAddress, string Text)
    : ControlRequest(ControlProtocol.JoinReport);
