using System.Text.Json.Serialization;
using Drcm.Consensus.Transport;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Postgres;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.Service.Postgres;

/// <summary>Asks nodes whether another database is in the place of their copy, and brings them a person's yes.
/// </summary>
internal sealed class OtherDataHandler
{
    private static readonly PeerCall<DataQuestion, DataAnswer> Call = new(
        PeerKind.DatabaseOtherData,
        OtherDataJson.Default.DataQuestion,
        OtherDataJson.Default.DataAnswer
    );

    private readonly NodeId _self;
    private readonly IPeerRequests _peers;
    private readonly Func<string, ReplaceConsent> _consentOf;
    private readonly Func<string, bool> _refuses;

    /// <param name="refuses">Whether this node refuses to copy the database with that nickname.</param>
    public OtherDataHandler(
        NodeId self,
        IPeerRequests peers,
        Func<string, ReplaceConsent> consentOf,
        Func<string, bool> refuses
    )
    {
        (_self, _peers, _consentOf, _refuses) = (self, peers, consentOf, refuses);
        Call.Serve(peers, (_, question, stop) => AnswerAsync(question, stop));
    }

    /// <summary>With a file: a warning for each node that it adds to a database, and that will not copy it. Otherwise:
    /// what the named node has, if it refuses.</summary>
    public async Task<PostgresPlan> FindAsync(
        ClusterState state,
        PostgresOtherDataRequest request,
        CancellationToken cancellationToken
    )
    {
        var plan = new PostgresPlan(_self.Value, "", [], 0, [], "", []);
        if (request.ConfigText is { } file)
        {
            var warnings = await Task.WhenAll(
                Added(state, file).Select(added => WarningAsync(state, added.Row, added.Node, cancellationToken))
            );
            return plan with { Warnings = [.. warnings.OfType<string>()] };
        }
        if (
            RowOf(state, request.Nickname) is not { } row
            || request.Node is not { } node
            || await AskAsync(node, DataQuestion.Of(row), cancellationToken) is not { Refuses: true } has
        )
            return plan;
        var host = new PostgresHost(node, "", has.Directory, has.Bytes, HasUserData: true) { DataName = has.DataName };
        return plan with { Database = row.Id.ToString(), Others = [host] };
    }

    /// <param name="actor"><c>operator:NAME</c>.</param>
    public async Task<CommandAnswer> AgreeAsync(
        ClusterState state,
        string actor,
        PostgresAgreeRequest request,
        CancellationToken cancellationToken
    )
    {
        if (RowOf(state, request.Nickname) is not { } row || request is not { Node: { } node, DataName: { } data })
            return CommandAnswer.Refused(RefusalCode.Invalid, "the request names no database, no node or no data");
        var yes = new Consent(data, actor.Replace(':', ' '), IsForReinit: request.NextJob == DatabaseJobs.Reinit);
        var why = await AskAsync(node, DataQuestion.Of(row) with { Yes = yes }, cancellationToken) switch
        {
            null => $"{node} does not answer",
            { Problem: { } problem } => $"{node}: {problem}",
            var answer => answer.DataName == data ? null : $"the data on {node} have changed since the question",
        };
        return why is null
            ? new CommandAnswer(CommandOutcome.Committed, 0, [])
            : CommandAnswer.Refused(RefusalCode.NotYet, $"{why}; repeat the command");
    }

    private static PostgresDefinition? RowOf(ClusterState state, string? nickname) =>
        state.Definition?.Resources.OfType<PostgresDefinition>().FirstOrDefault(r => r.Id.Nickname == nickname);

    /// <summary>Before a database has begun, <c>drcm postgres init</c> will ask.</summary>
    private static IEnumerable<(PostgresDefinition Row, NodeId Node)> Added(ClusterState state, string file) =>
        state.Definition is { } now && CmConfigReader.Read(file).Definition is { } next
            ? from row in next.Resources.OfType<PostgresDefinition>()
            where state.Databases.ContainsKey(row.Id.Nickname)
            from node in next.Nodes
            where
                ReleaseRules.MayRun(node, row.Id)
                && now.Nodes.Any(former => former.Id == node.Id && !ReleaseRules.MayRun(former, row.Id))
            select (row, node.Id)
            : [];

