using System.Text.Json.Serialization;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.StateMachine.Views.Status;

/// <summary>The cluster as one node sees it, for <c>drcm status</c>. Assignments come from that node's projection of
/// the log. The lease, and the times of received keep-alives, are the node's own.</summary>
/// <param name="At">Wall clock of the answering node.</param>
public sealed record ClusterStatus(
    DateTimeOffset At,
    ClusterLine Cluster,
    ImmutableArray<NodeLine> Nodes,
    ImmutableArray<SlotLine> Slots,
    ImmutableArray<CounterLine> Counters
)
{
    /// <summary>True if the answering node is a witness: it runs nothing, and so needs no lease.</summary>
    [JsonIgnore]
    public bool IsOfWitness => Nodes.Any(n => n.Name == Cluster.Node && n.IsWitness);

    /// <summary>The leader whose lines of nodes and resources these are, because the answering node hears fewer nodes;
    /// null: they are its own.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ToldBy { get; init; }

    /// <summary>Nodes because of which the newest features cannot be used; empty if there are none.</summary>
    public ImmutableArray<BehindLine> UpgradeWaitsFor
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>Links that have lost keep-alives recently, as the answering node and those that it hears have measured.
    /// </summary>
    public ImmutableArray<LossLine> Losses
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>Peers that the answering node refused recently, or that refused it.</summary>
    public ImmutableArray<RefusedLine> Refused
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>True if the cluster does not have the answering node. Its other lines are then out of date.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>Hosts that are no nodes of the cluster, and still connect to the answering node.</summary>
    public ImmutableArray<RemovedLine> RemovedHosts
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>Events up to this index are no longer on the answering node; a snapshot has their result. 0 if the node
    /// has all events.</summary>
    public long HistoryBeginsAfter { get; init; }

    /// <summary>Each <c>keep_alive_ip</c> of the answering node that is on no interface of its host.</summary>
    public ImmutableArray<string> MissingAddresses
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>Why the answering node takes no part in the log now, because its disk refuses writes; null if it takes
    /// part.</summary>
    public string? LogTrouble { get; init; }

    /// <summary>Why the answering node runs without its log, with the remedy; null: it uses its log.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? LogDamage { get; init; }

    /// <summary>What is wrong with the state that follows from the log, by a fault of drcm; null: nothing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Violation { get; init; }

    /// <summary>What a node with an empty spool waits for before it joins a cluster or starts a new one; null if it
    /// does not wait.</summary>
    public string? LogWaiting { get; init; }

    /// <summary>What protects the answering node, one line for each <see cref="Protector"/>; empty from an older
    /// daemon.</summary>
    public ImmutableArray<ProtectionLine> Protection
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>Privileges that the host refuses to the answering node. Empty if none of them matters, or from an older
    /// daemon.</summary>
    public ImmutableArray<RefusalLine> Without
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>The answering node's own trouble, for which its slots are handed over; null if there is none.</summary>
    public string? Trouble { get; init; }

    /// <summary>Resources that could not be stopped on the answering node, even if another node owns them
    /// now.</summary>
    public ImmutableArray<UnstoppedLine> Unstopped
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>Exclusive file systems that nodes have mounted without drcm, from the reports that the answering node
    /// has received.</summary>
    public ImmutableArray<MountLine> Mounts
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>Services that run without drcm on nodes that they are not assigned to.</summary>
    public ImmutableArray<ForeignLine> Foreign
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>Interfaces for floating addresses that do not work.</summary>
    public ImmutableArray<LinkLine> Links
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>What nodes cannot serve at present: checks that are bad.</summary>
    public ImmutableArray<UnfitLine> Unfit
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>The checks of the slot that are bad on its owner.</summary>
    public IEnumerable<UnfitLine> BadChecksOf(SlotLine slot) => Unfit.Where(line => line.Slots.Contains(slot.Slot));

    /// <summary>Replicated databases. One that an operator has stopped is left out.</summary>
    public ImmutableArray<DatabaseLine> Databases
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>DRBD resources of file systems.</summary>
    public ImmutableArray<DiskLine> Disks
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>The copies of replicated directories, once their resources have run.</summary>
    public ImmutableArray<DirectoryCopyLine> DirectoryCopies
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>Data that nodes keep, because drcm would otherwise have destroyed them.</summary>
    public ImmutableArray<SetAsideLine> SetAside
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>Slots that no other node could run now.</summary>
    public ImmutableArray<LastHomeLine> LastHomes
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>Nodes that often went down within the last hour, and slots that often changed their owner.</summary>
    public ImmutableArray<Flap> Flapping
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>What <see cref="Health"/> finds in the other fields. Null until <see cref="Judged"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Finding>? Findings { get; init; }

    /// <summary>How many voters may fail now. Null until <see cref="Judged"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public VoterMargin? Margin { get; init; }

    /// <summary>The status with its findings and margin, for programs that cannot derive them.</summary>
    public ClusterStatus Judged() => this with { Findings = Health.Of(this).Findings, Margin = VoterMargin.Of(this) };

    /// <summary>What operators want until somebody ends it: standbys, moves, stops, maintenance and silences.</summary>
    public ImmutableArray<WishLine> Wishes
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>The stop of the whole cluster; null: there is none.</summary>
    [JsonIgnore]
    public WishLine? ClusterStop => Wishes.FirstOrDefault(wish => wish is { Kind: WishKind.Stop, Subject: "" });

    /// <summary>What programs and machines outside of drcm do to floating addresses.</summary>
    public ImmutableArray<DisturbanceLine> Disturbances
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>Incidents, rows and silences of [CM_ALERTS]; null if there are no rows, or from an older
    /// daemon.</summary>
    public AlertsStatus? Alerts { get; init; }

    /// <summary>What the cluster survives as it is configured, and what helps most; null from an older
    /// daemon.</summary>
    public Survival? Survival { get; init; }

    /// <summary>How the answering node fences the other nodes, and what failed. Empty if no other node has a
    /// <c>fence</c>, or from an older daemon.</summary>
    public ImmutableArray<FenceLine> Fencing
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>Set if the cluster was recovered without some hosts, of which this node may be one; null if it was not,
    /// or from an older daemon.</summary>
    public RecoveryLine? Recovery { get; init; }

    /// <summary>The answering node's auth key; null from an older daemon.</summary>
    public KeyLine? Key { get; init; }
}

