using System.Buffers.Binary;
using System.Net.Sockets;

namespace Drcm.Node.Host.Network;

/// <summary>Ethernet frames that announce the new place of an address to the neighbours, or ask them whether an address
/// is in use, and the reading of answers.</summary>
internal static class AnnouncementFrames
{
    internal const int MacBytes = 6;

    private const int EthernetBytes = 14;
    private const ushort TypeArp = 0x0806;
    private const ushort TypeIpV6 = 0x86dd;
    private const int ArpBytes = 28;
    private const int IpV6Bytes = 40;
    private const byte NextHeaderIcmp = 58;

    /// <summary>Neighbours accept the frame only with this value, which shows that no router has forwarded it (RFC
    /// 4861, 7.1.2).</summary>
    private const byte HopLimit = 255;

    private const byte NeighborAdvertisement = 136;
    private const byte NeighborSolicitation = 135;
    private const int TargetAt = EthernetBytes + IpV6Bytes + 8;

    /// <summary>Neighbours replace the entry in their cache. The flags "solicited" and "router" are not set.</summary>
    private const byte OverrideFlag = 0x20;

    private static readonly byte[] Broadcast = [0xff, 0xff, 0xff, 0xff, 0xff, 0xff];
    private static readonly byte[] AllNodesMac = [0x33, 0x33, 0, 0, 0, 1];
    private static readonly byte[] AllNodes = IPAddress.Parse("ff02::1").GetAddressBytes();

    /// <summary>The frames that announce <paramref name="address"/>. For IPv4: the announcement of RFC 5227, and the
    /// same as a reply, because some switches and hosts heed only one of them. For IPv6: an unsolicited advertisement.
    /// Linux takes a reply for an announcement only if its target is the sender's own hardware address; it ignores any
    /// other reply for a second after the last change.</summary>
    internal static byte[][] For(IPAddress address, ReadOnlySpan<byte> mac) =>
        address.AddressFamily == AddressFamily.InterNetworkV6
            ? [Advertisement(address, mac)]
            : [Arp(address, mac, operation: 1), Arp(address, mac, operation: 2)];

    /// <summary>An ARP probe, or a solicitation from the unspecified address. Neither changes the caches of the
    /// neighbours.</summary>
    internal static byte[] Question(IPAddress address, ReadOnlySpan<byte> mac)
    {
        if (address.AddressFamily == AddressFamily.InterNetworkV6)
            return Solicitation(address, mac);
        var frame = Arp(address, mac, operation: 1);
        // RFC 5227, 2.1.1: the sender's address is all zero.
        frame.AsSpan(EthernetBytes + 14, 4).Clear();
        return frame;
    }

    /// <summary>An ARP request. Its sender is an address of this host, or none (0.0.0.0), and the answer is sent to
    /// that address.</summary>
    internal static byte[] Question(IPAddress address, ReadOnlySpan<byte> mac, IPAddress from)
    {
        var frame = Arp(address, mac, operation: 1);
        from.TryWriteBytes(frame.AsSpan(EthernetBytes + 14, 4), out _);
        return frame;
    }

    /// <summary>Whether the frame is the ARP answer to
    /// <see cref="Question(IPAddress, ReadOnlySpan{byte}, IPAddress)"/>: sent to this interface and that
    /// sender.</summary>
    internal static bool Answers(IPAddress address, ReadOnlySpan<byte> mac, IPAddress from, ReadOnlySpan<byte> frame)
    {
        if (
            frame.Length < EthernetBytes + ArpBytes
            || BinaryPrimitives.ReadUInt16BigEndian(frame[(2 * MacBytes)..]) != TypeArp
        )
            return false;
        var arp = frame[EthernetBytes..];
        Span<byte> asked = stackalloc byte[4];
        from.TryWriteBytes(asked, out _);
        return BinaryPrimitives.ReadUInt16BigEndian(arp[6..]) == 2
            && arp.Slice(18, MacBytes).SequenceEqual(mac)
            && !arp.Slice(8, MacBytes).SequenceEqual(mac)
            && arp.Slice(24, 4).SequenceEqual(asked)
            && address.Equals(new IPAddress(arp.Slice(14, 4)));
    }

    /// <summary>Hardware address of the sender of an ARP packet.</summary>
    internal static ReadOnlySpan<byte> SenderOf(ReadOnlySpan<byte> frame) => frame.Slice(EthernetBytes + 8, MacBytes);

    /// <summary>Hardware address of the sender, if the frame states that the sender has the address; else
    /// empty.</summary>
    internal static ReadOnlySpan<byte> AnswerFor(IPAddress address, ReadOnlySpan<byte> frame) =>
        address.Equals(Claimed(frame, out var mac)) ? mac : default;

