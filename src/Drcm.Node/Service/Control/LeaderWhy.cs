using System.Text.Json;
using Drcm.Consensus.Membership;
using Drcm.Consensus.Transport;
using Drcm.Node.Host.Clock;
using Drcm.Node.Peers.Requests;
using Drcm.StateMachine;
using Drcm.StateMachine.Views.Explanations;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.Service.Control;

/// <summary>Has the leader answer <c>drcm why</c>, whichever node is asked: only the leader knows how long nodes and
/// links have been up, and what it is about to decide.</summary>
internal sealed class LeaderWhy(NodeId self, ClusterLog log, ExplanationHandler own)
{
    /// <summary>After this time, the node answers itself.</summary>
    private static readonly TimeSpan Timeout = Patience.For(TimeSpan.FromSeconds(2));

    public void Open() => log.Requests.Serve(PeerKind.Why, async (asked, cancellationToken) =>
        {
            var answer = await OwnAsync(Encoding.UTF8.GetString(asked.Body.Span), null, cancellationToken);
            return JsonSerializer.SerializeToUtf8Bytes(answer, ControlJson.Default.WhyAnswer);
        });

    public async Task<ControlAnswer?> AnswerAsync(
        ControlCall call,
        WhyRequest request,
        CancellationToken cancellationToken
    )
    {
        var (answers, whyNot) = await FindAsync(request.Subject ?? "", request.At, cancellationToken);
        return answers.IsEmpty
            ? ControlAnswer.Refused(whyNot, "", ControlRoutes.Usage)
            : await call.SendAllAsync(answers.Select(a => new ControlAnswer(Why: a)), cancellationToken);
    }

    private async Task<WhyAnswer> FindAsync(string name, DateTimeOffset? at, CancellationToken cancellationToken)
    {
        if (at is not null || log.Leadership.Leader is not { } leader || leader == self.Value)
            return await OwnAsync(name, at, cancellationToken);
        if (await AskAsync(log.Requests, leader, name, cancellationToken) is { } told)
            return told;
        var (answers, whyNot) = await OwnAsync(name, null, cancellationToken);
        return new WhyAnswer(Instead(answers, self, leader), whyNot);
    }

    private async Task<WhyAnswer> OwnAsync(string name, DateTimeOffset? at, CancellationToken cancellationToken)
    {
        var (answers, whyNot) = await own.AnswerAsync(name, at, cancellationToken);
        return new WhyAnswer(answers, whyNot);
    }

    /// <summary>The answers of a node whose leader does not answer.</summary>
    internal static ImmutableArray<Explanation> Instead(ImmutableArray<Explanation> answers, NodeId self, string leader)
    {
        var remark = $"{self} answers itself, because {leader}, which leads and knows more, did not";
        return [.. answers.Select(a => a with { Waits = a.Waits.Add(remark) })];
    }

    /// <returns>Null: the leader does not answer, or runs a release that does not know the question.</returns>
    internal static async Task<WhyAnswer?> AskAsync(
        IPeerRequests requests,
        string leader,
        string name,
        CancellationToken cancellationToken
    )
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(Timeout);
        try
        {
            var told = await requests.AskAsync(leader, PeerKind.Why, Encoding.UTF8.GetBytes(name), timeout.Token);
            return JsonSerializer.Deserialize(told.Span, ControlJson.Default.WhyAnswer);
        }
        catch (Exception e)
            when (e is PeerUnreachableException or JsonException
                || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested)
            )
        {
            return null;
        }
    }
}