/// <param name="Generation">The generation that the recovery started.</param>
/// <param name="On">The node that started the generation.</param>
/// <param name="At">Time of the recovery; null if it is not known here.</param>
/// <param name="By">The operator, with the reason given; empty if not known here.</param>
/// <param name="IsLeftBehind">True if the answering node is one of the lost hosts. It runs nothing until its spool is
/// erased.</param>
/// <param name="Missing">Nodes that have not come back with a new spool.</param>
/// <param name="SpoolDir">The spool of the answering node.</param>
public sealed record RecoveryLine(
    long Generation,
    string On,
    DateTimeOffset? At,
    string By,
    bool IsLeftBehind,
    ImmutableArray<MissingNode> Missing,
    string SpoolDir
);

/// <param name="RefusedMs">Milliseconds since the answering node last refused this node, because of its old spool or an
/// old auth key; null if it did not.</param>
public sealed record MissingNode(string Node, double? RefusedMs);

/// <param name="Version">Release of the node's daemon; null if the node is not reachable.</param>
public sealed record BehindLine(string Node, string? Version);

/// <param name="Resource"><c>kind:nickname</c>.</param>
/// <param name="Detail">Message of its newest failed stop.</param>
/// <param name="HasNewRow">True if cm.cfg now has another row for the resource than at its start. The resource can be
/// stopped with the new row.</param>
public sealed record UnstoppedLine(string Resource, string Detail, bool HasNewRow);

/// <param name="Filesystem"><c>filesystem:nickname</c>; only <c>filesystem:</c> if the node has too many to name
/// them.</param>
/// <param name="Point">Where it is mounted.</param>
public sealed record MountLine(string Node, string Filesystem, string Point);

/// <param name="Slot"><c>service:nickname@home</c>.</param>
/// <param name="Remedy">How to end that, for example <c>on n2: systemctl stop postgresql</c>, and what else to
/// do.</param>
public sealed record ForeignLine(string Node, string Slot, string Remedy);

/// <param name="Node">The node on which the disturbance was noticed.</param>
/// <param name="Slot"><c>ip:nickname@home</c>.</param>
/// <param name="Detail">Cause and remedy, as a clause.</param>
public sealed record DisturbanceLine(
    string Node,
    string Slot,
    AddressTrouble Trouble,
    string Detail,
    DateTimeOffset Since
);

/// <param name="Link">The interface, or several of which one is enough: <c>eth0|eth1</c>.</param>
/// <param name="Problem">A clause: <c>eth1 of n1 has no carrier</c>.</param>
/// <param name="Remedy">A clause.</param>
/// <param name="Slots">Slots that still run there, because no other node has taken them over.</param>
public sealed record LinkLine(
    string Node,
    string Link,
    string Problem,
    string Remedy,
    DateTimeOffset Since,
    ImmutableArray<string> Slots
);

/// <param name="What">As <c>check:haproxy</c>.</param>
/// <param name="Why">A clause.</param>
/// <param name="Slots">Slots that need it and run there all the same, because no other node is better.</param>
public sealed record UnfitLine(string Node, string What, string Why, DateTimeOffset Since, ImmutableArray<string> Slots)
{
    /// <summary>The database that the line is about, <c>postgres:nickname</c>; null if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Database { get; init; }

    /// <summary>True for a check of a unit, process or interface of the node: no other resource explains it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsLocal { get; init; }

