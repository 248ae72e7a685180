using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Views.Protocol.Requests;

/// <content>From the fields on a socket to the record of each request.</content>
public static partial class RequestCodec
{
    private const string NoDatabase = "there is no database with its copy in the request";

    /// <summary>The record of a request. Decoding never fails: handlers refuse what they cannot use.</summary>
    public static ControlRequest Decode(WireRequest wire)
    {
        var request = DecodeWithEnd(wire)
            ?? DecodeView(wire)
            ?? DecodeCluster(wire)
            ?? DecodeNode(wire)
            ?? DecodeResource(wire)
            ?? DecodeAlert(wire)
            ?? DecodeStorage(wire)
            ?? DecodePostgres(wire)
            ?? DecodeJob(wire)
            ?? new UnknownRequest(wire.Command);
        return request with { Received = wire };
    }

    private static ControlRequest? DecodeWithEnd(WireRequest wire)
    {
        if (ControlProtocol.WithoutEnd(wire.Command) is not { } command)
            return null;
        if (wire.Until is not { } until)
            return new IncompleteRequest(wire.Command, "there is no end in the request; give --for or --until");
        var request = (ExpiringRequest)Decode(wire with { Command = command });
        return request with { End = new RequestEnd(until, wire.At) };
    }

    private static ControlRequest? DecodeView(WireRequest wire) =>
        wire.Command switch
        {
            ControlProtocol.Status => new StatusRequest(),
            ControlProtocol.Ping => new PingRequest(),
            ControlProtocol.Networks => new NetworksRequest(),
            ControlProtocol.TargetCheck => new TargetCheckRequest(),
            ControlProtocol.VersionCommand => new VersionRequest(),
            ControlProtocol.State => new StateRequest(),
            ControlProtocol.Events => new EventsRequest(
                wire.After,
                wire.Follow,
                wire.Last,
                wire.Since,
                wire.Until,
                wire.Node,
                wire.Resource,
                wire.Type,
                wire.Words
            ),
            ControlProtocol.Logs => new LogsRequest(wire.Words, wire.Node, wire.Since, wire.Last),
            ControlProtocol.Timing => new TimingRequest(wire.Since),
            ControlProtocol.Why => new WhyRequest(wire.Name, wire.At),
            ControlProtocol.AuditReport => new AuditReportRequest(wire.Words),
            ControlProtocol.AuditVerify => new AuditVerifyRequest(),
            ControlProtocol.AuditRebuild => new AuditRebuildRequest(),
            ControlProtocol.Forecast => new ForecastRequest(
                Decode(wire with { Command = wire.Type ?? "", Type = null })
            ),
            _ => null,
        };

    private static ControlRequest? DecodeCluster(WireRequest wire) =>
        wire.Command switch
        {
            ControlProtocol.ConfigApply => new ConfigApplyRequest(wire.File, wire.After, wire.Node),
            ControlProtocol.ConfigPreview => new ConfigPreviewRequest(wire.File),
            ControlProtocol.ConfigFiles => new ConfigFilesRequest(wire.File),
            ControlProtocol.ConfigFilesPreview => new ConfigFilesPreviewRequest(wire.File),
            ControlProtocol.ClusterStop => new ClusterStopRequest(),
            ControlProtocol.ClusterStart => new ClusterStartRequest(),
            ControlProtocol.ClusterRecovery => new RecoveryPreviewRequest(),
            ControlProtocol.ClusterRecover => new ClusterRecoverRequest(wire.Words, wire.Reason),
            ControlProtocol.MaintenanceOn => new MaintenanceOnRequest { AwaitsMoves = wire.AwaitsMoves },
            ControlProtocol.MaintenanceOff => new MaintenanceOffRequest(),
            ControlProtocol.PartMaintenanceOn => new PartMaintenanceOnRequest(wire.Words)
            {
                AwaitsMoves = wire.AwaitsMoves,
            },
            ControlProtocol.PartMaintenanceOff => new PartMaintenanceOffRequest(wire.Words),
            ControlProtocol.RotateKey => new RotateKeyRequest(),
            ControlProtocol.KeyProgressCommand => new KeyProgressRequest(),
            _ => null,
        };

