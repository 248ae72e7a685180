using Drcm.Consensus.Transport;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Decisions.Databases;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Postgres;

namespace Drcm.Node.Service.Postgres;

/// <content><c>--create</c>: the database begins empty. An empty folder may be a lost disk, so the log and all nodes of
/// the database must first confirm that there are no data.</content>
internal sealed partial class InitHandler
{
    /// <summary>1 while a database is created. A second <c>initdb</c> would fail, and empty the same folder.</summary>
    private int _creating;

    /// <param name="name">Nickname of the database.</param>
    public async Task<PostgresPlan> PlanCreationAsync(string name, CancellationToken cancellationToken) =>
        (await FindPlaceAsync(name, cancellationToken)).Plan;

    /// <inheritdoc cref="RunAsync"/>
    public async Task<CommandAnswer?> CreateAsync(string actor, string name, CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _creating, 1) == 1)
            return CommandAnswer.Refused(RefusalCode.NotYet, $"{_self} is creating a database; wait for that command");
        try
        {
            var (plan, place) = await FindPlaceAsync(name, cancellationToken);
            if (place is null || !plan.WhyNot.IsEmpty)
                return CommandAnswer.Refused(RefusalCode.NotYet, plan.WhyNot);
            await place.CreateFirstAsync(cancellationToken);
            var files = await place.Search.FindAsync(place.Cluster, cancellationToken);
            var folders = new ServerFolders(files);
            folders.MakeLog();
            _ = await folders.MakeAsync(cancellationToken);
            await new DatabaseServer(files).StartUnmanagedAsync(cancellationToken);
            var answer = await RunAsync(actor, name, cancellationToken);
            return answer is { Outcome: not CommandOutcome.Committed }
                ? answer with
                {
                    Lines =
                    [
                        .. answer.Lines,
                        $"{files.Data} is created, and runs; repeat the command without --create",
                    ],
                }
                : answer;
        }
        catch (Exception e) when (e is DatabaseException or IOException or UnauthorizedAccessException)
        {
            return CommandAnswer.Refused(RefusalCode.NotYet, e.Message);
        }
        finally
        {
            Volatile.Write(ref _creating, 0);
        }
    }

    private async Task<(PostgresPlan Plan, EmptyCluster? Place)> FindPlaceAsync(
        string name,
        CancellationToken cancellationToken
    )
    {
        var (state, id) = (await StateAsync(cancellationToken), new ResourceId(ResourceKind.Postgres, name));
        var plan = new PostgresPlan(_self.Value, id.ToString(), [], 0, [], "", []);
        if (Decider.Decide(state, new BeginDatabase(name, _self, "", 1)).Refusals is [_, ..] refused)
            return (plan with { WhyNot = [.. refused.Select(r => r.Sentence)] }, null);
        if (state.Level < FeatureLevel.Sixth)
            return (plan with { WhyNot = ["--create needs this release on every node; drcm status shows each"] }, null);
        var topology = Topology.Of(state.Definition!);
        var row = (PostgresDefinition)topology.Resources[id];
        try
        {
            if (await EmptyCluster.OfAsync(row.Cluster, cancellationToken, programs: row.Programs) is not { } place)
            {
                var why = $"{row.Cluster} on {_self} is not empty; to begin with its data, leave out --create";
                return (plan with { WhyNot = [why] }, null);
            }
            _ = place.Search.ProgramsOf(place.Version);
            var needs = new PostgresNeeds(
                _self.Value,
                row.Cluster,
                place.Version,
                HostInspection.PortDefault,
                0,
                "",
                []
            )
            {
                Programs = row.Programs,
            };
            var others = await Task.WhenAll(
                CandidatesOf(topology, id)
                    .Where(n => n.Id != _self)
                    .Select(n => AskAsync(n.Id, needs, cancellationToken))
            );
            string[] waits = WaitingCommits.AtBeginning(row) is { } wait ? [wait] : [];
            return (
                plan with
                {
                    WhyNot = [.. others.Select(WhyNotEmpty).OfType<string>()],
                    Others = [.. others],
                    Warnings = [.. waits],
                },
                place
            );
        }
        catch (Exception e) when (e is DatabaseException or IOException or UnauthorizedAccessException)
        {
            return (plan with { WhyNot = [e.Message] }, null);
        }
    }

    private static string? WhyNotEmpty(PostgresHost host) =>
        host switch
        {
            { IsSilent: true } => $"{host.Node} does not answer, and may have the data; start it first",
            { Directory.Length: > 0 } =>
                $"{host.Node} has data in {host.Directory}; begin with them there, without --create, or move them away",
            { Problem.Length: > 0 } => $"{host.Node} is not ready for a new database: {host.Problem}",
            _ => null,
        };

    private async Task<PostgresHost> AskAsync(NodeId node, PostgresNeeds needs, CancellationToken cancellationToken)
    {
        try
        {
            return await Call.AskAsync(_peers, node.Value, needs, cancellationToken);
        }
        catch (PeerUnreachableException)
        {
            return new PostgresHost(node.Value, "", IsSilent: true);
        }
    }
}
