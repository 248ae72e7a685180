using System.Runtime.CompilerServices;
using Drcm.Consensus;
using Drcm.Consensus.Membership;
using Drcm.Consensus.Transport;
using Drcm.Node.History.Audit;
using Drcm.Node.History.AuditTool;
using Drcm.Node.History.Metrics;
using Drcm.Node.History.Observation;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Logging;
using Drcm.Node.Host.Network;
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
using Drcm.Node.Service.Alerts;
using Drcm.Node.Service.Commands;
using Drcm.Node.Service.Control;
using Drcm.Node.Service.Databases;
using Drcm.Node.Service.Http;
using Drcm.Node.Service.Joining;
using Drcm.Node.Service.Rotation;
using Drcm.Node.Service.Scraping;
using Drcm.Node.Service.Support;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Keys;
using Drcm.Node.Spool.Safety;
using Drcm.Node.Spool.Storage;
using Drcm.Node.Startup.Postgres;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Startup;

/// <summary>Creates the parts of a daemon and connects them. Only this class knows all of them.</summary>
internal static class DaemonAssembly
{
    /// <param name="applied">The newest configuration that an earlier run of the daemon has read in the log; null: none.</param>
    /// <exception cref="StartupException">A port, a file or the spool cannot be used.</exception>
    public static DaemonParts Assemble(NodeIdentity identity, AppliedConfiguration? applied, ILoggerFactory loggers, LogWriter writer)
    {
        var local = identity.Local;
        var runTable = new RunTableFile(local.RunDir, identity.BootId, identity.Id);
        var lease = new LeaseFile(local.RunDir, identity.BootId);
        var isSameBoot = runTable.IsSameBoot;
        var adopted = runTable.Read();
        runTable.Write(adopted);
        var spool = SpoolOpening.Open(identity, TimeProvider.System);
        var edited = applied?.EditedBy(identity);
        var here = identity.Places.Nodes.First(n => n.Id == identity.Id);
        var ring = new KeyRing(OpenKeys(identity));
        if (RuntimeFeature.IsDynamicCodeCompiled) _ = Task.Run(() => TlsWarming.RunAsync(ring.Transport, CancellationToken.None));
        var paths = new PeerPaths { Own = local.BindToKeepAliveIp ? NodeAddresses.Of(here, identity.Places).FurtherLog : [] };
        var guests = new GuestDoor(GuestWire.Mark);
        var log = OpenLog(
            identity, applied is not null, ring.Transport, paths, guests, LogGenerations.Of(spool.Promises.Generation),
            loggers.CreateLogger(LogDetail.EngineCategory));
        var history = new EventHistory();
        var meter = new EventMeter(identity.Id);
        var leaseMargin = new LeaseMargin();
        var udp = new UdpLink(
            OwnPaths.Of(here, identity.Places, local.BindToKeepAliveIp), lease.Inherited > MonotonicClock.Now);
        var addresses = new PeerAddresses(identity.Id, identity.Places, applied is not null, edited is null ? null : (edited.After, identity.Definition), known =>
        {
            udp.SetPeers(known.ToDictionary(k => k.Key, k => k.Value.KeepAlive));
            paths.Set(known.Values.Select(k => KeyValuePair.Create(k.Log, k.FurtherLog)));
            log.SetPeers(known.ToDictionary(k => k.Key.Value, k => k.Value.Log));
        })
        {
            Former = node => FormerNodes.Find(local.SpoolDir, node),
        };
        var groups = new StartedGroups(local.RunDir, isSameBoot);
        var interfaces = new InterfaceRecord(local.RunDir, isSameBoot);
        var guard = new GuardLink(local.RunDir, identity.BootId, identity.Id, groups, interfaces, adopted, identity.Definition, local.WatchdogDevice);
        var primaries = PrimaryAssembly.Watch(local.RunDir, isSameBoot, lease.Inherited, loggers);
        var holder = new AddressHolder(new NeighbourProbe())
        {
            LinksOf = interfaces.Of, Found = (ip, link) => interfaces.Record([(ip, link)]),
        };
        var floating = Floating(identity, holder, interfaces, loggers);
        var logs = new ResourceLogs(local, TimeProvider.System) { Writer = writer };
        var configuration = new ConfigurationWriter(identity.ConfigFile, local.SpoolDir, applied, edited, loggers.CreateLogger<ConfigurationWriter>());
        var safetyLog = loggers.CreateLogger<DataSafety>();
        var safety = new DataSafety(local.SpoolDir) { Notice = text => safetyLog.LogWarning("{Text}", text) };
        var databases = new OwnCopies(identity.Id, spool.Incarnation) { Watch = primaries };
        var actions = Actions(identity, groups, holder, floating.TakeRemoval, logs, loggers, databases, safety);
        var copies = new CopyHistory(local.SpoolDir);
        var gates = new PushGates(local.RunDir, local.ClusterGroup);
        var replicator = new Replicator(identity.Id, copies, gates, TimeProvider.System, loggers.CreateLogger<Replicator>());
        actions.Replicated = replicator;
        var exits = new ExitMonitor<ResourceId>();
        actions.Exits = exits;
        var compaction = new LogCompaction(log, history, loggers.CreateLogger<LogCompaction>());
        var arbitration = new ArbitrationProbe();
        var mounts = new MountMonitor();
        var links = new LinkMonitor(identity.Id, identity.Definition, loggers.CreateLogger<LinkMonitor>());
        var checks = new CheckMonitor(identity.Id, identity.Definition, new ScriptRunner(), loggers.CreateLogger<CheckMonitor>())
        {
            CopyOf = name => databases.Of(ResourceKinds.Database(name))?.Report,
        };
        var agents = new FenceAgents(identity.Id, new ScriptRunner());
        var loop = new NodeLoop(
            new NodeLoopParts(
                Options: new NodeCoreOptions
                {
                    Self = identity.Id,
                    Incarnation = spool.Incarnation,
                    BootId = identity.AnnouncedBootId,
                    Identity = spool.Identity,
                    Definition = identity.Definition,
                    ConfigDigest = ConfigDigest.Of(identity.Definition),
                    Edited = edited,
                    Promises = spool.Promises,
                    Adopted = adopted,
                    InheritedLeaseEnd = lease.Inherited,
                    IsGuarded = false,
                    LooksForMounts = true,
                    Links = links.First,
                    Unfit = checks.First,
                    Release = ProductVersion.Short,
                    FormerStoodStillFor = guard.FormerStoodStillFor,
                    MayGoSolo = true,
                },
                Keys: ring,
                Clock: new KernelClock(),
                Udp: udp,
                Frames: log.Peers,
                Log: log,
                Promises: spool.PromiseFile,
                RunTable: runTable,
                Configuration: configuration,
                Versions: new ConfigurationVersions(identity.ConfigFile, local.SpoolDir, loggers.CreateLogger<ConfigurationVersions>()),
                Addresses: addresses,
                OwnPaths: new OwnPaths(identity.Id, local.BindToKeepAliveIp, udp, paths, loggers.CreateLogger<OwnPaths>()),
                Lease: lease,
                Guard: guard,
                Actions: actions,
                Crontabs: new CrontabObserver(local.RunDir, local.GuardsCrontabs, new HostClock()),
                CatchUp: new CatchUpRunner(local.RunDir, identity.BootId, identity.Id, new ScriptRunner(), groups, logs),
                FloatingAddresses: floating,
                Replicator: replicator,
                Fencing: agents,
                Mounts: mounts,
                Links: links,
                Checks: checks,
                Databases: databases,
                Arbitration: arbitration,
                Router: new RouterPath(() => arbitration.Routers),
                Compaction: compaction,
                History: history,
                Meter: meter,
                LeaseMargin: leaseMargin,
                SpoolDir: local.SpoolDir),
            loggers.CreateLogger<NodeLoop>());
        floating.Disturbed = address => loop.Notice((host, now) => host.Disturbed(now, address));
        floating.Noticed = (address, trouble, detail) => loop.Notice((host, now) => host.AddressNoticed(now, address, trouble, detail));
        floating.GateChanged = isStuck => loop.Notice((host, now) => host.GateSeen(now, isStuck));
        floating.OwnAddressesSeen = addresses => loop.Notice((host, _) => host.OwnAddressesSeen(addresses));
        mounts.Changed = (configuredAt, seen) => loop.Notice((host, now) => host.MountsSeen(now, configuredAt, seen));
        links.Changed = seen => loop.Notice((host, now) => host.LinksSeen(now, seen));
        checks.Changed = results => loop.Notice((host, _) => host.ChecksSeen(results));
        databases.Changed = (reports, unfit) => loop.Notice((host, _) => host.DatabasesSeen(reports, unfit));
        databases.Running = (database, server) => exits.Follow(database, [server]);
        actions.Aliases.Changed = units => loop.Notice((host, _) => host.UnitsSeen(units));
        exits.Ended = resource =>
        {
            databases.LookAgain(resource);
            loop.Notice((host, now) => host.ProcessEnded(now, resource));
        };
        floating.Start(identity.Definition, adopted, lease.Inherited, local.AnnounceInterval);
        var commands = new CommandForwarder(identity.Id.Value, log, log.Requests, loop);
        Replicate(identity, replicator, copies, gates, loop, log, commands, groups, logs, safety);
        var readiness = ReadinessAssembly.Assemble(identity, loop, log.Requests, udp, configuration, replicator);
        var rotator = new KeyRotator(identity.Id, ring, loop, log, log.Requests, loggers.CreateLogger<KeyRotator>());
        var watch = new GuardSupervisor(guard, (isGuarded, why) => loop.Notice((host, _) => host.GuardChanged(isGuarded, why)), loggers.CreateLogger<GuardSupervisor>());
        var audit = new AuditWriter(
            log,
            new AuditOptions(Path.Combine(local.SpoolDir, AuditDatabase.FileName), TimeSpan.FromDays(local.AuditDaysToKeep), local.MaxAuditSize),
            TimeProvider.System,
            loggers.CreateLogger<AuditWriter>());
        logs.Ended = audit.Ran;
        compaction.BeforeCompaction = audit.ReachAsync;
        var auditFile = Path.Combine(local.SpoolDir, AuditDatabase.FileName);
        var forecasts = new ForecastHandler(identity.Id.Value, log, log.Requests, loop, auditFile);
        var aside = SetAsideAssembly.Keeper(identity.Id, safety, loop, commands);
        var view = new NodeView(
            identity, loop, history, log, udp, ring, () => Protection(watch, guard, floating, local), agents, forecasts,
            new ReportGenerator(auditFile, identity.ConfigFile, TimeProvider.System), aside);
        DoorAssembly.Assemble(identity, log, loop, view.Removed);
        var alerts = new AlertDispatcher(
            identity, spool.Incarnation, loop, log, view.StatusOf, commands,
            new AlertSender(identity.Id, identity.Self.Hostname, new ScriptRunner(), new HostClock()),
            TimeProvider.System, loggers.CreateLogger<AlertDispatcher>());
        var words = new ControlAssembly(identity, loop, log, commands);
        words.AddViews(view, forecasts);
        words.AddHistory(history, audit);
        words.AddKeys(rotator);
        var dismissal = new Dismissal(identity.Id, log, loop, ring);
        words.AddDismissal(dismissal);
        words.AddJoining(guests, ring, loggers.CreateLogger<Reception>());
        words.AddAlerts(alerts);
        words.AddDirectories(replicator);
        SetAsideAssembly.AddRemoval(words, aside);
        PostgresAssembly.Assemble(words, databases, ring, loggers.CreateLogger<OwnCopies>(), safety);
        var steps = new CopySteps(identity.Id, log.Requests, databases);
        var jobs = new JobParts(loop, view, commands, forecasts, steps, identity.ConfigFile);
        new JobHandler(identity.Id, jobs, loggers.CreateLogger<JobHandler>()).AddTo(words.Routes);
        var disks = DrbdAssembly.Assemble(words, safety, () => log.Leadership.IsSelf);
        PartHandler.Open(log.Requests, new ReportPlace(identity.ConfigFile, local), view);
        var control = new ControlServer(
            new ControlOptions(Path.Combine(local.RunDir, ControlProtocol.SocketName), local.ClusterGroup),
            words.Routes,
            loggers.CreateLogger<ControlServer>());
        var figures = new FigureCollector(identity, loop, log, leaseMargin, view.StatusOf);
        var http = new HttpServer(
            HttpOptions.Of(identity),
            view,
            () => new NodeGauges(identity.Id, figures, meter, loop.Counts, () => udp.Unsent, log.Counters, () => loop.LeaderChanges, () => audit.Applied),
            figures.RefreshAsync,
            loggers);
        return new DaemonParts(identity, log, log.Peers, udp, loop, control, rotator, guard, watch, floating, audit, http, replicator, alerts, addresses, mounts, links, checks, readiness, databases, disks, exits, logs,
            new OwnFileMonitor(identity.ConfigFile, configuration), dismissal.Dismissed, aside);
    }

