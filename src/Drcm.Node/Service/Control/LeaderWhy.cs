using System.Text.Json;
using Drcm.Consensus.Transport;
using Drcm.Node.Peers.Requests;
using Drcm.StateMachine;
using Drcm.StateMachine.Views.Explanations;
using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.Service.Control;

/// <summary>Has the leader answer <c>drcm why</c>, whichever node is asked: only the leader knows how long nodes and
/// links have been up, and what it is about to decide.</summary>
internal static class LeaderWhy
{
    /// <summary>After this time, the node answers itself.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    public static void Open(IPeerRequests requests, ControlHandler handler) => requests.Serve(
        PeerKind.Why,
        async (asked, cancellationToken) =>
        {
            var (answers, whyNot) = await handler.OwnWhyAsync(
                Encoding.UTF8.GetString(asked.Body.Span), null, cancellationToken);
            return JsonSerializer.SerializeToUtf8Bytes(new WhyAnswer(answers, whyNot), ControlJson.Default.WhyAnswer);
        });

    /// <returns>Null: the leader does not answer, or runs a release that does not know the question.</returns>
    public static async Task<WhyAnswer?> AskAsync(
        IPeerRequests requests, string leader, string name, CancellationToken cancellationToken)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(Patience);
        try
        {
            var told = await requests.AskAsync(leader, PeerKind.Why, Encoding.UTF8.GetBytes(name), patience.Token);
            return JsonSerializer.Deserialize(told.Span, ControlJson.Default.WhyAnswer);
        }
        catch (Exception e) when (e is PeerUnreachableException or JsonException
            || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return null;
        }
    }

    /// <summary>The answers of a node whose leader does not answer.</summary>
    public static ImmutableArray<Explanation> Instead(
        ImmutableArray<Explanation> answers, NodeId self, string leader) =>
    [
        .. answers.Select(a => a with
        {
            Waits = a.Waits.Add($"{self} answers itself, because {leader}, which leads and knows more, did not"),
        }),
    ];
}
