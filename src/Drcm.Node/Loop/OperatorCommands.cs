using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;

using static Drcm.StateMachine.Views.Protocol.ControlProtocol;

namespace Drcm.Node.Loop;

/// <summary>Converts requests of the control protocol that change something into commands of the state machine.</summary>
internal static class OperatorCommands
{
    /// <summary>Most findings in one answer.</summary>
    private const int LinesMax = 50;

    private static readonly Dictionary<string, Reader> OfOperators = new(StringComparer.Ordinal)
    {
        [ConfigApply] = (_, r) => ReadConfiguration(r.File, r.Node, new LogIndex(r.After)),
        [ConfirmDown] = (actor, r) => OfNode(r, node => new ConfirmFenced(node, By(actor, r.Reason))),
        [NodeStandby] = (_, r) => OfNode(r, node => new SetStandby(node) { AcceptsGap = r.AcceptsGap }),
        [NodeActivate] = (_, r) => OfNode(r, node => new Activate(node)),
        [ResourceMove] = (_, r) => ReadMove(r),
        [ResourceClear] = (_, r) => OfSlotOrGroup(r, (slot, group) => new ClearFailures(slot) { Group = group }),
        [ResourceStop] = (_, r) => ReadSwitch(r, SwitchKind.Stop),
        [ResourceStart] = (_, r) => ReadSwitch(r, SwitchKind.Start),
        [ResourceRestart] = (_, r) => ReadSwitch(r, SwitchKind.Restart),
        [ClusterStop] = (_, _) => (new SwitchCluster(IsStop: true), []),
        [ClusterStart] = (_, _) => (new SwitchCluster(IsStop: false), []),
        [MaintenanceOn] = (_, _) => (new EnterMaintenance(), []),
        [MaintenanceOff] = (_, _) => (new LeaveMaintenance(), []),
        [PartMaintenanceOn] = (_, r) => ReadParts(r, isOn: true),
        [PartMaintenanceOff] = (_, r) => ReadParts(r, isOn: false),
        [NodeStandbyUntil] = ReadWithEnd,
        [ResourceMoveUntil] = ReadWithEnd,
        [ResourceStopUntil] = ReadWithEnd,
        [MaintenanceOnUntil] = ReadWithEnd,
        [PartMaintenanceOnUntil] = ReadWithEnd,
        [DiskAcceptLoss] = (_, r) => OfNode(r, node => new AcceptLoss(r.Name ?? "", node)),
        [PostgresBegin] = (_, r) => ReadBegin(r),
        [PostgresAcceptLoss] = (_, r) => OfNode(r, node => new AcceptRowLoss(r.Name ?? "", node)),
        [AlertsSilence] = ReadSilence,
    };

    /// <summary>The control socket does not take these.</summary>
    private static readonly Dictionary<string, Reader> OfNodes = new(StringComparer.Ordinal)
    {
        [ControlProtocol.DiskReport] = (_, r) =>
            DiskReports.Read(r) is { } report ? (report, []) : (null, ["there is no disk in the report"]),
        [PostgresDeleted] = (_, r) => OfNode(r, node => new ReportDeletion(r.Name ?? "", node, FirstWord(r))),
        [PostgresSetAside] = (_, r) => OfNode(r, node => new ReportStrayCopy(r.Name ?? "", node, FirstWord(r))),
        [ControlProtocol.DatabaseRestored] = (_, r) => ReadRestored(r),
        [DatabaseUpgraded] = (_, r) => ReadUpgraded(r),
        [JobStop] = (actor, r) => OfJob(actor, r with { Command = ResourceStopUntil }),
        [JobStart] = (actor, r) => OfJob(actor, r with { Command = ResourceStart }),
        [JoinReport] = (_, r) => ReadJoin(r),
        [ControlProtocol.DataReport] = (_, r) => r.Node is { } node && r.Data?.CommandOf(new(node)) is { } report
            ? (report, [])
            : (null, ["there are no data in the report"]),
        [SyncReport] = (_, r) => ReadPush(r.Push),
        [AlertsDelivered] = ReadDelivery,
    };

    private delegate (Command? Command, ImmutableArray<string> WhyNot) Reader(string actor, ControlRequest request);

    /// <summary>The words of the commands that operators may give.</summary>
    public static IEnumerable<string> Words => OfOperators.Keys;

