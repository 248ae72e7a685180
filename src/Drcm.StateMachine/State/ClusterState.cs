using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.State;

/// <summary>The state that follows from the log up to <see cref="Version"/>. Immutable. At the same version, it is the
/// same on every node, byte for byte (<see cref="StateDigest"/>).</summary>
public sealed record ClusterState
{
    public static ClusterState Empty { get; } = new();

    /// <summary>Index of the newest effective entry. The next append must expect this index.</summary>
    public LogIndex Version { get; init; }

    /// <summary>The configuration in force; null until the first <c>cluster.configured</c>.</summary>
    public ClusterDefinition? Definition { get; init; }

    /// <summary>Canonical text of <see cref="Definition"/>.</summary>
    public string DefinitionText { get; init; } = "";

    public LogIndex ConfiguredAt { get; init; }

    /// <summary>The configuration file that an operator applied, word for word. Nodes that were absent then get it from
    /// here. Empty while the first configuration is in force.</summary>
    public string ConfigurationFile { get; init; } = "";

    /// <summary>The nodes that count for leases, expiries and deaths (O11). The definition lists the wanted voters;
    /// this set follows it, one voter at a time.</summary>
    public ImmutableSortedSet<NodeId> Voters { get; init; } = ImmutableSortedSet<NodeId>.Empty;

    /// <summary>Index of the newest change of <see cref="Voters"/>.</summary>
    public LogIndex VotersAt { get; init; }

    /// <summary>The former lease time L and timeout D, while some node may still use them. In that time, the shorter L
    /// and the longer D are in force. Null if every node uses <see cref="Definition"/>.</summary>
    public FormerTiming? FormerTiming { get; init; }

    /// <summary>Index of the newest change of the L and D that are in force.</summary>
    public LogIndex TimingAt { get; init; }

    /// <summary>Number of <see cref="Voters"/> that make a majority.</summary>
    public int Majority => Voters.Count / 2 + 1;

    /// <summary>The whole cluster is in maintenance.</summary>
    public bool InMaintenance { get; init; }

    /// <summary>Who switched maintenance on, and until when; null if that is not known, or if it is off.</summary>
    public WishNote? MaintenanceNote { get; init; }

    /// <summary>Who has stopped the whole cluster; null: nobody has.</summary>
    public WishNote? StopNote { get; init; }

    /// <summary>Parts of the cluster that are in maintenance, by name: <c>n1</c>, <c>service:db@n1</c>,
    /// <c>group:web</c>. Ask <see cref="Maintenance"/>.</summary>
    public ImmutableSortedDictionary<string, WishNote> Maintained { get; init; } =
        ImmutableSortedDictionary.Create<string, WishNote>(StringComparer.Ordinal);

    /// <summary>Level of the features that every node knows (<see cref="FeatureTable"/>). A feature that an older
    /// release could not follow is used only from its level on.</summary>
    public int Level { get; init; } = FeatureLevel.First;

    /// <summary>The rotation of the auth key that is in progress; null if there is none.</summary>
    public KeyRotation? KeyRotation { get; init; }

    public ImmutableSortedDictionary<NodeId, NodeState> Nodes { get; init; } =
        ImmutableSortedDictionary<NodeId, NodeState>.Empty;

    public ImmutableSortedDictionary<SlotId, SlotState> Slots
    {
        get => Table.All;
        init => Table = new(value);
    }

    /// <summary>All slots in ascending order, except those at rest. A slot is at rest if it runs at home as it is
    /// configured, without a wish, a failure or a finding, and depends on no database and on nothing outside of its
    /// unit. Only news about its node can change what is decided for it.</summary>
    internal IEnumerable<SlotState> NotAtRest =>
        (Definition is null ? Slots : Table.NotAtRest(Topology.Of(Definition))).Values;

    internal SlotTable Table { get; init; } = SlotTable.Empty;

    /// <summary>Records of the crontab slots that lost an owner or missed a run.</summary>
    public ImmutableSortedDictionary<SlotId, CrontabRecord> Crontabs { get; init; } =
        ImmutableSortedDictionary<SlotId, CrontabRecord>.Empty;

    /// <summary>State of two voters without a witness; null if the cluster was never such a pair.</summary>
    public PairState? Pair { get; init; }

    /// <summary>Incidents that were reported to people, and silences; null if there are none.</summary>
    public AlertState? Alerts { get; init; }

    /// <summary>Set when an operator has continued the cluster without hosts that were lost for good; null if that
    /// never happened.</summary>
    public RecoveryState? Recovery { get; init; }

    /// <summary>Replicated databases by nickname.</summary>
    public ImmutableSortedDictionary<string, DatabaseState> Databases { get; init; } =
        ImmutableSortedDictionary.Create<string, DatabaseState>(StringComparer.Ordinal);

