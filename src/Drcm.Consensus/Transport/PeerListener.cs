using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;

namespace Drcm.Consensus.Transport;

/// <summary>Owns the log's TCP port, on every address of the member. A connection that starts with a valid preamble in
/// time goes to the engine, to the peer channel or to the request handlers. All others are closed and counted. While no
/// engine is bound, connections for the engine are closed.</summary>
internal sealed class PeerListener(
    IReadOnlyList<IPEndPoint> endPoints,
    PeerHandshake handshake,
    Func<TimeSpan> preambleTimeout,
    Func<int> connectionsMax,
    TransportCounters counters,
    Func<PeerStream, CancellationToken, Task> servePeer,
    Func<PeerStream, string, CancellationToken, Task> serveRequests
) : IConnectionListenerFactory, IAsyncDisposable
{
    private const int Backlog = 128;

    /// <summary>Number of connections that may wait for their preamble at the same time; further ones are
    /// closed.</summary>
    private const int HandshakesMax = 64;
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(3);

    private readonly Channel<SocketConnection> _raft = Channel.CreateBounded<SocketConnection>(HandshakesMax);
    private readonly ConcurrentDictionary<SocketConnection, byte> _open = new();
    private readonly ConcurrentDictionary<PeerStream, byte> _accepted = new();
    private readonly ConcurrentDictionary<Task, byte> _running = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _lock = new();
    private readonly Dictionary<IPEndPoint, (Socket Socket, Task Accepting)> _ports = [];
    private int _handshakes;
    private int _connections;
    private int _engines;

    /// <summary>Called with the name of each member that opens a connection of the engine, before any of its bytes are
    /// read.</summary>
    public Action<string>? Met { get; set; }

    /// <summary>Called with the name of that member when the engine has released the connection.</summary>
    public Action<string>? Closed { get; set; }

    /// <inheritdoc cref="TransportOptions.Guests"/>
    public GuestDoor? Guests { get; set; }

    private string Generation => handshake.Generation;

    private EndPoint MainEndPoint
    {
        get
        {
            lock (_lock)
                return _ports.TryGetValue(endPoints[0], out var main)
                    ? main.Socket.LocalEndPoint!
                    : new IPEndPoint(IPAddress.None, 0);
        }
    }

    /// <summary>Connections of every kind that use a key which is no longer accepted.</summary>
    public IEnumerable<PeerStream> Retired => _accepted.Keys.Where(s => s.IsRetired);

    /// <summary>Opens the port.</summary>
    /// <exception cref="TransportUnavailableException">The address is not on this host, or in use.</exception>
    public void Start() => Listen(endPoints);

    /// <summary>Opens the port on these addresses, and closes it on all others. Existing connections stay
    /// open.</summary>
    /// <exception cref="TransportUnavailableException">The port cannot be opened on one of the addresses.</exception>
    public void Listen(IReadOnlyList<IPEndPoint> all)
    {
        lock (_lock)
        {
            foreach (var gone in _ports.Keys.Except(all).ToArray())
            {
                _ports[gone].Socket.Dispose();
                _ports.Remove(gone);
            }

            foreach (var endPoint in all)
            {
                if (_stop.IsCancellationRequested || _ports.ContainsKey(endPoint))
                    continue;
                var socket = Open(endPoint);
                _ports.Add(endPoint, (socket, AcceptAsync(socket)));
            }
        }
    }

    private static Socket Open(IPEndPoint endPoint)
    {
        var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            LateAddress.Allow(socket);
            socket.Bind(endPoint);
            socket.Listen(Backlog);
            return socket;
        }
        catch (SocketException e)
        {
            socket.Dispose();
            throw new TransportUnavailableException(
                $"cannot listen on TCP {endPoint}: {e.Message}; stop the process that uses it, or correct the node's "
                    + "address and tcpport in cm.cfg",
                e
            );
        }
    }

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        Interlocked.Increment(ref _engines);
        return ValueTask.FromResult<IConnectionListener>(new RaftConnections(this));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        Task[] ended;
        lock (_lock)
            ended = [.. _ports.Values.Select(p => p.Accepting)];
        Listen([]);
        await Task.WhenAll(ended);
        _raft.Writer.TryComplete();
        DropUnclaimed();
        await CloseOpenAsync();
        await Task.WhenAny(Task.WhenAll(_running.Keys), Task.Delay(ReleaseTimeout, CancellationToken.None));
    }

    private async Task CloseOpenAsync()
    {
        foreach (var connection in _open.Keys)
        {
            connection.Abort();
        }

        await Task.WhenAny(
            Task.WhenAll(_open.Keys.Select(c => c.Disposed)),
            Task.Delay(ReleaseTimeout, CancellationToken.None)
        );
    }

    private async Task AcceptAsync(Socket listener)
    {
        while (!_stop.IsCancellationRequested)
        {
            Socket socket;
            try
            {
                socket = await listener.AcceptAsync(_stop.Token);
            }
            catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
            {
                return;
            }
            catch (SocketException)
            {
                counters.CountRejected();
                continue;
            }

            if (Volatile.Read(ref _handshakes) >= HandshakesMax || Volatile.Read(ref _connections) >= connectionsMax())
            {
                Reject(socket);
                continue;
            }

            Interlocked.Increment(ref _handshakes);
            Interlocked.Increment(ref _connections);
            var serving = ServeAsync(socket);
            _running.TryAdd(serving, 0);
            _ = serving.ContinueWith(done => _running.TryRemove(done, out _), TaskScheduler.Default);
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        (PeerStream Stream, Preamble Preamble)? opened = null;
        bool isGuest;
        try
        {
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
            deadline.CancelAfter(preambleTimeout());
            isGuest = Guests is not null && await Guests.IsGuestAsync(socket, deadline.Token);
            if (!isGuest)
                opened = await handshake.AcceptAsync(socket, IsServed, deadline.Token);
        }
        finally
        {
            Interlocked.Decrement(ref _handshakes);
        }

        if (opened is { } accepted)
        {
            _accepted.TryAdd(accepted.Stream, 0);
        }

        switch (opened)
        {
            case ({ } stream, { Kind: Preamble.Raft } preamble):
                stream.Generation = preamble.Generation;
                Met?.Invoke(preamble.Name);
                HandToEngine(stream, preamble.Name);
                return;
            case ({ } stream, { Kind: Preamble.Peer }):
                counters.CountAccepted();
                await servePeer(stream, _stop.Token);
                await LetGoAsync(stream);
                break;
            case ({ } stream, { Kind: Preamble.Request } preamble):
                counters.CountAccepted();
                await serveRequests(stream, preamble.Name, _stop.Token);
                await LetGoAsync(stream);
                break;
            default:
                if (isGuest && !await Guests!.TryServeAsync(socket, _stop.Token))
                    counters.CountRejected();
                break;
        }

        Interlocked.Decrement(ref _connections);
    }

    private bool IsServed(byte kind) => kind != Preamble.Raft || Volatile.Read(ref _engines) > 0;

    private ValueTask LetGoAsync(PeerStream stream)
    {
        _accepted.TryRemove(stream, out _);
        return stream.DisposeAsync();
    }

    private void HandToEngine(PeerStream stream, string member)
    {
        var connection = new SocketConnection(stream)
        {
            OnDisposed = (closed, unanswered) =>
            {
                _open.TryRemove(closed, out _);
                _accepted.TryRemove(stream, out _);
                Interlocked.Decrement(ref _connections);
                Closed?.Invoke(member);
            },
        };
        _open.TryAdd(connection, 0);
        if (Volatile.Read(ref _engines) > 0 && _raft.Writer.TryWrite(connection))
        {
            counters.CountAccepted();
        }
        else
        {
            counters.CountRejected();
            connection.Dispose();
        }
    }

    private void DropUnclaimed()
    {
        while (_raft.Reader.TryRead(out var unclaimed))
        {
            unclaimed.Dispose();
        }
    }

    private void Reject(Socket socket)
    {
        counters.CountRejected();
        socket.Dispose();
    }

    /// <summary>The engine's listener: accepts the connections whose preamble names Raft.</summary>
    private sealed class RaftConnections(PeerListener owner) : IConnectionListener
    {
        /// <summary>The generation of this engine. A waiting connection may belong to an earlier one.</summary>
        private readonly string _generation = owner.Generation;
        private int _isDisposed;

        public EndPoint EndPoint => owner.MainEndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            while (await owner._raft.Reader.WaitToReadAsync(cancellationToken))
            {
                if (!owner._raft.Reader.TryRead(out var connection))
                {
                    continue;
                }

                if (connection.Generation == _generation)
                {
                    return connection;
                }

                await connection.DisposeAsync();
            }

            return null;
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => ValueTask.CompletedTask;

        /// <summary>Completes when the engine has released its connections, so that another listener may use the same
        /// port.</summary>
        public async ValueTask DisposeAsync()
        {
            if (Interlocked.Exchange(ref _isDisposed, 1) == 0 && Interlocked.Decrement(ref owner._engines) == 0)
            {
                owner.DropUnclaimed();
                await owner.CloseOpenAsync();
            }
        }
    }
}
