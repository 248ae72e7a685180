using Drcm.Consensus;
using Drcm.Consensus.Membership;
using Drcm.Node.Actions;
using Drcm.Node.Addresses;
using Drcm.Node.Checks;
using Drcm.Node.Clock;
using Drcm.Node.Crontabs;
using Drcm.Node.Datagrams;
using Drcm.Node.Fencing;
using Drcm.Node.Guarding;
using Drcm.Node.Keys;
using Drcm.Node.Metrics;
using Drcm.Node.Mounts;
using Drcm.Node.Observation;
using Drcm.Node.Postgres;
using Drcm.Node.Replication;
using Drcm.Node.Solo;
using Drcm.Node.Storage;
using Drcm.StateMachine.Nodes;

namespace Drcm.Node.Loop;

/// <summary>The components that the loop uses.</summary>
/// <param name="Keys">The keys of the keep-alive messages; their hashes also identify hosts of the DataReel Cluster Manager.</param>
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
    OwnCopies Databases,
    FenceAgents Fencing,
    ArbitrationProbe Arbitration,
    RouterPath Router,
    LogCompaction Compaction,
    EventHistory History,
    EventMeter Meter,
    LeaseMargin LeaseMargin,
    string SpoolDir);
