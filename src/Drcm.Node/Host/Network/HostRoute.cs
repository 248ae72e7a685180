using System.Runtime.InteropServices;

namespace Drcm.Node.Host.Network;

/// <summary>A route that an administrator, a network manager or DHCP has set. It is kept as the kernel describes it
/// (rtnetlink(7)), so that it can be added again unchanged. Two routes are equal if their descriptions are.</summary>
internal readonly struct HostRoute : IEquatable<HostRoute>
{
    private const ushort NewRoute = 24;
    private const ushort GetRoute = 26;
    private const int HeaderBytes = 12;

    /// <summary>RTPROT_KERNEL.</summary>
    private const byte Kernel = 2;

    private const byte LocalTable = 255;
    private const uint ClonedFlag = 0x200;

    /// <summary>RTNH_F_ONLINK; the other flags describe the present state of the route.</summary>
    private const uint SettableFlags = 0x4;

    private const ushort AttributeDestination = 1;
    private const ushort AttributeLink = 4;
    private const ushort AttributeGateway = 5;
    private const ushort AttributeSource = 7;
    private const ushort AttributeCacheInfo = 12;

    /// <summary>A host with more routes is a router. Its routing daemon restores its routes, and reading a large table
    /// would delay the release of addresses.</summary>
    private const int EntriesMax = 20_000;

    private readonly byte[] _body;

    private HostRoute(byte[] body) => _body = body;

    /// <summary>The host's own address from which it sends on this route; null: the kernel chooses one.</summary>
    public IPAddress? Source => Find(AttributeSource) is { Length: > 0 } bytes ? new IPAddress(bytes) : null;

    public HostRoute WithoutSource => new(Copy(_body, AttributeSource));

    /// <summary>The routes of this host.</summary>
    /// <exception cref="IOException">The kernel did not answer, or there are more than
    /// <see cref="EntriesMax"/>.</exception>
    public static HashSet<HostRoute> List()
    {
        using var socket = NetlinkSocket.Open();
        Span<byte> buffer = stackalloc byte[NetlinkRequest.BytesMax];
        Span<byte> header = stackalloc byte[HeaderBytes];
        header.Clear();
        var seen = 0;
        return
        [
            .. socket.Dump(
                new NetlinkRequest(buffer, GetRoute, NetlinkRequest.Request | NetlinkRequest.Dump, header).Finish(),
                NewRoute,
                message =>
                {
                    if (message.Length < HeaderBytes || message[5] == Kernel)
                        return null;
                    if (++seen > EntriesMax)
                        throw new IOException($"this host has more than {EntriesMax} routes");
                    return IsSet(message) ? new HostRoute(Copy(message, AttributeCacheInfo)) : (HostRoute?)null;
                }
            ),
        ];
    }

    /// <param name="isReplacing">True: replaces a route to the same destination. False: an existing route stays, and
    /// the result is EEXIST.</param>
    /// <exception cref="IOException">The kernel did not answer.</exception>
    public RouteResult Add(NetlinkSocket socket, bool isReplacing)
    {
        var buffer = new byte[NetlinkSocket.HeaderBytes + NetlinkSocket.Align(_body.Length)];
        var flags = (ushort)(
            NetlinkRequest.Request
            | NetlinkRequest.Acknowledge
            | NetlinkRequest.Create
            | (isReplacing ? NetlinkRequest.Replace : NetlinkRequest.Exclusive)
        );
        return new RouteResult(socket.Ask(new NetlinkRequest(buffer, NewRoute, flags, _body).Finish()));
    }

    public bool Equals(HostRoute other) => _body.AsSpan().SequenceEqual(other._body);

    public override bool Equals(object? obj) => obj is HostRoute other && Equals(other);

    public override int GetHashCode()
    {
        var hash = default(HashCode);
        hash.AddBytes(_body);
        return hash.ToHashCode();
    }

    /// <summary>In the format of <c>ip route</c>, shortened.</summary>
    public override string ToString()
    {
        var text = new StringBuilder(
            _body[1] == 0
                ? "default"
                : string.Create(
                    CultureInfo.InvariantCulture,
                    $"{new IPAddress(Find(AttributeDestination)!)}/{_body[1]}"
                )
        );
        if (Find(AttributeGateway) is { } gateway)
            text.Append(CultureInfo.InvariantCulture, $" via {new IPAddress(gateway)}");
        if (Find(AttributeLink) is { } link)
            text.Append(
                CultureInfo.InvariantCulture,
                $" dev {NetlinkAddresses.NameOfLink(BitConverter.ToUInt32(link))}"
            );
        if (Source is { } source)
            text.Append(CultureInfo.InvariantCulture, $" src {source}");
        return text.ToString();
    }

    /// <summary>Whether somebody has set the route: RTPROT_UNSPEC, BOOT, STATIC and DHCP. The kernel and routing
    /// daemons restore their own routes.</summary>
    public static bool IsSet(ReadOnlySpan<byte> message) =>
        message[5] is 0 or 3 or 4 or 16
        && message[4] != LocalTable
        && (BitConverter.ToUInt32(message[8..]) & ClonedFlag) == 0;

    private static byte[] Copy(ReadOnlySpan<byte> message, ushort without)
    {
        var copy = new List<byte>(message.Length);
        copy.AddRange(message[..HeaderBytes]);
        BitConverter.TryWriteBytes(
            CollectionsMarshal.AsSpan(copy)[8..],
            BitConverter.ToUInt32(message[8..]) & SettableFlags
        );
        for (var rest = message[HeaderBytes..]; rest.Length >= 4; )
        {
            int length = BitConverter.ToUInt16(rest);
            if (length < 4 || length > rest.Length)
                break;
            var whole = rest[..Math.Min(NetlinkSocket.Align(length), rest.Length)];
            if (BitConverter.ToUInt16(rest[2..]) != without)
                copy.AddRange(whole);
            rest = rest[whole.Length..];
        }
        return [.. copy];
    }

    private byte[]? Find(ushort type)
    {
        for (var attributes = new NetlinkAttributes(_body.AsSpan(HeaderBytes)); attributes.Next(); )
        {
            if (attributes.Type == type)
                return attributes.Value.ToArray();
        }
        return null;
    }
}