    /// <summary>The check that is bad, or that fails again and again; null if it is about something else.</summary>
    internal string? Check =>
        HostFault.Of(What) is { Kind: HostFaultKind.Unsteady } fault ? fault.Subject
        : CheckDefinition.NicknameIn(What) is null ? null
        : What;
}

/// <param name="Fingerprint">SHA-256 of the key that is sent, in hex.</param>
/// <param name="RotatesTo">SHA-256 of the new key while a rotation is in progress; null if there is none.</param>
/// <param name="Step">Current step of the rotation: <c>accept_both</c>, <c>send_new</c> or <c>retire_old</c>;
/// <c>done</c> if there is none.</param>
public sealed record KeyLine(string Fingerprint, string? RotatesTo, string Step);

/// <param name="Address">Address of the refused peer.</param>
/// <param name="Node">The configured node with that address; null if there is none.</param>
/// <param name="Reason">What differs: the key, or the protocol version, with the versions of both.</param>
/// <param name="AgoMs">Milliseconds since the last refusal.</param>
public sealed record RefusedLine(string Address, string? Node, string Reason, double AgoMs);

/// <param name="Node">The node that answers.</param>
/// <param name="Version">Release of its daemon.</param>
/// <param name="HasQuorum">True if a majority of the voters is connected, as this node sees it.</param>
/// <param name="Leader">Null if none is known.</param>
/// <param name="LeaderChanges">Leadership changes that this daemon has seen since its start.</param>
/// <param name="Applied">Version of this node's projection.</param>
/// <param name="StateDigest">Digest of the projection; nodes at the same version show the same.</param>
/// <param name="ConfigMatches">True if this node's cm.cfg is the configuration in force; null while there is none in
/// the log.</param>
/// <param name="LeaseRemainingMs">Milliseconds until this node's lease ends; 0: no lease. A witness has one only while
/// it leads.</param>
/// <param name="DeadAfterMs">D in milliseconds, 0 before the first configuration.</param>
public sealed record ClusterLine(
    string Node,
    string Version,
    bool HasQuorum,
    string? Leader,
    long Term,
    long LeaderChanges,
    long Applied,
    string StateDigest,
    bool? ConfigMatches,
    bool InMaintenance,
    double LeaseRemainingMs,
    double DeadAfterMs
)
{
    /// <summary>The name of the cluster; absent if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Name { get; init; }

    /// <summary>Level of the features that the cluster uses; 0 from an older daemon.</summary>
    public int FeatureLevel { get; init; }

    /// <summary>Null if the cluster is no pair.</summary>
    public PairLine? Pair { get; init; }
}

/// <summary>Two nodes without a witness.</summary>
/// <param name="Generation">The generation that the answering node uses; 0 for the first one.</param>
/// <param name="Owner">The node that started the generation alone; null if there is none.</param>
/// <param name="IsAlone">True while the owner continues alone.</param>
/// <param name="MayGoAlone">True if each node may continue alone after it has made sure that its peer is gone.</param>
/// <param name="Arbitrators">The addresses of the arbitrators.</param>
/// <param name="Lost">The node whose generation lost against this one after both had continued alone; null if there is
/// none.</param>
public sealed record PairLine(
    long Generation,
    string? Owner,
    bool IsAlone,
    bool MayGoAlone,
    string Arbitrators,
    string? Lost = null
)
{
    /// <summary>Why the answering node may start nothing now, with the remedy; null if it may.</summary>
    public string? WhyNotAlone { get; init; }

    /// <summary>True if the answering node would ask its default gateway, and has none that counts.</summary>
    public bool LacksRouter { get; init; }

    /// <summary>True if <c>arbitration_ip</c> is not set, and the nodes have different default gateways or sites.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasTwoGateways { get; init; }

    /// <summary>True if those gateways are no arbitrator. A pair that an earlier release has formed still asks them.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IgnoresGateways { get; init; }

    /// <summary>When the nodes found a split brain, in which both had continued alone; null if that was not within an
    /// hour.</summary>
    public DateTimeOffset? ConflictAt { get; init; }
}

/// <param name="From">Address of the answering node.</param>
/// <param name="To">Address of the peer.</param>
/// <param name="HeardMs">Milliseconds since the newest message over this path; null: none yet.</param>
/// <param name="IsAlive">True if <paramref name="HeardMs"/> is less than D.</param>
public sealed record PathLine(string From, string To, double? HeardMs, bool IsAlive)
{
    /// <summary>Longer than the restart of a daemon, or the opening of its ports for a new address.</summary>
    public static readonly TimeSpan LostAfter = TimeSpan.FromSeconds(20);

    /// <summary>True if nothing has arrived over it for <see cref="LostAfter"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsLost { get; init; }
}

/// <summary>A counter of this daemon since its start.</summary>
/// <param name="Name">What is counted: <c>datagrams_rejected</c>, <c>connections_rejected</c>.</param>
/// <param name="Reason">Why; empty if the counter has no reasons.</param>
public sealed record CounterLine(string Name, string Reason, long Count);
