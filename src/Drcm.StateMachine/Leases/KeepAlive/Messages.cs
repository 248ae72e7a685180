using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>An authenticated message between nodes, over UDP or over the log's TCP port
/// (<see cref="MessageCodec"/>).</summary>
/// <param name="From">Sender.</param>
/// <param name="FromIncarnation">The sender's run.</param>
/// <param name="To">Receiver.</param>
/// <param name="ToIncarnation">The receiver's run as last known to the sender; 0 at first contact. A keep-alive that
/// does not name the receiver's present run is not acknowledged (O4), so a replay to a restarted voter has no
/// effect.</param>
/// <param name="Sequence">Counts all messages of one run of the sender, of both kinds and to any node.</param>
public abstract record Message(
    NodeId From,
    Incarnation FromIncarnation,
    NodeId To,
    Incarnation ToIncarnation,
    long Sequence
)
{
    /// <summary>The sender's generation (T5). A message of another generation grants no rights.</summary>
    public Generation Generation { get; init; }
}

/// <summary>A node's report and its request for a lease. Sent every interval, and at once when the report
/// changed.</summary>
public sealed record KeepAliveMessage(
    NodeId From,
    Incarnation FromIncarnation,
    NodeId To,
    Incarnation ToIncarnation,
    long Sequence,
    NodeReport Report
) : Message(From, FromIncarnation, To, ToIncarnation, Sequence);

/// <summary>The answer to one keep-alive: an acknowledgement, or a refusal with its cause (O8).</summary>
/// <param name="KeepAliveSequence">Sequence number of the answered keep-alive.</param>
/// <param name="Expiries">The voter's expiries. Every answer repeats them, so that a lost message does no harm
/// (O2).</param>
public sealed record AnswerMessage(
    NodeId From,
    Incarnation FromIncarnation,
    NodeId To,
    Incarnation ToIncarnation,
    long Sequence,
    long KeepAliveSequence,
    AnswerKind Kind,
    ImmutableArray<Expiry> Expiries
) : Message(From, FromIncarnation, To, ToIncarnation, Sequence)
{
    /// <summary>With a refusal: the cluster was recovered without the receiver's spool. That spool is refused
    /// permanently; the host may return with a new one.</summary>
    public bool IsDiscarded { get; init; }

    /// <summary>Report of a witness, or of a node that has given up (T7), in place of a keep-alive of its own: it needs
    /// no lease, so nobody has to answer it. Null: the sender sends keep-alives.</summary>
    public NodeReport? Report { get; init; }

    /// <summary>The receiver is not heard because of this later run with a copy of its spool, which has fallen silent
    /// (O12). Null: there is none.</summary>
    public Incarnation? Outlived { get; init; }
}

public enum AnswerKind
{
    /// <summary>Counts for the lease.</summary>
    Acknowledged,

    /// <summary>First contact, or the keep-alive named an earlier run of its receiver. The answer contains the present
    /// run, and the sender has to send again.</summary>
    Introduced,

    /// <summary>The voter has expired the node, which therefore may lose its lease (O8).</summary>
    RefusedExpired,

    /// <summary>The node has not applied its newest <c>node.up</c>: its epoch is old (O4, O8).</summary>
    RefusedEpoch,

    /// <summary>The node is down, or not yet up, in the voter's projection.</summary>
    RefusedDown,

    /// <summary>An answer without an acknowledgement: the voter withholds it (its own promise is not on disk, the node
    /// is behind the log, O7, or does not receive this voter's messages).</summary>
    Withheld,

    /// <summary>In a pair: not a vote. The sender follows the other node's generation or has stepped down for it, and
    /// runs only what that node assigns to it (T5).</summary>
    Follows,

    /// <summary>In a pair: the guard reports that its daemon is dead, and that this run holds nothing exclusive any
    /// more (O16, T4). The daemon has signed the message beforehand. A daemon that has given up sends it itself, with
    /// its report (T7).</summary>
    Released,
}

/// <summary>A node's report about itself. Only the newest one counts, so a lost one does no harm.</summary>
public sealed record NodeReport
{
    public required NodeId Node { get; init; }

    public required Incarnation Incarnation { get; init; }

    /// <summary>The kernel's boot id. Simulated hosts have their own.</summary>
    public required string BootId { get; init; }

    /// <summary>Version of the projection that the report was made on.</summary>
    public required LogIndex Applied { get; init; }

    /// <summary>The node's own newest <c>node.up</c> that it has applied.</summary>
    public required LogIndex Epoch { get; init; }

    /// <summary>Digest of the node's own cm.cfg.</summary>
    public required string ConfigDigest { get; init; }

