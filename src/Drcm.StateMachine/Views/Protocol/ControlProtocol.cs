using System.Text.Json.Serialization;
using Drcm.StateMachine.Commands;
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
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.StateMachine.Views.Protocol;

/// <summary>Numbers and words of the control protocol: docs/internals/control-protocol.md.</summary>
public static class ControlProtocol
{
    /// <summary>Changes when an old client could misread an answer; added fields do not change it.</summary>
    public const int Version = 1;

    public const string SocketName = "drcm.sock";

    public const string Status = "status";

    public const string Events = "events";

    public const string Why = "why";

    public const string AuditVerify = "audit_verify";

    public const string AuditReport = "audit_report";

    public const string AuditRebuild = "audit_rebuild";

    public const string Ping = "ping";

    public const string VersionCommand = "version";

    public const string RotateKey = "rotate_key";

    public const string KeyProgressCommand = "key_progress";

    public const string ConfigApply = "config_apply";

    /// <summary>Reports what <see cref="ConfigApply"/> would end, and changes nothing.</summary>
    public const string ConfigPreview = "config_preview";

    /// <summary>Copies the scripts and templates that a file names to the other nodes.</summary>
    public const string ConfigFiles = "config_files";

    /// <summary>Reports what <see cref="ConfigFiles"/> would do, and changes nothing.</summary>
    public const string ConfigFilesPreview = "config_files_preview";

    /// <summary>Opens an invitation for a new host, on the node that is asked.</summary>
    public const string NodeInvite = "node_invite";

    /// <summary>Between nodes only: a node reports to the leader what happens to its invitations.</summary>
    public const string JoinReport = "join_report";

    public const string ConfirmDown = "node_confirm_down";

    /// <summary>Reports what <see cref="ClusterRecover"/> would do, and changes nothing.</summary>
    public const string ClusterRecovery = "cluster_recovery";

    public const string ClusterRecover = "cluster_recover";

    /// <summary>Has the daemon of a node end that the cluster no longer has.</summary>
    public const string NodeDismiss = "node_dismiss";

    public const string NodeStandby = "node_standby";

    public const string NodeActivate = "node_activate";

    public const string ResourceMove = "resource_move";

    public const string ResourceClear = "resource_clear";

    public const string ResourceStop = "resource_stop";

    public const string ResourceStart = "resource_start";

    public const string ResourceRestart = "resource_restart";

    /// <summary>An operator confirms that a resource is stopped, after its stop has failed.</summary>
    public const string ResourceStopped = "resource_stopped";

    /// <summary>Tries a failed stop again, with the new row of the resource.</summary>
    public const string ResourceStopByNewRow = "resource_stop_by_new_row";

    public const string ClusterStop = "cluster_stop";

    public const string ClusterStart = "cluster_start";

    public const string MaintenanceOn = "maintenance_on";

    public const string MaintenanceOff = "maintenance_off";

    /// <summary>Maintenance of parts of the cluster. Commands of their own: an older daemon would put the whole cluster into maintenance.</summary>
    public const string PartMaintenanceOn = "maintenance_part_on";

    public const string PartMaintenanceOff = "maintenance_part_off";

    /// <summary>As <see cref="NodeStandby"/> and so on, with an end in <see cref="ControlRequest.Until"/>. Commands of
    /// their own: an older daemon refuses them, but would ignore the field.</summary>
    public const string NodeStandbyUntil = "node_standby_until";

    public const string ResourceMoveUntil = "resource_move_until";

    public const string ResourceStopUntil = "resource_stop_until";

    public const string MaintenanceOnUntil = "maintenance_on_until";

    public const string PartMaintenanceOnUntil = "maintenance_part_on_until";

    /// <summary>Shows what a command would do, and changes nothing. A command of its own: an older daemon refuses it, but would ignore a field.</summary>
    public const string Forecast = "forecast";

    /// <summary>The state of the cluster, for <c>drcm simulate</c>.</summary>
    public const string State = "state";

    public const string SyncStatus = "sync_status";

    public const string SyncRun = "sync_run";

    public const string SyncBegin = "sync_begin";

    public const string SyncEnd = "sync_end";

    /// <summary>Reports what <see cref="PostgresInit"/> would do, and changes nothing.</summary>
    public const string PostgresPreview = "postgres_preview";