    /// <summary>DRBD resources by name.</summary>
    public ImmutableSortedDictionary<string, DiskState> Disks { get; init; } =
        ImmutableSortedDictionary.Create<string, DiskState>(StringComparer.Ordinal);

    /// <summary>Replicated directories by the name of their row.</summary>
    public ImmutableSortedDictionary<string, DirectoryState> Directories { get; init; } =
        ImmutableSortedDictionary.Create<string, DirectoryState>(StringComparer.Ordinal);

    /// <summary>The slot that holds each part of an identity (<see cref="SlotState.HeldIdentity"/>). Derived from
    /// <see cref="Slots"/>, not in the digest.</summary>
    public ImmutableSortedDictionary<string, SlotId> Holders { get; init; } =
        ImmutableSortedDictionary.Create<string, SlotId>(StringComparer.Ordinal);

    internal ClusterState With(NodeState node) => this with { Nodes = Nodes.SetItem(node.Id, node) };
}

/// <summary>State of two nodes that may continue alone (T1 to T6).</summary>
/// <param name="Generation">The generation in force (T5).</param>
/// <param name="IsSolo">True while the generation's owner votes alone, and until the other node has fully rejoined. In
/// that time, only the owner's lease depends on samples.</param>
/// <param name="IsTold">True if the log contains the <c>quorum.solo_entered</c> of this generation.</param>
/// <param name="ArmedAt">Index of the set of voters that both nodes have read. While this set is in force, either node
/// may continue alone. If the index is none, neither may.</param>
public sealed record PairState(Generation Generation, bool IsSolo, bool IsTold, LogIndex ArmedAt)
{
    /// <summary>The newest generation that was started apart from this one and lost against it
    /// (<c>quorum.conflict</c>); the first generation if there was none.</summary>
    public Generation Lost { get; init; }

    /// <summary>The number of the generation since which the owner is alone, if it has begun this one after an accepted
    /// loss; otherwise 0.</summary>
    public long AloneSince { get; init; }

    /// <summary>True if a default gateway is an arbitrator only while both nodes share it. False for a pair that was
    /// formed below <see cref="FeatureLevel.Fifth"/>.</summary>
    public bool NeedsSharedGateway { get; init; }

    /// <summary>True if the nodes have reported different default gateways.</summary>
    public bool GatewaysDiffer { get; init; }

    public static PairState None { get; } = new(default, false, false, LogIndex.None);

    /// <summary>Whether the generation was started apart from this one, has lost against it, and is not recorded
    /// yet.</summary>
    public bool IsNewLoser(Generation other) =>
        !other.IsFirst
        && other < Generation
        && other != Lost
        && (
            other.Number == Generation.Number
            || (AloneSince > 0 && other.Number >= AloneSince && other.Owner != Generation.Owner)
        );
}

/// <summary>The lease time L and the timeout D for a dead node, before a change.</summary>
public sealed record FormerTiming(TimeSpan Lease, TimeSpan DeadAfter);

/// <param name="Fingerprint">SHA-256 of the new key in hex.</param>
/// <param name="Step">The current step of the rotation (O22).</param>
/// <param name="Since">Index of the newest <c>key.rotation_advanced</c>.</param>
public sealed record KeyRotation(string Fingerprint, KeyStep Step, LogIndex Since);

public enum NodeStatus
{
    /// <summary>The node is configured, but has not come up since the cluster was first configured.</summary>
    Pending,

    Up,

    Down,
}

public sealed record NodeState
{
    public required NodeId Id { get; init; }

    public required NodeStatus Status { get; init; }

    /// <summary>Incarnation of the newest <c>node.started</c>; 0 if the node never started.</summary>
    public Incarnation Incarnation { get; init; }

    public string BootId { get; init; } = "";

    /// <summary>Identity of the node's spool at its newest <c>node.started</c> (O12); empty if unknown.</summary>
    public string Identity { get; init; } = "";

    /// <summary>True if the node's spool was replaced. The promises in the former spool are lost. Ends with
    /// <c>node.joined</c>.</summary>
    public bool IsReplaced { get; init; }

    /// <summary>Index of the newest <c>node.started</c>.</summary>
    public LogIndex StartedAt { get; init; }

    /// <summary>Index of the newest <c>node.up</c>.</summary>
    public LogIndex Epoch { get; init; }

    /// <summary>Index of the newest <c>node.up</c>, <c>node.down</c> or <c>suspicion.closed</c>.</summary>
    public LogIndex Round { get; init; }

    /// <summary>Index of the newest <c>node.down</c>.</summary>
    public LogIndex DownAt { get; init; }

    public StandbyKind Standby { get; init; }

    /// <summary>Which operator has put the node on standby, and until when; null if that is not known.</summary>
    public WishNote? StandbyNote { get; init; }

