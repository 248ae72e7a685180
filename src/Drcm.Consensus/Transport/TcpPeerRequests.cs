namespace Drcm.Consensus.Transport;

/// <summary>Sends requests over separate connections, with one request at a time on each. A connection is kept for
/// later requests.</summary>
internal sealed class TcpPeerRequests(
    string self,
    PeerHandshake handshake,
    IPAddress? localAddress,
    Func<TimeSpan> connectTimeout,
    TransportCounters counters,
    RequestDoor door
) : IPeerRequests, IAsyncDisposable
{
    private readonly RequestHandlers _handlers = new(door);
    private readonly Lock _sync = new();
    private readonly CancellationTokenSource _stop = new();
    private Dictionary<string, RequestPeer> _peers = new(StringComparer.Ordinal);

    public void Serve(byte kind, Func<PeerRequest, CancellationToken, ValueTask<ReadOnlyMemory<byte>>> handler) =>
        _handlers.Set(kind, handler);

    /// <summary>Replaces the nodes to which requests can be sent.</summary>
    public void SetPeers(IReadOnlyDictionary<string, IPEndPoint> peers)
    {
        lock (_sync)
        {
            Dictionary<string, RequestPeer> next = new(StringComparer.Ordinal);
            foreach (var (name, endPoint) in peers.Where(p => p.Key != self))
            {
                next[name] =
                    _peers.TryGetValue(name, out var known) && known.EndPoint.Equals(endPoint)
                        ? known
                        : new(name, endPoint, handshake, localAddress, connectTimeout, counters);
            }

            foreach (var gone in _peers.Values.Except(next.Values))
            {
                gone.Dispose();
            }

            _peers = next;
        }
    }

    public async ValueTask<ReadOnlyMemory<byte>> AskAsync(
        string member,
        byte kind,
        ReadOnlyMemory<byte> request,
        CancellationToken cancellationToken
    )
    {
        if (request.Length > RequestLimits.BytesMax)
        {
            throw new ArgumentException(
                $"a request has at most {RequestLimits.BytesMax} bytes, this one {request.Length}",
                nameof(request)
            );
        }

        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        deadline.CancelAfter(RequestLimits.AnswerTimeout);
        var (status, body) =
            member == self
                ? await _handlers.AnswerAsync(kind, new(self, request), cancellationToken)
                : await PeerOf(member).AskAsync(kind, request, deadline.Token, cancellationToken);
        if (status != RequestStatus.Refused)
        {
            return RequestHandlers.Open(member, kind, status, body);
        }

        var refusal = RequestRefusal.Read(body.Span);
        door.Refused(refusal);
        throw new PeerUnreachableException(refusal.Reason, mayHaveArrived: false) { IsRefused = true };
    }

    /// <summary>Answers the requests of one connection, until either side closes it or the other side breaks the
    /// format.</summary>
    public Task ServeAsync(PeerStream stream, string from, CancellationToken cancellationToken) =>
        new RequestServing(stream, from, _handlers, counters).RunAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        SetPeers(new Dictionary<string, IPEndPoint>());
    }

    private RequestPeer PeerOf(string member)
    {
        lock (_sync)
        {
            return _peers.TryGetValue(member, out var peer)
                ? peer
                : throw new PeerUnreachableException(
                    $"the address of {member} is not known here",
                    mayHaveArrived: false
                );
        }
    }
}
