using System.Net.Sockets;
using System.Runtime.InteropServices;
using Drcm.Consensus.Transport;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Network;
using Drcm.StateMachine;

namespace Drcm.Node.Peers.Datagrams;

/// <summary>The UDP sockets of the keep-alive: one for each own address, or one for all. The node's loop waits for them
/// and reads them itself, so that no other thread has to wake for an acknowledgement.</summary>
/// <remarks>No SO_REUSEADDR: it would hide a port in use.</remarks>
internal sealed class UdpLink : IDatagramLink, IDisposable
{
    private const int ReceiveBufferBytes = 65_536;

    /// <summary>Size of the kernel's receive buffer: enough for a second of keep-alives from 100 nodes.</summary>
    private const int KernelQueueBytes = 4 * 1024 * 1024;

    /// <summary>Limit for cached sender addresses: more than any cluster has, so that only strangers exceed
    /// it.</summary>
    private const int SendersMax = 1024;

    private volatile Listener[] _listeners = [];
    private readonly byte[] _buffer = new byte[ReceiveBufferBytes];
    private volatile IReadOnlyDictionary<NodeId, IPEndPoint[]> _peers = new Dictionary<NodeId, IPEndPoint[]>();
    private volatile Dictionary<IPAddress, NodeId> _peerAddresses = [];
    private long _unsent;
    private (Socket By, IPEndPoint To)? _sender;

    /// <param name="own">One of these addresses has to be on this host. The others are used as soon as they are on it
    /// too.</param>
    /// <param name="hasLease">The lease of the previous daemon still lasts. So the address has just worked, and a
    /// network manager may have removed it only for a moment.</param>
    /// <exception cref="StartupException">An address cannot be bound.</exception>
    public UdpLink(IReadOnlyList<IPEndPoint> own, bool hasLease = false)
    {
        if (!hasLease && !IsHere(own))
        {
            throw new StartupException(
                $"cannot listen on UDP {string.Join(", ", own)}: on no interface",
                Remedy(SocketError.AddressNotAvailable)
            );
        }
        SetOwn(own);
    }

    public void SetOwn(IReadOnlyList<IPEndPoint> own)
    {
        var before = _listeners;
        var kept = before.Where(l => own.Contains(l.Asked)).ToArray();
        if (kept.Length == before.Length && kept.Length == own.Count)
            return;
        _listeners = [.. own.Select(o => Array.Find(kept, l => l.Asked.Equals(o)) ?? new Listener(Bind(o), o))];
        foreach (var gone in before.Except(kept))
            gone.Socket.Dispose();
    }

    /// <summary>Whether one of the addresses is on an interface of this host.</summary>
    internal static bool IsHere(IReadOnlyList<IPEndPoint> own)
    {
        var here = BestEffort.Read(() => NetlinkAddresses.List().Select(a => a.Address).ToHashSet(), null);
        return here is null
            || own.Any(o =>
                here.Contains(o.Address)
                || IPAddress.IsLoopback(o.Address)
                || o.Address.Equals(IPAddress.Any)
                || o.Address.Equals(IPAddress.IPv6Any)
            );
    }

    /// <summary>Datagrams that the kernel did not accept, for example because a link is down or a route is
    /// missing.</summary>
    public long Unsent => Interlocked.Read(ref _unsent);

    public PathMonitor Paths { get; } = new();

    public PathProbes Probes { get; } = new();

    public unsafe bool Wait(Descriptor descriptor, TimeSpan wait)
    {
        var all = stackalloc Posix.PollFd[_listeners.Length + 1];
        for (var i = 0; i < _listeners.Length; i++)
            all[i] = new Posix.PollFd(_listeners[i].Handle);
        var last = all + _listeners.Length;
        *last = new Posix.PollFd(descriptor);
        _ = Posix.Poll(all, (nuint)_listeners.Length + 1, (int)wait.TotalMilliseconds);
        return last->IsReady;
    }

    public void Receive(int most, Action<ReadOnlyMemory<byte>, NetworkPath?> received)
    {
        foreach (var listener in _listeners)
        {
            for (var i = 0; i < most && listener.TryReceive(_buffer, out var count, out var sender); i++)
            {
                if (sender is null || Probes.Take(_buffer.AsSpan(0, count)))
                    continue;
                NetworkPath? path = _peerAddresses.ContainsKey(sender.Address)
                    ? new NetworkPath(
                        listener.Own.Address,
                        sender.Address,
                        sender.Port == RouterPath.SourcePort(listener.Own.Port)
                    )
                    : null;
                _sender = (listener.Socket, sender);
                received(_buffer.AsMemory(0, count), path);
                _sender = null;
            }
        }
    }

    /// <summary>Replaces the addresses of the other nodes, from the next datagram on.</summary>
    public void SetPeers(IReadOnlyDictionary<NodeId, IPEndPoint[]> peers)
    {
        _peerAddresses = peers
            .SelectMany(p => p.Value.Select(e => (e.Address, Node: p.Key)))
            .DistinctBy(p => p.Address)
            .ToDictionary(p => p.Address, p => p.Node);
        _peers = peers;
        foreach (var address in _peerAddresses.Keys)
            Paths.Expect(address);
    }

    /// <summary>Own addresses that are on no interface of this host now.</summary>
    public IReadOnlyList<IPAddress> Missing =>
        [.. _listeners.Select(l => l.Asked).Where(o => !IsHere([o])).Select(o => o.Address)];

    public NodeId? NodeAt(IPAddress address) => _peerAddresses.TryGetValue(address, out var node) ? node : null;

    public IReadOnlyList<IPEndPoint> EndPointsOf(NodeId peer) =>
        _peers.TryGetValue(peer, out var endPoints) ? endPoints : [];

