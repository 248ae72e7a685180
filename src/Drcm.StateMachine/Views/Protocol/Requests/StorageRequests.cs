using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Views.Status;

namespace Drcm.StateMachine.Views.Protocol.Requests;

/// <summary>A request about replicated directories, which the node that is asked answers itself.</summary>
public abstract record DirectoryRequest(string Command, SyncRequest? Parameters) : ControlRequest(Command);

/// <summary>A request for the state of the replicated directories.</summary>
public sealed record SyncStatusRequest(SyncRequest? Parameters)
    : DirectoryRequest(ControlProtocol.SyncStatus, Parameters);

/// <summary>A request to push a replicated directory now.</summary>
public sealed record SyncRunRequest(SyncRequest? Parameters) : DirectoryRequest(ControlProtocol.SyncRun, Parameters);

/// <summary>A script's request for permission to push a list.</summary>
public sealed record SyncBeginRequest(SyncRequest? Parameters)
    : DirectoryRequest(ControlProtocol.SyncBegin, Parameters);

/// <summary>A script's request to push one directory of its list.</summary>
public sealed record SyncPushRequest(SyncRequest? Parameters) : DirectoryRequest(ControlProtocol.SyncPush, Parameters);

/// <summary>A request to copy files that are set aside to this node, their directory's owner.</summary>
public sealed record AsideRestoreRequest(SyncRequest? Parameters)
    : DirectoryRequest(ControlProtocol.AsideRestore, Parameters);

/// <summary>A script's report that its push of a list has ended.</summary>
public sealed record SyncEndRequest(SyncRequest? Parameters) : DirectoryRequest(ControlProtocol.SyncEnd, Parameters);

/// <summary>An owner's report to the leader about a push.</summary>
public sealed record SyncReportRequest(PushedReport? Push) : ControlRequest(ControlProtocol.SyncReport);

/// <summary>A node's report to the leader about data that it keeps or destroys.</summary>
public sealed record DataReportRequest(string? Node, DataReport? Report) : ControlRequest(ControlProtocol.DataReport);

/// <summary>A request to delete data that a node has set aside.</summary>
/// <param name="Node">Null: the node that answers.</param>
public sealed record AsideRemoveRequest(string? Node, string? Path) : ControlRequest(ControlProtocol.AsideRemove);

/// <summary>A request of DRBD's <c>fence-peer</c> handler to use a disk without its peer.</summary>
public sealed record DiskFenceRequest(string? Disk, string? PeerHost) : ControlRequest(ControlProtocol.DiskFence);

/// <summary>A request to use a node's replica of a DRBD disk, although it lacks the newest writes.</summary>
public sealed record DiskAcceptLossRequest(string? Disk, string? Node) : ControlRequest(ControlProtocol.DiskAcceptLoss);

/// <summary>A request that a node does its part in <c>drcm drbd init</c>.</summary>
public sealed record DiskInitRequest(string? Node, DiskOrder? Order) : ControlRequest(ControlProtocol.DiskInit);

/// <summary>An owner's report to the leader about what DRBD does.</summary>
public sealed record DiskReportRequest(ReportDisk Report) : ControlRequest(ControlProtocol.DiskReport);