    /// <summary>The configuration in force when somebody edited the cm.cfg that the daemon has read at its start; 0:
    /// nobody did.</summary>
    public LogIndex EditedAfter { get; init; }

    /// <summary>UUID of the node's spool (O12); empty: unknown.</summary>
    public string Identity { get; init; } = "";

    /// <summary>The daemon is shutting down and wants its slots handed over.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>The host is shutting down as well, so nothing continues there.</summary>
    public bool IsHostLeaving { get; init; }

    /// <summary>Why the node wants to hand its slots over although it continues: a clause, <c>its spool cannot be
    /// written: ...</c>; empty: it does not.</summary>
    public string Trouble { get; init; } = "";

    /// <summary>The disk works again, so <see cref="Trouble"/> ends by itself. Only the status uses it.</summary>
    public bool IsTroubleOver { get; init; }

    /// <summary>Null below <see cref="FeatureLevel.Sixth"/>, and before the node's first test of its disk.</summary>
    public FlushReport? Flushes { get; init; }

    /// <summary><see cref="Trouble"/>, or else that the disk hangs, which moves nothing by itself; null: neither.
    /// </summary>
    public string? AnyTrouble =>
        Flushes is { Pace: DiskPace.Hanging } hung && (Trouble.Length == 0 || IsTroubleOver)
            ? $"the disk of its spool hangs: a flush has waited for {Words.Span(hung.Waiting)}"
        : Trouble.Length > 0 ? Trouble
        : null;

    /// <summary>In a pair: the node has just shown that it can write, and would continue alone on the other node's
    /// proof (T7).</summary>
    public bool CanGoAlone { get; init; }

    /// <summary>The sender has received nothing from the receiver for D/2, so the receiver's answers do not
    /// arrive.</summary>
    public bool IsDeafToYou { get; init; }

    /// <summary>Something exclusive runs here, or may run.</summary>
    public bool HoldsExclusive { get; init; }

    /// <summary>How many resources of its predecessor a new daemon has kept running, while it has not read of its own
    /// start; null afterwards, and before feature level 5. Only the status uses it.</summary>
    public int? Inherited { get; init; }

    /// <summary>One report for each slot that the log gives this node, or that still runs here.</summary>
    public ImmutableArray<SlotReport> Slots { get; init; } = [];

    /// <summary>Crontab runs that the log does not contain yet; at most <see cref="CrontabReport.CountMax"/>.</summary>
    public ImmutableArray<CrontabReport> Crontabs { get; init; } = [];

    /// <summary>Nodes that this node has expired as a voter.</summary>
    public ImmutableArray<Expiry> Expiries { get; init; } = [];

    /// <summary>The newest configuration whose exclusive file systems the node has looked for in its table of mounts;
    /// 0: none yet.</summary>
    public LogIndex MountsSeenFor { get; init; }

    /// <summary>Exclusive file systems that are mounted on the node without drcm.</summary>
    public ImmutableArray<MountReport> Mounts { get; init; } = [];

    /// <summary>Nodes whose hosts run the DataReel Cluster Manager, as this node has seen within the last seconds;
    /// sorted.</summary>
    public ImmutableArray<NodeId> Originals { get; init; } = [];

    /// <summary>Services that were started on the node without drcm, and that only one node at a time may run; at most
    /// <see cref="ForeignMax"/>, sorted.</summary>
    public ImmutableArray<ResourceId> Foreign { get; init; } = [];

    /// <summary>What would start services of <see cref="Foreign"/> again.</summary>
    public ImmutableArray<TriggerReport> Triggers { get; init; } = [];

    /// <summary><see cref="Foreign"/> may be incomplete: the node has not asked all scripts yet, or there are more
    /// services than a report holds.</summary>
    public bool IsForeignOpen { get; init; }

    /// <summary>Most services in a report, which has to fit into a datagram.</summary>
    public const int ForeignMax = 16;

    /// <summary>Interfaces for floating addresses that do not work on the node, or not for long enough; at most
    /// <see cref="LinkReport.CountMax"/>, sorted.</summary>
    public ImmutableArray<LinkReport> Links { get; init; } = [];

    /// <summary>What the node cannot serve at present; at most <see cref="UnfitReport.CountMax"/>, sorted.</summary>
    public ImmutableArray<UnfitReport> Unfit { get; init; } = [];

    /// <summary>The node's servers of replicated databases; at most <see cref="ReplicaReport.CountMax"/>.</summary>
    public ImmutableArray<ReplicaReport> Databases { get; init; } = [];

    /// <summary>The node's copies of DRBD resources; at most <see cref="DiskReport.CountMax"/>.</summary>
    public ImmutableArray<DiskReport> Disks { get; init; } = [];

