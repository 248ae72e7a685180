using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Events;

/// <summary>Something that happened, as committed in the log. Past tense; never renamed, never reused
/// (CONTRIBUTING.md). Everything else about an event is in its row of <see cref="EventTable"/>. Apply accepts every
/// event: a stale or meaningless one changes nothing.</summary>
public closed record ClusterEvent
{
    private protected ClusterEvent(EventType type) => Type = type;

    internal EventType Type { get; }
}

/// <summary>The cluster runs by this definition from here on.</summary>
/// <param name="Definition">Canonical text (<see cref="Configuration.Stored.CanonicalText"/>).</param>
/// <param name="File">The operator's file, unchanged, for every node; empty: nodes keep their files.</param>
public sealed record ClusterConfigured(string Definition, string File = "")
    : ClusterEvent(ClusterEventTypes.ClusterConfigured)
{
    /// <summary>The node on which an operator applied the definition; empty: it came from the nodes' own files, or the
    /// cluster has an earlier feature level.</summary>
    public string On { get; init; } = "";

    /// <summary>The upgraded data for a database whose row changes; null: none. The row and the data come into force
    /// together, or not at all.</summary>
    public UpgradedCopy? Upgraded { get; init; }

    /// <summary>Parses the definition ahead of time, on any thread. That is the longest part of applying this event,
    /// and the node's loop sends no keep-alive while it applies an entry.</summary>
    public void Prepare()
    {
        if (DefinitionText.Read(Definition, out _) is { } definition)
            _ = Topology.Of(definition);
    }
}

/// <summary>A daemon introduced itself (O9). Reports of older incarnations are void from here on; a new boot id frees
/// what the old boot ran.</summary>
/// <param name="Identity">UUID of its spool (O12); empty: unknown. If it has changed, the promises and votes of the old
/// spool are lost.</param>
public sealed record NodeStarted(NodeId Node, Incarnation Incarnation, string BootId, string Identity = "")
    : ClusterEvent(NodeEventTypes.NodeStarted)
{
    /// <summary>After a reboot: how long ago the node became unreachable, if no quorum could declare it down.</summary>
    public TimeSpan Delay { get; init; }
}

/// <summary>The node may own slots; its index is the node's new epoch and round (O5).</summary>
public sealed record NodeUp(NodeId Node, Incarnation Incarnation) : ClusterEvent(NodeEventTypes.NodeUp);

/// <summary>A suspicion that did not end in death is over; a new round begins, the epoch stays (O5).</summary>
public sealed record SuspicionClosed(NodeId Node) : ClusterEvent(NodeEventTypes.SuspicionClosed);

/// <summary>A majority of voters has expired the node in <paramref name="Round"/> (O3); all its assignments
/// end.</summary>
public sealed record NodeDown(NodeId Node, LogIndex Round, ImmutableArray<NodeId> ExpiredBy)
    : ClusterEvent(NodeEventTypes.NodeDown)
{
    /// <summary>How long ago the majority had expired the node, if the event had to wait for a quorum.</summary>
    public TimeSpan Delay { get; init; }
}

/// <summary>The node hands its slots over and takes none.</summary>
public sealed record NodeStandby(NodeId Node, StandbyKind Kind) : ClusterEvent(NodeEventTypes.NodeStandby)
{
    /// <summary>When the leader ends the standby; null: it lasts until an operator ends it.</summary>
    public DateTimeOffset? Until { get; init; }
}

/// <summary>The node has kept running while the shutdown of others left it without a majority.</summary>
public sealed record NodeRemained(NodeId Node) : ClusterEvent(NodeEventTypes.NodeRemained);

public sealed record NodeActivated(NodeId Node) : ClusterEvent(NodeEventTypes.NodeActivated);

/// <summary>A node whose spool was replaced has left the voters and the log with its former identity. It may join both
/// again with the new one (O12).</summary>
public sealed record NodeJoined(NodeId Node) : ClusterEvent(NodeEventTypes.NodeJoined);

public sealed record NodeLeft(NodeId Node) : ClusterEvent(NodeEventTypes.NodeLeft);

