using Drcm.Simulation.Broken;
using Drcm.Simulation.Cluster.Directories;
using Drcm.Simulation.Cluster.Statements;
using Drcm.Simulation.Databases;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster;

/// <summary>The active rules. A broken variant replaces one of them.</summary>
internal sealed record WorldRules
{
    public static WorldRules All { get; } = new();

    /// <summary>All rules, and the checks of what drcm says, as the command line has them.</summary>
    public static WorldRules WithWords { get; } = new() { Statements = new StatementRules { SamplesPerSecond = 1 } };

    public ProtocolRules Protocol { get; init; } = ProtocolRules.All;

    public ReconcilerRules Reconciler { get; init; } = ReconcilerRules.All;

    public GuardRules Guard { get; init; } = GuardRules.All;

    public SoloRules Solo { get; init; } = SoloRules.All;

    public DirectoryRules Directories { get; init; } = DirectoryRules.All;

    public DecisionRules Decisions { get; init; } = DecisionRules.All;

    /// <summary>Null: what the nodes say is not compared with the world.</summary>
    public StatementRules? Statements { get; init; }

    /// <summary>Returns the state of a node that has read a snapshot, from its state before and the state in the log.
    /// Only broken variants change the latter.</summary>
    public Func<ClusterState, ClusterState, ClusterState> Snapshot { get; init; } = (_, restored) => restored;

    /// <summary>Returns the first state of a generation, from the state before and the one that the node has made. Only
    /// broken variants change the latter.</summary>
    public Func<ClusterState, ClusterState, ClusterState> FirstState { get; init; } = (_, first) => first;

    /// <summary>The rules that each node keeps for its replica of a database.</summary>
    public DatabaseRules Replica { get; init; } = DatabaseRules.All;

    /// <summary>A host that a recovery has left behind stops its database. Off: only what needs a lease.</summary>
    public bool StopsDiscardedCopies { get; init; } = true;

    /// <summary>Rule 10 of databases. Off: the daemon leaves a primary without a lease running.</summary>
    public bool DaemonEndsPrimary { get; init; } = true;

    /// <summary>Rule 10 of databases. Off: the guard does.</summary>
    public bool GuardEndsPrimary { get; init; } = true;

    /// <summary>Rule 10 of databases. Off: only a lease backs a primary, whatever its replicas confirm.</summary>
    public bool ProbesStandbys { get; init; } = true;

    /// <summary>Off: in a switchover, the address leaves as soon as the primary has stopped.</summary>
    public bool MovesAddressLast { get; init; } = true;

    /// <summary>Rule 8 of databases. Off: an accepted loss begins no generation.</summary>
    public bool RenewsGenerationAfterLoss { get; init; } = true;

    /// <summary>Rule 8 of databases. Off: a node that has learned of a newer history goes on deciding in its
    /// own.</summary>
    public bool DecidesNothingAfterSteppingDown { get; init; } = true;

    /// <summary>O26. Returns whether a node sends a report about a DRBD resource. Only broken variants leave one
    /// out.</summary>
    public Func<NodeId, ReportDisk, bool> TellsOfDisk { get; init; } = (_, _) => true;

    /// <summary>O26. Off: if DRBD is busy, the former look counts again.</summary>
    public bool UsesALookOnce { get; init; } = true;

    /// <summary>Off: a leader stays, although another voter hears more nodes.</summary>
    public bool YieldsLeadership { get; init; } = true;

    /// <summary>Off: a disk that hangs is noticed only by what needs it.</summary>
    public bool TestsDisks { get; init; } = true;

    /// <summary>O16. Off: the resources of a killed or frozen daemon keep running.</summary>
    public bool HasGuard { get; init; } = true;

    /// <summary>O17. Off: nothing ends a frozen daemon, and it continues its actions when it wakes.</summary>
    public bool HasDeadlineTimer { get; init; } = true;

    /// <summary>O16. Off: a new daemon adds its own S/2 to the lease that it has inherited.</summary>
    public bool InheritsDeadline { get; init; } = true;

    /// <summary>O18. Off: a floating address answers as long as it is on the interface.</summary>
    public bool HasGate { get; init; } = true;

    /// <summary>O21. Off: installed crontab lines run without asking for a lease.</summary>
    public bool HasCronExec { get; init; } = true;

    /// <summary>O21. Off: crontabs that survived a loss of power are removed only when the daemon finds them.</summary>
    public bool SweepsAtBoot { get; init; } = true;

    /// <summary>O12. Off: a node does not report the identity of its spool, so nobody notices a lost one.</summary>
    public bool TellsSpools { get; init; } = true;

    /// <summary>O19. Off: fence agents report success and do nothing.</summary>
    public bool AgentsAreTrue { get; init; } = true;

    /// <summary>T1. A host answers probes on the service network for its address on the cable as well. Off: it does not
    /// (arp_ignore = 1), or no probe is sent there.</summary>
    public bool AnswersForCable { get; init; } = true;

    /// <summary>T4. Off: a guard reports that its daemon is dead and holds nothing, whatever the daemon does.</summary>
    public bool GuardSpeaksForTheDeadAlone { get; init; } = true;

    /// <summary>Unfinished actions on a resource end before the next one begins. Off: they run at the same
    /// time.</summary>
    public bool EndsUnfinished { get; init; } = true;

    /// <summary>Time is the host's monotonic clock. Off: its wall clock, which somebody may set.</summary>
    public bool IsMonotonic { get; init; } = true;
}
