using System.Buffers.Binary;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Network;

namespace Drcm.Node.Resources.Connections;

/// <summary>Empty TCP segments that make a client find out that its connection is dead. The client answers with its
/// true sequence number, and this host's kernel resets the connection. A living connection is not harmed.</summary>
/// <remarks>Each client gets two. The ACK opens this host's firewall for the answer, but a firewall on the way drops
/// it for its sequence number. Linux's connection tracking lets the SYN-ACK pass, and the client answers that too
/// (RFC 5961, section 4).</remarks>
internal static unsafe class Tickles
{
    private const int FamilyIPv4 = 2;
    private const int FamilyIPv6 = 10;
    private const int Raw = 3;
    private const int WithOwnHeader = 255;
    private const int SocketLevel = 1;
    private const int SendBufferForced = 32;
    private const byte Tcp = 6;
    private const byte HopLimit = 64;
    private const byte SegmentBytes = 20;
    private const byte Ack = 0x10;
    private const byte SynAck = 0x12;

    /// <summary>Segments for dead neighbours wait in the send buffer, and must not keep the others out.</summary>
    private const int SendBufferBytes = 16 * 1024 * 1024;

    /// <summary>Clients between two pauses of a millisecond. Switches queue only some hundred frames.</summary>
    private const int BurstMax = 100;

    /// <exception cref="IOException">This process may not send raw packets.</exception>
    public static void Send(InterfaceAddress from, IEnumerable<Connection> connections)
    {
        var family = from.Address.AddressFamily;
        using var socket = Posix.Socket(
            family == AddressFamily.InterNetwork ? FamilyIPv4 : FamilyIPv6,
            Raw | Posix.CloseOnExec | Posix.NonBlocking,
            WithOwnHeader
        );
        if (socket.IsInvalid)
            throw new IOException($"raw socket: {Posix.Describe(Marshal.GetLastPInvokeError())}");
        var bytes = SendBufferBytes;
        _ = Posix.SetOption(socket, SocketLevel, SendBufferForced, &bytes, sizeof(int));
        var own = NameOf(from.Address, from.Link);
        fixed (byte* name = own)
        {
            // Routes may depend on the source. A failure means that the address is gone, or not usable yet.
            if (Posix.Bind(socket, name, own.Length) != 0)
                return;
        }
        var sent = 0;
        foreach (var connection in connections)
        {
            var client = connection.Client.ToAddress();
            if (client.AddressFamily != family)
                continue;
            var to = NameOf(client, from.Link);
            SendTo(socket, Packet(from.Address, client, connection, Ack), to);
            SendTo(socket, Packet(from.Address, client, connection, SynAck), to);
            if (++sent % BurstMax == 0)
                Thread.Sleep(1);
        }
    }

    /// <summary>Ignores errors: one client may have no route, and the next round tries again.</summary>
    private static void SendTo(Descriptor socket, ReadOnlySpan<byte> packet, ReadOnlySpan<byte> to)
    {
        fixed (byte* bytes = packet)
        fixed (byte* name = to)
            _ = Posix.SendTo(socket, bytes, (nuint)packet.Length, 0, name, to.Length);
    }

    /// <summary>The kernel's sockaddr.</summary>
    private static ReadOnlySpan<byte> NameOf(IPAddress address, uint link)
    {
        var scoped = address.IsIPv6LinkLocal ? new IPAddress(address.GetAddressBytes(), link) : address;
        var name = new IPEndPoint(scoped, 0).Serialize();
        return name.Buffer.Span[..name.Size];
    }

    /// <summary>The kernel fills in length and checksum of an IPv4 header.</summary>
    private static byte[] Packet(IPAddress own, IPAddress client, Connection connection, byte flags)
    {
        ReadOnlySpan<byte> four = [0x45, 0, 0, 0, 0, 0, 0, 0, HopLimit, Tcp, 0, 0];
        ReadOnlySpan<byte> six = [0x60, 0, 0, 0, 0, SegmentBytes, Tcp, HopLimit];
        var head = own.AddressFamily == AddressFamily.InterNetwork ? four : six;
        byte[] packet = [.. head, .. own.GetAddressBytes(), .. client.GetAddressBytes(), .. new byte[SegmentBytes]];
        var segment = packet.AsSpan(packet.Length - SegmentBytes);
        BitConverter.TryWriteBytes(segment, connection.OwnPort);
        BitConverter.TryWriteBytes(segment[2..], connection.ClientPort);
        // The length of the header, the flags, and a window of 1024 bytes.
        (segment[12], segment[13], segment[14]) = (0x50, flags, 4);
        var checksum = AnnouncementFrames.Checksum(packet.AsSpan(head.Length), Tcp + SegmentBytes);
        BinaryPrimitives.WriteUInt16BigEndian(segment[16..], checksum);
        return packet;
    }
}
