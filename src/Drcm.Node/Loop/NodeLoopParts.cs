using Drcm.Consensus;
using Drcm.Consensus.Membership;
using Drcm.Node.History.Metrics;
using Drcm.Node.History.Observation;
using Drcm.Node.Host.Clock;
using Drcm.Node.Peers.Datagrams;
using Drcm.Node.Peers.Solo;
using Drcm.Node.Protection.Fencing;
using Drcm.Node.Protection.Guarding;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Directories;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Addresses;
using Drcm.Node.Resources.Checks;
using Drcm.Node.Resources.Crontabs;
using Drcm.Node.Resources.Mounts;
using Drcm.Node.Spool.Keys;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine.Nodes;

namespace Drcm.Node.Loop;

/// <summary>The components that the loop uses.</summary>
/// <param name="Keys">The keys of the keep-alive messages; their hashes also identify hosts of the DataReel Cluster
/// Manager.</param>
/// <param name="Frames">The second path of the keep-alives, over the log's port.</param>
internal sealed record NodeLoopParts(
    NodeCoreOptions Options,
    KeyRing Keys,
    IClock Clock,
    IDatagramLink Udp,
    IPeerChannel Frames,
    ClusterLog Log,
    PromiseFile Promises,
    RunTableFile RunTable,
    LeaseFile Lease,
    GuardLink Guard,
    ConfigurationWriter Configuration,
    ConfigurationVersions Versions,
    PeerAddresses Addresses,
    OwnPaths OwnPaths,
    ActionExecutor Actions,
    CrontabObserver Crontabs,
    CatchUpRunner CatchUp,
    Replicator Replicator,
    FloatingAddresses FloatingAddresses,
    MountMonitor Mounts,
    LinkMonitor Links,
    CheckMonitor Checks,
    LocalReplicas Databases,
    FenceAgents Fencing,
    ArbitrationProbe Arbitration,
    RouterPath Router,
    LogCompaction Compaction,
    EventHistory History,
    EventMeter Meter,
    LeaseMargin LeaseMargin,
    string SpoolDir
)
{
    /// <summary>Null: the disk is not tested.</summary>
    public DiskTester? Disk { get; init; }
}
