using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using static Drcm.StateMachine.Views.Protocol.ControlProtocol;
using CommandOrRefusal = (
    Drcm.StateMachine.Commands.Command? Command,
    System.Collections.Immutable.ImmutableArray<string> WhyNot
);

namespace Drcm.Node.Loop;

/// <summary>Converts requests of the control protocol that change something into commands of the state
/// machine.</summary>
internal static class OperatorCommands
{
    /// <summary>Most findings in one answer.</summary>
    private const int LinesMax = 50;

    /// <summary>The commands that operators may give. The control socket does not take the reports of nodes.</summary>
    public static ImmutableArray<string> Words { get; } =
    [
        ConfigApply,
        ConfirmDown,
        ControlProtocol.NodeStandby,
        NodeActivate,
        ResourceMove,
        ResourceClear,
        ResourceStop,
        ResourceStart,
        ResourceRestart,
        ClusterStop,
        ClusterStart,
        MaintenanceOn,
        MaintenanceOff,
        PartMaintenanceOn,
        PartMaintenanceOff,
        NodeStandbyUntil,
        ResourceMoveUntil,
        ResourceStopUntil,
        MaintenanceOnUntil,
        PartMaintenanceOnUntil,
        DiskAcceptLoss,
        PostgresBegin,
        PostgresAcceptLoss,
        AlertsSilence,
    ];

    /// <summary>The command, or why the request is not a valid one.</summary>
    /// <param name="actor">Who asks: <c>operator:NAME</c>.</param>
    public static CommandOrRefusal Read(string actor, ControlRequest request) =>
        request switch
        {
            IncompleteRequest r => Refuse(r.WhyNot),
            ExpiringRequest { End: { } end } r => WithEnd(Read(actor, r with { End = null }), end),
            ConfigApplyRequest r => ReadConfiguration(r.ConfigText, r.AskedNode, new LogIndex(r.BasedOn)),
            ConfirmDownRequest r => OfNode(r, r.Node, node => Confirmed(node, By(actor, r.Reason))),
            NodeStandbyRequest r => OfNode(r, r.Node, node => new SetStandby(node)
            {
                AcceptsGap = r.AcceptsGap,
                AcceptsLoss = r.AcceptsLoss,
                IsForced = r.IsForced,
                HandsOverVotes = r.HandsOverVotes,
            }),
            NodeActivateRequest r => OfNode(r, r.Node, node => new Activate(node)),
            ResourceMoveRequest r => ReadMove(r),
            ResourceClearRequest r => OfSlotOrGroup(r.Resource, (slot, group) =>
                new ClearFailures(slot) { Group = group }
            ),
            ResourceStopRequest r => ReadSwitch(r.Resource, SwitchKind.Stop),
            ResourceStartRequest r => ReadSwitch(r.Resource, SwitchKind.Start),
            ResourceRestartRequest r => ReadSwitch(r.Resource, SwitchKind.Restart),
            ClusterStopRequest => Accept(new SwitchCluster(IsStop: true)),
            ClusterStartRequest => Accept(new SwitchCluster(IsStop: false)),
            MaintenanceOnRequest r => Accept(new EnterMaintenance { AwaitsMoves = r.AwaitsMoves }),
            MaintenanceOffRequest => Accept(new LeaveMaintenance()),
            PartMaintenanceOnRequest r => ReadParts(r.Parts, isOn: true, r.AwaitsMoves),
            PartMaintenanceOffRequest r => ReadParts(r.Parts, isOn: false),
            DiskAcceptLossRequest r => OfNode(r, r.Node, node => new AcceptLoss(r.Disk ?? "", node)),
            PostgresBeginRequest r => Accept(
                new BeginDatabase(r.Nickname, new NodeId(r.Node), r.ReplicaName, r.Timeline)
            ),
            PostgresAcceptLossRequest r => OfNode(r, r.Node, node => new AcceptCommitLoss(r.Nickname ?? "", node)),
            AlertsSilenceRequest r => ReadSilence(actor, r),
            _ => ReadFromNode(actor, request),
        };