/// <summary>The node may start the slot; the index of this event is the assignment's token.</summary>
public sealed record SlotAssigned(SlotId Slot, NodeId Node) : ClusterEvent(SlotEventTypes.SlotAssigned);

/// <summary>The owner has to stop the slot and report it.</summary>
public sealed record SlotRevoked(SlotId Slot, LogIndex Token) : ClusterEvent(SlotEventTypes.SlotRevoked);

/// <summary>The release budget of a slot whose owner went down is over: either the resource is stopped there, or the
/// host was reset (O19). Frees the slot.</summary>
public sealed record SlotReleased(SlotId Slot, LogIndex Token) : ClusterEvent(SlotEventTypes.SlotReleased);

public sealed record ResourceStarted(SlotId Slot, LogIndex Token, Incarnation Incarnation)
    : ClusterEvent(SlotEventTypes.ResourceStarted);

/// <summary>A slot that failed after its start runs again on the same node, with what starts after it.</summary>
public sealed record ResourceRepaired(SlotId Slot, LogIndex Token, Incarnation Incarnation)
    : ClusterEvent(SlotEventTypes.ResourceRepaired);

/// <summary>A started slot had ended, and runs again without a start by drcm. Only outages use it.</summary>
/// <param name="Number">Counts the restarts under this token and incarnation, so that each is recorded once.</param>
/// <param name="Lasted">How long it did not run.</param>
public sealed record ResourceRestarted(
    SlotId Slot,
    LogIndex Token,
    Incarnation Incarnation,
    int Number,
    TimeSpan Lasted
) : ClusterEvent(SlotEventTypes.ResourceRestarted);

/// <summary>The slot is stopped under this token, and will never run under it again (O10). Frees the slot.</summary>
public sealed record ResourceStopped(SlotId Slot, LogIndex Token, Incarnation Incarnation)
    : ClusterEvent(SlotEventTypes.ResourceStopped)
{
    /// <summary>For a crontab: the first minute whose jobs its owner has not run, by the owner's clock. Null: the time
    /// of this event says that.</summary>
    public DateTimeOffset? RunsLeftFrom { get; init; }

    /// <summary>How long ago clients lost the slot, if that was at the end of a lease or before a last push.</summary>
    public TimeSpan Delay { get; init; }
}

/// <summary>A start or a monitor failed. Never frees a slot.</summary>
/// <param name="FailureNumber">Counts the failures of this incarnation under this token, from 1: each is counted
/// once.</param>
/// <param name="Detail">One line for people, at most <see cref="Limits.DetailCharsMax"/>.</param>
public sealed record ResourceFailed(
    SlotId Slot,
    LogIndex Token,
    Incarnation Incarnation,
    int FailureNumber,
    string Detail
) : ClusterEvent(SlotEventTypes.ResourceFailed)
{
    /// <summary>Another host uses the address. That is no fault of this node, and moving the slot would not help, so
    /// the failure does not count towards the threshold.</summary>
    public bool IsConflict { get; init; }
}

/// <summary>A stop failed or timed out: the resource may still run (O10).</summary>
public sealed record ResourceUnknown(SlotId Slot, LogIndex Token, Incarnation Incarnation, string Detail)
    : ClusterEvent(SlotEventTypes.ResourceUnknown);

/// <summary>The failures of a node for a slot are forgotten: they expired, or an operator cleared them.</summary>
public sealed record FailuresCleared(SlotId Slot, NodeId Node) : ClusterEvent(SlotEventTypes.FailuresCleared);

/// <summary>An operator wants the slot on a node.</summary>
public sealed record MoveRequested(SlotId Slot, NodeId Target) : ClusterEvent(SlotEventTypes.MoveRequested)
{
    /// <summary>When the leader ends the request; null: it lasts until an operator ends it.</summary>
    public DateTimeOffset? Until { get; init; }
}

public sealed record MoveExpired(SlotId Slot) : ClusterEvent(SlotEventTypes.MoveExpired);

/// <summary>An operator wants the slot stopped, on every node, until <see cref="StartRequested"/>.</summary>
public sealed record StopRequested(SlotId Slot) : ClusterEvent(SlotEventTypes.StopRequested)
{
    /// <summary>When the leader ends the stop; null: it lasts until an operator ends it.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>The job that has asked for the stop; null: no job has.</summary>
    public JobMark? Job { get; init; }