    /// <summary>The command, or why the request is not a valid one.</summary>
    /// <param name="actor">Who asks: <c>operator:NAME</c>.</param>
    public static (Command? Command, ImmutableArray<string> WhyNot) Read(string actor, ControlRequest request) =>
        (OfOperators.GetValueOrDefault(request.Command) ?? OfNodes.GetValueOrDefault(request.Command)) is { } read
            ? read(actor, request)
            : (null, [$"this daemon knows no command '{request.Command}'; use a drcm of the same release"]);

    private static string FirstWord(ControlRequest request) => request.Words?.FirstOrDefault() ?? "";

    private static (Command? Command, ImmutableArray<string> WhyNot) ReadMove(ControlRequest request)
    {
        NodeId? target = request.Node is { } node ? new NodeId(node) : null;
        return OfSlot(request, slot => new RequestMove(slot, target) { AcceptsGap = request.AcceptsGap });
    }

    private static (Command? Command, ImmutableArray<string> WhyNot) ReadSwitch(
        ControlRequest request, SwitchKind kind) =>
        kind == SwitchKind.Restart && Everywhere(request.Resource) is { } resource
            ? (new SwitchSlot(default, kind) { Resource = resource }, [])
            : OfSlotOrGroup(request, (slot, group) => new SwitchSlot(slot, kind) { Group = group });

    private static (Command? Command, ImmutableArray<string> WhyNot) ReadWithEnd(string actor, ControlRequest request)
    {
        if (request.Until is not { } until) return (null, ["there is no end in the request; give --for or --until"]);
        var (read, whyNot) = Read(actor, request with { Command = WithoutEnd(request.Command)! });
        if (read is RequestMove { Target: null })
            return (null, ["no node is named; name the one that has to run it until then"]);
        return read is WishCommand wish
            ? (wish with { End = new WishEnd(until, until - request.At) }, [])
            : (null, whyNot);
    }

    /// <summary>The job has its title in the name, and its daemon in node and number.</summary>
    private static (Command? Command, ImmutableArray<string> WhyNot) OfJob(string actor, ControlRequest request) =>
        (request, Read(actor, request)) is ({ Name: { } title, Node: { } node }, (SwitchSlot command, _))
            ? (command with { Job = new(title, new NodeId(node), new Incarnation(request.After)) }, [])
            : (null, ["there is no job with its slot in the request"]);

    private static (Command? Command, ImmutableArray<string> WhyNot) OfNode(ControlRequest request, Func<NodeId, Command> command) =>
        string.IsNullOrEmpty(request.Node) ? (null, ["there is no node in the request; name one of drcm status"])
        : WhyNot(request.Reason) is { } whyNot ? (null, [whyNot])
        : (command(new NodeId(request.Node)), []);

    private static (Command? Command, ImmutableArray<string> WhyNot) OfSlot(ControlRequest request, Func<SlotId, Command> command) =>
        SlotId.TryParse(request.Resource ?? "", out var slot)
            ? (command(slot), [])
            : (null, [$"'{request.Resource}' is not a slot; name one as kind:nickname@home, as drcm status does"]);

    private static (Command? Command, ImmutableArray<string> WhyNot) OfSlotOrGroup(ControlRequest request, Func<SlotId, string, Command> command) =>
        GroupDefinition.NicknameIn(request.Resource ?? "") is { } group ? (command(default, group), []) : OfSlot(request, slot => command(slot, ""));

    /// <summary>The resource, if the name is <c>kind:nickname</c> without a home node: on all nodes that run it.</summary>
    private static ResourceId? Everywhere(string? name) =>
        name is not null && !SlotId.TryParse(name, out _) && ResourceId.TryParse(name, out var resource) ? resource : null;

    private static (Command? Command, ImmutableArray<string> WhyNot) ReadParts(ControlRequest request, bool isOn) =>
        request.Words is { IsDefaultOrEmpty: false } names && !names.Any(string.IsNullOrWhiteSpace)
            ? (new SwitchPartMaintenance(names, isOn), [])
            : (null, ["there is no name in the request; name a node, kind:nickname@home or group:nickname"]);

    private static (Command? Command, ImmutableArray<string> WhyNot) ReadBegin(ControlRequest request) =>
        request is { Name: { } database, Node: { } node, Words: [var copy, var timeline] } && int.TryParse(timeline, out var number)
            ? (new BeginDatabase(database, new NodeId(node), copy, number), [])
            : (null, ["there is no database with its copy in the request"]);