    /// <summary>Reads the requests that only nodes send.</summary>
    private static CommandOrRefusal ReadFromNode(string actor, ControlRequest request) =>
        request switch
        {
            DiskReportRequest r => Accept(r.Report),
            PostgresDeletedRequest r => OfNode(r, r.Node, node => new ReportDeletion(r.Nickname ?? "", node, r.Folder)),
            PostgresSetAsideRequest r => OfNode(r, r.Node, node => new ReportStrayCopy(
                r.Nickname ?? "",
                node,
                r.Reason
            )),
            DatabaseRestoredRequest r => Accept(
                new UseRestoredCopy(r.Nickname, new NodeId(r.Node), r.ReplicaName, r.WalEnd, r.Source)
            ),
            DatabaseRehearsedRequest r => Accept(r.Report),
            DatabaseUpgradedRequest r => ReadUpgraded(r),
            JobStopRequest r => WithJob(WithEnd(ReadSwitch(r.Slot, SwitchKind.Stop), r.End), r.Job),
            JobStartRequest r => WithJob(ReadSwitch(r.Slot, SwitchKind.Start), r.Job),
            JoinReportRequest r => OfNode(r, r.Node, node => new ReportJoin(node, r.News, r.HostAddress, r.Text)),
            DataReportRequest r => r.Node is { } node && r.Report?.CommandOf(new(node)) is { } report
                ? Accept(report)
                : Refuse("there are no data in the report"),
            SyncReportRequest r => ReadPush(r.Push),
            AlertsDeliveredRequest r => ReadDelivery(actor, r),
            _ => Refuse($"this daemon knows no command '{request.Command}'; use a drcm of the same release"),
        };

    private static CommandOrRefusal Accept(Command command) => (command, []);

    private static CommandOrRefusal Refuse(string whyNot) => (null, [whyNot]);

    private static Command Confirmed(NodeId name, string by) =>
        NamedNodes.IsSite(name.Value) ? new ConfirmSiteDown(name.Value, by) : new ConfirmFenced(name, by);

    private static CommandOrRefusal ReadMove(ResourceMoveRequest request)
    {
        NodeId? target = request.Target is { } node ? new NodeId(node) : null;
        return OfSlot(request.Resource, slot => new RequestMove(slot, target)
        {
            AcceptsGap = request.AcceptsGap,
            AcceptsLoss = request.AcceptsLoss,
            IsForced = request.IsForced,
        });
    }

    private static CommandOrRefusal ReadSwitch(string? name, SwitchKind kind) =>
        kind == SwitchKind.Restart && Everywhere(name) is { } resource
            ? Accept(new SwitchSlot(default, kind) { Resource = resource })
            : OfSlotOrGroup(name, (slot, group) => new SwitchSlot(slot, kind) { Group = group });

    private static CommandOrRefusal WithEnd(CommandOrRefusal read, RequestEnd end) =>
        read.Command switch
        {
            RequestMove { Target: null } => Refuse("no node is named; name the one that has to run it until then"),
            WishCommand wish => Accept(wish with { End = new WishEnd(end.Until, end.Until - end.SentAt) }),
            _ => (null, read.WhyNot),
        };

    private static CommandOrRefusal WithJob(CommandOrRefusal read, JobMark job) =>
        read.Command is SwitchSlot command ? Accept(command with { Job = job }) : Refuse(IncompleteRequest.NoJob);

    private static CommandOrRefusal OfNode(ControlRequest request, string? node, Func<NodeId, Command> command) =>
        string.IsNullOrEmpty(node) ? Refuse("there is no node in the request; name one of drcm status")
        : WhyNot(RequestCodec.ReasonIn(request)) is { } whyNot ? Refuse(whyNot)
        : Accept(command(new NodeId(node)));

    private static CommandOrRefusal OfSlot(string? name, Func<SlotId, Command> command) =>
        SlotId.TryParse(name ?? "", out var slot)
            ? Accept(command(slot))
            : Refuse($"'{name}' is not a slot; name one as kind:nickname@home, as drcm status does");

    private static CommandOrRefusal OfSlotOrGroup(string? name, Func<SlotId, string, Command> command) =>
        GroupDefinition.NicknameIn(name ?? "") is { } group
            ? Accept(command(default, group))
            : OfSlot(name, slot => command(slot, ""));

    /// <summary>The resource, if the name is <c>kind:nickname</c> without a home node: on all nodes that run
    /// it.</summary>
    private static ResourceId? Everywhere(string? name) =>
        name is not null && !SlotId.TryParse(name, out _) && ResourceId.TryParse(name, out var resource)
            ? resource
            : null;

