using Drcm.StateMachine.Commands;

namespace Drcm.StateMachine.Views.Protocol.Requests;

/// <summary>A request that changes whether or where the named resource runs.</summary>
public interface IResourceRequest
{
    string? Resource { get; }
}

/// <summary>An operator's decision about a failed stop. It goes to the node, not to the leader.</summary>
/// <param name="Resource">A slot, or <c>kind:nickname</c>.</param>
/// <param name="Node">The node on which the stop has failed; null: the owner.</param>
public abstract record FailedStopRequest(string Command, string? Resource, string? Node, string? Reason)
    : ControlRequest(Command);

/// <summary>A request to run a resource on another node.</summary>
/// <param name="Resource">A slot: <c>kind:nickname@home</c>.</param>
/// <param name="Target">The new owner; null cancels an earlier move.</param>
/// <param name="AcceptsGap">Also if that may leave a gap in the WAL archive of a database.</param>
/// <param name="AcceptsLoss">Also if the next owner has an old copy of a directory.</param>
/// <param name="IsForced">Also if an outage is known beforehand.</param>
public sealed record ResourceMoveRequest(
    string? Resource,
    string? Target = null,
    bool AcceptsGap = false,
    bool AcceptsLoss = false,
    bool IsForced = false
) : ExpiringRequest(ControlProtocol.ResourceMove), IResourceRequest;

/// <summary>A request to forget the failures of a slot or group.</summary>
public sealed record ResourceClearRequest(string? Resource)
    : ControlRequest(ControlProtocol.ResourceClear),
        IResourceRequest;

/// <summary>A request to stop a slot or group, and to keep it stopped.</summary>
public sealed record ResourceStopRequest(string? Resource)
    : ExpiringRequest(ControlProtocol.ResourceStop),
        IResourceRequest;

/// <summary>A request to end the stop of a slot or group.</summary>
public sealed record ResourceStartRequest(string? Resource)
    : ControlRequest(ControlProtocol.ResourceStart),
        IResourceRequest;

/// <summary>A request to restart a slot, a group, or <c>kind:nickname</c> on one node after the other.</summary>
public sealed record ResourceRestartRequest(string? Resource)
    : ControlRequest(ControlProtocol.ResourceRestart),
        IResourceRequest;

/// <summary>An operator's confirmation that a resource is stopped, although its stop has failed.</summary>
public sealed record ResourceStoppedRequest(string? Resource, string? Node, string? Reason = null)
    : FailedStopRequest(ControlProtocol.ResourceStopped, Resource, Node, Reason);

/// <summary>A request to retry a failed stop with the present row of the resource in cm.cfg.</summary>
public sealed record ResourceStopByNewRowRequest(string? Resource, string? Node, string? Reason = null)
    : FailedStopRequest(ControlProtocol.ResourceStopByNewRow, Resource, Node, Reason);
