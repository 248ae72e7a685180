using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Commands;

/// <summary>A question to <see cref="Decider.Decide"/>: which events follow from this, if any?</summary>
public abstract record Command
{
    private protected Command() { }
}

/// <summary>Puts a configuration into force, given as canonical text.</summary>
/// <param name="File">The file that an operator applied, word for word; empty: the first configuration, from the nodes'
/// own files.</param>
public sealed record Configure(string Definition, string File = "") : Command
{
    /// <summary>The node on which an operator applied it; empty: none.</summary>
    public string On { get; init; } = "";

    /// <summary>The configuration from which the file was made; it is refused if another one is in force. None: the
    /// file replaces any.</summary>
    public LogIndex After { get; init; }

    /// <summary>See <see cref="ClusterConfigured.Upgraded"/>. Only <see cref="UseUpgradedCopy"/> sets it.</summary>
    internal UpgradedCopy? Upgraded { get; init; }

    /// <summary>Newest report of each reachable node, including the leader. They show whether all nodes know the
    /// features that the configuration needs.</summary>
    public ImmutableSortedDictionary<NodeId, HeardReport> Reports { get; init; } =
        ImmutableSortedDictionary<NodeId, HeardReport>.Empty;
}

/// <summary>Asks which events follow from the leader's view. Sent when the view has changed or time has passed; asking
/// twice does no harm.</summary>
public sealed record Observe(LeaderView View) : Command;

/// <summary>An operator's command that may cause a switchover of a database.</summary>
public abstract record MovingCommand : WishCommand
{
    private protected MovingCommand() { }

    /// <summary>Newest report of each reachable node, including the leader. They show which replica of a database can
    /// take over.</summary>
    public ImmutableSortedDictionary<NodeId, HeardReport> Reports { get; init; } =
        ImmutableSortedDictionary<NodeId, HeardReport>.Empty;

    /// <summary>The operator accepts a gap in a WAL archive.</summary>
    public bool AcceptsGap { get; init; }

    /// <summary>The operator accepts that the target has an old copy of a directory.</summary>
    public bool AcceptsLoss { get; init; }

    /// <summary>The operator accepts an outage that is known beforehand.</summary>
    public bool IsForced { get; init; }

    internal override WishCommand By(ClusterState state, ImmutableSortedDictionary<NodeId, HeardReport> reports) =>
        base.By(state, reports) is MovingCommand move ? move with { Reports = reports } : this;
}

/// <param name="Node">A node, or <c>site:NAME</c>; see <see cref="NamedNodes"/>.</param>
public sealed record SetStandby(NodeId Node) : MovingCommand
{
    /// <summary>The remaining nodes take the votes over, if a reboot would otherwise end the quorum.</summary>
    public bool HandsOverVotes { get; init; }
}

/// <param name="Node">A node, or <c>site:NAME</c>; see <see cref="NamedNodes"/>.</param>
public sealed record Activate(NodeId Node) : Command;

/// <param name="Target">Null: the placement rules decide again (clears an earlier request).</param>
public sealed record RequestMove(SlotId Slot, NodeId? Target) : MovingCommand;

public sealed record ClearFailures(SlotId Slot) : Command
{
    /// <summary>Nickname of a group, if the command is for all of its members and not for the slot alone; empty:
    /// none.</summary>
    public string Group { get; init; } = "";
}

/// <summary>An operator stops, starts or restarts a slot.</summary>
public sealed record SwitchSlot(SlotId Slot, SwitchKind Kind) : WishCommand
{
    /// <summary>Set if a restart is for a resource on all nodes that run it, and not for the slot alone.</summary>
    public ResourceId? Resource { get; init; }

    /// <summary>As in <see cref="ClearFailures"/>.</summary>
    public string Group { get; init; } = "";

    /// <summary>The job that gives the command. It changes no stop but its own. Null: an operator gives it.</summary>
    public JobMark? Job { get; init; }
}

public enum SwitchKind
{
    Stop,
    Start,
    Restart,
}

/// <summary>Stops all resources, or lets them start again.</summary>
public sealed record SwitchCluster(bool IsStop) : Command;

/// <summary>A command that may begin a maintenance.</summary>
public abstract record MaintenanceWish : WishCommand
{
    /// <summary>The command is refused while a start, a stop or a move is under way.</summary>
    public bool AwaitsMoves { get; init; }
}

public sealed record EnterMaintenance : MaintenanceWish;

public sealed record LeaveMaintenance : Command;

