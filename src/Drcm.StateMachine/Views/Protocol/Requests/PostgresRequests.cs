namespace Drcm.StateMachine.Views.Protocol.Requests;

/// <summary>A request for what a <see cref="PostgresInitRequest"/> would do.</summary>
public sealed record PostgresPreviewRequest(string? Nickname) : ControlRequest(ControlProtocol.PostgresPreview);

/// <summary>A request to begin a replicated database with the data of the node that is asked.</summary>
public sealed record PostgresInitRequest(string? Nickname) : ControlRequest(ControlProtocol.PostgresInit);

/// <summary>A request for what a <see cref="PostgresCreateRequest"/> would do.</summary>
public sealed record PostgresCreatePreviewRequest(string? Nickname)
    : ControlRequest(ControlProtocol.PostgresCreatePreview);

/// <summary>A request to begin a replicated database without data, on the node that is asked.</summary>
public sealed record PostgresCreateRequest(string? Nickname) : ControlRequest(ControlProtocol.PostgresCreate);

/// <summary>A request to restart the replica on the node that is asked.</summary>
public sealed record PostgresRestartRequest(string? Nickname) : ControlRequest(ControlProtocol.PostgresRestart);

/// <summary>A request to promote a node, and to discard the rows that only lost replicas have.</summary>
public sealed record PostgresAcceptLossRequest(string? Nickname, string? Node)
    : ControlRequest(ControlProtocol.PostgresAcceptLoss);

/// <summary>A request for other databases in the place of a replica: on one node, or on those that a cm.cfg
/// adds.</summary>
public sealed record PostgresOtherDataRequest(string? Nickname = null, string? Node = null, string? ConfigText = null)
    : ControlRequest(ControlProtocol.PostgresOtherData);

/// <summary>An operator's consent that a node replaces another database with a replica.</summary>
/// <param name="DataName">The name that the node has reported for the other database.</param>
/// <param name="NextJob">The job that has to follow; null: none.</param>
public sealed record PostgresAgreeRequest(string? Nickname, string? Node, string? DataName, string? NextJob)
    : ControlRequest(ControlProtocol.PostgresAgree);

/// <summary>A node's request to the leader to begin a database with its data.</summary>
public sealed record PostgresBeginRequest(string Nickname, string Node, string ReplicaName, int Timeline)
    : ControlRequest(ControlProtocol.PostgresBegin);

/// <summary>A node's report to the leader that it has deleted former data of a database.</summary>
public sealed record PostgresDeletedRequest(string? Nickname, string? Node, string Folder)
    : ControlRequest(ControlProtocol.PostgresDeleted);

/// <summary>A node's report to the leader on why its replica of a database does not count.</summary>
public sealed record PostgresSetAsideRequest(string? Nickname, string? Node, string Reason)
    : ControlRequest(ControlProtocol.PostgresSetAside);