    /// <summary>Wall clock of the newest change of <see cref="Status"/>, for people only.</summary>
    public DateTimeOffset Since { get; init; }

    /// <summary>Wall clock time since which the host is known to run the DataReel Cluster Manager; null if it is not
    /// known to run it.</summary>
    public DateTimeOffset? OriginalSince { get; init; }

    /// <summary>Interfaces of this node that serve floating addresses and do not work.</summary>
    public ImmutableSortedDictionary<string, LostLink> LostLinks { get; init; } = Rules.LostLinks.None;

    /// <summary>What this node cannot serve at present, such as <c>check:haproxy</c>.</summary>
    public ImmutableSortedDictionary<string, Unfitness> Unfit { get; init; } = Unfitness.None;

    /// <summary>Data that this node has set aside, by path.</summary>
    public ImmutableSortedDictionary<string, SetAsideData> SetAside { get; init; } = SetAsideRecords.None;

    /// <summary>Orderly shutdowns of other nodes have left this node without a majority, and it has not been reachable
    /// since. The log cannot record its own shutdown then, so its absence counts as one.</summary>
    public bool IsStranded { get; init; }

    /// <summary>Its daemon is gone, or about to end.</summary>
    internal bool IsOff => Status == NodeStatus.Down || Standby == StandbyKind.Shutdown;

    /// <summary>Whether other nodes vote in place of this one for a while.</summary>
    public VoteHandover Handover { get; init; }

    /// <summary>The node's recent unplanned deaths; null if it never had one.</summary>
    public Deaths? Deaths { get; init; }

    /// <summary>The node died again and again, so running slots do not fail back to it.</summary>
    public bool DelaysFailback => Deaths is { DelayFailback: true };

    /// <summary>When failback resumes if the node stays up; null if it is not up, or if failback does not
    /// wait.</summary>
    public DateTimeOffset? FailbackWaitsUntil =>
        DelaysFailback && Status == NodeStatus.Up ? Since + Deaths.QuietTime : null;

    /// <summary>The reason in the event that last set <see cref="Status"/>, <see cref="Standby"/> or
    /// <see cref="OriginalSince"/>.</summary>
    public string Reason { get; init; } = "";
}

public enum SlotPhase
{
    /// <summary>No node may run the slot.</summary>
    Free,

    /// <summary>The owner may start the slot.</summary>
    Assigned,

    /// <summary>The owner has started the slot.</summary>
    Started,

    /// <summary>The owner has to stop the slot.</summary>
    Revoked,

    /// <summary>A stop failed, or the owner went down and nothing limits how long its release takes. The slot may still
    /// run there.</summary>
    Unknown,

    /// <summary>The owner went down, and has until the end of the slot's release budget to release it (O19).</summary>
    Releasing,
}

/// <param name="RestartOn">The node that starts the slot again as soon as it is stopped. If null, the slot stays
/// stopped until an operator starts it.</param>
public sealed record StopOrder(NodeId? RestartOn);

public sealed record SlotState
{
    internal static readonly ImmutableSortedDictionary<string, LogIndex> NoCopies = ImmutableSortedDictionary.Create<
        string,
        LogIndex
    >(StringComparer.Ordinal);

    public required SlotId Id { get; init; }

    public required SlotPhase Phase { get; init; }

    /// <summary>Null when <see cref="SlotPhase.Free"/>.</summary>
    public NodeId? Owner { get; init; }

    /// <summary>A node is to run the slot, or runs it.</summary>
    public bool IsPlaced => Phase is SlotPhase.Assigned or SlotPhase.Started;

    public bool IsPlacedOn(NodeId node) => IsPlaced && Owner == node;

    /// <summary>Index of the newest <c>slot.assigned</c>; 0: never assigned.</summary>
    public LogIndex Token { get; init; }

    /// <summary>The identity that the owner holds exclusively in the cluster
    /// (<see cref="Configuration.Model.ResourceDefinition.Identity"/>). It is fixed at assignment, so that a later
    /// configuration cannot give it to a second owner (O14). Empty if the slot is free, or if the resource was not
    /// exclusive.</summary>
    public string HeldIdentity { get; init; } = "";

    /// <summary>The time R that the owner has to release this slot, if the usual time S is not enough
    /// (<see cref="ReleaseRules"/>). It is fixed at assignment. A later configuration can only raise it, because the
    /// owner may use either configuration. Zero if the slot is free, or if S is enough.</summary>
    public TimeSpan ReleaseBudget { get; init; }

    /// <summary>True after <c>slot.occupied</c>: the file system is mounted on <see cref="Owner"/>, but not by drcm.
    /// Only such a slot is held without a release budget.</summary>
    public bool IsOccupied =>
        Phase == SlotPhase.Unknown
        && Id.Resource.Kind == ResourceKind.Filesystem
        && HeldIdentity.Length > 0
        && ReleaseBudget == TimeSpan.Zero;

