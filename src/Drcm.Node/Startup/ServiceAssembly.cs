using Drcm.Node.History.Audit;
using Drcm.Node.History.AuditTool;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Loop;
using Drcm.Node.Protection.Guarding;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Resources.Checks;
using Drcm.Node.Service.Alerts;
using Drcm.Node.Service.Commands;
using Drcm.Node.Service.Control;
using Drcm.Node.Service.Databases;
using Drcm.Node.Service.Http;
using Drcm.Node.Service.Joining;
using Drcm.Node.Service.Rotation;
using Drcm.Node.Service.Scraping;
using Drcm.Node.Service.SetAside;
using Drcm.Node.Service.Support;
using Drcm.Node.Service.Support.Excerpts;
using Drcm.Node.Spool.Storage;
using Drcm.Node.Startup.Postgres;
using Drcm.StateMachine.Views.Protocol;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Startup;

/// <summary>The parts that serve operators and other nodes: history, views, alerts, control socket and HTTP.</summary>
internal sealed class ServiceAssembly
{
    private readonly NodeAssembly _node;
    private readonly NodeLoop _loop;
    private readonly CommandForwarder _commands;
    private readonly ForecastHandler _forecasts;
    private readonly NodeView _view;

    public ServiceAssembly(NodeAssembly node, LoopAssembly core, CommandForwarder commands, ILoggerFactory loggers)
    {
        (_node, _loop, _commands) = (node, core.Loop, commands);
        var (identity, spool, peers, protection, resources) = node;
        var (local, log, loop) = (identity.Local, peers.Log, core.Loop);
        Rotator = new KeyRotator(identity.Id, peers.Keys, loop, log, log.Requests, loggers.CreateLogger<KeyRotator>());
        Watch = new GuardSupervisor(
            protection.Guard,
            (isGuarded, why) => loop.Notice((host, _) => host.GuardChanged(isGuarded, why)),
            loggers.CreateLogger<GuardSupervisor>()
        );
        var auditFile = Path.Combine(local.SpoolDir, AuditDatabase.FileName);
        var auditOptions = new AuditOptions(auditFile, TimeSpan.FromDays(local.AuditDaysToKeep), local.MaxAuditSize);
        Audit = new AuditWriter(log, auditOptions, TimeProvider.System, loggers.CreateLogger<AuditWriter>());
        resources.Logs.Ended = Audit.Ran;
        core.Compaction.BeforeCompaction = Audit.ReachAsync;
        loop.LogEnds = end => Audit.LogEnds(end.Since(Audit.Applied, peers.History));
        _forecasts = new ForecastHandler(identity.Id.Value, log, log.Requests, loop, auditFile);
        SetAside = SetAsideAssembly.Keeper(identity.Id, resources.Safety, loop, commands);
        var pauses = new PauseHistory(local.SpoolDir, identity.Id.Value);
        Timing = new TimingHandler(identity.Id, loop, log.Requests, pauses);
        _view = new NodeView(
            identity,
            loop,
            peers.History,
            log,
            peers.Udp,
            peers.Keys,
            () => protection.Facts(Watch, local),
            core.Agents,
            _forecasts,
            new ReportGenerator(auditFile, identity.ConfigFile, TimeProvider.System),
            pauses,
            SetAside
        );
        DoorAssembly.Assemble(identity, log, loop, _view.Removed);
        Alerts = new AlertDispatcher(
            identity,
            spool.Opened.Incarnation,
            loop,
            log,
            _view.StatusOf,
            commands,
            new AlertSender(identity.Id, identity.Self.Hostname, new ScriptRunner(), new HostClock())
            {
                ClusterName = () => (loop.State.Definition ?? identity.Definition).Name,
                State = () => loop.State,
            },
            TimeProvider.System,
            loggers.CreateLogger<AlertDispatcher>()
        );
    }

    public KeyRotator Rotator { get; }

    public GuardSupervisor Watch { get; }

    public TimingHandler Timing { get; }

    public AuditWriter Audit { get; }

    public SetAsideKeeper SetAside { get; }

    public AlertDispatcher Alerts { get; }

    /// <summary>Creates the control socket with the handlers of all requests.</summary>
    public (ControlServer Server, Task Dismissed, Func<CancellationToken, Task> FollowDisks) AssembleControl(
        ReadinessMonitor readiness,
        ILoggerFactory loggers
    )
    {
        var (identity, local, log, ring) = (_node.Identity, _node.Identity.Local, _node.Peers.Log, _node.Peers.Keys);
        var (databases, safety) = (_node.Resources.Databases, _node.Resources.Safety);
        var words = new ControlAssembly(identity, _loop, log, _commands);
        words.AddViews(_view, _forecasts);
        words.AddHistory(_node.Peers.History, Audit);
        words.AddTiming(Timing);
        words.AddNetworks();
        words.AddTargetChecks(readiness);
        words.AddKeys(Rotator);
        var dismissal = new Dismissal(identity.Id, log, _loop, ring);
        words.AddDismissal(dismissal);
        words.AddJoining(_node.Peers.Guests, ring, loggers.CreateLogger<Reception>());
        words.AddAlerts(Alerts);
        words.AddDirectories(_node.Resources.Replicator);
        SetAsideAssembly.AddRemoval(words, SetAside);
        PostgresAssembly.Assemble(words, databases, _node.Peers, loggers.CreateLogger<LocalReplicas>(), safety);
        var steps = new NodeJobSteps(identity.Id, log.Requests, databases, log, _loop);
        var jobs = new JobParts(_loop, _view, _commands, _forecasts, steps, identity.ConfigFile);
        new JobHandler(identity.Id, jobs, loggers.CreateLogger<JobHandler>()).AddTo(words.Routes);
        var disks = DrbdAssembly.Assemble(words, safety, () => log.Leadership.IsSelf);
        var place = new ReportPlace(identity.ConfigFile, local);
        PartHandler.Open(log.Requests, place, _view);
        new LogsHandler(identity.Id, place, log.Requests, () => _loop.State).AddTo(words.Routes);
        var control = new ControlServer(
            new ControlOptions(Path.Combine(local.RunDir, ControlProtocol.SocketName), local.ClusterGroup),
            words.Routes,
            loggers.CreateLogger<ControlServer>()
        );
        return (control, dismissal.Dismissed, disks);
    }

    /// <summary>Creates the server of the status page, the metrics and the HTTP API.</summary>
    public HttpServer AssembleHttp(ILoggerFactory loggers)
    {
        var (identity, peers) = (_node.Identity, _node.Peers);
        var figures = new FigureCollector(identity, _loop, peers.Log, peers.LeaseMargin, _view.StatusOf);
        return new HttpServer(
            HttpOptions.Of(identity),
            _view,
            () =>
                new NodeGauges(
                    identity.Id,
                    figures,
                    peers.Meter,
                    _loop.Counts,
                    () => peers.Udp.Unsent,
                    peers.Log.Counters,
                    () => _loop.LeaderChanges,
                    () => Audit.Applied
                ),
            figures.RefreshAsync,
            loggers
        );
    }
}