/// <summary>An operator begins or ends the maintenance of parts of the cluster.</summary>
/// <param name="Names">Nodes, <c>kind:nickname@home</c> or <c>group:nickname</c>.</param>
public sealed record SwitchPartMaintenance(ImmutableArray<string> Names, bool IsOn) : MaintenanceWish;

/// <summary>An operator begins a replicated database with the data of one node.</summary>
/// <param name="Copy">Name of the node's copy.</param>
/// <param name="Timeline">PostgreSQL's timeline number of the data.</param>
public sealed record BeginDatabase(string Database, NodeId Node, string Copy, int Timeline) : Command;

/// <summary>Restored data on a node replace all copies of a stopped database.</summary>
/// <param name="Source">What was restored, for the sentence.</param>
public sealed record UseRestoredCopy(string Database, NodeId Node, string Copy, WalEnd End, string Source) : Command
{
    /// <summary>What the leader knows beyond the log.</summary>
    public LeaderView View { get; init; } = LeaderView.Blind;
}

/// <summary>A stopped database continues with the data that its primary has upgraded.</summary>
/// <param name="Next">The configuration in force, with the place of these data in the row of the database.</param>
public sealed record UseUpgradedCopy(UpgradedCopy Copy, Configure Next) : Command
{
    /// <summary>What the leader knows beyond the log.</summary>
    public LeaderView View { get; init; } = LeaderView.Blind;
}

/// <param name="By">A fence agent, or an operator with the reason given.</param>
public sealed record ConfirmFenced(NodeId Node, string By) : Command
{
    /// <summary>Nodes that receive messages from this node now, as far as the leader knows; sorted. Also empty for the
    /// report of a fence agent, which the leader checks itself.</summary>
    public ImmutableArray<NodeId> HeardBy { get; init; } = [];

    /// <summary>Nodes that receive keep-alives of the DataReel Cluster Manager from the node's host now;
    /// sorted.</summary>
    public ImmutableArray<NodeId> OriginalHeardBy { get; init; } = [];

    /// <summary>The leader continues alone, and uses this confirmation because no arbitrator answers.</summary>
    public bool IsGoneBy { get; init; }
}

/// <summary>An operator's confirmation that all hosts of a site are off.</summary>
/// <param name="Site">As <c>site:NAME</c>.</param>
public sealed record ConfirmSiteDown(string Site, string By) : Command
{
    /// <summary>The confirmation for each node, with what the leader knows about it.</summary>
    public ImmutableArray<ConfirmFenced> Hosts { get; init; } = [];
}

/// <summary>A fence agent reports that a node is cut off its shared storage.</summary>
/// <param name="Slots">Slots that cannot run on the node without the shared storage.</param>
public sealed record ConfirmCutOff(NodeId Node, string By, ImmutableArray<SlotId> Slots) : Command;

/// <summary>The leader could not fence a node.</summary>
/// <param name="Attempts">Number of failures in a row.</param>
public sealed record ReportFencing(NodeId Node, string By, int Attempts, string Why) : Command;

/// <summary>An owner reports the result of a push.</summary>
/// <param name="Name">Row of <c>[CM_REPLICATION]</c>.</param>
/// <param name="Detail">Amount of data, or the reason of the failure.</param>
/// <param name="IsLast">It began after the stop of the resource.</param>
public sealed record ReportPush(
    string Name,
    SlotId Slot,
    LogIndex Token,
    NodeId From,
    NodeId To,
    bool IsComplete,
    string Detail,
    bool IsLast = false,
    PushSource Source = PushSource.Usable
) : Command;

/// <summary>The owner of a file system on a DRBD resource reports what DRBD does.</summary>
/// <param name="Disk">Name of the DRBD resource.</param>
/// <param name="Node">The node whose copy it is about.</param>
/// <param name="At">Token of the slot; for <see cref="DiskNews.Current"/>, index of the entry that ends.</param>
public sealed record ReportDisk(DiskNews News, string Disk, NodeId Node, SlotId Slot, LogIndex At) : Command
{
    /// <summary>As <see cref="LeaderView.HasWatched"/>.</summary>
    public bool HasWatched { get; init; }

    /// <summary>Messages from <see cref="Node"/> arrive at the leader.</summary>
    public bool IsHeard { get; init; }

    /// <summary><see cref="Node"/> does not itself report that its DRBD is connected.</summary>
    public bool IsUnconnected { get; init; }
}

/// <summary>A node reports that it has deleted former data of a replicated database.</summary>
public sealed record ReportDeletion(string Database, NodeId Node, string Folder) : Command;

