namespace Drcm.StateMachine.Views.Protocol.Requests;

/// <summary>A request to put a cm.cfg in force.</summary>
/// <param name="BasedOn">Log index of the configuration that has to be in force; 0: any.</param>
/// <param name="AskedNode">The node that the operator has asked; null: the one that answers.</param>
public sealed record ConfigApplyRequest(string? ConfigText, long BasedOn = 0, string? AskedNode = null)
    : ControlRequest(ControlProtocol.ConfigApply);

/// <summary>A request for what would end if a cm.cfg were applied.</summary>
public sealed record ConfigPreviewRequest(string? ConfigText) : ControlRequest(ControlProtocol.ConfigPreview);

/// <summary>A request to send the scripts and templates that a cm.cfg names to the other nodes.</summary>
public sealed record ConfigFilesRequest(string? ConfigText) : ControlRequest(ControlProtocol.ConfigFiles);

/// <summary>A request for what a <see cref="ConfigFilesRequest"/> would send.</summary>
public sealed record ConfigFilesPreviewRequest(string? ConfigText) : ControlRequest(ControlProtocol.ConfigFilesPreview);

/// <summary>A request to stop all resources.</summary>
public sealed record ClusterStopRequest() : ControlRequest(ControlProtocol.ClusterStop);

/// <summary>A request to end the stop of all resources.</summary>
public sealed record ClusterStartRequest() : ControlRequest(ControlProtocol.ClusterStart);

/// <summary>A request for what a <see cref="ClusterRecoverRequest"/> would do.</summary>
public sealed record RecoveryPreviewRequest() : ControlRequest(ControlProtocol.ClusterRecovery);

/// <summary>A request to continue without a majority of the voters.</summary>
/// <param name="LostNodes">The nodes whose hosts are lost for good.</param>
/// <param name="Reason">Why the operator is sure, for the log.</param>
public sealed record ClusterRecoverRequest(ImmutableArray<string>? LostNodes, string? Reason = null)
    : ControlRequest(ControlProtocol.ClusterRecover);

/// <summary>A request to begin a maintenance.</summary>
public abstract record MaintenanceStartRequest : ExpiringRequest
{
    protected MaintenanceStartRequest(string command)
        : base(command) { }

    /// <summary>As in <see cref="Commands.MaintenanceWish"/>.</summary>
    public bool AwaitsMoves { get; init; }
}

/// <summary>A request to begin the maintenance of the whole cluster.</summary>
public sealed record MaintenanceOnRequest() : MaintenanceStartRequest(ControlProtocol.MaintenanceOn);

/// <summary>A request to end the maintenance of the whole cluster.</summary>
public sealed record MaintenanceOffRequest() : ControlRequest(ControlProtocol.MaintenanceOff);

/// <summary>A request to begin the maintenance of nodes, slots or groups.</summary>
public sealed record PartMaintenanceOnRequest(ImmutableArray<string>? Parts)
    : MaintenanceStartRequest(ControlProtocol.PartMaintenanceOn);

/// <summary>A request to end the maintenance of nodes, slots or groups.</summary>
public sealed record PartMaintenanceOffRequest(ImmutableArray<string>? Parts)
    : ControlRequest(ControlProtocol.PartMaintenanceOff);

/// <summary>A request to start a rotation of the auth key, unless one is in progress.</summary>
public sealed record RotateKeyRequest() : ControlRequest(ControlProtocol.RotateKey);

/// <summary>A request for the progress of the rotation of the auth key.</summary>
public sealed record KeyProgressRequest() : ControlRequest(ControlProtocol.KeyProgressCommand);
