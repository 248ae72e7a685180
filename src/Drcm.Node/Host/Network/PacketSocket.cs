using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Host.Network;

/// <summary>Ethernet type that a <see cref="PacketSocket"/> receives.</summary>
internal enum PacketProtocol : ushort
{
    None = 0,
    Arp = 0x0806,
    IpV6 = 0x86dd,
}

/// <summary>Sends and receives whole Ethernet frames on one interface, outside of the kernel's filters. Needs
/// CAP_NET_RAW.</summary>
internal sealed unsafe class PacketSocket : IDisposable
{
    private const int FamilyPacket = 17;
    private const int RawCloseOnExec = 3 | 0x80000;
    private const nuint GetHardwareAddress = 0x8927;
    internal const int FrameBytesMax = 1514;

    private const int RequestBytes = 40;
    private const int NameBytes = 16;
    private const ushort EthernetHardware = 1;

    private const int LevelSocket = 1;
    private const int AttachFilter = 26;

    private readonly Descriptor _socket;
    private readonly int _index;

    private PacketSocket(Descriptor socket, int index, byte[] mac) => (_socket, _index, Mac) = (socket, index, mac);

    /// <summary>Whether this process may open a packet socket. Tested once, because a process that was refused stays
    /// refused.</summary>
    internal static bool IsAllowed { get; } = Try();

    /// <summary>Hardware address of the interface.</summary>
    internal byte[] Mac { get; }

    /// <summary>For a caller that waits for several sockets at once.</summary>
    internal Descriptor Descriptor => _socket;

    /// <param name="protocol">Protocol to receive; for IPv6 only neighbour advertisements.</param>
    /// <exception cref="IOException">No such interface, not an Ethernet one, or not allowed.</exception>
    internal static PacketSocket Open(string device, PacketProtocol protocol = PacketProtocol.None)
    {
        var index = (int)NetlinkAddresses.IndexOf(device);
        if (index == 0)
            throw new IOException($"there is no interface {device}");
        var socket = OpenSocket();
        try
        {
            var opened = new PacketSocket(socket, index, HardwareAddress(socket, device));
            if (protocol != PacketProtocol.None)
                Listen(socket, index, protocol);
            return opened;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <exception cref="IOException">The interface is down or gone.</exception>
    internal void Send(ReadOnlySpan<byte> frame)
    {
        var to = new LinkAddress
        {
            Family = FamilyPacket,
            Index = _index,
            AddressBytes = AnnouncementFrames.MacBytes,
        };
        frame[..AnnouncementFrames.MacBytes].CopyTo(new Span<byte>(to.Address, AnnouncementFrames.MacBytes));
        fixed (byte* bytes = frame)
        {
            if (Posix.SendTo(_socket, bytes, (nuint)frame.Length, 0, &to, sizeof(LinkAddress)) == -1)
                throw Failure("send");
        }
    }

    /// <summary>For a wait until a frame has arrived.</summary>
    internal SafeHandle Handle => _socket;

    /// <summary>Waits for the next frame for at most <paramref name="time"/>; 0: none arrived.</summary>
    /// <exception cref="IOException">The interface is down or gone.</exception>
    internal int Receive(Span<byte> frame, TimeSpan time) => Receive(frame, time, out _);

    /// <inheritdoc cref="Receive(Span{byte}, TimeSpan)"/>
    /// <param name="link">Index of the interface on which it arrived.</param>
    internal int Receive(Span<byte> frame, TimeSpan time, out uint link)
    {
        link = 0;
        var poll = new Posix.PollFd(_socket);
        if (Posix.Poll(&poll, 1, (int)Math.Ceiling(time.TotalMilliseconds)) <= 0)
            return 0;
        fixed (byte* bytes = frame)
        {
            LinkAddress from;
            var fromBytes = (uint)sizeof(LinkAddress);
            var count = (int)Posix.ReceiveFrom(_socket, bytes, (nuint)frame.Length, 0, (byte*)&from, &fromBytes);
            link = (uint)from.Index;
            return count >= 0 ? count : throw Failure("receive");
        }
    }

    /// <summary>Replaces the <see cref="FrameFilter"/>.</summary>
    internal void Filter(FilterStep[] filter) => Filter(_socket, filter);

    public void Dispose() => _socket.Dispose();

    private static bool Try()
    {
        using var socket = Posix.Socket(FamilyPacket, RawCloseOnExec, 0);
        return !socket.IsInvalid;
    }

    /// <summary>Opens a socket that receives nothing until it is bound to a protocol.</summary>
    private static Descriptor OpenSocket() =>
        Posix.Socket(FamilyPacket, RawCloseOnExec, 0) is { IsInvalid: false } socket
            ? socket
            : throw Failure("packet socket");

    private static byte[] HardwareAddress(Descriptor socket, string device)
    {
        Span<byte> request = stackalloc byte[RequestBytes];
        request.Clear();
        if (Encoding.UTF8.GetByteCount(device) >= NameBytes)
            throw new IOException($"{device} is too long for an interface");
        Encoding.UTF8.GetBytes(device, request);
        fixed (byte* bytes = request)
        {
            if (Posix.DeviceControl(socket, GetHardwareAddress, bytes) == -1)
                throw Failure($"hardware address of {device}");
        }
        if (BitConverter.ToUInt16(request[NameBytes..]) != EthernetHardware)
            throw new IOException($"{device} is not an Ethernet interface");
        return request.Slice(NameBytes + 2, AnnouncementFrames.MacBytes).ToArray();
    }

    /// <summary>Opens a socket that receives ARP frames or neighbour advertisements, but not those that this host
    /// sends. The socket cannot send.</summary>
    /// <exception cref="IOException">This process may not open such a socket.</exception>
    internal static PacketSocket Hear(PacketProtocol protocol)
    {
        var opened = new PacketSocket(OpenSocket(), 0, []);
        try
        {
            Listen(opened._socket, 0, protocol);
            return opened;
        }
        catch
        {
            opened.Dispose();
            throw;
        }
    }

    /// <param name="index">Index of the interface; 0: all interfaces.</param>
    private static void Listen(Descriptor socket, int index, PacketProtocol protocol)
    {
        if (protocol == PacketProtocol.IpV6)
            Filter(socket, FrameFilter.Advertisements);
        var local = new LinkAddress
        {
            Family = FamilyPacket,
            Index = index,
            Protocol = BinaryPrimitives.ReverseEndianness((ushort)protocol),
        };
        if (Posix.Bind(socket, &local, sizeof(LinkAddress)) == -1)
            throw Failure("packet socket");
    }

    private static void Filter(Descriptor socket, FilterStep[] filter)
    {
        fixed (FilterStep* steps = filter)
        {
            var program = new FilterProgram { Count = (ushort)filter.Length, Steps = steps };
            if (Posix.SetOption(socket, LevelSocket, AttachFilter, &program, sizeof(FilterProgram)) == -1)
                throw Failure("packet filter");
        }
    }

    private static IOException Failure(string what) =>
        new($"{what}: {Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError())}");

    /// <summary>sockaddr_ll of packet(7).</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct LinkAddress
    {
        internal ushort Family;
        internal ushort Protocol;
        internal int Index;
        internal ushort Hardware;
        internal byte PacketType;
        internal byte AddressBytes;
        internal fixed byte Address[8];
    }

    /// <summary>sock_fprog of linux/filter.h.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct FilterProgram
    {
        internal ushort Count;
        internal FilterStep* Steps;
    }
}
