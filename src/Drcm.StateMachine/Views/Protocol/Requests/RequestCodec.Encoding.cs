using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Views.Protocol.Requests;

/// <content>From the record of each request to the fields on a socket.</content>
public static partial class RequestCodec
{
    /// <summary>The fields of a request. A received request keeps those that its record does not have.</summary>
    public static WireRequest Encode(ControlRequest request)
    {
        var wire = request.Received is { } received
            ? received with
            {
                Command = request.Command,
            }
            : new WireRequest(ControlProtocol.Version, request.Command);
        if (request is ExpiringRequest { End: { } end })
            wire = wire with { At = end.SentAt, Until = end.Until };
        return EncodeView(request, wire)
            ?? EncodeCluster(request, wire)
            ?? EncodeNode(request, wire)
            ?? EncodeResource(request, wire)
            ?? EncodeAlert(request, wire)
            ?? EncodeStorage(request, wire)
            ?? EncodePostgres(request, wire)
            ?? EncodeJob(request, wire)
            ?? wire;
    }

    private static WireRequest? EncodeView(ControlRequest request, WireRequest wire) =>
        request switch
        {
            EventsRequest r => wire with
            {
                After = r.After,
                Follow = r.Follow,
                Last = r.Last,
                Since = r.Since,
                Until = r.Until,
                Node = r.Node,
                Resource = r.Resource,
                Type = r.Type,
                Words = r.GroupMembers,
            },
            LogsRequest r => wire with { Words = r.Resources, Node = r.Node, Since = r.Since, Last = r.Last },
            TimingRequest r => wire with { Since = r.Since },
            WhyRequest r => wire with { Name = r.Subject, At = r.At },
            AuditReportRequest r => wire with { Words = r.Arguments },
            ForecastRequest r => Encode(r.Change) with { Command = r.Command, Type = r.Change.Command },
            _ => null,
        };

    private static WireRequest? EncodeCluster(ControlRequest request, WireRequest wire) =>
        request switch
        {
            ConfigApplyRequest r => wire with { File = r.ConfigText, After = r.BasedOn, Node = r.AskedNode },
            ConfigPreviewRequest r => wire with { File = r.ConfigText },
            ConfigFilesRequest r => wire with { File = r.ConfigText },
            ConfigFilesPreviewRequest r => wire with { File = r.ConfigText },
            ClusterRecoverRequest r => wire with { Words = r.LostNodes, Reason = r.Reason },
            MaintenanceOnRequest r => wire with { AwaitsMoves = r.AwaitsMoves },
            PartMaintenanceOnRequest r => wire with { Words = r.Parts, AwaitsMoves = r.AwaitsMoves },
            PartMaintenanceOffRequest r => wire with { Words = r.Parts },
            _ => null,
        };

    private static WireRequest? EncodeNode(ControlRequest request, WireRequest wire) =>
        request switch
        {
            NodeStandbyRequest r => wire with
            {
                Node = r.Node,
                AcceptsGap = r.AcceptsGap,
                AcceptsLoss = r.AcceptsLoss,
                IsForced = r.IsForced,
                HandsOverVotes = r.HandsOverVotes,
            },
            NodeActivateRequest r => wire with { Node = r.Node },
            ConfirmDownRequest r => wire with { Node = r.Node, Reason = r.Reason },
            NodeInviteRequest r => wire with { At = r.SentAt, Until = r.Until },
            NodeDismissRequest r => wire with { Node = r.Node, File = r.FormerConfigText },
            JoinReportRequest r => wire with
            {
                Node = r.Node,
                Type = r.News.ToString(),
                Name = r.HostAddress,
                Words = [r.Text],
            },
            _ => null,
        };

    private static WireRequest? EncodeResource(ControlRequest request, WireRequest wire) =>
        request switch
        {
            ResourceMoveRequest r => wire with
            {
                Resource = r.Resource,
                Node = r.Target,
                AcceptsGap = r.AcceptsGap,
                AcceptsLoss = r.AcceptsLoss,
                IsForced = r.IsForced,
            },
            ResourceClearRequest r => wire with { Resource = r.Resource },
            ResourceStopRequest r => wire with { Resource = r.Resource },
            ResourceStartRequest r => wire with { Resource = r.Resource },
            ResourceRestartRequest r => wire with { Resource = r.Resource },
            FailedStopRequest r => wire with { Resource = r.Resource, Node = r.Node, Reason = r.Reason },
            _ => null,
        };

