using System.Text.Json.Serialization;
using Drcm.Consensus.Transport;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;

namespace Drcm.Node.Service.Postgres;

/// <summary>Asks a node whether it has a place and room for each tablespace of a database that is to begin.</summary>
internal static class TablespaceCheck
{
    private static readonly PeerCall<TablespaceNeeds, TablespaceAnswer> Call = new(
        PeerKind.DatabaseTablespaces,
        TablespaceJson.Default.TablespaceNeeds,
        TablespaceJson.Default.TablespaceAnswer
    );

    public static void Serve(IPeerRequests peers) =>
        Call.Serve(peers, async (_, needs, stop) => new(await WhyNotAsync(needs, stop)));

    /// <returns>Why the node cannot copy them, with the remedy; null: it can.</returns>
    /// <exception cref="PeerUnreachableException">There was no answer.</exception>
    public static async Task<string?> AskAsync(
        IPeerRequests peers,
        string node,
        TablespaceNeeds needs,
        CancellationToken cancellationToken
    ) => (await Call.AskAsync(peers, node, needs, cancellationToken)).Problem;

    private static async Task<string?> WhyNotAsync(TablespaceNeeds needs, CancellationToken cancellationToken)
    {
        try
        {
            var files = await EmptyCluster.OfAsync(needs.Cluster, cancellationToken, programs: needs.Programs) is null
                ? await new DatabaseSearch(programs: needs.Programs).FindAsync(needs.Cluster, cancellationToken)
                : null;
            return Tablespace.WhyNotCopied(needs.Tablespaces, files, needs.Bytes);
        }
        catch (Exception e) when (e is DatabaseException or IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }
}

/// <param name="Cluster">As the row of cm.cfg has it.</param>
/// <param name="Bytes">Size of all databases, with their tablespaces.</param>
internal sealed record TablespaceNeeds(string Cluster, long Bytes, Tablespace[] Tablespaces, string Programs = "");

internal sealed record TablespaceAnswer(string? Problem);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(TablespaceNeeds))]
[JsonSerializable(typeof(TablespaceAnswer))]
internal sealed partial class TablespaceJson : JsonSerializerContext;
