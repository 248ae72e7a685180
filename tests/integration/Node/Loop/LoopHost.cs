using System.IO.MemoryMappedFiles;
using Drcm.Consensus.Membership;
using Drcm.Consensus.Transport;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Node.Resources.Addresses;
using Drcm.Node.History.Metrics;
using Drcm.Node.History.Observation;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Loop;
using Drcm.Node.Peers.Datagrams;
using Drcm.Node.Peers.Solo;
using Drcm.Node.Protection.Fencing;
using Drcm.Node.Protection.Gate;
using Drcm.Node.Protection.Guarding;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Directories;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Addresses;
using Drcm.Node.Resources.Announcements;
using Drcm.Node.Resources.Checks;
using Drcm.Node.Resources.Crontabs;
using Drcm.Node.Resources.Mounts;
using Drcm.Node.Resources.Probes;
using Drcm.Node.Spool.Keys;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Nodes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Drcm.Integration.Tests.Node.Loop;

/// <summary>The real loop with the daemon's parts in a temporary directory. The log and the monitors are never started,
/// so no socket is opened and no thread runs.</summary>
internal sealed class LoopHost : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly ResourceLogs _logs;
    private readonly MemoryMappedFile _leaseFile;
    private readonly MemoryMappedViewAccessor _leaseView;

    public LoopHost(NodeCoreOptions options, string file, VirtualTime time, VirtualLink link)
    {
        var (self, definition, boot) = (options.Self, options.Definition, options.BootId);
        var (run, spool) = (_directory.Make("run"), _directory.Make("spool"));
        ConfigFile = _directory.Write("cm.cfg", file);
        _logs = new ResourceLogs(ResourceLogsTests.Settings(_directory.Make("log")), TimeProvider.System);
        var keys = new KeyRing(new AuthKeyStore(ConfigFile, [.. Enumerable.Repeat((byte)7, 64)]));
        var nodes = definition.Nodes.ToDictionary(n => n.Id.Value, n => NodeAddresses.Of(n, definition).Log);
        var log = new ClusterLog(
            new ClusterLogOptions
            {
                Self = self.Value,
                Nodes = nodes,
                Members = nodes,
                Keys = keys.Transport,
                Directory = spool,
            },
            NullLogger.Instance
        );
        var (groups, interfaces) = (
            new StartedGroups(run, isSameBoot: false),
            new InterfaceRecord(run, isSameBoot: false)
        );
        var (runner, history) = (new ScriptRunner(), new EventHistory());
        Parts = new NodeLoopParts(
            Options: options,
            Keys: keys,
            Clock: time,
            Udp: link,
            Frames: link,
            Log: log,
            Promises: new PromiseFile(spool),
            RunTable: new RunTableFile(run, boot, self),
            Lease: new LeaseFile(run, boot),
            Guard: new GuardLink(run, boot, self, groups, interfaces, options.Adopted, definition, watchdog: ""),
            Configuration: new ConfigurationWriter(
                ConfigFile,
                spool,
                null,
                null,
                NullLogger<ConfigurationWriter>.Instance
            ),
            Versions: new ConfigurationVersions(ConfigFile, spool, NullLogger<ConfigurationVersions>.Instance),
            Addresses: new PeerAddresses(self, definition, isOfCluster: false, null, _ => { }),
            OwnPaths: new OwnPaths(self, isBound: false, link, new PeerPaths(), NullLogger<OwnPaths>.Instance),
            Actions: new ActionExecutor(
                self,
                runner,
                resource => new Work(resource, this),
                groups,
                _logs,
                NullLogger<ActionExecutor>.Instance
            ),
            Crontabs: new CrontabObserver(run, isGuarded: false, TimeProvider.System),
            CatchUp: new CatchUpRunner(run, boot, self, runner, groups, _logs),
            Replicator: new Replicator(
                self,
                new CopyHistory(spool, run),
                new PushGates(run, ""),
                TimeProvider.System,
                NullLogger<Replicator>.Instance
            ),
            FloatingAddresses: Floating(self, interfaces),
            Mounts: new MountMonitor(),
            Links: new LinkMonitor(self, definition, NullLogger<LinkMonitor>.Instance),
            Checks: new CheckMonitor(self, definition, runner, NullLogger<CheckMonitor>.Instance),
            Databases: new LocalReplicas(self, options.Incarnation),
            Fencing: new FenceAgents(self, runner),
            Arbitration: new ArbitrationProbe(),
            Router: new RouterPath(() => []),
            Compaction: new LogCompaction(log, history, NullLogger<LogCompaction>.Instance),
            History: history,
            Meter: new EventMeter(self),
            LeaseMargin: new LeaseMargin(),
            SpoolDir: spool
        );
        Loop = new NodeLoop(Parts, Said);
        link.Received = Loop.DeliverFrame;
        _leaseFile = MemoryMappedFile.CreateFromFile(
            new FileStream(Path.Combine(run, LeaseFile.Name), FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite),
            null,
            0,
            MemoryMappedFileAccess.ReadWrite,
            HandleInheritability.None,
            leaveOpen: false
        );
        _leaseView = _leaseFile.CreateViewAccessor();
    }

    public NodeLoop Loop { get; }

    public NodeLoopParts Parts { get; }

    public RecordedLog<NodeLoop> Said { get; } = new();

    public string ConfigFile { get; }

    /// <summary>The end of the lease, as scripts and the next daemon read it.</summary>
    public TimeSpan? LeaseEnd => LeaseFile.Read(_leaseView, Parts.Options.BootId);

    /// <summary>When the loop last showed the guard that it runs.</summary>
    public unsafe TimeSpan Beat => new(Parts.Guard.Memory.Header->DaemonBeat);

    /// <summary>Whether the resource runs on this host.</summary>
    public bool IsRunning { get; private set; }

    public int Stops { get; private set; }

    /// <summary>What each start and stop throws; null: nothing.</summary>
    public Exception? Fault { get; set; }

    public async ValueTask DisposeAsync()
    {
        IDisposable[] parts =
        [
            Loop,
            Parts.Guard,
            Parts.Lease,
            Parts.Replicator,
            Parts.FloatingAddresses,
            Parts.Mounts,
            Parts.Links,
            Parts.Checks,
            Parts.Arbitration,
            Parts.Router,
        ];
        foreach (var part in parts)
            part.Dispose();
        await Parts.Databases.DisposeAsync();
        await Parts.Log.DisposeAsync();
        _leaseView.Dispose();
        _leaseFile.Dispose();
        _logs.Dispose();
        _directory.Dispose();
    }

    private static FloatingAddresses Floating(NodeId self, InterfaceRecord interfaces)
    {
        var holder = new AddressHolder(new NeighbourProbe());
        return new FloatingAddresses(
            self,
            holder,
            interfaces,
            new KernelGate("drcm-unused", NullLogger<KernelGate>.Instance),
            new AddressAnnouncer(),
            new ClaimMonitor(_ => { }, NullLogger<ClaimMonitor>.Instance),
            removed => new AddressMonitor(holder, removed, NullLogger<AddressMonitor>.Instance)
        );
    }

    /// <summary>Starts and stops without a script.</summary>
    private sealed class Work(ResourceDefinition resource, LoopHost host) : ResourceWork(resource)
    {
        public override ProbeResult Probe() => new(host.IsRunning ? ProbeState.Active : ProbeState.Absent, "");

        public override Task<WorkStep> ActAsync(
            ScriptAction action,
            LogIndex token,
            CancellationToken cancellationToken
        )
        {
            if (host.Fault is { } fault)
                throw fault;
            if (host.IsRunning && action == ScriptAction.Stop)
                host.Stops++;
            host.IsRunning = action == ScriptAction.Start;
            return Task.FromResult(WorkStep.Done);
        }
    }
}