    /// <summary>The stop follows from <see cref="ClusterStopRequested"/>, and ends when the cluster starts.</summary>
    public bool IsOfCluster { get; init; }
}

/// <summary>An operator wants all slots stopped, also those that are added later.</summary>
public sealed record ClusterStopRequested() : ClusterEvent(ClusterEventTypes.ClusterStopRequested);

public sealed record ClusterStartRequested() : ClusterEvent(ClusterEventTypes.ClusterStartRequested);

/// <summary>The slot may run again.</summary>
public sealed record StartRequested(SlotId Slot) : ClusterEvent(SlotEventTypes.StartRequested);

/// <summary>An operator has requested a restart of the slot.</summary>
/// <param name="Node">Its owner, which starts it again.</param>
public sealed record RestartRequested(SlotId Slot, NodeId Node) : ClusterEvent(SlotEventTypes.RestartRequested);

/// <summary>An operator has requested a restart of a resource that runs on several nodes. This slot waits for its
/// turn.</summary>
public sealed record RestartQueued(SlotId Slot) : ClusterEvent(SlotEventTypes.RestartQueued);

/// <summary>The slot is not restarted after all.</summary>
public sealed record RestartDropped(SlotId Slot) : ClusterEvent(SlotEventTypes.RestartDropped);

public sealed record MaintenanceEntered() : ClusterEvent(ClusterEventTypes.MaintenanceEntered)
{
    /// <summary>When the leader ends the maintenance; null: it lasts until an operator ends it.</summary>
    public DateTimeOffset? Until { get; init; }
}

public sealed record MaintenanceLeft() : ClusterEvent(ClusterEventTypes.MaintenanceLeft);

/// <summary>A part of the cluster is in maintenance from here on.</summary>
/// <param name="Name">A node, <c>kind:nickname@home</c> or <c>group:nickname</c>. Everything that moves with it is in
/// maintenance, too.</param>
public sealed record PartMaintenanceEntered(string Name) : ClusterEvent(ClusterEventTypes.PartMaintenanceEntered)
{
    /// <summary>When the leader ends the maintenance; null: it lasts until an operator ends it.</summary>
    public DateTimeOffset? Until { get; init; }
}

public sealed record PartMaintenanceLeft(string Name) : ClusterEvent(ClusterEventTypes.PartMaintenanceLeft);

/// <summary>The node was fenced and cannot act any more. Frees all slots that it held, including unknown
/// ones.</summary>
public sealed record NodeFenced(NodeId Node, string By) : ClusterEvent(NodeEventTypes.NodeFenced);

/// <summary>The owner of an unknown slot was cut off the shared storage that the slot needs. Its host runs on. Frees
/// this slot alone.</summary>
/// <param name="By">A fence agent.</param>
public sealed record SlotCutOff(SlotId Slot, LogIndex Token, string By) : ClusterEvent(SlotEventTypes.SlotCutOff);

/// <summary>The file system of a free slot was mounted on a node without drcm, so no other node may mount it.</summary>
/// <param name="Detail">Where, and what to do; at most <see cref="Limits.DetailCharsMax"/>.</param>
public sealed record SlotOccupied(SlotId Slot, NodeId Node, string Detail) : ClusterEvent(SlotEventTypes.SlotOccupied);

/// <summary>A service that only one node at a time may run was started on a node without drcm.</summary>
/// <param name="Detail">What to do; at most <see cref="Limits.DetailCharsMax"/>.</param>
public sealed record ForeignFound(SlotId Slot, NodeId Node, string Detail) : ClusterEvent(SlotEventTypes.ForeignFound)
{
    /// <summary>Sockets, timers and paths that would start it again, separated by blanks; empty below
    /// <see cref="FeatureLevel.Third"/>.</summary>
    public string Triggers { get; init; } = "";
}

/// <summary>The service no longer runs on the node without drcm.</summary>
public sealed record ForeignGone(SlotId Slot, NodeId Node) : ClusterEvent(SlotEventTypes.ForeignGone);

