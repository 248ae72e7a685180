using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;

namespace Drcm.Consensus.Transport;

/// <summary>TCP with mutual TLS 1.3 on the member's log port. When a key is retired, each node reopens the connections
/// that it had opened with that key, at its next request. The accepting side closes the remaining ones after
/// <see cref="RenewalElections"/>.</summary>
internal sealed class TcpTransport : ILogTransport
{
    /// <summary>Number of connections that one member may have at the same time: for Raft, frames and requests, and old
    /// ones of each kind that will be closed soon.</summary>
    private const int ConnectionsPerMemberMax = 8 + RequestLimits.ToOneMemberMax;

    /// <summary>Time to reopen connections after a key was retired, as a multiple of the longest election timeout. The
    /// engine reopens one connection in each timeout, and has at most six.</summary>
    private const int RenewalElections = 10;
    private readonly PeerListener _listener;
    private readonly TcpPeerChannel _peers;
    private readonly TcpPeerRequests _requests;
    private readonly PeerConnector _connector;
    private readonly PeerHandshake _handshake;
    private readonly TransportKeys _keys;
    private readonly ITimer _cutting;
    private volatile TransportOptions _options;
    private volatile int _peerCount;

    public TcpTransport(TransportOptions options, RefusedPeers refused, TransportCounters counters)
    {
        _options = options;
        var self = options.Members[options.Self];
        var localAddress = options.LocalAddress ?? (IsAny(self.Address) ? null : self.Address);
        options.Paths.UserTimeout = options.Times.Unacknowledged;
        var handshake = _handshake = new PeerHandshake(options.Self, options.Keys, refused, counters)
        {
            Generation = options.Generation.Name,
            Paths = options.Paths,
        };
        _peers = new(options.Self, handshake, localAddress, ConnectTimeout, counters);
        _requests = new(options.Self, handshake, localAddress, ConnectTimeout, counters, options.Door);
        var any = self.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any;
        var port = options.Paths.ListensEverywhere ? new IPEndPoint(any, self.Port) : self;
        _listener = new(
            [port, .. IsAny(port.Address) ? [] : options.Paths.Own],
            handshake,
            () => _options.PreambleTimeout,
            () => ConnectionsPerMemberMax * (_peerCount + 1),
            counters,
            _peers.ServeAsync,
            _requests.ServeAsync
        );
        _listener.Guests = options.Guests;
        if (!IsAny(port.Address))
            options.Paths.Listen = own => _listener.Listen([self, .. own]);
        SetPeers(options.Members);
        _connector = new(handshake, localAddress, ConnectTimeout, () => _options.Times.Request, counters);
        _keys = options.Keys;
        _cutting = TimeProvider.System.CreateTimer(
            _ => CutRetired(),
            null,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan
        );
        _keys.Replaced += CutRetiredLater;
    }

    public IConnectionListenerFactory Incoming => _listener;

    public IConnectionFactory Outgoing => _connector;

    public Action<string>? Met
    {
        get => _listener.Met;
        set => (_listener.Met, _connector.Met) = (value, value);
    }

    public Action<string>? Closed
    {
        get => _listener.Closed;
        set => _listener.Closed = value;
    }

    public string Generation
    {
        get => _handshake.Generation;
        set => _handshake.Generation = value;
    }

    public IPeerChannel Peers => _peers;

    public IPeerRequests Requests => _requests;

    public Action<byte, ReadOnlyMemory<byte>>? ReceivedInternal
    {
        get => _peers.ReceivedInternal;
        set => _peers.ReceivedInternal = value;
    }

    public void SetPeers(IReadOnlyDictionary<string, IPEndPoint> peers)
    {
        _peerCount = peers.Count;
        _peers.SetPeers(peers);
        _requests.SetPeers(peers);
    }

    /// <summary>Number of incoming connections that use a key which is no longer accepted.</summary>
    public int RetiredConnections => _listener.Retired.Count();

    public bool CloseRetired() => _connector.CloseRetired();

    /// <summary>Sets the time limits of new connections.</summary>
    public void ChangeTimes(ElectionTimes times)
    {
        _options = _options with { Times = times };
        _options.Paths.UserTimeout = times.Unacknowledged;
    }

    public void Listen() => _listener.Start();

    public void StartSending() => _peers.Start();

    public void GiveUp(IPEndPoint member) => _connector.GiveUp(member);

    public void Send(string member, byte kind, ReadOnlySpan<byte> frame) => _peers.Send(member, kind, frame);

    public async ValueTask DisposeAsync()
    {
        _keys.Replaced -= CutRetiredLater;
        await _cutting.DisposeAsync();
        await _listener.DisposeAsync();
        await _requests.DisposeAsync();
        await _peers.DisposeAsync();
    }

    private TimeSpan ConnectTimeout() => _options.Times.Connect;

    private void CutRetiredLater(object? sender, EventArgs e) =>
        _cutting.Change(_options.Times.Upper * RenewalElections, Timeout.InfiniteTimeSpan);

    private void CutRetired()
    {
        foreach (var connection in _listener.Retired)
        {
            connection.Abort();
        }
    }

    private static bool IsAny(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);
}