    private static CommandOrRefusal ReadParts(ImmutableArray<string>? parts, bool isOn, bool awaitsMoves = false) =>
        parts is { IsDefaultOrEmpty: false } names && !names.Any(string.IsNullOrWhiteSpace)
            ? (new SwitchPartMaintenance(names, isOn) { AwaitsMoves = awaitsMoves }, [])
            : (null, ["there is no name in the request; name a node, kind:nickname@home or group:nickname"]);

    private static CommandOrRefusal ReadUpgraded(DatabaseUpgradedRequest request)
    {
        var (read, whyNot) = ReadConfiguration(request.ConfigText, request.Node);
        var end = new WalEnd(1, request.WalPosition);
        var upgraded = new UpgradedCopy(
            request.Nickname,
            new(request.PromotedAt),
            new(request.Node),
            request.ReplicaName,
            end
        );
        return (read is Configure next ? new UseUpgradedCopy(upgraded, next) : null, whyNot);
    }

    private static CommandOrRefusal ReadPush(PushedReport? push) =>
        push is not null && SlotId.TryParse(push.Slot, out var slot)
            ? (
                new ReportPush(
                    push.Name,
                    slot,
                    new LogIndex(push.Token),
                    new NodeId(push.From),
                    new NodeId(push.To),
                    push.IsComplete,
                    push.Detail,
                    push.IsLast,
                    push.Source
                ),
                []
            )
            : (null, ["there is no push in the report"]);

    private static CommandOrRefusal ReadSilence(string actor, AlertsSilenceRequest request) =>
        string.IsNullOrEmpty(request.Subject)
            ? (null, ["there is no name in the request; name a node, a resource, or all"])
        : WhyNot(request.Reason) is { } whyNot ? (null, [whyNot])
        : (new SilenceAlerts(request.Subject, request.Until ?? DateTimeOffset.MinValue, By(actor, request.Reason)), []);

    private static CommandOrRefusal ReadDelivery(string actor, AlertsDeliveredRequest request)
    {
        DeliveryOutcome? outcome = request.Outcome switch
        {
            "sent" => DeliveryOutcome.Sent,
            "failing" => DeliveryOutcome.Failing,
            "given_up" => DeliveryOutcome.GivenUp,
            "disabled" => DeliveryOutcome.Disabled,
            _ => null,
        };
        return outcome is { } known && actor == $"node:{request.Node}" && request.Row is { } row
            ? Accept(
                new ReportDelivery(
                    new NodeId(request.Node!),
                    row,
                    new LogIndex(request.UpTo),
                    known,
                    request.Detail ?? ""
                )
            )
            : (null, ["this is not a report of a delivery; use nodes of the same release"]);
    }

    public static string By(string actor, string? reason)
    {
        var name = actor.Replace(':', ' ');
        return string.IsNullOrWhiteSpace(reason) ? name : $"{name}: {reason.Trim()}";
    }

    /// <summary>Why a reason cannot be stored in the log; null: it can.</summary>
    public static string? WhyNot(string? reason) =>
        reason switch
        {
            { Length: > ControlProtocol.ReasonCharsMax } =>
                $"the reason has {reason.Length} characters; at most {ControlProtocol.ReasonCharsMax} "
                    + "fit into its event",
            not null when reason.Any(char.IsControl) => "the reason has control characters; write it as one line",
            _ => null,
        };

    /// <summary>Parses the file again with the leader's rules: the sender may run another release, or may not be drcm
    /// at all.</summary>
    private static CommandOrRefusal ReadConfiguration(string? text, string? node, LogIndex after = default)
    {
        if (string.IsNullOrEmpty(text))
            return (null, ["there is no file in the request"]);
        var read = CmConfigReader.Read(text);
        var errors = read
            .Diagnostics.Where(d => d.Severity == Severity.Error)
            .Select(d => d.Render("cm.cfg"))
            .ToImmutableArray();
        if (read.Definition is not { } definition || !errors.IsEmpty)
            return (null, [.. errors.Take(LinesMax), "the file has errors: correct them as drcm config check says"]);
        return (new Configure(CanonicalText.Render(definition), text) { On = node ?? "", After = after }, []);
    }
}