/// <summary>Another program or machine interferes with a floating address on a node.</summary>
/// <param name="Detail">A clause with cause and remedy, at most <see cref="Limits.DetailCharsMax"/>.</param>
public sealed record AddressDisturbed(SlotId Slot, NodeId Node, AddressTrouble Trouble, string Detail)
    : ClusterEvent(SlotEventTypes.AddressDisturbed);

/// <summary>The interference with the address has been over for a while.</summary>
public sealed record AddressSettled(SlotId Slot, NodeId Node) : ClusterEvent(SlotEventTypes.AddressSettled);

/// <summary>An interface for floating addresses does not work on a node.</summary>
/// <param name="Link">As <see cref="IpAddressDefinition.Link"/>.</param>
public sealed record LinkLost(NodeId Node, string Link, LinkFault Fault) : ClusterEvent(NodeEventTypes.LinkLost);

/// <summary>The interface has worked again for a while.</summary>
public sealed record LinkRestored(NodeId Node, string Link) : ClusterEvent(NodeEventTypes.LinkRestored);

/// <summary>A node cannot serve something at present. Where resources run changes only by other events.</summary>
/// <param name="What">For example <c>check:haproxy</c>.</param>
/// <param name="Why">A clause.</param>
public sealed record NodeUnfit(NodeId Node, string What, string Why) : ClusterEvent(NodeEventTypes.NodeUnfit)
{
    /// <summary>The server of a database does not start on that node. From feature level 5 on.</summary>
    public bool FailsToStart { get; init; }
}

/// <summary>A node can serve again what <see cref="NodeUnfit"/> has named.</summary>
public sealed record NodeFit(NodeId Node, string What) : ClusterEvent(NodeEventTypes.NodeFit);

/// <summary>Attempts to fence a node fail. Changes no state; it only informs every node.</summary>
/// <param name="By">The fence agent.</param>
/// <param name="Attempts">Number of failures in a row under this leader. Reported at 1, 2, 4, 8 and so on.</param>
/// <param name="Detail">Why the last attempt failed, at most <see cref="Limits.DetailCharsMax"/>.</param>
public sealed record NodeFencingFailed(NodeId Node, string By, int Attempts, string Detail)
    : ClusterEvent(NodeEventTypes.NodeFencingFailed);

/// <summary>The host of a node that is not up runs the DataReel Cluster Manager 1.x. That program starts all resources
/// that it is listed for without asking, so none of them starts elsewhere until the node is up or fenced.</summary>
public sealed record NodeOriginalHeard(NodeId Node) : ClusterEvent(NodeEventTypes.NodeOriginalHeard);

/// <summary>Both voters of a pair have read the present voters; from here on either may continue alone (T1 to
/// T6).</summary>
/// <param name="After">Index of the voters that were read.</param>
/// <param name="ReportedBy">Nodes that have reported an applied index of at least <paramref name="After"/>:
/// both.</param>
public sealed record QuorumSoloArmed(LogIndex After, ImmutableArray<NodeId> ReportedBy)
    : ClusterEvent(ClusterEventTypes.QuorumSoloArmed)
{
    /// <summary>The nodes have different default gateways. The event is repeated when that changes.</summary>
    public bool GatewaysDiffer { get; init; }
}

/// <summary>Neither node of the pair may continue alone any more, because another node is about to vote, or because no
/// arbitrator is configured.</summary>
public sealed record QuorumSoloDisarmed() : ClusterEvent(ClusterEventTypes.QuorumSoloDisarmed);

/// <summary>The node continues alone, in a generation of its own.</summary>
public sealed record QuorumSoloEntered(NodeId Node) : ClusterEvent(ClusterEventTypes.QuorumSoloEntered);

/// <summary>The other node of the pair votes again, and knows it.</summary>
/// <param name="Node">The node that was alone.</param>
public sealed record QuorumSoloLeft(NodeId Node) : ClusterEvent(ClusterEventTypes.QuorumSoloLeft);

/// <summary>The node that continues alone needs no arbitrator for now: an operator has confirmed that the other node is
/// switched off (T4). Changes nothing in the state.</summary>
/// <param name="Node">The node that is switched off.</param>
/// <param name="By">An operator, with the reason given.</param>
public sealed record QuorumSoloConfirmed(NodeId Node, string By) : ClusterEvent(ClusterEventTypes.QuorumSoloConfirmed);

