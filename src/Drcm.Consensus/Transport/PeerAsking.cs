namespace Drcm.Consensus.Transport;

/// <summary>Sends requests to nodes over the log's port without being a node: for a command of a person who has the auth key. It accepts no connections and no
/// requests.</summary>
public sealed class PeerAsking : IAsyncDisposable
{
    /// <summary>Name that is sent to the nodes. No node has this name.</summary>
    private const string Self = "?";

    private readonly TcpPeerRequests _requests;

    /// <param name="keys">The cluster's keys.</param>
    /// <param name="nodes">Addresses of the nodes' log ports, by name.</param>
    /// <param name="connectTimeout">Time limit for the connection to each node.</param>
    public PeerAsking(TransportKeys keys, IReadOnlyDictionary<string, IPEndPoint> nodes, TimeSpan connectTimeout)
    {
        var counters = new TransportCounters();
        Refused = new RefusedPeers();
        _requests = new(Self, new PeerHandshake(Self, keys, Refused, counters), localAddress: null, connectTimeout, counters);
        _requests.SetPeers(nodes);
    }

    public RefusedPeers Refused { get; }

    /// <exception cref="PeerUnreachableException">There was no answer; the message contains the reason.</exception>
    public ValueTask<ReadOnlyMemory<byte>> AskAsync(string node, byte kind, CancellationToken cancellationToken) =>
        AskAsync(node, kind, ReadOnlyMemory<byte>.Empty, cancellationToken);

    /// <inheritdoc cref="IPeerRequests.AskAsync"/>
    public ValueTask<ReadOnlyMemory<byte>> AskAsync(
        string member, byte kind, ReadOnlyMemory<byte> request, CancellationToken cancellationToken) =>
        _requests.AskAsync(member, kind, request, cancellationToken);

    public ValueTask DisposeAsync() => _requests.DisposeAsync();
}
