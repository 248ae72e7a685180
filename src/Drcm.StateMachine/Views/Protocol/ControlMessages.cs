using System.Text.Json.Serialization;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Explanations;
using Drcm.StateMachine.Views.Forecasts;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Protocol.Joining;
using Drcm.StateMachine.Views.Protocol.Postgres;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.StateMachine.Views.Protocol;

/// <summary>One line of an answer. Exactly one of the parts is set; the last line has <see cref="Done"/> or
/// <see cref="Error"/>.</summary>
/// <param name="Remedy">With an error: what to do about it.</param>
/// <param name="Text">A part of a report. All parts in order are the report.</param>
/// <param name="Code">With an error: the exit code for it (1 refused, 2 usage, 3 no quorum).</param>
public sealed record ControlAnswer(
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] ClusterStatus? Status = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] EventLine? Event = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] PingAnswer? Ping = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] VersionAnswer? Version = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] CommandAnswer? Command = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] bool? Done = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Error = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Remedy = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] int? Code = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] KeyProgress? Key = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] Explanation? Why = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] AuditAnswer? Audit = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Text = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] SyncLine? Sync = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] SyncGrant? Grant = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] ScriptPushed? Pushed = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] RecoveryPlan? Recovery = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] ConfigPreview? Preview = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] ForecastAnswer? Forecast = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] StateFile? State = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] PostgresPlan? Postgres = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] DiskHost? Disk = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] Invitation? Invitation = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] FileCopy? Copy = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] TimingAdvice? Timing = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] NodeLogs? Logs = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] NodeNetworks[]? Networks = null
)
{
    public static ControlAnswer End { get; } = new(Done: true);

    public static ControlAnswer Refused(string error, string remedy, int code) =>
        new(Error: error, Remedy: remedy, Code: code);
}

/// <param name="Node">The node that answers.</param>
/// <param name="Nodes">Every configured node, as seen by the answering one.</param>
public sealed record PingAnswer(string Node, double DeadAfterMs, ImmutableArray<PingLine> Nodes);

/// <param name="HeardMs">Milliseconds since the node's newest keep-alive; null if none arrived, and for the answering
/// node itself.</param>
/// <param name="Answers">True for the answering node itself, and for a node whose keep-alives arrive (within
/// D).</param>
public sealed record PingLine(string Name, string Address, double? HeardMs, bool Answers)
{
    /// <summary>The same as <see cref="NodeLine.Paths"/>.</summary>
    public ImmutableArray<PathLine> Paths
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>Share of the keep-alives between the two nodes that got no answer in about the last 30 s; null if it
    /// is not measured.</summary>
    public int? LostPercent { get; init; }
}

public sealed record VersionAnswer(string Node, string Version, int Protocol);

/// <summary>Result of a command that changes something.</summary>
/// <param name="Outcome"><c>committed</c>, <c>refused</c> or <c>unknown</c>; between nodes also
/// <c>not_leading</c>.</param>
/// <param name="Index">Index of the command in the log; 0 if it is not in the log.</param>
/// <param name="Lines">What changed, or why nothing did.</param>
public sealed record CommandAnswer(CommandOutcome Outcome, long Index, ImmutableArray<string> Lines)
{
    /// <summary>Why it was refused, as a word for programs (<see cref="RefusalCode"/>). Null if it was not, or from an
    /// older daemon. A text, so that an older reader accepts the words of later releases.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Refusal { get; init; }

    public static CommandAnswer Refused(RefusalCode code, params ImmutableArray<string> lines) =>
        new(CommandOutcome.Refused, 0, lines) { Refusal = code.Word() };
}

/// <summary>A command that is forwarded to the leader.</summary>
/// <param name="Actor">The operator, as the log records it.</param>
public sealed record ForwardedCommand(string Actor, ControlRequest Request);

/// <summary>Progress of a rotation of the auth key, as the leader reports it.</summary>
/// <param name="Fingerprint">SHA-256 of the newest key in hex.</param>
/// <param name="Step">The current step. <see cref="KeyStep.None"/>: the new key is being sent to the nodes.
/// <see cref="KeyStep.Done"/>: no rotation is in
/// progress.</param>
/// <param name="WaitingFor">Live nodes that have not confirmed yet, each with the reason.</param>
/// <param name="LeftOut">Nodes that are not live. They need the new key file by hand.</param>
public sealed record KeyProgress(
    string Fingerprint,
    KeyStep Step,
    ImmutableArray<string> WaitingFor,
    ImmutableArray<string> LeftOut
)
{
    public static KeyProgress None { get; } = new("", KeyStep.Done, [], []);
}