/// <summary>A split brain: both nodes of a pair continued alone, in generations with the same number (T5). This log
/// belongs to the generation that counts.</summary>
/// <param name="Node">The node whose generation lost.</param>
/// <param name="Number">Number of both generations.</param>
/// <param name="By">The run that had started the lost generation.</param>
public sealed record QuorumConflict(NodeId Node, long Number, Incarnation By)
    : ClusterEvent(ClusterEventTypes.QuorumConflict);

/// <summary>An operator continued the cluster without hosts that are lost for good, in a history that the node has
/// started.</summary>
/// <param name="Lost">Nodes whose spools are refused from here on.</param>
/// <param name="By">The operator, with the reason given.</param>
public sealed record ClusterRecovered(NodeId Node, ImmutableArray<NodeId> Lost, string By)
    : ClusterEvent(ClusterEventTypes.ClusterRecovered);

/// <summary>From here on, the node counts for leases, expiries and deaths (O11).</summary>
/// <param name="After">Index of the voters that this was decided on.</param>
/// <param name="ReportedBy">Nodes that have reported an applied index of at least <paramref name="After"/>: every node
/// that is up.</param>
public sealed record VoterAdded(NodeId Node, LogIndex After, ImmutableArray<NodeId> ReportedBy)
    : ClusterEvent(ClusterEventTypes.VoterAdded);

/// <summary>Every node that is up has read the new values of L and D; the former values no longer count.</summary>
/// <param name="After">Index of the values that were read.</param>
/// <param name="ReportedBy">Nodes that have reported an applied index of at least <paramref name="After"/>: every node
/// that is up.</param>
public sealed record TimingSettled(LogIndex After, ImmutableArray<NodeId> ReportedBy)
    : ClusterEvent(ClusterEventTypes.TimingSettled);

/// <summary>The node no longer counts as a voter (O11). It may remain a node of the cluster.</summary>
/// <param name="After">As in <see cref="VoterAdded"/>.</param>
/// <param name="ReportedBy">As in <see cref="VoterAdded"/>.</param>
public sealed record VoterRemoved(NodeId Node, LogIndex After, ImmutableArray<NodeId> ReportedBy)
    : ClusterEvent(ClusterEventTypes.VoterRemoved);

/// <summary>The rotation of the auth key has reached this step (O22).</summary>
/// <param name="Fingerprint">SHA-256 of the new key in hex; does not reveal the key.</param>
/// <param name="ConfirmedBy">Nodes that have confirmed the previous step: every node that is up.</param>
public sealed record KeyRotationAdvanced(KeyStep Step, string Fingerprint, ImmutableArray<NodeId> ConfirmedBy)
    : ClusterEvent(ClusterEventTypes.KeyRotationAdvanced);

/// <summary>Runs of a crontab were due while no node owned it. Its next owner reports them, once for each
/// token.</summary>
/// <param name="From">Wall clock: the former owner had released the crontab by then.</param>
/// <param name="Until">Wall clock: the minute in which the crontab was installed again.</param>
/// <param name="Count">Number of missed runs, of all lines together.</param>
/// <param name="Detail">Which lines of the template, at most <see cref="Limits.DetailCharsMax"/>.</param>
public sealed record CronMissed(
    SlotId Slot,
    LogIndex Token,
    Incarnation Incarnation,
    DateTimeOffset From,
    DateTimeOffset Until,
    int Count,
    string Detail
) : ClusterEvent(SlotEventTypes.CronMissed);

/// <summary>Runs of a crontab were in progress when its node lost it. They continue on that node.</summary>
/// <param name="Token">Token under which the runs began.</param>
/// <param name="Detail">Which processes, at most <see cref="Limits.DetailCharsMax"/>.</param>
public sealed record CronInterrupted(SlotId Slot, LogIndex Token, NodeId Node, int Count, string Detail)
    : ClusterEvent(SlotEventTypes.CronInterrupted);

