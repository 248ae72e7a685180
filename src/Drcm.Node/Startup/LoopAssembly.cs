using System.Diagnostics.CodeAnalysis;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Loop;
using Drcm.Node.Peers.Datagrams;
using Drcm.Node.Peers.Solo;
using Drcm.Node.Protection.Fencing;
using Drcm.Node.Resources.Addresses;
using Drcm.Node.Resources.Checks;
using Drcm.Node.Resources.Crontabs;
using Drcm.Node.Resources.Mounts;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Leases.Guarding;
using Drcm.StateMachine.Nodes;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Startup;

/// <summary>The node loop, with the monitors that report to it.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The probe belongs to the node loop.")]
internal sealed class LoopAssembly
{
    private readonly NodeAssembly _node;
    private readonly ArbitrationProbe _arbitration;

    public LoopAssembly(NodeAssembly node, ILoggerFactory loggers)
    {
        _node = node;
        var (identity, databases) = (node.Identity, node.Resources.Databases);
        Compaction = new LogCompaction(node.Peers.Log, node.Peers.History, loggers.CreateLogger<LogCompaction>());
        _arbitration = new ArbitrationProbe();
        Mounts = new MountMonitor();
        Links = new LinkMonitor(identity.Id, identity.Definition, loggers.CreateLogger<LinkMonitor>());
        Checks = new CheckMonitor(
            identity.Id,
            identity.Definition,
            new ScriptRunner(),
            loggers.CreateLogger<CheckMonitor>()
        )
        {
            CopyOf = name => databases.Of(ResourceKinds.Database(name))?.Report,
        };
        Agents = new FenceAgents(identity.Id, new ScriptRunner());
        Loop = new NodeLoop(Parts(identity, identity.Local, loggers), loggers.CreateLogger<NodeLoop>());
    }

    public NodeLoop Loop { get; }

    public LogCompaction Compaction { get; }

    public MountMonitor Mounts { get; }

    public LinkMonitor Links { get; }

    public CheckMonitor Checks { get; }

    public FenceAgents Agents { get; }

    /// <summary>Sends what the monitors see to the loop, and starts the floating addresses.</summary>
    public void Connect()
    {
        var (loop, floating, mounts, links, checks) = (Loop, _node.Protection.Addresses, Mounts, Links, Checks);
        var (databases, actions, exits) = (_node.Resources.Databases, _node.Resources.Executor, _node.Resources.Exits);
        var (identity, spool) = (_node.Identity, _node.Spool);
        floating.Disturbed = address => loop.Notice((host, now) => host.Disturbed(now, address));
        floating.Noticed = (address, trouble, detail) =>
            loop.Notice((host, now) => host.AddressNoticed(now, address, trouble, detail));
        floating.GateChanged = isStuck => loop.Notice((host, now) => host.GateSeen(now, isStuck));
        floating.OwnAddressesSeen = addresses => loop.Notice((host, _) => host.OwnAddressesSeen(addresses));
        mounts.Changed = (configuredAt, seen) => loop.Notice((host, now) => host.MountsSeen(now, configuredAt, seen));
        links.Changed = seen => loop.Notice((host, now) => host.LinksSeen(now, seen));
        checks.Changed = results => loop.Notice((host, _) => host.ChecksSeen(results));
        databases.Changed = (reports, unfit) => loop.Notice((host, _) => host.DatabasesSeen(reports, unfit));
        databases.Polled = database => loop.Notice((host, now) => host.DatabasePolled(now, database));
        databases.Running = (database, server) => exits.Follow(database, [server]);
        actions.Aliases.Changed = units => loop.Notice((host, _) => host.UnitsSeen(units));
        actions.Answers.Missed = resource => loop.Notice((host, now) => host.Disturbed(now, resource));
        exits.Ended = resource =>
        {
            databases.LookAgain(resource);
            loop.Notice((host, now) => host.ProcessEnded(now, resource));
        };
        var (leaseEnd, deadline) = (spool.Lease.Inherited, _node.Protection.Guard.FormerDeadline);
        floating.Start(identity.Definition, spool.Adopted, leaseEnd, deadline, identity.Local.AnnounceInterval);
    }

    private NodeCoreOptions Options(NodeIdentity identity, SpoolAssembly spool) =>
        new()
        {
            Self = identity.Id,
            Incarnation = spool.Opened.Incarnation,
            BootId = identity.AnnouncedBootId,
            Identity = spool.Opened.Identity,
            Definition = identity.Definition,
            ConfigDigest = ConfigDigest.Of(identity.Definition),
            SetsLease = LongerLease.IsRuledOutBy(OwnFile.Text(identity.ConfigFile)),
            Edited = spool.Edited,
            Promises = spool.Opened.Promises,
            Adopted = spool.Adopted,
            InheritedLeaseEnd = spool.Lease.Inherited,
            InheritedDeadline = _node.Protection.Guard.FormerDeadline,
            IsGuarded = false,
            LooksForMounts = true,
            Links = Links.First,
            Unfit = Checks.First,
            Release = ProductVersion.Short,
            FormerStoodStillFor = _node.Protection.Guard.FormerStoodStillFor,
            MayGoSolo = true,
        };

    private NodeLoopParts Parts(NodeIdentity identity, LocalSettings local, ILoggerFactory loggers)
    {
        var (_, spool, peers, protection, resources) = _node;
        return new NodeLoopParts(
            Options: Options(identity, spool),
            Keys: peers.Keys,
            Clock: new KernelClock(),
            Udp: peers.Udp,
            Frames: peers.Log.Peers,
            Log: peers.Log,
            Promises: spool.Opened.PromiseFile,
            RunTable: spool.RunTable,
            Configuration: resources.Configuration,
            Versions: new ConfigurationVersions(
                identity.ConfigFile,
                local.SpoolDir,
                loggers.CreateLogger<ConfigurationVersions>()
            ),
            Addresses: peers.Addresses,
            OwnPaths: new OwnPaths(
                identity.Id,
                !peers.Paths.ListensEverywhere,
                peers.Udp,
                peers.Paths,
                loggers.CreateLogger<OwnPaths>()
            ),
            Lease: spool.Lease,
            Guard: protection.Guard,
            Actions: resources.Executor,
            Crontabs: new CrontabObserver(local.RunDir, local.GuardsCrontabs, new HostClock()),
            CatchUp: new CatchUpRunner(
                local.RunDir,
                identity.BootId,
                identity.Id,
                new ScriptRunner(),
                protection.Groups,
                resources.Logs
            ),
            FloatingAddresses: protection.Addresses,
            Replicator: resources.Replicator,
            Fencing: Agents,
            Mounts: Mounts,
            Links: Links,
            Checks: Checks,
            Databases: resources.Databases,
            Arbitration: _arbitration,
            Router: new RouterPath(() => _arbitration.Routers),
            Compaction: Compaction,
            History: peers.History,
            Meter: peers.Meter,
            LeaseMargin: peers.LeaseMargin,
            SpoolDir: local.SpoolDir
        )
        {
            Disk = new DiskTester(local.SpoolDir, new KernelClock()),
        };
    }
}
