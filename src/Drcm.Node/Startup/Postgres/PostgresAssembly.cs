using Drcm.Node.Loop;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres;
using Drcm.Node.Service.Postgres;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Protocol.Requests;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Startup.Postgres;

/// <summary>Connects PostgreSQL with the log, the other nodes and the control socket.</summary>
internal static class PostgresAssembly
{
    /// <summary>A loop that has ended answers no question.</summary>
    private static readonly TimeSpan LoopTimeout = TimeSpan.FromSeconds(1);

    public static void Assemble(
        ControlAssembly node,
        LocalReplicas copies,
        PeersAssembly peers,
        ILogger logger,
        DataSafety safety
    )
    {
        var self = node.Identity.Id;
        var contexts = Contexts(node.Identity, peers, node.Loop, node.Commands, logger, safety);
        contexts.ConnectSafety();
        AddOtherData(node, copies, contexts);
        copies.Servers[ResourceKind.Postgres] = new PostgresServers(contexts.FindAsync)
        {
            GivesUp = contexts.GiveUpReplica,
        };
        copies.Notice = text => logger.LogWarning("{Text}", text);
        var init = new InitHandler(self, node.Peers, node.Loop, copies, node.Commands);
        var restart = new RestartHandler(self, copies);
        node.Routes.Add<PostgresPreviewRequest>(
            async (_, request, stop) => new(Postgres: await init.PlanAsync(request.Nickname ?? "", stop))
        );
        node.Routes.AddCommand<PostgresInitRequest>(
            (call, request, stop) => init.RunAsync(call.Actor, request.Nickname ?? "", stop)
        );
        node.Routes.Add<PostgresCreatePreviewRequest>(
            async (_, request, stop) => new(Postgres: await init.PlanCreationAsync(request.Nickname ?? "", stop))
        );
        node.Routes.AddCommand<PostgresCreateRequest>(
            (call, request, stop) => init.CreateAsync(call.Actor, request.Nickname ?? "", stop)
        );
        node.Routes.AddCommand<PostgresRestartRequest>(
            async (_, request, stop) => await restart.RunAsync(request.Nickname ?? "", stop)
        );
    }

    private static void AddOtherData(ControlAssembly node, LocalReplicas copies, ReplicaContexts contexts)
    {
        var other = new OtherDataHandler(node.Identity.Id, node.Peers, contexts.ConsentOf, name =>
            copies.Of(new ResourceId(ResourceKind.Postgres, name)) is { HasOtherDatabase: true }
        );
        node.Routes.Add<PostgresOtherDataRequest>(
            async (_, request, stop) => new(Postgres: await other.FindAsync(node.Loop.State, request, stop))
        );
        node.Routes.AddCommand<PostgresAgreeRequest>(
            async (call, request, stop) => await other.AgreeAsync(node.Loop.State, call.Actor, request, stop)
        );
    }

    private static ReplicaContexts Contexts(
        NodeIdentity identity,
        PeersAssembly peers,
        NodeLoop loop,
        CommandForwarder commands,
        ILogger logger,
        DataSafety safety
    ) =>
        new(
            identity.Id,
            identity.Local.SpoolDir,
            peers.Keys,
            () => loop.State.Definition ?? identity.Definition,
            text => logger.LogWarning("{Text}", text)
        )
        {
            Safety = safety,
            IsCopied = name =>
                loop.State.Databases.TryGetValue(name, out var database)
                && database.Last.Node != identity.Id
                && !Maintenance.Covers(loop.State, new ResourceId(ResourceKind.Postgres, name), identity.Id),
            MayGiveUp = name =>
                loop.State is { Level: >= FeatureLevel.Fourth } state
                && (
                    !state.Databases.TryGetValue(name, out var database)
                    || (database.MayBeWithdrawn && database.Last.Node == identity.Id)
                ),
            IsDown = node => loop.State.Nodes.GetValueOrDefault(node)?.Status != NodeStatus.Up,
            WorkingAddress = node =>
                peers.Udp.Paths.FirstWorking(peers.Udp.PathsTo(node).Select(p => p.Path))?.ToString(),
            ReplicaReports = name => ReplicaReportsAsync(loop, name),
            Deleted = (name, folder) =>
                Tell(commands, identity.Id, new PostgresDeletedRequest(name, identity.Id.Value, folder)),
            SetAside = (name, why) =>
                Tell(commands, identity.Id, new PostgresSetAsideRequest(name, identity.Id.Value, why)),
        };

    /// <summary>Asks for an event. Without a leader, only the node's log has it.</summary>
    private static void Tell(CommandForwarder commands, NodeId self, ControlRequest report) =>
        _ = commands.RunAsync($"node:{self}", report, CancellationToken.None);

    private static async Task<ReplicaReport[]> ReplicaReportsAsync(NodeLoop loop, string name)
    {
        try
        {
            var reports = await loop.AskAsync((core, now) => core.Seen(now).Reports).WaitAsync(LoopTimeout);
            return [.. reports.Values.SelectMany(heard => heard.Report.Databases).Where(copy => copy.Database == name)];
        }
        catch (TimeoutException)
        {
            return [];
        }
    }
}
