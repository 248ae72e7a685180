using System.Text.Json;
using Drcm.Consensus.Transport;
using Drcm.Node.Host.Clock;
using Drcm.Node.Peers.Datagrams;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Service.Control;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Support;

/// <summary>The files of one node, and how they were collected.</summary>
/// <param name="Result">As in <see cref="ReportNode"/>.</param>
/// <param name="Status">Null: the daemon did not tell it. Its secrets may not be hidden.</param>
internal sealed record CollectedPart(
    string Node,
    string Result,
    string Why,
    ImmutableArray<ReportFile> Files,
    ClusterStatus? Status = null
)
{
    public ReadOnlyMemory<byte>? Find(string name) => Files.FirstOrDefault(f => f.Name == name)?.Content;
}

/// <summary>Fetches the parts of a report from the daemons, over the log's port.</summary>
/// <param name="secrets">For the status of older releases, which do not hide them.</param>
/// <param name="host">The node of this host; null: it is none.</param>
internal sealed class PartFetcher(TransportKeys keys, Secrets secrets, string? host)
{
    /// <summary>A host that is switched off does not answer at all, but a busy one must not be missed.</summary>
    private static readonly TimeSpan ConnectTimeout = Patience.For(TimeSpan.FromSeconds(5));

    private readonly long _run = Random.Shared.NextInt64();

    /// <summary>Tries one address of the node after the other.</summary>
    /// <param name="deadline">At that time, the method returns the data received so far.</param>
    public async Task<CollectedPart> FetchAsync(
        string node,
        NodeAddresses addresses,
        int bytesMax,
        CancellationToken deadline
    )
    {
        var first = await FetchAsync(node, addresses.Log, bytesMax, deadline);
        if (first.Result != ReportNode.NoAnswer)
            return first;
        foreach (var further in addresses.FurtherLog)
        {
            if (await FetchAsync(node, further, bytesMax, deadline) is { Result: not ReportNode.NoAnswer } part)
                return part;
        }
        return first;
    }

    private async Task<CollectedPart> FetchAsync(
        string node,
        IPEndPoint endPoint,
        int bytesMax,
        CancellationToken deadline
    )
    {
        var nodes = new Dictionary<string, IPEndPoint>(StringComparer.Ordinal) { [node] = endPoint };
        await using var asking = new PeerAsking(keys, nodes, ConnectTimeout, host);
        using var packed = new MemoryStream();
        var (result, why) = (ReportNode.Complete, "");
        try
        {
            for (var isLast = false; !isLast; )
            {
                var request = new PieceRequest(_run, bytesMax, (int)packed.Length);
                var answer = await asking.AskAsync(node, PeerKind.ReportPiece, request.Write(), deadline);
                if (answer.IsEmpty || packed.Length > 2L * bytesMax)
                    throw new IOException($"{node} sends no report");
                packed.Write(answer.Span[1..]);
                isLast = answer.Span[0] == PieceRequest.Last;
            }
        }
        catch (PeerUnreachableException e) when (e.IsUnknownRequest)
        {
            result = ReportNode.OlderRelease;
        }
        catch (Exception e) when (e is PeerUnreachableException or IOException or OperationCanceledException)
        {
            result = packed.Length > 0 ? ReportNode.Incomplete : ReportNode.NoAnswer;
            why =
                asking.Refused.Newest is [{ Reason.Length: > 0 } refused, ..] ? refused.Reason
                : e is OperationCanceledException ? "it was too slow"
                : e.Message;
        }
        var part = new CollectedPart(node, result, secrets.Hide(why), PartWriter.Unpack(packed.ToArray(), bytesMax));
        return result == ReportNode.NoAnswer ? part : await WithStatusAsync(part, asking, bytesMax, deadline);
    }

    private async Task<CollectedPart> WithStatusAsync(
        CollectedPart part,
        PeerAsking asking,
        int bytesMax,
        CancellationToken deadline
    )
    {
        try
        {
            if (part.Result != ReportNode.OlderRelease)
                return part.Find(NodePart.Status) is { } sent ? part with { Status = Read(sent) } : part;
            var status = Read(await asking.AskAsync(part.Node, PeerKind.Status, deadline));
            var file = new ReportFile(NodePart.Status, HiddenState.Of(status, secrets));
            return part with { Status = status, Files = file.Content.Length <= bytesMax ? [file] : [] };
        }
        catch (Exception e) when (e is PeerUnreachableException or JsonException or OperationCanceledException)
        {
            // Only the summary of the cluster's health needs it.
            return part;
        }
    }

    private static ClusterStatus Read(ReadOnlyMemory<byte> json) =>
        JsonSerializer.Deserialize(json.Span, ControlJson.Default.ClusterStatus) ?? throw new JsonException();
}
