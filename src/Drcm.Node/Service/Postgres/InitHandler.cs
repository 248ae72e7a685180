using Drcm.Consensus.Transport;
using Drcm.Node.Loop;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Decisions.Databases;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Postgres;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.Service.Postgres;

/// <summary><c>drcm postgres init</c> on the node that has the data: shows what will happen, then has the leader begin
/// the database. The promotion in the log makes the nodes do the rest.</summary>
internal sealed partial class InitHandler
{
    private static readonly PeerCall<PostgresNeeds, PostgresHost> Call = new(
        PeerKind.DatabaseInit,
        ControlJson.Default.PostgresNeeds,
        ControlJson.Default.PostgresHost
    );

    private readonly NodeId _self;
    private readonly IPeerRequests _peers;
    private readonly NodeLoop _loop;
    private readonly LocalReplicas _copies;
    private readonly CommandForwarder _commands;

    public InitHandler(NodeId self, IPeerRequests peers, NodeLoop loop, LocalReplicas copies, CommandForwarder commands)
    {
        (_self, _peers, _loop, _copies, _commands) = (self, peers, loop, copies, commands);
        Call.Serve(peers, (_, needs, cancellationToken) =>
            new HostInspection(_self, needs).RunAsync(cancellationToken)
        );
        TablespaceCheck.Serve(peers);
    }

    /// <param name="name">Nickname of the database.</param>
    public async Task<PostgresPlan> PlanAsync(string name, CancellationToken cancellationToken) =>
        (await PlanAsync(name, await StateAsync(cancellationToken), cancellationToken)).Plan;

    /// <param name="actor">Who asked: <c>operator:NAME</c>.</param>
    /// <returns>Null: there is no leader.</returns>
    public async Task<CommandAnswer?> RunAsync(string actor, string name, CancellationToken cancellationToken)
    {
        var state = await StateAsync(cancellationToken);
        var (plan, own) = await PlanAsync(name, state, cancellationToken);
        if (own is null || !plan.WhyNot.IsEmpty)
            return CommandAnswer.Refused(RefusalCode.NotYet, plan.WhyNot);
        var copy = await CopyAsync(new ResourceId(ResourceKind.Postgres, name), cancellationToken);
        var begin = new PostgresBeginRequest(name, _self.Value, copy, own.Timeline);
        return await _commands.RunAsync(actor, begin, cancellationToken);
    }

    private Task<ClusterState> StateAsync(CancellationToken cancellationToken) =>
        _loop.AskAsync((core, _) => core.State).WaitAsync(cancellationToken);

    private async Task<(PostgresPlan Plan, DatabaseInspection? Own)> PlanAsync(
        string name,
        ClusterState state,
        CancellationToken cancellationToken
    )
    {
        var id = new ResourceId(ResourceKind.Postgres, name);
        var plan = new PostgresPlan(_self.Value, id.ToString(), [], 0, [], "", []);
        var refused = Decider.Decide(state, new BeginDatabase(name, _self, "", 1)).Refusals;
        if (!refused.IsEmpty)
            return (plan with { WhyNot = [.. refused.Select(r => r.Sentence)] }, null);
        var topology = Topology.Of(state.Definition!);
        var row = (PostgresDefinition)topology.Resources[id];
        var nodes = CandidatesOf(topology, id);
        try
        {
            var address = nodes.First(n => n.Id == _self).KeepAliveAddresses[0];
            var clients = ClientAddress.Of(topology.Definition, id);
            var own = await DatabaseInspection.TakeAsync(
                _self.Value,
                row,
                address,
                clients,
                nodes.Length,
                cancellationToken
            );
            if (own.Tablespaces is [var first, ..] && state.Level < FeatureLevel.Fourth)
            {
                throw new DatabaseException(
                    $"the database has a tablespace in {first.Location}, which an earlier "
                        + "release of drcm cannot copy; first update drcm on all nodes"
                );
            }
            var others = await Task.WhenAll(
                nodes.Where(n => n.Id != _self).Select(n => AskAsync(n.Id, own, cancellationToken))
            );
            string[] waits = WaitingCommits.AtBeginning(row) is { } wait ? [wait] : [];
            return (
                plan with
                {
                    WhyNot =
                    [
                        .. own.Problems,
                        .. others
                            .Where(o => o.Problem.Length > 0)
                            .Select(o => $"{o.Node} cannot copy the data: {o.Problem}"),
                    ],
                    Bytes = own.Needs.Bytes,
                    Restarts = own.Restarts,
                    Unit = own.Unit,
                    Warnings = [.. waits, .. own.Warnings, .. others.SelectMany(o => o.Warnings)],
                    Others = [.. others],
                },
                own
            );
        }
        catch (Exception e) when (e is DatabaseException or IOException or UnauthorizedAccessException)
        {
            return (plan with { WhyNot = [e.Message] }, null);
        }
    }

    private static NodeDefinition[] CandidatesOf(Topology topology, ResourceId id) =>
        [
            .. topology
                .SlotsOf(id)
                .SelectMany(s => topology.Slots[s].Candidates)
                .Distinct()
                .Select(c => topology.Definition.Nodes[c]),
        ];

    private async Task<PostgresHost> AskAsync(NodeId node, DatabaseInspection own, CancellationToken cancellationToken)
    {
        try
        {
            var inData = own.Needs with { Bytes = own.Needs.Bytes - own.Tablespaces.Sum(space => space.Bytes) };
            var host = await Call.AskAsync(_peers, node.Value, inData, cancellationToken);
            if (own.Tablespaces.Length == 0 || host.IsReplica || host.Problem.Length > 0)
                return host;
            var needs = new TablespaceNeeds(own.Needs.Cluster, own.Needs.Bytes, own.Tablespaces, own.Needs.Programs);
            var problem = await TablespaceCheck.AskAsync(_peers, node.Value, needs, cancellationToken);
            return host with { Problem = problem ?? "" };
        }
        catch (PeerUnreachableException)
        {
            return new PostgresHost(node.Value, "", IsSilent: true);
        }
    }

    /// <summary>The name of the own copy, which it gets when it is looked at for the first time.</summary>
    private async Task<string> CopyAsync(ResourceId database, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (_copies.Of(database) is { Report: { } report })
                return report.Copy;
            await Task.Delay(TimeSpan.FromMilliseconds(20), cancellationToken);
        }
    }
}
