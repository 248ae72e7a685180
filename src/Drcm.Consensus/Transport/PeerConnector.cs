using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;

namespace Drcm.Consensus.Transport;

/// <summary>Opens the engine's outgoing connections. In an election, the engine waits for the answer of every member,
/// including dead ones. So if a peer has been silent for a whole timeout, new connections to it fail at once for
/// <see cref="SilenceMemory"/>. If the host is up but its daemon is down, the connection is refused without delay, so
/// such a peer is always tried.</summary>
internal sealed class PeerConnector(
    PeerHandshake handshake,
    IPAddress? localAddress,
    Func<TimeSpan> connectTimeout,
    Func<TimeSpan> requestTimeout,
    TransportCounters counters
) : IConnectionFactory
{
    /// <summary>A request without an answer counts as silence of the peer if it waited for at least this part of the
    /// request timeout. Otherwise it counts as cancelled.</summary>
    private const double SilentPart = 0.8;

    private readonly ConcurrentDictionary<EndPoint, long> _silentSince = new();
    private readonly ConcurrentDictionary<SocketConnection, EndPoint> _open = new();

    /// <summary>Called with the name of each member to which a connection was opened, before the engine sends
    /// anything.</summary>
    public Action<string>? Met { get; set; }

    /// <summary>Shorter than any election timeout, so that a peer that is back is found in time for the next
    /// election.</summary>
    private TimeSpan SilenceMemory => requestTimeout() * 0.6;

    public async ValueTask<ConnectionContext> ConnectAsync(
        EndPoint endpoint,
        CancellationToken cancellationToken = default
    )
    {
        if (_silentSince.TryGetValue(endpoint, out var since))
        {
            if (Stopwatch.GetElapsedTime(since) < SilenceMemory)
            {
                counters.CountFailedConnect();
                throw new SocketException((int)SocketError.HostDown);
            }

            _silentSince.TryRemove(new(endpoint, since));
        }

        try
        {
            var stream = await handshake.ConnectAsync(
                (IPEndPoint)endpoint,
                localAddress,
                Preamble.Raft,
                connectTimeout(),
                requestTimeout(),
                cancellationToken
            );
            Met?.Invoke(stream.PeerName);
            SocketConnection connection = new(stream)
            {
                OnDisposed = (closed, unanswered) => OnDisposed(closed, endpoint, unanswered),
            };
            _open.TryAdd(connection, endpoint);
            return connection;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            MarkSilent(endpoint);
            counters.CountFailedConnect();
            throw new SocketException((int)SocketError.TimedOut);
        }
        catch (SocketException)
        {
            counters.CountFailedConnect();
            throw;
        }
    }

    /// <summary>Closes one connection that uses a key which is no longer accepted.</summary>
    /// <returns>False if there is no such connection.</returns>
    public bool CloseRetired()
    {
        foreach (var connection in _open.Keys)
        {
            if (connection.IsRetired && _open.TryRemove(connection, out _))
            {
                connection.Abort();
                return true;
            }
        }

        return false;
    }

    /// <summary>Closes the connections to a peer that has been silent for too long, and refuses new ones for a short
    /// time.</summary>
    public void GiveUp(EndPoint endpoint)
    {
        MarkSilent(endpoint);
        foreach (var (connection, peer) in _open)
        {
            if (peer.Equals(endpoint))
            {
                connection.Abort();
            }
        }
    }

    private void OnDisposed(SocketConnection closed, EndPoint endpoint, TimeSpan unanswered)
    {
        _open.TryRemove(closed, out _);
        if (unanswered >= requestTimeout() * SilentPart)
        {
            MarkSilent(endpoint);
        }
    }

    private void MarkSilent(EndPoint endpoint) => _silentSince[endpoint] = Stopwatch.GetTimestamp();
}
