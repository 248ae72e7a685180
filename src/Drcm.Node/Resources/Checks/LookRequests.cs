using System.Text.Json;
using Drcm.Consensus.Transport;
using Drcm.Node.Peers.Requests;
using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Resources.Checks;

/// <summary>Answers <c>drcmd ready</c>, which asks this node to look now. A look may take longer than a request may, so
/// the answer is empty while it goes on.</summary>
internal sealed class LookRequests(NodeId self, ReadinessMonitor monitor, HostReadiness host)
{
    /// <summary>Most looks at the same time, and most findings in an answer.</summary>
    private const int LooksMax = 4;

    private const int FindingsMax = 200;

    private static readonly TimeSpan AnswerWithin = RequestLimits.AnswerTimeout / 2;

    private readonly Dictionary<Guid, Task<ImmutableArray<UnfitReport>?>> _looks = [];

    public void Open(IPeerRequests requests) => requests.Serve(PeerKind.HostCheck, AnswerAsync);

    private async ValueTask<ReadOnlyMemory<byte>> AnswerAsync(PeerRequest request, CancellationToken cancellationToken)
    {
        var look = BeginAsync(
            JsonSerializer.Deserialize(request.Body.Span, VisitJson.Default.LookQuestion) ?? throw new JsonException()
        );
        try
        {
            var answer = await look.WaitAsync(AnswerWithin, cancellationToken) is { } found
                ? new ReadinessAnswer(self.Value, [.. found.Take(FindingsMax)], null)
                : new ReadinessAnswer(self.Value, [], "drcm config check has failed there");
            return JsonSerializer.SerializeToUtf8Bytes(answer, ReadinessJson.Default.ReadinessAnswer);
        }
        catch (TimeoutException)
        {
            return ReadOnlyMemory<byte>.Empty;
        }
    }

    private Task<ImmutableArray<UnfitReport>?> BeginAsync(LookQuestion question)
    {
        lock (_looks)
        {
            if (_looks.TryGetValue(question.Id, out var known))
                return known;
            foreach (var (id, look) in _looks)
            {
                if (look.IsCompleted)
                    _looks.Remove(id);
            }
            if (_looks.Count >= LooksMax)
                throw new IOException("it is busy with other checks");
            return _looks[question.Id] = Task.Run(async () =>
                question.File is { } file
                    ? await host.TryAsync(file, CancellationToken.None)
                    : await monitor.CheckAsync(isAsked: true, CancellationToken.None)
            );
        }
    }
}