    private static WireRequest? EncodeAlert(ControlRequest request, WireRequest wire) =>
        request switch
        {
            AlertsTestRequest r => wire with { Name = r.Row },
            AlertsSilenceRequest r => wire with { Name = r.Subject, Until = r.Until, Reason = r.Reason },
            AlertsDeliveredRequest r => wire with
            {
                Node = r.Node,
                Name = r.Row,
                After = r.UpTo,
                Type = r.Outcome,
                Reason = r.Detail,
            },
            _ => null,
        };

    private static WireRequest? EncodeStorage(ControlRequest request, WireRequest wire) =>
        request switch
        {
            DirectoryRequest r => wire with { Sync = r.Parameters },
            SyncReportRequest r => wire with { Push = r.Push },
            DataReportRequest r => wire with { Node = r.Node, Data = r.Report },
            AsideRemoveRequest r => wire with { Node = r.Node, File = r.Path },
            DiskFenceRequest r => wire with { Name = r.Disk, Node = r.PeerHost },
            DiskAcceptLossRequest r => wire with { Name = r.Disk, Node = r.Node },
            DiskInitRequest r => wire with { Node = r.Node, Disk = r.Order },
            DiskReportRequest { Report: var r } => wire with
            {
                Name = r.Disk,
                Node = r.Node.Value,
                Resource = r.Slot.ToString(),
                After = r.At.Value,
                Type = $"{r.News}".ToLowerInvariant(),
            },
            _ => null,
        };

    private static WireRequest? EncodePostgres(ControlRequest request, WireRequest wire) =>
        request switch
        {
            PostgresPreviewRequest r => wire with { Name = r.Nickname },
            PostgresInitRequest r => wire with { Name = r.Nickname },
            PostgresCreatePreviewRequest r => wire with { Name = r.Nickname },
            PostgresCreateRequest r => wire with { Name = r.Nickname },
            PostgresRestartRequest r => wire with { Name = r.Nickname },
            PostgresAcceptLossRequest r => wire with { Name = r.Nickname, Node = r.Node },
            PostgresOtherDataRequest r => wire with { Name = r.Nickname, Node = r.Node, File = r.ConfigText },
            PostgresAgreeRequest r => wire with
            {
                Name = r.Nickname,
                Node = r.Node,
                Words = r.DataName is { } data ? [data] : wire.Words,
                Type = r.NextJob,
            },
            PostgresBeginRequest r => wire with
            {
                Name = r.Nickname,
                Node = r.Node,
                Words = [r.ReplicaName, $"{r.Timeline}"],
            },
            PostgresDeletedRequest r => wire with { Name = r.Nickname, Node = r.Node, Words = [r.Folder] },
            PostgresSetAsideRequest r => wire with { Name = r.Nickname, Node = r.Node, Words = [r.Reason] },
            _ => null,
        };

    private static WireRequest? EncodeJob(ControlRequest request, WireRequest wire) =>
        request switch
        {
            SwitchoverRequest r => wire with { Resource = r.Database, Type = r.Job, Node = r.Target },
            ServerJobRequest r => wire with { Resource = r.Database, Type = r.Job, Node = r.Node },
            RestoreRequest r => wire with
            {
                Resource = r.Database,
                Type = r.Job,
                At = r.Time,
                File = r.Folder,
                Words = r.Options.ToWords(),
            },
            DatabaseRehearsedRequest r => wire with
            {
                Name = r.Report.Database,
                Node = r.Report.Node.Value,
                Type = r.Report.HasPassed ? "passed" : "failed",
                Last = r.Report.Seconds,
                Reason = r.Report.Detail,
            },
            UpgradeRequest r => wire with { Resource = r.Database, Type = r.Job, Name = r.MajorVersion },
            JobStopRequest r => WithMark(wire, r.Job) with
            {
                Resource = r.Slot,
                At = r.End.SentAt,
                Until = r.End.Until,
            },
            JobStartRequest r => WithMark(wire, r.Job) with { Resource = r.Slot },
            DatabaseRestoredRequest r => wire with
            {
                Name = r.Nickname,
                Node = r.Node,
                After = r.WalEnd.Position,
                Words = [r.ReplicaName, $"{r.WalEnd.Timeline}", r.Source],
            },
            DatabaseUpgradedRequest r => wire with
            {
                Name = r.Nickname,
                Node = r.Node,
                After = r.PromotedAt,
                File = r.ConfigText,
                Words = [r.ReplicaName, $"{r.WalPosition}"],
            },
            _ => null,
        };

    private static WireRequest WithMark(WireRequest wire, JobMark job) =>
        wire with
        {
            Name = job.Title,
            Node = job.Node.Value,
            After = job.Incarnation.Value,
        };
}