    /// <summary>Begins a replicated database with the data of the node that is asked.</summary>
    public const string PostgresInit = "postgres_init";

    /// <summary>Restarts the PostgreSQL of the node that is asked, which has a standby.</summary>
    public const string PostgresRestart = "postgres_restart";

    /// <summary>Has the daemon do a job on a database, in several steps. It continues if the client leaves.</summary>
    public const string DatabaseJob = "database_job";

    /// <summary>Names the steps of <see cref="DatabaseJob"/>, and changes nothing.</summary>
    public const string DatabaseJobPlan = "database_job_plan";

    /// <summary>Between nodes only: a node that has the data of a PostgreSQL asks the leader to begin the database with it.</summary>
    public const string PostgresBegin = "postgres_begin";

    /// <summary>An operator gives up rows of a replicated database that only lost copies have.</summary>
    public const string PostgresAcceptLoss = "postgres_accept_loss";

    /// <summary>Between nodes only: an owner reports a push to the leader.</summary>
    public const string SyncReport = "sync_report";

    /// <summary>Of the <c>fence-peer</c> handler of DRBD: whether this host may use a disk without its peer.</summary>
    public const string DiskFence = "disk_fence";

    /// <summary>An operator lets a node use a copy that lacks the newest writes.</summary>
    public const string DiskAcceptLoss = "disk_accept_loss";

    /// <summary>Between nodes only: a node reports to the leader that it has deleted former data of a database.</summary>
    public const string PostgresDeleted = "postgres_deleted";

    /// <summary>Between nodes only: a node asks the leader to use the data that it has restored.</summary>
    public const string DatabaseRestored = "database_restored";

    /// <summary>Between nodes only: a node asks the leader to use upgraded data, with a file that names them.</summary>
    public const string DatabaseUpgraded = "database_upgraded";

    /// <summary>Between nodes only: a job stops a slot, as with <see cref="ResourceStopUntil"/>.</summary>
    public const string JobStop = "job_stop";

    /// <summary>Between nodes only: a job ends its own stop.</summary>
    public const string JobStart = "job_start";

    /// <summary>Between nodes only: a node reports to the leader why its copy of a database counts for nothing.</summary>
    public const string PostgresSetAside = "postgres_set_aside";

    /// <summary>Between nodes only: the owner of a disk reports to the leader what DRBD does.</summary>
    public const string DiskReport = "disk_report";

    /// <summary>The part of one node in <c>drcm drbd init</c>.</summary>
    public const string DiskInit = "disk_init";

    public const string AlertsTest = "alerts_test";

    public const string AlertsSilence = "alerts_silence";

    /// <summary>Between nodes only: results of sending alerts to a row.</summary>
    public const string AlertsDelivered = "alerts_delivered";

    /// <summary>Longest <see cref="ControlRequest.Reason"/> in characters. It becomes part of a sentence.</summary>
    public const int ReasonCharsMax = 160;

    /// <summary>Bytes of a request line. The longest request carries a cm.cfg.</summary>
    public const int RequestBytesMax = 1024 * 1024;

    /// <summary>How long a daemon tries to commit a command.</summary>
    public static readonly TimeSpan CommandPatience = TimeSpan.FromSeconds(10);

    /// <summary>Bytes of an answer line: the status of the largest cluster (20,000 slots) stays below it.</summary>
    public const int AnswerBytesMax = 64 * 1024 * 1024;

    /// <summary>Greatest <see cref="ControlRequest.Last"/>.</summary>
    public const int LastEventsMax = 10_000;

    /// <summary>The end of each of these names.</summary>
    private static readonly string Until = "_until";

    /// <summary>How long a client waits for each line of the answer; null: as long as it takes.</summary>
    public static TimeSpan? PatienceFor(ControlRequest request) => request.Command switch
    {
        // A push takes as long as its files need, and PostgreSQL first writes what it has in memory.
        SyncRun or PostgresRestart or DatabaseJob or AuditVerify or AuditRebuild or AuditReport => null,
        Events when request.Follow => null,
        // A daemon that works answers these within milliseconds, even if it is busy.
        Status or Ping or VersionCommand or State or Events or Why or ConfigPreview or SyncStatus
            or RotateKey or KeyProgressCommand => TimeSpan.FromSeconds(5),
        // The nodes store one file after the other.
        ConfigFiles or ConfigFilesPreview => TimeSpan.FromMinutes(2),
        // A little longer than the time limit for sending to one row.
        AlertsTest => TimeSpan.FromSeconds(40),
        // After its own time, the daemon may still have to find out an unknown result.
        _ => CommandPatience * 2,
    };

