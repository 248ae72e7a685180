using System.Net.Sockets;

namespace Drcm.Node.Host.Network;

/// <summary>The way on which the kernel sends to an address (RTM_GETROUTE of rtnetlink(7)).</summary>
/// <param name="Link">Index of the interface.</param>
/// <param name="Source">The host's own address from which it sends; null: unknown.</param>
/// <param name="IsOnLink">True: the address is on the same network segment, and needs no router.</param>
/// <param name="Gateway">The router; null: none, or one of the other address family.</param>
internal readonly record struct FoundRoute(uint Link, IPAddress? Source, bool IsOnLink, IPAddress? Gateway)
{
    private const ushort GetRoute = 26;
    private const ushort NewRoute = 24;
    private const int HeaderBytes = 12;
    private const ushort AttributeDestination = 1;
    private const ushort AttributeLink = 4;
    private const ushort AttributeGateway = 5;
    private const ushort AttributeSource = 7;
    private const ushort AttributeVia = 18;

    /// <summary>RTN_UNICAST: the address does not belong to this host, and the route does not refuse it.</summary>
    private const byte Unicast = 1;

    /// <summary>Null: there is no route to the address, or the kernel did not answer.</summary>
    internal static FoundRoute? Of(IPAddress address) => BestEffort.Read(() => Ask(address), null);

    private static FoundRoute? Ask(IPAddress address)
    {
        using var socket = NetlinkSocket.Open();
        var bytes = address.GetAddressBytes();
        Span<byte> buffer = stackalloc byte[NetlinkRequest.BytesMax];
        Span<byte> header = stackalloc byte[HeaderBytes];
        header.Clear();
        header[0] = (byte)(address.AddressFamily == AddressFamily.InterNetworkV6 ? 10 : 2);
        header[1] = (byte)(8 * bytes.Length);
        var request = new NetlinkRequest(buffer, GetRoute, NetlinkRequest.Request, header);
        request.Attribute(AttributeDestination, bytes);
        if (address.IsIPv6LinkLocal && address.ScopeId != 0)
            request.Attribute(AttributeLink, BitConverter.GetBytes((uint)address.ScopeId));
        socket.Send(request.Finish());
        var rest = socket.Receive();
        return NetlinkSocket.Next(ref rest, out var message) && message.Type == NewRoute ? Read(message.Body) : null;
    }

    private static FoundRoute? Read(ReadOnlySpan<byte> message)
    {
        if (message.Length < HeaderBytes || message[7] != Unicast)
            return null;
        uint link = 0;
        IPAddress? source = null;
        IPAddress? gateway = null;
        var isOnLink = true;
        for (var attributes = new NetlinkAttributes(message[HeaderBytes..]); attributes.Next(); )
        {
            if (attributes.Type == AttributeLink)
                link = BitConverter.ToUInt32(attributes.Value);
            else if (attributes.Type == AttributeSource)
                source = new IPAddress(attributes.Value);
            else if (attributes.Type is AttributeGateway or AttributeVia)
                isOnLink = false;
            if (attributes.Type == AttributeGateway)
                gateway = new IPAddress(attributes.Value);
        }
        return link == 0 ? null : new FoundRoute(link, source, isOnLink, gateway);
    }
}