/// <summary>Result of <c>catch_up = once</c>: the owner that reported missed runs ran each of their lines once.
/// Reported once for each token.</summary>
/// <param name="Token">Token under which they ran.</param>
/// <param name="Count">Number of lines that were run; 0: none.</param>
/// <param name="Detail">Their exit codes, or why none ran; at most <see cref="Limits.DetailCharsMax"/>.</param>
public sealed record CronCaughtUp(SlotId Slot, LogIndex Token, NodeId Node, int Count, string Detail)
    : ClusterEvent(SlotEventTypes.CronCaughtUp);

/// <summary>A node has a complete copy of a directory, up to this push by the owner. Only some pushes are reported: the
/// first one under a token, the first one after a failure or since that node came up, and the last one before a
/// handover.</summary>
/// <param name="Name">Row of <c>[CM_REPLICATION]</c>.</param>
/// <param name="Slot">The slot whose owner pushed.</param>
/// <param name="Detail">Amount of data, at most <see cref="Limits.DetailCharsMax"/>.</param>
public sealed record SyncFinished(string Name, SlotId Slot, LogIndex Token, NodeId From, NodeId To, string Detail)
    : ClusterEvent(ReplicaEventTypes.SyncFinished)
{
    /// <summary>The push began after the stop of the resource. False below <see cref="FeatureLevel.Sixth"/>.</summary>
    public bool IsLast { get; init; }
}

/// <summary>A push failed or was refused; reported again only when the reason changes. The copy there is
/// unchanged.</summary>
/// <param name="Name">As in <see cref="SyncFinished"/>.</param>
/// <param name="Slot">As in <see cref="SyncFinished"/>.</param>
/// <param name="Detail">Cause and remedy, at most <see cref="Limits.DetailCharsMax"/>.</param>
public sealed record SyncFailed(string Name, SlotId Slot, LogIndex Token, NodeId From, NodeId To, string Detail)
    : ClusterEvent(ReplicaEventTypes.SyncFailed)
{
    /// <summary>Always <see cref="PushSource.Usable"/> below <see cref="FeatureLevel.Sixth"/>.</summary>
    public PushSource Source { get; init; }
}

/// <summary>The owner's directory at a push. The numbers are stored.</summary>
public enum PushSource
{
    Usable = 0,

    /// <summary>It has no file that another node could lack.</summary>
    Empty = 1,

    /// <summary>It is missing, not mounted, or not wholly readable.</summary>
    Unusable = 2,

    /// <summary>The list names no directory for both nodes any more, so the log forgets it.</summary>
    Unlisted = 3,

    /// <summary>Before its start, the owner has found an empty directory in the place of its copy, so the log forgets
    /// that copy. Nothing was pushed.</summary>
    Replaced = 4,

    /// <summary>The same, but the missing copy is the newest one, and the log keeps it.</summary>
    Missing = 5,
}

/// <summary>Every configured node knows the features of the level: they are available from here on, and releases that
/// do not know them are refused.</summary>
/// <param name="Level">See <see cref="FeatureTable"/>.</param>
public sealed record FeaturesEnabled(int Level) : ClusterEvent(ClusterEventTypes.FeaturesEnabled);

/// <summary>Steps of a key rotation. Before each step, every node that is up has confirmed the previous one.</summary>
public enum KeyStep
{
    None,

    /// <summary>All nodes have the new key on disk and accept both keys. They sign with the old one.</summary>
    AcceptBoth,

    /// <summary>Nodes sign with the new key, and accept both.</summary>
    SendNew,

    /// <summary>The old key is refused.</summary>
    RetireOld,

    /// <summary>All nodes have deleted the old key: the rotation is over.</summary>
    Done,
}

/// <summary>One event with the sentence that explains it: cause, rule, result.</summary>
public sealed record ReasonedEvent(ClusterEvent Event, string Reason)
{
    /// <summary>The cause in a form for programs; null: this event has none, or an earlier release wrote it.</summary>
    public Cause? Cause { get; init; }
}

/// <summary>One entry of the log: events decided together, on one state. They share the entry's index.</summary>
/// <param name="At">Wall clock of the proposer, for people only.</param>
/// <param name="Actor"><c>node:NAME</c> or <c>operator:NAME</c>.</param>
public sealed record EventBatch(DateTimeOffset At, string Actor, ImmutableArray<ReasonedEvent> Events);
