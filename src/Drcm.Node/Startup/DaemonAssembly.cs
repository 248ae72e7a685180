using Drcm.Node.Host.Logging;
using Drcm.Node.Loop;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Storage;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Startup;

/// <summary>Creates the parts of a daemon, one subsystem after the other. Each gets only those that exist before
/// it.</summary>
internal static class DaemonAssembly
{
    /// <param name="applied">The newest configuration that an earlier run of the daemon has read in the log; null:
    /// none.</param>
    /// <exception cref="StartupException">A port, a file or the spool cannot be used.</exception>
    public static DaemonParts Assemble(
        NodeIdentity identity,
        AppliedConfiguration? applied,
        ILoggerFactory loggers,
        LogWriter writer
    )
    {
        var spool = SpoolAssembly.Assemble(identity, applied);
        var peers = PeersAssembly.Assemble(identity, spool, loggers);
        var protection = ProtectionAssembly.Assemble(identity, spool, loggers);
        var resources = ResourcesAssembly.Assemble(identity, spool, protection, loggers, writer);
        var connections = protection.Connections(identity, peers.Log.Requests, loggers);
        resources.Executor.Connections = connections;
        var node = new NodeAssembly(identity, spool, peers, protection, resources);
        var core = new LoopAssembly(node, loggers);
        core.Connect();
        var (log, loop) = (peers.Log, core.Loop);
        var commands = new CommandForwarder(identity.Id.Value, log, log.Requests, loop);
        resources.ConnectDirectories(identity, loop, log, commands, protection.Groups);
        var readiness = ReadinessAssembly.Assemble(
            identity,
            loop,
            log.Requests,
            peers.Udp,
            resources.Configuration,
            resources.Replicator
        );
        var service = new ServiceAssembly(node, core, commands, loggers);
        var (control, dismissed, followDisks) = service.AssembleControl(readiness, loggers);
        var http = service.AssembleHttp(loggers);
        return new DaemonParts(
            identity,
            log,
            log.Peers,
            peers.Udp,
            loop,
            control,
            new ElectionTiming(loop, log, spool.Edited?.After),
            service.Timing,
            service.Rotator,
            protection.Guard,
            service.Watch,
            protection.Addresses,
            connections,
            service.Audit,
            http,
            resources.Replicator,
            service.Alerts,
            peers.Addresses,
            core.Mounts,
            core.Links,
            core.Checks,
            readiness,
            resources.Databases,
            followDisks,
            resources.Exits,
            resources.Logs,
            new OwnFileMonitor(identity.ConfigFile, resources.Configuration),
            dismissed,
            service.SetAside
        );
    }
}

/// <summary>The subsystems that exist before the node loop, which the loop and the service both use.</summary>
internal sealed record NodeAssembly(
    NodeIdentity Identity,
    SpoolAssembly Spool,
    PeersAssembly Peers,
    ProtectionAssembly Protection,
    ResourcesAssembly Resources
);