    private static ControlRequest? DecodeNode(WireRequest wire) =>
        wire.Command switch
        {
            ControlProtocol.NodeStandby => new NodeStandbyRequest(
                wire.Node,
                wire.AcceptsGap,
                wire.AcceptsLoss,
                wire.IsForced
            )
            {
                HandsOverVotes = wire.HandsOverVotes,
            },
            ControlProtocol.NodeActivate => new NodeActivateRequest(wire.Node),
            ControlProtocol.ConfirmDown => new ConfirmDownRequest(wire.Node, wire.Reason),
            ControlProtocol.NodeInvite => new NodeInviteRequest(wire.At, wire.Until),
            ControlProtocol.NodeDismiss => new NodeDismissRequest(wire.Node, wire.File),
            ControlProtocol.JoinReport => Enum.TryParse<JoinNews>(wire.Type, out var news) && Enum.IsDefined(news)
                ? new JoinReportRequest(wire.Node, news, wire.Name ?? "", FirstWord(wire))
                : new IncompleteRequest(wire.Command, "this is not a report of a join; use nodes of the same release"),
            _ => null,
        };

    private static ControlRequest? DecodeResource(WireRequest wire) =>
        wire.Command switch
        {
            ControlProtocol.ResourceMove => new ResourceMoveRequest(
                wire.Resource,
                wire.Node,
                wire.AcceptsGap,
                wire.AcceptsLoss,
                wire.IsForced
            ),
            ControlProtocol.ResourceClear => new ResourceClearRequest(wire.Resource),
            ControlProtocol.ResourceStop => new ResourceStopRequest(wire.Resource),
            ControlProtocol.ResourceStart => new ResourceStartRequest(wire.Resource),
            ControlProtocol.ResourceRestart => new ResourceRestartRequest(wire.Resource),
            ControlProtocol.ResourceStopped => new ResourceStoppedRequest(wire.Resource, wire.Node, wire.Reason),
            ControlProtocol.ResourceStopByNewRow => new ResourceStopByNewRowRequest(
                wire.Resource,
                wire.Node,
                wire.Reason
            ),
            _ => null,
        };

    private static ControlRequest? DecodeAlert(WireRequest wire) =>
        wire.Command switch
        {
            ControlProtocol.AlertsTest => new AlertsTestRequest(wire.Name),
            ControlProtocol.AlertsSilence => new AlertsSilenceRequest(wire.Name, wire.Until, wire.Reason),
            ControlProtocol.AlertsDelivered => new AlertsDeliveredRequest(
                wire.Node,
                wire.Name,
                wire.After,
                wire.Type,
                wire.Reason
            ),
            _ => null,
        };

    private static ControlRequest? DecodeStorage(WireRequest wire) =>
        wire.Command switch
        {
            ControlProtocol.SyncStatus => new SyncStatusRequest(wire.Sync),
            ControlProtocol.SyncRun => new SyncRunRequest(wire.Sync),
            ControlProtocol.SyncBegin => new SyncBeginRequest(wire.Sync),
            ControlProtocol.SyncPush => new SyncPushRequest(wire.Sync),
            ControlProtocol.AsideRestore => new AsideRestoreRequest(wire.Sync),
            ControlProtocol.SyncEnd => new SyncEndRequest(wire.Sync),
            ControlProtocol.SyncReport => new SyncReportRequest(wire.Push),
            ControlProtocol.DataReport => new DataReportRequest(wire.Node, wire.Data),
            ControlProtocol.AsideRemove => new AsideRemoveRequest(wire.Node, wire.File),
            ControlProtocol.DiskFence => new DiskFenceRequest(wire.Name, wire.Node),
            ControlProtocol.DiskAcceptLoss => new DiskAcceptLossRequest(wire.Name, wire.Node),
            ControlProtocol.DiskInit => new DiskInitRequest(wire.Node, wire.Disk),
            ControlProtocol.DiskReport => DecodeDiskReport(wire),
            _ => null,
        };

    private static ControlRequest? DecodePostgres(WireRequest wire) =>
        wire.Command switch
        {
            ControlProtocol.PostgresPreview => new PostgresPreviewRequest(wire.Name),
            ControlProtocol.PostgresInit => new PostgresInitRequest(wire.Name),
            ControlProtocol.PostgresCreatePreview => new PostgresCreatePreviewRequest(wire.Name),
            ControlProtocol.PostgresCreate => new PostgresCreateRequest(wire.Name),
            ControlProtocol.PostgresRestart => new PostgresRestartRequest(wire.Name),
            ControlProtocol.PostgresAcceptLoss => new PostgresAcceptLossRequest(wire.Name, wire.Node),
            ControlProtocol.PostgresOtherData => new PostgresOtherDataRequest(wire.Name, wire.Node, wire.File),
            ControlProtocol.PostgresAgree => new PostgresAgreeRequest(
                wire.Name,
                wire.Node,
                wire.Words is [var data] ? data : null,
                wire.Type
            ),
            ControlProtocol.PostgresBegin => DecodeBegin(wire),
            ControlProtocol.PostgresDeleted => new PostgresDeletedRequest(wire.Name, wire.Node, FirstWord(wire)),
            ControlProtocol.PostgresSetAside => new PostgresSetAsideRequest(wire.Name, wire.Node, FirstWord(wire)),
            _ => null,
        };

