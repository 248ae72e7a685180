using System.Buffers.Binary;
using Drcm.Node.Host.Network;

namespace Drcm.Node.Peers.Datagrams;

/// <summary>A UDP datagram over IPv4 (RFC 768, RFC 791) in an Ethernet frame that is sent to a router, whatever its IP
/// destination is.</summary>
internal static class RouterFrame
{
    private const int EthernetBytes = 14;
    private const int IpBytes = 20;
    private const int UdpBytes = 8;
    private const byte UdpProtocol = 17;
    private const byte TimeToLive = 8;
    private const ushort TypeIpV4 = 0x0800;

    /// <summary>Longest payload in a frame of 1500 bytes.</summary>
    public const int DatagramBytesMax = 1500 - IpBytes - UdpBytes;

    public static byte[] Of(RouterWay way, IPEndPoint to, int sourcePort, ReadOnlySpan<byte> datagram)
    {
        var frame = new byte[EthernetBytes + IpBytes + UdpBytes + datagram.Length];
        AnnouncementFrames.Ethernet(frame, way.RouterMac, way.OwnMac, TypeIpV4);
        var ip = frame.AsSpan(EthernetBytes, IpBytes);
        ip[0] = 0x45;
        BinaryPrimitives.WriteUInt16BigEndian(ip[2..], (ushort)(IpBytes + UdpBytes + datagram.Length));
        ip[8] = TimeToLive;
        ip[9] = UdpProtocol;
        way.Own.TryWriteBytes(ip[12..], out _);
        to.Address.TryWriteBytes(ip[16..], out _);
        BinaryPrimitives.WriteUInt16BigEndian(ip[10..], AnnouncementFrames.Checksum(ip));
        var udp = frame.AsSpan(EthernetBytes + IpBytes);
        BinaryPrimitives.WriteUInt16BigEndian(udp, (ushort)sourcePort);
        BinaryPrimitives.WriteUInt16BigEndian(udp[2..], (ushort)to.Port);
        BinaryPrimitives.WriteUInt16BigEndian(udp[4..], (ushort)(UdpBytes + datagram.Length));
        // No checksum of UDP, as IPv4 allows: the message is signed.
        datagram.CopyTo(udp[UdpBytes..]);
        return frame;
    }
}

/// <summary>How a router on a segment of this host is reached.</summary>
/// <param name="Link">Index of the interface.</param>
/// <param name="Own">This host's address there.</param>
internal sealed record RouterWay(uint Link, IPAddress Own, byte[] OwnMac, byte[] RouterMac);