    private static (Command? Command, ImmutableArray<string> WhyNot) ReadRestored(ControlRequest request) =>
        request is { Name: { } database, Node: { } node, Words: [var copy, var timeline, var source] }
        && int.TryParse(timeline, CultureInfo.InvariantCulture, out var number)
            ? (new UseRestoredCopy(database, new NodeId(node), copy, new WalEnd(number, request.After), source), [])
            : (null, ["there is no database with its copy in the request"]);

    private static (Command? Command, ImmutableArray<string> WhyNot) ReadUpgraded(ControlRequest request)
    {
        if (request is not { Name: { } database, Node: { } node, Words: [var copy, var position] }
            || !long.TryParse(position, CultureInfo.InvariantCulture, out var end))
            return (null, ["there is no database with its copy in the request"]);
        var (read, whyNot) = ReadConfiguration(request.File, node);
        var upgraded = new UpgradedCopy(database, new(request.After), new(node), copy, new WalEnd(1, end));
        return (read is Configure next ? new UseUpgradedCopy(upgraded, next) : null, whyNot);
    }

    private static (Command? Command, ImmutableArray<string> WhyNot) ReadJoin(ControlRequest request) =>
        Enum.TryParse<JoinNews>(request.Type, out var news) && Enum.IsDefined(news)
            ? OfNode(request, node => new ReportJoin(node, news, request.Name ?? "", FirstWord(request)))
            : (null, ["this is not a report of a join; use nodes of the same release"]);

    private static (Command? Command, ImmutableArray<string> WhyNot) ReadPush(PushedReport? push) =>
        push is not null && SlotId.TryParse(push.Slot, out var slot)
            ? (new ReportPush(push.Name, slot, new LogIndex(push.Token), new NodeId(push.From), new NodeId(push.To), push.IsComplete, push.Detail), [])
            : (null, ["there is no push in the report"]);

    private static (Command? Command, ImmutableArray<string> WhyNot) ReadSilence(string actor, ControlRequest request) =>
        string.IsNullOrEmpty(request.Name) ? (null, ["there is no name in the request; name a node, a resource, or all"])
        : WhyNot(request.Reason) is { } whyNot ? (null, [whyNot])
        : (new SilenceAlerts(request.Name, request.Until ?? DateTimeOffset.MinValue, By(actor, request.Reason)), []);

    private static (Command? Command, ImmutableArray<string> WhyNot) ReadDelivery(string actor, ControlRequest request)
    {
        DeliveryOutcome? outcome = request.Type switch
        {
            "sent" => DeliveryOutcome.Sent,
            "failing" => DeliveryOutcome.Failing,
            "given_up" => DeliveryOutcome.GivenUp,
            "disabled" => DeliveryOutcome.Disabled,
            _ => null,
        };
        return outcome is { } known && actor == $"node:{request.Node}" && request.Name is { } row
            ? (new ReportDelivery(new NodeId(request.Node!), row, new LogIndex(request.After), known, request.Reason ?? ""), [])
            : (null, ["this is not a report of a delivery; use nodes of the same release"]);
    }

    public static string By(string actor, string? reason)
    {
        var name = actor.Replace(':', ' ');
        return string.IsNullOrWhiteSpace(reason) ? name : $"{name}: {reason.Trim()}";
    }

    /// <summary>Why a reason cannot be stored in the log; null: it can.</summary>
    public static string? WhyNot(string? reason) => reason switch
    {
        { Length: > ControlProtocol.ReasonCharsMax } => $"the reason has {reason.Length} characters; at most {ControlProtocol.ReasonCharsMax} fit into its event",
        not null when reason.Any(char.IsControl) => "the reason has control characters; write it as one line",
        _ => null,
    };

    /// <summary>Parses the file again with the leader's rules: the sender may run another release, or may not be drcm at all.</summary>
    private static (Command? Command, ImmutableArray<string> WhyNot) ReadConfiguration(
        string? text, string? node, LogIndex after = default)
    {
        if (string.IsNullOrEmpty(text)) return (null, ["there is no file in the request"]);
        var read = CmConfigReader.Read(text);
        var errors = read.Diagnostics.Where(d => d.Severity == Severity.Error).Select(d => d.Render("cm.cfg")).ToImmutableArray();
        if (read.Definition is not { } definition || !errors.IsEmpty)
            return (null, [.. errors.Take(LinesMax), "the file has errors: correct them as drcm config check says"]);
        return (new Configure(CanonicalText.Render(definition), text) { On = node ?? "", After = after }, []);
    }
}