    private async Task<string?> WarningAsync(
        ClusterState state,
        PostgresDefinition row,
        NodeId node,
        CancellationToken cancellationToken
    )
    {
        var question = DataQuestion.Of(row);
        var isUp = state.Nodes.GetValueOrDefault(node)?.Status == NodeStatus.Up;
        if (!isUp || await AskAsync(node.Value, question, cancellationToken) is not { } has)
        {
            return state.Level >= FeatureLevel.Fifth
                ? null
                : $"{node} does not say what it has in {row.Cluster}. With an earlier release of drcm, it stops and "
                    + "replaces any other databases there, and deletes them after 7 days.";
        }
        if (has.DataName.Length == 0)
            return null;
        var primary = state.Databases[row.Id.Nickname].Last.Node.Value;
        if (
            has.MayBeCopy
            && (await AskAsync(primary, question, cancellationToken))?.Identifier is var system
            && (system is null || system == has.Identifier)
        )
            return null;
        return $"{node} has other databases ({Words.Size(has.Bytes)}) in {has.Directory}. It leaves them alone, and is "
            + $"no replica of {row.Id} until you run: drcm postgres reinit {ShellWords.Quoted(row.Id.Nickname)} {node}";
    }

    /// <returns>Null: the node does not answer, or runs an earlier release.</returns>
    private async Task<DataAnswer?> AskAsync(string node, DataQuestion question, CancellationToken cancellationToken)
    {
        try
        {
            return node == _self.Value
                ? await AnswerAsync(question, cancellationToken)
                : await Call.AskAsync(_peers, node, question, cancellationToken);
        }
        catch (PeerUnreachableException)
        {
            return null;
        }
    }

    private async Task<DataAnswer> AnswerAsync(DataQuestion question, CancellationToken cancellationToken)
    {
        try
        {
            var files = await new DatabaseSearch(programs: question.Programs).FindAsync(
                question.Cluster,
                cancellationToken
            );
            var (name, control) = (ReplaceConsent.Fingerprint(files) ?? "", ControlFile.Of(files));
            if (question.Yes is { } yes && yes.Data == name)
                _consentOf(question.Database).Store(yes);
            return new DataAnswer(
                name,
                files.Data,
                HostInspection.SizeOf(Path.Combine(files.Data, "base")),
                $"{control.System}",
                control.IsReplica || File.Exists(files.OwnSettings),
                _refuses(question.Database)
            );
        }
        catch (Exception e) when (e is DatabaseException or IOException or UnauthorizedAccessException)
        {
            return new DataAnswer("", Problem: e.Message);
        }
    }
}

/// <param name="Cluster">As the row of cm.cfg has it.</param>
/// <param name="Yes">Null: nothing changes.</param>
internal sealed record DataQuestion(string Database, string Cluster, Consent? Yes = null, string Programs = "")
{
    public static DataQuestion Of(PostgresDefinition row) => new(row.Id.Nickname, row.Cluster, Programs: row.Programs);
}

/// <param name="DataName">See <see cref="PostgresHost.DataName"/>.</param>
/// <param name="MayBeCopy">The data are a copy of a primary with the same <paramref name="Identifier"/>.</param>
/// <param name="Refuses">The node is listed for the database, and does not copy it because of these data.</param>
internal sealed record DataAnswer(
    string DataName,
    string Directory = "",
    long Bytes = 0,
    string? Identifier = null,
    bool MayBeCopy = false,
    bool Refuses = false,
    string? Problem = null
);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(DataQuestion))]
[JsonSerializable(typeof(DataAnswer))]
internal sealed partial class OtherDataJson : JsonSerializerContext;