    private static ControlRequest? DecodeJob(WireRequest wire) =>
        wire.Command switch
        {
            ControlProtocol.DatabaseJob => DecodeJobType(wire),
            ControlProtocol.DatabaseJobPlan => DecodeJobType(wire) with { IsDryRun = true },
            ControlProtocol.JobStop when MarkIn(wire) is { } job && wire.Until is { } until => new JobStopRequest(
                wire.Resource,
                job,
                new RequestEnd(until, wire.At)
            ),
            ControlProtocol.JobStart when MarkIn(wire) is { } job => new JobStartRequest(wire.Resource, job),
            ControlProtocol.JobStop or ControlProtocol.JobStart => new IncompleteRequest(
                wire.Command,
                IncompleteRequest.NoJob
            ),
            ControlProtocol.DatabaseRestored => DecodeRestored(wire),
            ControlProtocol.DatabaseRehearsed => DecodeRehearsed(wire),
            ControlProtocol.DatabaseUpgraded => DecodeUpgraded(wire),
            _ => null,
        };

    private static DatabaseJobRequest DecodeJobType(WireRequest wire) =>
        wire.Type switch
        {
            DatabaseJobs.Switchover => new SwitchoverRequest(wire.Resource, wire.Node),
            DatabaseJobs.Restore or DatabaseJobs.UseRestored or DatabaseJobs.DiscardRestored or DatabaseJobs.Rehearse =>
                new RestoreRequest(wire.Resource, wire.Type, wire.At, wire.File)
                {
                    Options = RestoreOptions.Of(wire.Words),
                },
            DatabaseJobs.Upgrade or DatabaseJobs.CheckUpgrade => new UpgradeRequest(
                wire.Resource,
                wire.Type,
                wire.Name
            ),
            _ => new ServerJobRequest(wire.Resource, wire.Type, wire.Node),
        };

    private static ControlRequest DecodeDiskReport(WireRequest wire) =>
        wire is { Name: { } disk, Node: { } node }
        && SlotId.TryParse(wire.Resource ?? "", out var slot)
        && Enum.TryParse<DiskNews>(wire.Type, ignoreCase: true, out var news)
            ? new DiskReportRequest(new ReportDisk(news, disk, new NodeId(node), slot, new LogIndex(wire.After)))
            : new IncompleteRequest(wire.Command, "there is no disk in the report");

    private static ControlRequest DecodeBegin(WireRequest wire) =>
        wire is { Name: { } database, Node: { } node, Words: [var replica, var number] }
        && int.TryParse(number, CultureInfo.InvariantCulture, out var timeline)
            ? new PostgresBeginRequest(database, node, replica, timeline)
            : new IncompleteRequest(wire.Command, NoDatabase);

    private static ControlRequest DecodeRestored(WireRequest wire) =>
        wire is { Name: { } database, Node: { } node, Words: [var replica, var number, var source] }
        && int.TryParse(number, CultureInfo.InvariantCulture, out var timeline)
            ? new DatabaseRestoredRequest(database, node, replica, new WalEnd(timeline, wire.After), source)
            : new IncompleteRequest(wire.Command, NoDatabase);

    private static ControlRequest DecodeRehearsed(WireRequest wire) =>
        wire is { Name: { } database, Node: { } node, Reason: { } detail, Last: >= 0 and int seconds }
            ? new DatabaseRehearsedRequest(new(database, new(node), wire.Type == "passed", seconds, detail))
            : new IncompleteRequest(wire.Command, NoDatabase);

    private static ControlRequest DecodeUpgraded(WireRequest wire) =>
        wire is { Name: { } database, Node: { } node, Words: [var replica, var number] }
        && long.TryParse(number, CultureInfo.InvariantCulture, out var position)
            ? new DatabaseUpgradedRequest(database, node, replica, position, wire.After, wire.File)
            : new IncompleteRequest(wire.Command, NoDatabase);

    private static JobMark? MarkIn(WireRequest wire) =>
        wire is { Name: { } title, Node: { } node }
            ? new JobMark(title, new NodeId(node), new Incarnation(wire.After))
            : null;

    private static string FirstWord(WireRequest wire) => wire.Words?.FirstOrDefault() ?? "";
}