    /// <summary>The node's copies of replicated directories; at most <see cref="CopyReport.CountMax"/>.</summary>
    public ImmutableArray<CopyReport> Copies { get; init; } = [];

    /// <summary>Changes to floating addresses by other programs or machines; at most
    /// <see cref="AddressReport.CountMax"/>, sorted.</summary>
    public ImmutableArray<AddressReport> Addresses { get; init; } = [];

    /// <summary>Nodes that have not answered all recent keep-alives; at most <see cref="LossReport.CountMax"/>. Only
    /// the status uses it.</summary>
    public ImmutableArray<LossReport> Losses { get; init; } = [];

    /// <summary>The default gateways that a node of a pair would ask, sorted; empty: none, or unknown.</summary>
    public string Gateways { get; init; } = "";

    /// <summary>The daemon's release, for people.</summary>
    public string Release { get; init; } = FirstRelease;

    /// <summary>How long the previous daemon had been standing still when it was killed at its deadline; zero: it ended
    /// in another way, or nobody saw its end.</summary>
    public TimeSpan FormerStoodStillFor { get; init; }

    /// <summary>Wall clock of the node when it sent the report; null below <see cref="FeatureLevel.Third"/>.</summary>
    public DateTimeOffset? Clock { get; init; }

    /// <summary>The newest feature level that the daemon knows.</summary>
    public int Level { get; init; } = FeatureLevel.First;

    /// <summary>Longest name of a <see cref="Release"/>. A version with the beginning of its commit needs 20.</summary>
    public const int ReleaseCharsMax = 64;

    /// <summary>Release of nodes that report none.</summary>
    internal const string FirstRelease = "2.0.0-dev+370a1c6 or older";
}

public enum RunPhase
{
    /// <summary>Not running yet: about to start, or waiting after a failure.</summary>
    Starting,

    Started,

    Stopping,

    /// <summary>Stopped completely, and never started again under this token.</summary>
    Stopped,

    /// <summary>A stop failed.</summary>
    Unknown,
}

/// <summary>What a node reports about one slot under one token.</summary>
/// <param name="Failures">Failures of this incarnation under this token so far.</param>
/// <param name="Detail">Text of the newest failure; empty if none.</param>
public sealed record SlotReport(SlotId Slot, LogIndex Token, RunPhase Phase, int Failures, string Detail)
{
    /// <summary>The newest failure is that another host uses the address, see
    /// <see cref="Events.ResourceFailed.IsConflict"/>.</summary>
    public bool IsConflict { get; init; }

    /// <summary>Why the resource is degraded although it runs, or empty if its agent gives no reason. Null: it is not
    /// degraded.</summary>
    public string? Degraded { get; init; }

    /// <summary>The resource that has to run on this node before this one can start; null: there is none, or it
    /// runs.</summary>
    public ResourceId? WaitsFor { get; init; }

    /// <summary>Why the resource is stopped and its owner does not start it again; null: it runs, or is about
    /// to.</summary>
    public Halt? Halt { get; init; }

    /// <summary>When clients lost a slot whose stop is reported late, by <see cref="NodeReport.Clock"/>: at the end of
    /// the lease, or before a last push. Null: the report has waited for neither.</summary>
    public DateTimeOffset? OutSince { get; init; }

    /// <summary>The newest restart that drcm has not made; null: there was none under this token.</summary>
    public OutsideRestart? Restart { get; init; }

    /// <summary>The resource does not run, because it failed. Its owner tries to start it again.</summary>
    public bool IsFailing => this is { Phase: RunPhase.Starting, Failures: > 0, WaitsFor: null, Halt: null };
}

/// <summary>systemd, a script or an administrator has started a resource again that had ended.</summary>
/// <param name="Number">Counts the restarts of this incarnation under one token, from 1.</param>
/// <param name="Lasted">How long the resource did not run.</param>
public sealed record OutsideRestart(int Number, TimeSpan Lasted);

/// <summary>A voter's promise: it acknowledges nothing to <paramref name="Node"/> in <paramref name="Round"/>
/// (O2).</summary>
/// <param name="IsHeard">The voter receives the node's keep-alives again: the suspicion may be closed.</param>
public readonly record struct Expiry(NodeId Node, LogIndex Round, bool IsHeard)
{
    /// <summary>How long ago the voter expired the node; null: unknown. Used only for the length of outages.</summary>
    public TimeSpan? Age { get; init; }

    /// <summary>Compares without <see cref="Age"/>, so that an expiry does not count as changed when it grows
    /// older.</summary>
    public bool Equals(Expiry other) => (Node, Round, IsHeard) == (other.Node, other.Round, other.IsHeard);

    public override int GetHashCode() => Round.GetHashCode();
}