    /// <summary>The address that the sender claims: the sender's address in an ARP packet, the target of an
    /// advertisement. Null: none.</summary>
    internal static IPAddress? Claimed(ReadOnlySpan<byte> frame, out ReadOnlySpan<byte> mac)
    {
        mac = default;
        if (frame.Length < EthernetBytes + ArpBytes)
            return null;
        var type = BinaryPrimitives.ReadUInt16BigEndian(frame[(2 * MacBytes)..]);
        if (type == TypeArp)
        {
            mac = frame.Slice(EthernetBytes + 8, MacBytes);
            return new IPAddress(frame.Slice(EthernetBytes + 14, 4));
        }
        if (
            type != TypeIpV6
            || frame.Length < TargetAt + 16
            || frame[EthernetBytes + 6] != NextHeaderIcmp
            || frame[EthernetBytes + IpV6Bytes] != NeighborAdvertisement
        )
            return null;
        // A switch that answers for a host names it in the option "target link-layer address".
        var options = frame[(TargetAt + 16)..];
        mac = options is [2, 1, _, _, _, _, _, _, ..] ? options.Slice(2, MacBytes) : frame.Slice(MacBytes, MacBytes);
        return new IPAddress(frame.Slice(TargetAt, 16));
    }

    /// <summary>A solicitation to the solicited-node group of the target (RFC 4862, 5.4.2).</summary>
    private static byte[] Solicitation(IPAddress address, ReadOnlySpan<byte> mac)
    {
        var target = address.GetAddressBytes();
        byte[] group = [0xff, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0xff, .. target[13..]];
        return IcmpV6(
            [0x33, 0x33, .. group[12..]],
            mac,
            IPAddress.IPv6Any.GetAddressBytes(),
            group,
            [NeighborSolicitation, 0, 0, 0, 0, 0, 0, 0, .. target]
        );
    }

    private static byte[] Arp(IPAddress address, ReadOnlySpan<byte> mac, ushort operation)
    {
        var frame = new byte[EthernetBytes + ArpBytes];
        Ethernet(frame, Broadcast, mac, TypeArp);
        var arp = frame.AsSpan(EthernetBytes);
        BinaryPrimitives.WriteUInt16BigEndian(arp, 1);
        BinaryPrimitives.WriteUInt16BigEndian(arp[2..], 0x0800);
        arp[4] = MacBytes;
        arp[5] = 4;
        BinaryPrimitives.WriteUInt16BigEndian(arp[6..], operation);
        mac.CopyTo(arp[8..]);
        address.TryWriteBytes(arp[14..], out _);
        if (operation == 2)
            mac.CopyTo(arp[18..]);
        address.TryWriteBytes(arp[24..], out _);
        return frame;
    }

    private static byte[] Advertisement(IPAddress address, ReadOnlySpan<byte> mac)
    {
        var target = address.GetAddressBytes();
        return IcmpV6(
            AllNodesMac,
            mac,
            target,
            AllNodes,
            [NeighborAdvertisement, 0, 0, 0, OverrideFlag, 0, 0, 0, .. target, 2, 1, .. mac]
        );
    }

    /// <param name="body">The message with an empty checksum.</param>
    private static byte[] IcmpV6(
        ReadOnlySpan<byte> toMac,
        ReadOnlySpan<byte> mac,
        ReadOnlySpan<byte> from,
        ReadOnlySpan<byte> to,
        ReadOnlySpan<byte> body
    )
    {
        var frame = new byte[EthernetBytes + IpV6Bytes + body.Length];
        Ethernet(frame, toMac, mac, TypeIpV6);
        var header = frame.AsSpan(EthernetBytes, IpV6Bytes);
        header[0] = 0x60;
        BinaryPrimitives.WriteUInt16BigEndian(header[4..], (ushort)body.Length);
        header[6] = NextHeaderIcmp;
        header[7] = HopLimit;
        from.CopyTo(header[8..]);
        to.CopyTo(header[24..]);
        var message = frame.AsSpan(EthernetBytes + IpV6Bytes);
        body.CopyTo(message);
        // Over the pseudo header of RFC 8200, 8.1, and the body.
        BinaryPrimitives.WriteUInt16BigEndian(
            message[2..],
            Checksum(frame.AsSpan(EthernetBytes + 8), (uint)body.Length + NextHeaderIcmp)
        );
        return frame;
    }

    internal static void Ethernet(Span<byte> frame, ReadOnlySpan<byte> to, ReadOnlySpan<byte> from, ushort type)
    {
        to.CopyTo(frame);
        from.CopyTo(frame[MacBytes..]);
        BinaryPrimitives.WriteUInt16BigEndian(frame[(2 * MacBytes)..], type);
    }

    /// <summary>The checksum of the internet protocols (RFC 1071).</summary>
    /// <param name="sum">Sum of words that are not in <paramref name="words"/>.</param>
    internal static ushort Checksum(ReadOnlySpan<byte> words, uint sum = 0)
    {
        for (; !words.IsEmpty; words = words[2..])
            sum += BinaryPrimitives.ReadUInt16BigEndian(words);
        while (sum > 0xffff)
            sum = (sum & 0xffff) + (sum >> 16);
        return (ushort)~sum;
    }
}