    /// <summary>The paths to a peer, one for each of its addresses, with the time since something arrived over each.
    /// The own address of a path is the one that the kernel would send from, if this node listens there.</summary>
    public IReadOnlyList<(NetworkPath Path, TimeSpan? HeardAgo)> PathsTo(NodeId peer)
    {
        if (!_peers.TryGetValue(peer, out var endPoints))
            return [];
        var own = _listeners.Select(l => l.Own.Address).ToArray();
        return
        [
            .. endPoints
                .Select(e => e.Address)
                .Select(other =>
                {
                    var source = FoundRoute.Of(other)?.Source;
                    return new NetworkPath(
                        own.FirstOrDefault(o => o.Equals(source))
                            ?? own.FirstOrDefault(o => o.AddressFamily == other.AddressFamily)
                            ?? own[0],
                        other
                    );
                })
                .Select(path => (path, Paths.HeardAgo(path))),
        ];
    }

    public void Send(NodeId to, ReadOnlySpan<byte> datagram)
    {
        if (!_peers.TryGetValue(to, out var endPoints))
            return;
        foreach (var endPoint in endPoints)
        {
            foreach (var listener in _listeners)
            {
                if (listener.Own.AddressFamily == endPoint.AddressFamily)
                    Send(listener.Socket, datagram, endPoint);
            }
        }
    }

    /// <summary>Sends a datagram of <see cref="PathProbes"/> the way that keep-alives take. Any thread.</summary>
    public void SendProbe(IPEndPoint to, ReadOnlySpan<byte> datagram)
    {
        foreach (var listener in _listeners.Where(l => l.Own.AddressFamily == to.AddressFamily))
        {
            try
            {
                listener.Socket.SendTo(datagram, SocketFlags.None, to);
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException)
            {
                // The other node reports that it has not arrived.
            }
        }
    }

    /// <summary>The main address at which this node listens in that family, which may be "any"; null: it has
    /// none.</summary>
    public IPAddress? OwnAddress(AddressFamily family) =>
        Array.Find(_listeners, l => l.Own.AddressFamily == family)?.Own.Address;

    public void Reply(ReadOnlySpan<byte> datagram)
    {
        if (_sender is var (by, to))
            Send(by, datagram, to);
    }

    public void Dispose()
    {
        foreach (var listener in _listeners)
            listener.Socket.Dispose();
    }

    private static Socket Bind(IPEndPoint endPoint)
    {
        var socket = new Socket(endPoint.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            socket.ReceiveBufferSize = KernelQueueBytes;
            LateAddress.Allow(socket);
            socket.Bind(endPoint);
            socket.Blocking = false;
            return socket;
        }
        catch (SocketException e)
        {
            socket.Dispose();
            throw new StartupException(
                $"cannot listen on UDP {endPoint}: {e.Message}",
                Remedy(e.SocketErrorCode, OpenFiles.OnPort("udp", endPoint.Port)),
                e
            );
        }
    }

    /// <param name="holder">The process that has the port; null: unknown.</param>
    public static string Remedy(SocketError error, string? holder = null) =>
        error switch
        {
            SocketError.AddressAlreadyInUse =>
                $"{holder ?? "another program, or another drcmd,"} holds the port: end it or change udpport/tcpport",
            SocketError.AddressNotAvailable =>
                "the keep_alive_ip of this node is not on any interface: correct cm.cfg or bring the interface up",
            SocketError.AccessDenied => "ports below 1024 need root: run as root or change udpport/tcpport",
            _ => "check keep_alive_ip, udpport and tcpport in cm.cfg",
        };

    private void Send(Socket socket, ReadOnlySpan<byte> datagram, IPEndPoint to)
    {
        try
        {
            socket.SendTo(datagram, SocketFlags.None, to);
        }
        catch (SocketException)
        {
            Interlocked.Increment(ref _unsent);
        }
    }

    /// <summary>One socket, and the addresses that have sent to it.</summary>
    /// <param name="asked">The requested address of the socket.</param>
    private sealed class Listener(Socket socket, IPEndPoint asked)
    {
        private readonly SocketAddress _from = new(socket.AddressFamily);
        private readonly Dictionary<SocketAddress, IPEndPoint> _senders = [];

        public Socket Socket { get; } = socket;

        public IPEndPoint Asked { get; } = asked;

        public IPEndPoint Own { get; } = (IPEndPoint)socket.LocalEndPoint!;

        public SafeHandle Handle { get; } = socket.SafeHandle;

        /// <param name="sender">Null: the datagram could not be read.</param>
        /// <returns>False: no datagram has arrived.</returns>
        public unsafe bool TryReceive(byte[] buffer, out int count, out IPEndPoint? sender)
        {
            var size = (uint)_from.Buffer.Length;
            fixed (
                byte* to = buffer,
                    from = _from.Buffer.Span
            )
                count = (int)Posix.ReceiveFrom(Handle, to, (nuint)buffer.Length, Posix.DoNotWait, from, &size);
            if (count >= 0)
                _from.Size = (int)size;
            // A datagram with a wrong checksum, or a peer's ICMP answer to an earlier one (port unreachable), is not an
            // error of this socket.
            sender = count >= 0 ? Sender() : null;
            return count >= 0 || Marshal.GetLastPInvokeError() != Posix.Eagain;
        }

        private IPEndPoint Sender()
        {
            if (_senders.TryGetValue(_from, out var known))
                return known;
            if (_senders.Count == SendersMax)
                _senders.Clear();
            var copy = new SocketAddress(_from.Family, _from.Size);
            _from.Buffer[.._from.Size].CopyTo(copy.Buffer);
            return _senders[copy] = (IPEndPoint)Own.Create(_from);
        }
    }
}