/// <summary>The result of a restore that a node has rehearsed.</summary>
/// <param name="Detail">What was restored, or why that has failed.</param>
public sealed record ReportRehearsal(string Database, NodeId Node, bool HasPassed, int Seconds, string Detail)
    : Command;

/// <summary>A node reports that its copy of a replicated database has a history of its own.</summary>
/// <param name="Why">What follows "the copy" in a sentence.</param>
public sealed record ReportStrayCopy(string Database, NodeId Node, string Why) : Command;

/// <summary>An operator discards commits of a replicated database that only lost copies have.</summary>
/// <param name="Node">The node that continues with its copy.</param>
public sealed record AcceptCommitLoss(string Database, NodeId Node) : Command
{
    public LeaderView View { get; init; } = LeaderView.Blind;

    /// <summary>As <see cref="ConfirmFenced.HeardBy"/>, about the last primary.</summary>
    public ImmutableArray<NodeId> HeardBy { get; init; } = [];
}

/// <summary>An operator lets a node use its copy of a DRBD resource, although it lacks writes that only a lost node
/// has.</summary>
/// <param name="Disk">Name of the DRBD resource.</param>
public sealed record AcceptLoss(string Disk, NodeId Node) : Command;

public enum DiskNews
{
    /// <summary>DRBD asks drcm before it acknowledges writes without its peer.</summary>
    Guarded,

    /// <summary>The owner wants to write without the peer.</summary>
    Outdated,

    /// <summary>The copy has all writes, and gets each new one.</summary>
    Current,

    /// <summary>Another node than the owner reports that its DRBD has lost the owner.</summary>
    Lost,

    /// <summary>A node sees a copy, also its own, that misses writes. DRBD does not wait for the answer.</summary>
    Behind,

    /// <summary>DRBD does not ask drcm any more.</summary>
    Unguarded,
}

/// <summary>The next step of a rotation of the auth key (O22).</summary>
/// <param name="Step">The step to enter.</param>
/// <param name="Fingerprint">SHA-256 of the new key in hex.</param>
/// <param name="Live">Nodes that must have confirmed the previous step, in addition to those that are up in the log:
/// the leader has just received their keep-alives.</param>
/// <param name="Confirmed">Nodes that have confirmed it durably.</param>
public sealed record AdvanceKeyRotation(
    KeyStep Step,
    string Fingerprint,
    ImmutableSortedSet<NodeId> Live,
    ImmutableSortedSet<NodeId> Confirmed
) : Command;

/// <summary>Records alerts that have to be sent.</summary>
/// <param name="By">The node that sends them: the leader.</param>
public sealed record RaiseAlerts(NodeId By, Incarnation Incarnation, ImmutableArray<AlertNotice> Notices) : Command;

/// <summary>Result of sending alerts to a row of [CM_ALERTS].</summary>
/// <param name="By">The node that sent them.</param>
/// <param name="UpTo">The result is for all alerts that were raised for the row up to this log index.</param>
/// <param name="Text">The message, or the reason of the failure.</param>
public sealed record ReportDelivery(NodeId By, string Row, LogIndex UpTo, DeliveryOutcome Outcome, string Text)
    : Command;

/// <summary>An operator silences the alerts about a subject, or lifts the silence.</summary>
/// <param name="Subject">A node or resource, or <see cref="State.AlertState.Everything"/>.</param>
/// <param name="Until">Wall clock; <see cref="DateTimeOffset.MinValue"/>: lift the silence.</param>
/// <param name="By">Who asks, and why.</param>
public sealed record SilenceAlerts(string Subject, DateTimeOffset Until, string By) : Command;

/// <summary>The answer of <see cref="Decider.Decide"/> to a command.</summary>
/// <param name="Events">Events to append, in order, with reasons; empty: nothing to do.</param>
/// <param name="Refusals">Why a requested change is refused.</param>
/// <param name="LogStep">The next change of the log's members; valid only for the state that it was decided on.</param>
public sealed record Decision(
    ImmutableArray<ReasonedEvent> Events,
    ImmutableArray<Refusal> Refusals,
    LogStep? LogStep = null
)
{
    /// <summary>A node to be fenced; holds for the state that it was decided on, and only if there are no events to
    /// append first.</summary>
    public FenceStep? FenceStep { get; init; }

    /// <summary>What the events of a command mean, for the operator who asked.</summary>
    public ImmutableArray<string> Notes { get; init; } = [];

    /// <summary>The notes that name a risk.</summary>
    public ImmutableArray<string> Warnings { get; init; } = [];
}
