using Drcm.Consensus.Membership;
using Drcm.Node.Host.Logging;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Loop;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Directories;
using Drcm.Node.Replicas.Directories.Receiving;
using Drcm.Node.Replicas.Directories.Sending;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Addresses;
using Drcm.Node.Resources.Announcements;
using Drcm.Node.Resources.Crontabs;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Safety;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Startup;

/// <summary>The parts that start and stop resources, and that write their data and files.</summary>
internal sealed record ResourcesAssembly(
    ResourceLogs Logs,
    ConfigurationWriter Configuration,
    DataSafety Safety,
    LocalReplicas Databases,
    ActionExecutor Executor,
    CopyHistory PushHistory,
    PushGates Gates,
    Replicator Replicator,
    ExitMonitor<ResourceId> Exits
)
{
    public static ResourcesAssembly Assemble(
        NodeIdentity identity,
        SpoolAssembly spool,
        ProtectionAssembly protection,
        ILoggerFactory loggers,
        LogWriter writer
    )
    {
        var (local, applied, edited) = (identity.Local, spool.Applied, spool.Edited);
        var (groups, holder, floating) = (protection.Groups, protection.Holder, protection.Addresses);
        var logs = new ResourceLogs(local, TimeProvider.System) { Writer = writer };
        var configuration = new ConfigurationWriter(
            identity.ConfigFile,
            local.SpoolDir,
            applied,
            edited,
            loggers.CreateLogger<ConfigurationWriter>()
        );
        var safetyLog = loggers.CreateLogger<DataSafety>();
        var safety = new DataSafety(local.SpoolDir) { Notice = text => safetyLog.LogWarning("{Text}", text) };
        var databases = new LocalReplicas(identity.Id, spool.Opened.Incarnation) { Watch = protection.Primaries };
        var actions = Actions(identity, groups, holder, floating.TakeRemoval, logs, loggers, databases, safety);
        var copies = new CopyHistory(local.SpoolDir, local.RunDir);
        var gates = new PushGates(local.RunDir, local.ClusterGroup);
        var replicator = new Replicator(
            identity.Id,
            copies,
            gates,
            TimeProvider.System,
            loggers.CreateLogger<Replicator>()
        );
        actions.Replicated = replicator;
        databases.PushFiles = replicator.BeforeSwitchoverAsync;
        var exits = new ExitMonitor<ResourceId>();
        actions.Exits = exits;
        return new(logs, configuration, safety, databases, actions, copies, gates, replicator, exits);
    }

    /// <summary>Connects the replicated directories with the log and the other nodes.</summary>
    public void ConnectDirectories(
        NodeIdentity identity,
        NodeLoop loop,
        ClusterLog log,
        CommandForwarder commands,
        StartedGroups groups
    )
    {
        Func<Task<ClusterState>> look = () => loop.AskAsync((core, _) => core.State);
        var sync = new PushReceiver(identity.Id, log.Requests, PushHistory, Gates, Safety, look);
        var tools = new PushTools(identity.Id, Gates.MakeFolder, groups, Logs);
        Replicator.Links = new(
            look,
            async (push, cancellationToken) =>
            {
                var report = new PushedReport(
                    push.Name,
                    push.Slot.ToString(),
                    push.Token.Value,
                    push.From.Value,
                    push.To.Value,
                    push.IsComplete,
                    push.Detail,
                    push.IsLast,
                    push.Source
                );
                var request = new SyncReportRequest(report);
                return (await commands.RunAsync($"node:{identity.Id}", request, cancellationToken))?.Outcome
                    == CommandOutcome.Committed;
            },
            copies => loop.Notice((own, _) => own.CopiesSeen(copies)),
            sync,
            new Pusher(PushHistory, sync, tools),
            new ListScripts(Path.GetDirectoryName(Path.GetFullPath(identity.ConfigFile))!, PushHistory.Folder, tools),
            Safety
        );
    }

    public static CrontabPlace Crontabs(NodeIdentity identity, ILoggerFactory loggers, DataSafety? safety = null) =>
        new(identity.Local.RunDir, identity.Local.GuardsCrontabs, TimeProvider.System, HostCron.Rules())
        {
            Logger = loggers.CreateLogger<CrontabPlace>(),
            Safety = safety,
        };

    public static ActionExecutor Actions(
        NodeIdentity identity,
        StartedGroups groups,
        AddressHolder addresses,
        Func<IpAddressDefinition, string?> takeRemoval,
        ResourceLogs logs,
        ILoggerFactory loggers,
        LocalReplicas? databases = null,
        DataSafety? safety = null
    )
    {
        var crontabs = Crontabs(identity, loggers, safety);
        return new ActionExecutor(
            identity.Id,
            new ScriptRunner(),
            new ResourceWorks(crontabs, addresses, new AddressAnnouncer(), groups)
            {
                TakeRemoval = takeRemoval,
                Databases = databases,
            }.Of,
            groups,
            logs,
            loggers.CreateLogger<ActionExecutor>()
        );
    }
}
