namespace Drcm.StateMachine.Views.Protocol.Requests;

/// <summary>A request to send a test alert.</summary>
/// <param name="Row">The label of a row of [CM_ALERTS]; null: all rows.</param>
public sealed record AlertsTestRequest(string? Row) : ControlRequest(ControlProtocol.AlertsTest);

/// <summary>A request to send no alerts about a subject for some time.</summary>
/// <param name="Subject">A node, a resource or <c>all</c>.</param>
/// <param name="Until">The end of the silence; null removes the silence.</param>
public sealed record AlertsSilenceRequest(string? Subject, DateTimeOffset? Until, string? Reason = null)
    : ControlRequest(ControlProtocol.AlertsSilence);

/// <summary>A node's report to the leader about sending alerts to a row of [CM_ALERTS].</summary>
/// <param name="UpTo">Log index of the newest alert that the report covers.</param>
/// <param name="Outcome"><c>sent</c>, <c>failing</c>, <c>given_up</c> or <c>disabled</c>.</param>
public sealed record AlertsDeliveredRequest(string? Node, string? Row, long UpTo, string? Outcome, string? Detail)
    : ControlRequest(ControlProtocol.AlertsDelivered);