    /// <summary>The command that does the same until a time.</summary>
    public static string WithEnd(string command) => command + Until;

    /// <summary>The command that does the same without an end; null: it is none with an end.</summary>
    public static string? WithoutEnd(string command) =>
        command is NodeStandbyUntil or ResourceMoveUntil or ResourceStopUntil or MaintenanceOnUntil or PartMaintenanceOnUntil
            ? command[..^Until.Length]
            : null;
}

/// <summary>One request; one per connection.</summary>
/// <param name="After">events: only entries above this log index.</param>
/// <param name="Follow">events: stay connected and send what is committed from now on.</param>
/// <param name="Last">events: only the newest N matching events that are already committed; null: all.</param>
/// <param name="Since">events: only events stamped at or after this.</param>
/// <param name="Node">events: only those about this node. config_apply: the node that was asked; if null, the one that answers. node_*: the node. resource_move: the new node; if null, the cluster chooses it.
/// resource_stopped, resource_stop_by_new_row: the node on which the stop failed; if null, the owner.</param>
/// <param name="Resource">events: only those about this <c>kind:nickname</c>, nickname, or <c>kind:nickname@home</c>. resource_*: the slot,
/// <c>kind:nickname@home</c>; resource_stopped, resource_stop_by_new_row: also <c>kind:nickname</c>. resource_clear, resource_stop, resource_start,
/// resource_restart: also <c>group:nickname</c>.</param>
/// <param name="Name">disk_*: the DRBD resource. postgres_*: nickname of the database. why: a node, <c>kind:nickname@home</c>, <c>kind:nickname</c> or a nickname. alerts_silence: the same, or <c>all</c>. alerts_test:
/// the label of one row; null: all.</param>
/// <param name="At">why: explains the state at this time; if null, the present one. *_until: if set, the time between
/// this and <paramref name="Until"/> counts, and not the clock of the sender.</param>
/// <param name="Until">events: only events stamped at or before this. alerts_silence: end of the silence; if null, the silence is removed. *_until: when it
/// ends.</param>
/// <param name="Type">events: only those with this stored name, or of this family (<c>node</c>, <c>slot</c>, …). forecast: the command whose effect is
/// asked for; the other fields are its own. database_job*: one of <see cref="DatabaseJobs"/>.</param>
/// <param name="File">config_apply, config_preview: the text of the file.</param>
/// <param name="Reason">node_confirm_down, cluster_recover: why the operator is sure, for the log.</param>
/// <param name="Words">postgres_begin: name and timeline of the copy. postgres_deleted: the folder. events: the members of the group that <paramref name="Resource"/> names. audit_report: the options of <c>drcm audit</c>.
/// cluster_recover: the nodes whose hosts are lost for good. maintenance_part_on, maintenance_part_off: nodes, <c>kind:nickname@home</c> or
/// <c>group:nickname</c>.</param>
/// <param name="Sync">sync_*: the parameters of the request.</param>
/// <param name="Push">sync_report: result of a push.</param>
/// <param name="Disk">disk_init: what <paramref name="Node"/> shall do.</param>
/// <param name="AcceptsGap">resource_move, node_standby: also if that may leave a gap in the WAL archive of a database.</param>
public sealed record ControlRequest(
    int Protocol,
    string Command,
    long After = 0,
    bool Follow = false,
    int? Last = null,
    DateTimeOffset? Since = null,
    string? Node = null,
    string? Resource = null,
    string? File = null,
    string? Reason = null,
    string? Name = null,
    DateTimeOffset? At = null,
    DateTimeOffset? Until = null,
    string? Type = null,
    ImmutableArray<string>? Words = null,
    SyncRequest? Sync = null,
    PushedReport? Push = null,
    DiskOrder? Disk = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool AcceptsGap = false);


