using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Views.Protocol.Requests;

/// <summary>A request for the status of the cluster, as the answering node sees it.</summary>
public sealed record StatusRequest() : ControlRequest(ControlProtocol.Status);

/// <summary>A request for the nodes that the answering node can reach.</summary>
public sealed record PingRequest() : ControlRequest(ControlProtocol.Ping);

/// <summary>A request for the permanent addresses of all nodes that can be reached.</summary>
public sealed record NetworksRequest() : ControlRequest(ControlProtocol.Networks);

/// <summary>A request that all nodes check now which resources they could start.</summary>
public sealed record TargetCheckRequest() : ControlRequest(ControlProtocol.TargetCheck);

/// <summary>A request for the measured pauses, and the timing that suits them.</summary>
/// <param name="Since">Earlier pauses are left out.</param>
public sealed record TimingRequest(DateTimeOffset? Since = null) : ControlRequest(ControlProtocol.Timing);

/// <summary>A request for the release of the daemon.</summary>
public sealed record VersionRequest() : ControlRequest(ControlProtocol.VersionCommand);

/// <summary>A request for the state of the cluster, for <c>drcm simulate</c>.</summary>
public sealed record StateRequest() : ControlRequest(ControlProtocol.State);

/// <summary>A request for committed events. Each filter that is set narrows them.</summary>
/// <param name="After">Only entries above this log index.</param>
/// <param name="Follow">Stay connected, and send what is committed from now on.</param>
/// <param name="Last">Only the newest N matching events that are already committed.</param>
/// <param name="Resource">A nickname, <c>kind:nickname</c>, a slot or a group.</param>
/// <param name="Type">A stored name, or a family such as <c>node</c>.</param>
/// <param name="GroupMembers">The members, if the resource is a group.</param>
public sealed record EventsRequest(
    long After = 0,
    bool Follow = false,
    int? Last = null,
    DateTimeOffset? Since = null,
    DateTimeOffset? Until = null,
    string? Node = null,
    string? Resource = null,
    string? Type = null,
    ImmutableArray<string>? GroupMembers = null
) : ControlRequest(ControlProtocol.Events);

/// <summary>A request for the newest lines that resources have logged on one node.</summary>
/// <param name="Resources">Each as <c>kind:nickname</c>, or as <c>check:nickname</c>.</param>
/// <param name="Node">Null: the node that is asked.</param>
/// <param name="Last">The number of lines; null: as many as fit.</param>
public sealed record LogsRequest(
    ImmutableArray<string>? Resources,
    string? Node = null,
    DateTimeOffset? Since = null,
    int? Last = null
) : ControlRequest(ControlProtocol.Logs);

/// <summary>A request for the reason why a node or resource is in its state.</summary>
/// <param name="Subject">A node, a slot, <c>kind:nickname</c> or a nickname.</param>
/// <param name="At">The time to explain; null: now.</param>
public sealed record WhyRequest(string? Subject, DateTimeOffset? At = null) : ControlRequest(ControlProtocol.Why);

/// <summary>A request for the output of <c>drcm audit</c> with these arguments.</summary>
public sealed record AuditReportRequest(ImmutableArray<string>? Arguments)
    : ControlRequest(ControlProtocol.AuditReport);

/// <summary>A request to compare the audit history with the log.</summary>
public sealed record AuditVerifyRequest() : ControlRequest(ControlProtocol.AuditVerify);

/// <summary>A request to rebuild the audit history from the log.</summary>
public sealed record AuditRebuildRequest() : ControlRequest(ControlProtocol.AuditRebuild);

/// <summary>A request for what another request would do. Nothing changes.</summary>
public sealed record ForecastRequest(ControlRequest Change) : ControlRequest(ControlProtocol.Forecast);
