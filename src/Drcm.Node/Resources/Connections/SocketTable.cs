using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Network;

namespace Drcm.Node.Resources.Connections;

/// <summary>The TCP sockets of some addresses of this host, as sock_diag(7) lists them. It keeps its buffers from one
/// reading to the next. One thread only.</summary>
internal sealed class SocketTable : IDisposable
{
    private const int NetlinkSockets = 4;
    private const ushort ByFamily = 20;
    private const ushort DestroySocket = 21;
    private const byte FamilyIPv4 = 2;
    private const byte FamilyIPv6 = 10;
    private const byte Tcp = 6;

    /// <summary>ESTABLISHED, FIN_WAIT1, CLOSE_WAIT and LAST_ACK: the client may still wait for something. Half-open
    /// connections are left out, because a flood of them would fill the list.</summary>
    private const uint States = (1 << 1) | (1 << 4) | (1 << 8) | (1 << 9);

    private const int IdBytes = 48;
    private const int RequestBytes = NetlinkSocket.HeaderBytes + 8 + IdBytes;

    private readonly Dictionary<(RawAddress Address, uint Link), List<Connection>> _found = [];
    private NetlinkSocket? _socket;

    /// <summary>Connections at the last reading, including those beyond <see cref="Limit"/>.</summary>
    public int Count { get; private set; }

    public int Limit { get; init; } = ConnectionList.ConnectionsMax;

    private NetlinkSocket Socket => _socket ??= NetlinkSocket.Open(protocol: NetlinkSockets);

    /// <exception cref="IOException">The kernel refuses, or did not answer.</exception>
    public void Read(HashSet<RawAddress> addresses)
    {
        foreach (var (key, list) in _found)
        {
            if (list.Count < list.Capacity / 4)
                _found.Remove(key);
            list.Clear();
        }
        Count = 0;
        Visit(socket =>
        {
            var key = KeyOf(socket);
            if (!addresses.Contains(key.Address) || ++Count > Limit)
                return;
            if (!_found.TryGetValue(key, out var list))
                _found[key] = list = [];
            var (own, client) = (BitConverter.ToUInt16(socket[4..]), BitConverter.ToUInt16(socket[6..]));
            list.Add(new Connection(AddressAt(socket, 24), own, client));
        });
    }

    /// <summary>The connections of an address. Valid until the next reading.</summary>
    public ReadOnlySpan<Connection> Of(InterfaceAddress place) =>
        CollectionsMarshal.AsSpan(_found.GetValueOrDefault(KeyOf(place)));

    /// <summary>Closes the sockets of these addresses. The kernel sends a reset to each client.</summary>
    /// <exception cref="IOException">The kernel refuses, for example without CONFIG_INET_DIAG_DESTROY.</exception>
    public void Destroy(IEnumerable<InterfaceAddress> places)
    {
        var keys = places.Select(place => KeyOf(place)).ToHashSet();
        var requests = new List<byte[]>();
        Visit(socket =>
        {
            // The identity includes the socket's cookie, so it never matches a later socket.
            if (keys.Contains(KeyOf(socket)) && requests.Count < Limit)
                requests.Add(Request(DestroySocket, NetlinkRequest.Acknowledge, socket[0], socket.Slice(4, IdBytes)));
        });
        foreach (var some in requests.Chunk(NetlinkSocket.RequestsMax))
        {
            var errors = new int[some.Length];
            Socket.AskAll(some.SelectMany(request => request).ToArray(), errors);
            // Other errors mean that the socket has closed meanwhile.
            if (Array.Find(errors, e => e is Posix.Eopnotsupp or Posix.Eperm or Posix.Eacces) is > 0 and var errno)
                throw new IOException($"SOCK_DESTROY: {Posix.Describe(errno)}");
        }
    }

    public void Dispose()
    {
        _socket?.Dispose();
        _socket = null;
    }

    /// <summary>Passes each inet_diag_msg on. A socket of IPv6 may have a client of IPv4.</summary>
    private void Visit(Action<ReadOnlySpan<byte>> visit)
    {
        try
        {
            foreach (var family in (ReadOnlySpan<byte>)[FamilyIPv4, FamilyIPv6])
            {
                _ = Socket.Unmarked<bool>(Request(ByFamily, NetlinkRequest.Dump, family, []), ByFamily, socket =>
                {
                    if (socket.Length >= 4 + IdBytes)
                        visit(socket);
                    return null;
                });
            }
        }
        catch (IOException)
        {
            // The kernel would refuse the next question while this answer is unread.
            Dispose();
            throw;
        }
    }

    private static byte[] Request(ushort type, ushort flags, byte family, ReadOnlySpan<byte> id)
    {
        Span<byte> body = stackalloc byte[8 + IdBytes];
        body.Clear();
        (body[0], body[1]) = (family, Tcp);
        BitConverter.TryWriteBytes(body[4..], States);
        id.CopyTo(body[8..]);
        var request = new byte[RequestBytes];
        _ = new NetlinkRequest(request, type, (ushort)(NetlinkRequest.Request | flags), body).Finish();
        return request;
    }

    private static (RawAddress Address, uint Link) KeyOf(InterfaceAddress place) =>
        (RawAddress.Of(place.Address), place.Address.IsIPv6LinkLocal ? place.Link : 0);

    private static (RawAddress Address, uint Link) KeyOf(ReadOnlySpan<byte> socket)
    {
        var isLinkLocal = socket[0] == FamilyIPv6 && socket[8] == 0xfe && (socket[9] & 0xc0) == 0x80;
        return (AddressAt(socket, 8), isLinkLocal ? BitConverter.ToUInt32(socket[40..]) : 0);
    }

    private static RawAddress AddressAt(ReadOnlySpan<byte> socket, int offset) =>
        RawAddress.Of(socket.Slice(offset, socket[0] == FamilyIPv4 ? 4 : RawAddress.Bytes));
}
