namespace Drcm.Consensus.Transport;

/// <summary>Sends requests to nodes over the log's port without being a node: for a command of a person who has the
/// auth key. It accepts no connections and no requests.</summary>
public sealed class PeerAsking : IAsyncDisposable
{
    /// <summary>Begins the name that is sent to the nodes. No node has such a name.</summary>
    private const char Mark = '?';

    private readonly TcpPeerRequests _requests;

    /// <param name="keys">The cluster's keys.</param>
    /// <param name="nodes">Addresses of the nodes' log ports, by name.</param>
    /// <param name="connectTimeout">Time limit for the connection to each node.</param>
    /// <param name="host">The node on whose host the command runs; null: it is no node, or that is not known.</param>
    public PeerAsking(
        TransportKeys keys,
        IReadOnlyDictionary<string, IPEndPoint> nodes,
        TimeSpan connectTimeout,
        string? host = null
    )
    {
        var counters = new TransportCounters();
        Refused = new RefusedPeers();
        var self = $"{Mark}{host}";
        var handshake = new PeerHandshake(self, keys, Refused, counters);
        handshake.Paths.UserTimeout = connectTimeout;
        _requests = new(self, handshake, localAddress: null, () => connectTimeout, counters, new RequestDoor());
        _requests.SetPeers(nodes);
    }

    public RefusedPeers Refused { get; }

    /// <summary>The node that the sender of a request runs on; empty: none; null: the sender is a daemon.</summary>
    public static string? HostOf(string sender) => sender.StartsWith(Mark) ? sender[1..] : null;

    /// <exception cref="PeerUnreachableException">There was no answer; the message contains the reason.</exception>
    public ValueTask<ReadOnlyMemory<byte>> AskAsync(string node, byte kind, CancellationToken cancellationToken) =>
        AskAsync(node, kind, ReadOnlyMemory<byte>.Empty, cancellationToken);

    /// <inheritdoc cref="IPeerRequests.AskAsync"/>
    public ValueTask<ReadOnlyMemory<byte>> AskAsync(
        string member,
        byte kind,
        ReadOnlyMemory<byte> request,
        CancellationToken cancellationToken
    ) => _requests.AskAsync(member, kind, request, cancellationToken);

    public ValueTask DisposeAsync() => _requests.DisposeAsync();
}
