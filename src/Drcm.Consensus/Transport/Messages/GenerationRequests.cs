namespace Drcm.Consensus.Transport.Messages;

/// <summary>Requests that are only useful between nodes of one generation. In the first generation they are sent
/// unchanged. In a later one they have another kind, and the body starts with the name of the generation (length 1
/// byte, UTF-8). A node of another generation refuses the request and names its own generation.</summary>
internal sealed class GenerationRequests(IPeerRequests requests, Func<LogGeneration> generation) : IPeerRequests
{
    /// <summary>Added to the kind of a request in later generations. Both kinds are below 16, in the range that is
    /// reserved for the log.</summary>
    public const byte LaterKinds = 8;

    public ValueTask<ReadOnlyMemory<byte>> AskAsync(
        string member,
        byte kind,
        ReadOnlyMemory<byte> request,
        CancellationToken cancellationToken
    )
    {
        var own = generation();
        if (own.IsFirst)
        {
            return requests.AskAsync(member, kind, request, cancellationToken);
        }

        var name = Encoding.UTF8.GetBytes(own.Name);
        return requests.AskAsync(
            member,
            (byte)(kind + LaterKinds),
            (byte[])[checked((byte)name.Length), .. name, .. request.Span],
            cancellationToken
        );
    }

    public void Serve(byte kind, Func<PeerRequest, CancellationToken, ValueTask<ReadOnlyMemory<byte>>> handler)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(kind, LaterKinds);
        requests.Serve(kind, (request, cancellationToken) =>
            generation() is { IsFirst: false } own ? throw Refusal(own, "") : handler(request, cancellationToken)
        );
        requests.Serve((byte)(kind + LaterKinds), (request, cancellationToken) =>
        {
            var body = request.Body;
            if (body.Length == 0 || body.Length <= body.Span[0])
            {
                throw new IOException("the request names no generation");
            }

            var name = Encoding.UTF8.GetString(body.Span.Slice(1, body.Span[0]));
            return generation() is var own && own.Name == name
                ? handler(request with { Body = body[(1 + body.Span[0])..] }, cancellationToken)
                : throw Refusal(own, name);
        });
    }

    private static IOException Refusal(LogGeneration own, string asked) =>
        new($"it lives in generation {own} of the log, and was asked about {new LogGeneration(asked, "")}");
}