    private static void Replicate(
        NodeIdentity identity, Replicator replicator, CopyHistory copies, PushGates gates, NodeLoop loop, ClusterLog log, CommandForwarder commands, StartedGroups groups,
        ResourceLogs logs, DataSafety safety)
    {
        Func<Task<ClusterState>> look = () => loop.AskAsync((core, _) => core.State);
        var sync = new PushReceiver(identity.Id, log.Requests, copies, gates, safety, look);
        replicator.Connect(
            look,
            async (push, cancellationToken) =>
            {
                var report = new PushedReport(push.Name, push.Slot.ToString(), push.Token.Value, push.From.Value, push.To.Value, push.IsComplete, push.Detail);
                var request = new SyncReportRequest(report);
                return (await commands.RunAsync($"node:{identity.Id}", request, cancellationToken))?.Outcome == CommandOutcome.Committed;
            },
            sync,
            new Pusher(identity.Id, copies, sync, new ScriptRunner(), groups, logs, TimeProvider.System),
            new ListScripts(identity.Id, Path.GetDirectoryName(Path.GetFullPath(identity.ConfigFile))!, new ScriptRunner(), groups, logs));
    }

    private static ProtectionFacts Protection(GuardSupervisor watch, GuardLink guard, FloatingAddresses floating, LocalSettings local)
    {
        var status = watch.Status;
        return new ProtectionFacts
        {
            GuardProblem = status.Problem,
            GuardRemedy = status.Remedy,
            NeedsGate = floating.NeedsGate,
            GateProblem = floating.GateProblem,
            GuardsCrontabs = local.GuardsCrontabs,
            FenceProblem = guard.FenceProblem,
            // Only root can have these privileges.
            Refused = Environment.IsPrivilegedProcess ? guard.Refused | (PacketSocket.IsAllowed ? Privileges.None : Privileges.RawSockets) : Privileges.None,
        };
    }