/// <summary>One line of an answer. Exactly one of the parts is set; the last line has <see cref="Done"/> or <see cref="Error"/>.</summary>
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
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] RecoveryPlan? Recovery = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] ConfigPreview? Preview = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] ForecastAnswer? Forecast = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] StateFile? State = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] PostgresPlan? Postgres = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] DiskHost? Disk = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] Invitation? Invitation = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] FileCopy? Copy = null)
{
    public static ControlAnswer End { get; } = new(Done: true);

    public static ControlAnswer Refused(string error, string remedy, int code) =>
        new(Error: error, Remedy: remedy, Code: code);
}

/// <param name="Node">The node that answers.</param>
/// <param name="Nodes">Every configured node, as seen by the answering one.</param>
public sealed record PingAnswer(string Node, double DeadAfterMs, ImmutableArray<PingLine> Nodes);

/// <param name="HeardMs">Milliseconds since the node's newest keep-alive; null if none arrived, and for the answering node itself.</param>
/// <param name="Answers">True for the answering node itself, and for a node whose keep-alives arrive (within D).</param>
public sealed record PingLine(string Name, string Address, double? HeardMs, bool Answers)
{
    /// <summary>The same as <see cref="NodeLine.Paths"/>.</summary>
    public ImmutableArray<PathLine> Paths { get => field.IsDefault ? [] : field; init; } = [];
}

public sealed record VersionAnswer(string Node, string Version, int Protocol);

/// <summary>Result of a command that changes something.</summary>
/// <param name="Outcome"><c>committed</c>, <c>refused</c> or <c>unknown</c>; between nodes also <c>not_leading</c>.</param>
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
/// <param name="Step">The current step. <see cref="KeyStep.None"/>: the new key is being sent to the nodes. <see cref="KeyStep.Done"/>: no rotation is in
/// progress.</param>
/// <param name="WaitingFor">Live nodes that have not confirmed yet, each with the reason.</param>
/// <param name="LeftOut">Nodes that are not live. They need the new key file by hand.</param>
public sealed record KeyProgress(string Fingerprint, KeyStep Step, ImmutableArray<string> WaitingFor, ImmutableArray<string> LeftOut)
{
    public static KeyProgress None { get; } = new("", KeyStep.Done, [], []);
}

/// <summary>Result of checking or rebuilding the audit history.</summary>
/// <param name="IsSound">True if the history agrees with the log.</param>
/// <param name="Lines">Each difference, then what was compared or done.</param>
public sealed record AuditAnswer(bool IsSound, ImmutableArray<string> Lines);

internal sealed class WordOf<T>() : JsonStringEnumConverter<T>(System.Text.Json.JsonNamingPolicy.SnakeCaseLower, allowIntegerValues: false)
    where T : struct, Enum;

/// <summary>The JSON of the control protocol: snake_case. Fields that were added later have defaults, so that an older answer can still be
/// read.</summary>
/// <remarks>The generated reader sets a missing <c>init</c> property to the default of its type. For an array, that is none at all, so its getter returns an
/// empty one.</remarks>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    Converters = [typeof(WordOf<NodeStatus>), typeof(WordOf<StandbyKind>), typeof(WordOf<SlotPhase>), typeof(WordOf<CommandOutcome>), typeof(WordOf<KeyStep>),
        typeof(WordOf<HealthLevel>),
        typeof(WordOf<Protector>), typeof(WordOf<ProtectionState>), typeof(WordOf<AlertStep>), typeof(WordOf<AlertSeverity>),
        typeof(WordOf<StepKind>), typeof(WordOf<HaltCause>), typeof(WordOf<WishKind>),
        typeof(WordOf<SyncMode>), typeof(WordOf<CopyRole>), typeof(WordOf<DiskStep>),
        typeof(WordOf<GuestStep>), typeof(WordOf<CopyOutcome>)])]
[JsonSerializable(typeof(ControlRequest))]
[JsonSerializable(typeof(NodeAnswer))]
[JsonSerializable(typeof(ControlAnswer))]
[JsonSerializable(typeof(ClusterStatus))]
[JsonSerializable(typeof(EventLine))]
[JsonSerializable(typeof(DatabaseLine))]
[JsonSerializable(typeof(PingAnswer))]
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

/// <summary>Answer of a node that was asked for its status over the port of the log: one line of <c>drcmd ask</c>.</summary>
/// <param name="Status">Null if there is no answer.</param>
/// <param name="Error">Why there is no answer; null if there is one.</param>
public sealed record NodeAnswer(string Node, ClusterStatus? Status, string? Error);
