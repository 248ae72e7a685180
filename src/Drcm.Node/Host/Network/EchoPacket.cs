using System.Buffers.Binary;
using System.Net.Sockets;

namespace Drcm.Node.Host.Network;

/// <summary>An echo request of ICMP (RFC 792) or ICMPv6 (RFC 4443, 4.1) with a nonce that identifies its
/// answer.</summary>
internal static class EchoPacket
{
    public const int NonceBytes = 16;

    /// <summary>Size of a packet: the header, then the nonce.</summary>
    public const int Bytes = HeaderBytes + NonceBytes;

    private const int HeaderBytes = 8;
    private const int IpV4HeaderBytesMin = 20;
    private const byte RequestV4 = 8;
    private const byte RequestV6 = 128;
    private const byte ReplyV4 = 0;
    private const byte ReplyV6 = 129;

    /// <summary>The kernel adds the checksum of ICMPv6. For ping sockets, it also replaces the identifier.</summary>
    public static byte[] Request(AddressFamily family, ushort identifier, ReadOnlySpan<byte> nonce)
    {
        var packet = new byte[Bytes];
        packet[0] = family == AddressFamily.InterNetworkV6 ? RequestV6 : RequestV4;
        BinaryPrimitives.WriteUInt16BigEndian(packet.AsSpan(4), identifier);
        BinaryPrimitives.WriteUInt16BigEndian(packet.AsSpan(6), 1);
        nonce.CopyTo(packet.AsSpan(HeaderBytes));
        if (family != AddressFamily.InterNetworkV6)
            BinaryPrimitives.WriteUInt16BigEndian(packet.AsSpan(2), AnnouncementFrames.Checksum(packet));
        return packet;
    }

    /// <summary>The nonce of an echo reply; empty: not an echo reply, or one with other content.</summary>
    /// <param name="hasIpHeader">True for a raw IPv4 socket, which also receives the IP header.</param>
    public static ReadOnlySpan<byte> NonceOf(ReadOnlySpan<byte> packet, AddressFamily family, bool hasIpHeader)
    {
        if (hasIpHeader)
        {
            if (packet.Length < IpV4HeaderBytesMin)
                return default;
            var header = (packet[0] & 0x0f) * 4;
            if (header < IpV4HeaderBytesMin || header > packet.Length)
                return default;
            packet = packet[header..];
        }
        var isReply =
            packet.Length == Bytes
            && packet[0] == (family == AddressFamily.InterNetworkV6 ? ReplyV6 : ReplyV4)
            && packet[1] == 0;
        return isReply ? packet[HeaderBytes..] : default;
    }
}