    /// <summary>Node that an operator has requested. It has priority over the home node until it fails.</summary>
    public NodeId? MoveTarget { get; init; }

    /// <summary>Who wants the slot on <see cref="MoveTarget"/>, and until when; null if that is not known.</summary>
    public WishNote? MoveNote { get; init; }

    /// <summary>Set if an operator has stopped the slot or restarts it; null otherwise.</summary>
    public StopOrder? Stop { get; init; }

    /// <summary>Who wants the slot stopped, and until when; null if that is not known, or for a restart.</summary>
    public WishNote? StopNote { get; init; }

    /// <summary>Set while the slot waits for other nodes to restart the same resource: index of the operator's
    /// command.</summary>
    public LogIndex RestartQueuedAt { get; init; }

    /// <summary>The slot has failed after its start, and does not run again yet.</summary>
    public bool IsInRepair { get; init; }

    /// <summary>The site of the node that has released it last, which has the first backups; empty: none.</summary>
    public string LastSite { get; init; } = "";

    /// <summary>With <c>failback = manual</c>: the backup node that has lost the slot without being told to stop it.
    /// It gets the slot back if it can run it. Null: there is none.</summary>
    public NodeId? InterruptedOn { get; init; }

    /// <summary>Set while the slot is on its way, and if it has come back to a node that stands by.</summary>
    public PlannedMove? Move { get; init; }

    /// <summary>The node that had to release the slot during a maintenance, and gets it back before the end of the
    /// maintenance. Null: there is none, or it has the slot again.</summary>
    public NodeId? ReservedFor { get; init; }

    /// <summary>The node in <see cref="ReservedFor"/> is in maintenance and has rebooted, so it gets the slot back only
    /// after the maintenance.</summary>
    public bool IsWithheld { get; init; }

    /// <summary>True if the slot has left the configuration. It is removed as soon as it is stopped (O14).</summary>
    public bool IsRetired { get; init; }

    /// <summary>The remaining slots that used this file system before it left the configuration. They stop first, and
    /// start again when it is unmounted.</summary>
    public ImmutableArray<SlotId> FormerUsers { get; init; } = [];

    public ImmutableSortedDictionary<NodeId, int> Failures { get; init; } =
        ImmutableSortedDictionary<NodeId, int>.Empty;

    /// <summary>For each row of <c>[CM_REPLICATION]</c> that follows this slot, the index of the newest report that the
    /// home node has a complete copy from the present owner. A copy is outdated if the home node has come up again
    /// since that report. From <see cref="FeatureLevel.Sixth"/> on, it also has the lists of the scripts.</summary>
    public ImmutableSortedDictionary<string, LogIndex> HomeCopies { get; init; } = NoCopies;

    /// <summary>Nodes on which the slot's service runs without drcm, each with the wall clock time of its
    /// discovery.</summary>
    public ImmutableSortedDictionary<NodeId, DateTimeOffset> Foreign { get; init; } =
        ImmutableSortedDictionary<NodeId, DateTimeOffset>.Empty;

    /// <summary>Sockets, timers and paths that would start the service again on the nodes in
    /// <see cref="Foreign"/>.</summary>
    public ImmutableSortedDictionary<NodeId, string> ForeignTriggers { get; init; } =
        ImmutableSortedDictionary<NodeId, string>.Empty;

    /// <summary>Nodes on which something outside of drcm disturbs the address.</summary>
    public ImmutableSortedDictionary<NodeId, Disturbance> Disturbances { get; init; } =
        ImmutableSortedDictionary<NodeId, Disturbance>.Empty;

    /// <summary>Highest failure number counted under the current token and incarnation.</summary>
    public int FailuresCounted { get; init; }

    /// <summary>The same for restarts that drcm has not made.</summary>
    public int RestartsCounted { get; init; }

    /// <summary>The newest failure's detail; empty if none since the last clear.</summary>
    public string LastFailure { get; init; } = "";

    /// <summary><see cref="LastFailure"/>; empty if it only states that the owner went down, and the slot is no longer
    /// unknown.</summary>
    public string OpenFailure => LastFailure == WentDown && Phase != SlotPhase.Unknown ? "" : LastFailure;

    /// <summary>Failure of a slot whose owner went down and cannot report.</summary>
    internal const string WentDown = "went down with it, and nothing makes sure that it was stopped";

    /// <summary>Wall clock of the newest change of <see cref="Phase"/> or <see cref="Owner"/>, for people
    /// only.</summary>
    public DateTimeOffset Since { get; init; }

    /// <summary>Reason for the present phase and owner: the sentence of the event that assigned, revoked, freed or lost
    /// the slot.</summary>
    public string Reason { get; init; } = "";
}