/// <summary>Result of checking or rebuilding the audit history.</summary>
/// <param name="IsSound">True if the history agrees with the log.</param>
/// <param name="Lines">Each difference, then what was compared or done.</param>
public sealed record AuditAnswer(bool IsSound, ImmutableArray<string> Lines);

internal sealed class WordOf<T>()
    : JsonStringEnumConverter<T>(System.Text.Json.JsonNamingPolicy.SnakeCaseLower, allowIntegerValues: false)
    where T : struct, Enum;

/// <summary>The JSON of the control protocol: snake_case. Fields that were added later have defaults, so that an older
/// answer can still be
/// read.</summary>
/// <remarks>The generated reader sets a missing <c>init</c> property to the default of its type. For an array, that is
/// none at all, so its getter returns an
/// empty one.</remarks>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    Converters = [
        typeof(WordOf<NodeStatus>),
        typeof(WordOf<StandbyKind>),
        typeof(WordOf<SlotPhase>),
        typeof(WordOf<CommandOutcome>),
        typeof(WordOf<KeyStep>),
        typeof(WordOf<HealthLevel>),
        typeof(WordOf<Protector>),
        typeof(WordOf<ProtectionState>),
        typeof(WordOf<AlertStep>),
        typeof(WordOf<AlertSeverity>),
        typeof(WordOf<StepKind>),
        typeof(WordOf<HaltCause>),
        typeof(WordOf<WishKind>),
        typeof(WordOf<SyncMode>),
        typeof(WordOf<ReplicaRole>),
        typeof(WordOf<DiskStep>),
        typeof(WordOf<GuestStep>),
        typeof(WordOf<CopyOutcome>),
        typeof(WordOf<ReplacementGround>),
    ]
)]
[JsonSerializable(typeof(ControlRequest))]
[JsonSerializable(typeof(WireRequest))]
[JsonSerializable(typeof(NodeAnswer))]
[JsonSerializable(typeof(ControlAnswer))]
[JsonSerializable(typeof(ClusterStatus))]
[JsonSerializable(typeof(EventLine))]
[JsonSerializable(typeof(DatabaseLine))]
[JsonSerializable(typeof(SetAsideLine))]
[JsonSerializable(typeof(PingAnswer))]
[JsonSerializable(typeof(TimingAdvice))]
[JsonSerializable(typeof(NodeLogs))]
[JsonSerializable(typeof(LoggedLine))]
[JsonSerializable(typeof(VersionAnswer))]
[JsonSerializable(typeof(CommandAnswer))]
[JsonSerializable(typeof(WaitedAnswer))]
[JsonSerializable(typeof(ForwardedCommand))]
[JsonSerializable(typeof(KeyProgress))]
[JsonSerializable(typeof(AuditAnswer))]
[JsonSerializable(typeof(RecoveryPlan))]
[JsonSerializable(typeof(ConfigPreview))]
[JsonSerializable(typeof(SyncLine))]
[JsonSerializable(typeof(SyncGrant))]
[JsonSerializable(typeof(Explanation))]
[JsonSerializable(typeof(WhyAnswer))]
[JsonSerializable(typeof(ForecastAnswer))]
[JsonSerializable(typeof(StateFile))]
[JsonSerializable(typeof(PostgresPlan))]
[JsonSerializable(typeof(PostgresNeeds))]
[JsonSerializable(typeof(Invitation))]
[JsonSerializable(typeof(GuestRequest))]
[JsonSerializable(typeof(GuestAnswer))]
[JsonSerializable(typeof(FileOrder))]
[JsonSerializable(typeof(FileCopy))]
[JsonSerializable(typeof(DiskOrder))]
[JsonSerializable(typeof(DiskHost))]
[JsonSerializable(typeof(AlertPayload))]
[JsonSerializable(typeof(AlertsStatus))]
public sealed partial class ControlJson : JsonSerializerContext;

/// <summary>Answer of a node that was asked for its status over the port of the log: one line of <c>drcmd
/// ask</c>.</summary>
/// <param name="Status">Null if there is no answer.</param>
/// <param name="Error">Why there is no answer; null if there is one.</param>
public sealed record NodeAnswer(string Node, ClusterStatus? Status, string? Error);