    private static AuthKeyStore OpenKeys(NodeIdentity identity) => StartupException.Unless(
        () => new AuthKeyStore(identity.KeyedBy, identity.AuthKey), "cannot read the keys of a rotation", "give them to the account that runs drcmd");

    private static FloatingAddresses Floating(NodeIdentity identity, AddressHolder holder, InterfaceRecord interfaces, ILoggerFactory loggers)
    {
        var announcer = new AddressAnnouncer();
        return new FloatingAddresses(
            identity.Id,
            holder,
            interfaces,
            new KernelGate(GateText.TableName(identity.Id.Value, identity.Local.RunDir), loggers.CreateLogger<KernelGate>()),
            announcer,
            new ClaimMonitor(announcer.AnnounceOnce, loggers.CreateLogger<ClaimMonitor>()),
            removed => new AddressMonitor(holder, removed, loggers.CreateLogger<AddressMonitor>()));
    }

    public static CrontabPlace Crontabs(NodeIdentity identity, ILoggerFactory loggers, DataSafety? safety = null) =>
        new(identity.Local.RunDir, identity.Local.GuardsCrontabs, TimeProvider.System, HostCron.Rules())
        {
            Logger = loggers.CreateLogger<CrontabPlace>(),
            Safety = safety,
        };

    public static ActionExecutor Actions(NodeIdentity identity, StartedGroups groups, AddressHolder addresses, Func<IpAddressDefinition, string?> takeRemoval, ResourceLogs logs, ILoggerFactory loggers,
        OwnCopies? databases = null, DataSafety? safety = null)
    {
        var crontabs = Crontabs(identity, loggers, safety);
        return new ActionExecutor(
            identity.Id,
            new ScriptRunner(),
            new ResourceWorks(crontabs, addresses, new AddressAnnouncer(), groups) { TakeRemoval = takeRemoval, Databases = databases }.Of,
            groups,
            logs,
            loggers.CreateLogger<ActionExecutor>());
    }

    /// <summary>cm.cfg names the first members of a new cluster. Once there is a log, the log defines its members.</summary>
    private static ClusterLog OpenLog(
        NodeIdentity identity, bool knowsPlaces, TransportKeys keys, PeerPaths paths, GuestDoor guests,
        LogGeneration generation, ILogger logger)
    {
        var definition = identity.Places;
        var nodes = definition.Nodes.ToDictionary(n => n.Id.Value, n => NodeAddresses.Of(n, definition).Log);
        return new ClusterLog(
            new ClusterLogOptions
            {
                Self = identity.Id.Value,
                Nodes = nodes,
                KnowsPlaces = knowsPlaces,
                Members = definition.Nodes.Where(n => n.IsVoter).ToDictionary(n => n.Id.Value, n => nodes[n.Id.Value]),
                Keys = keys,
                Directory = identity.Local.SpoolDir,
                Generation = generation,
                Paths = paths,
                Guests = guests,
                Digest = ConfigDigest.Of(identity.Definition),
                Times = ElectionTimes.Within(definition.Timing.LeaderlessMax),
                Witnesses = definition.Nodes.Where(n => n.IsWitness).Select(n => n.Id.Value).ToHashSet(),
            },
            logger);
    }
}
