using System.Net.Sockets;

namespace Drcm.Node.Host.Network;

/// <summary>Adds addresses to interfaces and removes them (rtnetlink(7), RTM_NEWADDR and RTM_DELADDR), in the network
/// namespace of the thread that opens the socket. A change takes about 20 µs and needs no process. Not
/// thread-safe.</summary>
internal sealed class RouteSocket : IDisposable
{
    private const ushort NewLink = 16;
    private const ushort GetLink = 18;
    private const ushort NewAddress = 20;
    private const ushort DeleteAddress = 21;
    private const int AddressHeaderBytes = 8;
    private const int LinkHeaderBytes = 16;
    private const int IpV6Bytes = 16;

    private const ushort AttributeAddress = 1;
    private const ushort AttributeLocal = 2;
    private const ushort AttributeLabel = 3;
    private const ushort AttributeBroadcast = 4;
    private const ushort AttributeCacheInfo = 6;
    private const ushort AttributeFlags = 8;

    /// <summary>No duplicate address detection: drcm has already asked the neighbours before it adds a floating
    /// address.</summary>
    private const uint NoDetection = 0x02;

    private const uint NoPrefixRoute = 0x200;
    private const uint LinkUp = 0x1;
    private const uint LinkLoopback = 0x8;
    private const uint LinkRunning = 0x40;

    private readonly NetlinkSocket _socket = NetlinkSocket.Open();

    /// <summary>Sends many changes in few calls, in this order. If the kernel refuses one, it still carries out the
    /// others.</summary>
    /// <returns>The result of each change.</returns>
    /// <exception cref="IOException">The kernel did not answer; some of the changes may be done.</exception>
    internal RouteResult[] Change(IReadOnlyList<AddressChange> changes)
    {
        var results = new RouteResult[changes.Count];
        var buffer = new byte[Math.Min(changes.Count, NetlinkSocket.RequestsMax) * NetlinkRequest.BytesMax];
        Span<int> errors = stackalloc int[NetlinkSocket.RequestsMax];
        for (var done = 0; done < changes.Count; )
        {
            var (count, length) = (Math.Min(NetlinkSocket.RequestsMax, changes.Count - done), 0);
            for (var i = 0; i < count; i++)
                length += Write(buffer.AsSpan(length, NetlinkRequest.BytesMax), changes[done + i]);
            _socket.AskAll(buffer.AsSpan(0, length), errors[..count]);
            for (var i = 0; i < count; i++)
                results[done + i] = new RouteResult(errors[i]);
            done += count;
        }
        return results;
    }

    /// <summary>Null: there is no interface of that name.</summary>
    /// <exception cref="IOException">The kernel did not answer.</exception>
    internal LinkState? Link(string name)
    {
        var index = NetlinkAddresses.IndexOf(name);
        if (index == 0)
            return null;
        Span<byte> buffer = stackalloc byte[NetlinkRequest.BytesMax];
        Span<byte> header = stackalloc byte[LinkHeaderBytes];
        header.Clear();
        BitConverter.TryWriteBytes(header[4..], index);
        _socket.Send(new NetlinkRequest(buffer, GetLink, NetlinkRequest.Request, header).Finish());
        var rest = _socket.Receive();
        // The interface has just disappeared: the answer is an error.
        if (!NetlinkSocket.Next(ref rest, out var message) || message.Type != NewLink)
            return null;
        var flags = BitConverter.ToUInt32(message.Body[8..]);
        return new LinkState(
            name,
            index,
            (flags & LinkUp) != 0,
            (flags & LinkRunning) != 0,
            (flags & LinkLoopback) != 0
        );
    }

    public void Dispose() => _socket.Dispose();

    /// <returns>Length of the request.</returns>
    private static int Write(Span<byte> buffer, AddressChange change)
    {
        var address = change.Address;
        Span<byte> bytes = stackalloc byte[IpV6Bytes];
        address.Address.TryWriteBytes(bytes, out var count);
        bytes = bytes[..count];
        Span<byte> header = stackalloc byte[AddressHeaderBytes];
        if (change.IsRemoval)
        {
            var removal = new NetlinkRequest(
                buffer,
                DeleteAddress,
                NetlinkRequest.Request | NetlinkRequest.Acknowledge,
                Header(header, address.Link, count, address.PrefixLength, 0)
            );
            removal.Attribute(AttributeLocal, bytes);
            return removal.Finish().Length;
        }
        var isIpV4 = address.Address.AddressFamily == AddressFamily.InterNetwork;
        var addressFlags = (isIpV4 ? 0 : NoDetection) | (address.HasPrefixRoute ? 0 : NoPrefixRoute);
        var request = new NetlinkRequest(
            buffer,
            NewAddress,
            (ushort)(NetlinkRequest.Request | NetlinkRequest.Acknowledge | change.Flags),
            Header(header, address.Link, count, address.PrefixLength, (byte)addressFlags)
        );
        request.Attribute(AttributeLocal, bytes);
        request.Attribute(AttributeAddress, bytes);
        Span<byte> small = stackalloc byte[16];
        BitConverter.TryWriteBytes(small, addressFlags);
        request.Attribute(AttributeFlags, small[..4]);
        if (isIpV4)
        {
            if (Broadcast(bytes, address.PrefixLength, small))
                request.Attribute(AttributeBroadcast, small[..4]);
            if (address.Label.Length > 0)
                request.Attribute(AttributeLabel, small[..ZeroEnded(address.Label, small)]);
        }
        small.Clear();
        var seconds = change.Lifetime is { } time ? (uint)Math.Max(1, Math.Ceiling(time.TotalSeconds)) : uint.MaxValue;
        // The address is deprecated from the beginning, so that the host prefers an address of its own for outgoing
        // connections (RFC 6724, rule 3). IPv4 has no such state.
        if (isIpV4)
            BitConverter.TryWriteBytes(small, seconds);
        BitConverter.TryWriteBytes(small[4..], seconds);
        request.Attribute(AttributeCacheInfo, small);
        return request.Finish().Length;
    }

    private static ReadOnlySpan<byte> Header(
        Span<byte> header,
        uint link,
        int addressBytes,
        int prefixLength,
        byte flags
    )
    {
        header[0] = (byte)(addressBytes == IpV6Bytes ? 10 : 2);
        header[1] = (byte)prefixLength;
        header[2] = flags;
        header[3] = 0;
        BitConverter.TryWriteBytes(header[4..], link);
        return header;
    }

    /// <summary>False: a network of one or two addresses has no broadcast address.</summary>
    private static bool Broadcast(ReadOnlySpan<byte> address, int prefixLength, Span<byte> broadcast)
    {
        if (prefixLength is <= 0 or > 30)
            return false;
        for (var i = 0; i < 4; i++)
            broadcast[i] = (byte)(address[i] | (0xff >> Math.Clamp(prefixLength - (8 * i), 0, 8)));
        return true;
    }

    private static int ZeroEnded(string text, Span<byte> bytes)
    {
        bytes.Clear();
        return Encoding.ASCII.GetBytes(text.AsSpan(0, Math.Min(text.Length, PlacedAddress.LabelCharsMax)), bytes) + 1;
    }
}
