using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;

namespace Drcm.Simulation.Broken;

/// <summary>One switch for each rule of leases that prevents two owners: <see cref="BrokenLease"/> ignores the rules
/// that are off.</summary>
internal sealed record ProtocolRules
{
    /// <summary>Every rule is on.</summary>
    public static ProtocolRules All { get; } = new();

    /// <summary>O1: a lease needs a majority of the voters. Off: one acknowledgement is enough.</summary>
    public bool MajorityLease { get; init; } = true;

    /// <summary>O1: a lease counts from the send time of the keep-alive; off: from the arrival of the
    /// acknowledgement.</summary>
    public bool LeaseFromSendTime { get; init; } = true;

    /// <summary>O1: L and S fit into D (docs/timing.md); off: a lease lasts 2 D.</summary>
    public bool LeaseFits { get; init; } = true;

    /// <summary>O2: a voter does not acknowledge a node that it has expired.</summary>
    public bool ExpiryWithholds { get; init; } = true;

    /// <summary>O2: the newest report of a voter counts, by (incarnation, sequence); off: the report that arrived
    /// last.</summary>
    public bool NewestReportCounts { get; init; } = true;

    /// <summary>O4: a node that is not up in the voter's projection is not acknowledged.</summary>
    public bool DownRefused { get; init; } = true;

    /// <summary>O4: a node that has not applied its newest epoch is not acknowledged.</summary>
    public bool EpochEchoed { get; init; } = true;

    /// <summary>O4: a keep-alive must name the receiver's own incarnation.</summary>
    public bool IncarnationEchoed { get; init; } = true;

    /// <summary>O4: each sequence number counts once.</summary>
    public bool ReplayWindow { get; init; } = true;

    /// <summary>O5: the epoch floor is stored before the acknowledgement that needs it.</summary>
    public bool FloorKept { get; init; } = true;

    /// <summary>O5: an expiry ends with <c>node.up</c> or <c>suspicion.closed</c>; off: with <c>node.down</c> as
    /// well.</summary>
    public bool LiftNeedsUp { get; init; } = true;

    /// <summary>O6: a restarted voter keeps its promises; off: it starts without any.</summary>
    public bool PromiseKept { get; init; } = true;

    /// <summary>O7: a node whose log stands still is no longer acknowledged.</summary>
    public bool LagWithholds { get; init; } = true;

    /// <summary>O7: a node whose log stands still is expired D after its last acknowledgement; off: at once.</summary>
    public bool LagSafe { get; init; } = true;

    /// <summary>O7: a node with a bad disk may lag while the log asks nothing of it.</summary>
    public bool BadDiskMayLag { get; init; } = true;

    /// <summary>O7: … and only then.</summary>
    public bool LagsOnlyWithoutOrders { get; init; } = true;

    /// <summary>O12: a daemon restarts when a clone with a greater incarnation has gone.</summary>
    public bool OutlivesClone { get; init; } = true;

    /// <summary>O8: a refusal that no majority contradicts ends the lease.</summary>
    public bool RefusalReleases { get; init; } = true;

    /// <summary>O9: messages of older incarnations are ignored.</summary>
    public bool StaleIncarnationRejected { get; init; } = true;

    /// <summary>O9: a new boot is acknowledged only D after the last acknowledgement to the old one.</summary>
    public bool NewBootWaits { get; init; } = true;

    /// <summary>O2, O6: expiries outlive the incarnation that they were made against; off: a new incarnation starts
    /// clean.</summary>
    public bool PromisePerNode { get; init; } = true;

    /// <summary>O11: the voters that count for leases and expiries are those that events have set; off: those in the
    /// definition.</summary>
    public bool VotersFromLog { get; init; } = true;

    /// <summary>O11: a node stores new voters before it reports that it has applied them; off: a restarted node uses
    /// the voters of the entries that it has read so far.</summary>
    public bool VotersStoredFirst { get; init; } = true;

    /// <summary>O11: after a change of L or D, the shorter lease and the longer silence apply until every node has read
    /// the change. Off: each node applies new values at once.</summary>
    public bool TimingInSteps { get; init; } = true;

    /// <summary>O14: a node that is no longer in the configuration is acknowledged until it owns nothing.</summary>
    public bool LeavingHeard { get; init; } = true;

    /// <summary>T5: a message of another generation grants no rights.</summary>
    public bool GenerationFirst { get; init; } = true;

    /// <summary>T5: a node that steps down reports this only after it has released everything exclusive.</summary>
    public bool StepsDownFirst { get; init; } = true;

    /// <summary>O8: a recovered cluster refuses the spools that it continued without.</summary>
    public bool DiscardedRefused { get; init; } = true;

    /// <summary>O20: after a pause of its own, a voter measures the silence of every node from the beginning.</summary>
    public bool OwnPauseRestartsCounts { get; init; } = true;

    public LeaseCore Core(NodeCoreOptions node, TimeSpan now) =>
        this == All ? new LeaseCore(node, now) : BrokenLease.Of(node, now, this);
}
