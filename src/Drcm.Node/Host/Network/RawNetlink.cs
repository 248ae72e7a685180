using Drcm.Node.Host.Native;

namespace Drcm.Node.Host.Network;

/// <summary>Requests over rtnetlink(7) that neither allocate memory nor throw, so that the guard can use them. The
/// caller closes a socket with <see cref="Posix.Close"/>.</summary>
internal static unsafe class RawNetlink
{
    public const int AddressHeaderBytes = 8;
    public const byte FamilyIpv4 = 2;

    private const int FamilyNetlink = 16;
    private const int RawSocket = 3 | Posix.CloseOnExec;
    private const ushort GetAddress = 22;
    private const ushort Done = 3;
    private const ushort Error = 2;
    private const ushort AttributeAddress = 1;
    private const ushort AttributeLocal = 2;
    private const int SocketLevel = 1;
    private const int ReceiveTimeout = 20;

    /// <summary>The kernel answers at once. If it does not, the caller tries again later.</summary>
    private const long AnswerMicrosecondsMax = 100_000;

    /// <summary>The kernel sends at most 32 KiB in one piece.</summary>
    private const int BufferBytes = 32 * 1024;

    /// <returns>False: the rest of the table is not wanted.</returns>
    public delegate bool Reader(ReadOnlySpan<byte> message);

    /// <returns>-1: the kernel refuses.</returns>
    public static int Open()
    {
        var socket = RawPosix.Socket(FamilyNetlink, RawSocket, 0);
        if (socket < 0)
            return -1;
        var limit = stackalloc long[2];
        (limit[0], limit[1]) = (0, AnswerMicrosecondsMax);
        _ = RawPosix.SetOption(socket, SocketLevel, ReceiveTimeout, (byte*)limit, 2 * sizeof(long));
        return socket;
    }

    /// <summary>The kernel carries the request out before the call returns.</summary>
    public static bool Send(int socket, NetlinkRequest request)
    {
        var message = request.Finish();
        fixed (byte* bytes = message)
            return RawPosix.Send(socket, bytes, (nuint)message.Length, 0) > 0;
    }

    /// <inheritdoc cref="Dump"/>
    public static bool DumpAddresses(Reader read)
    {
        Span<byte> header = stackalloc byte[AddressHeaderBytes];
        header.Clear();
        return Dump(GetAddress, header, read);
    }

    /// <summary>Reads a table of the kernel.</summary>
    /// <returns>False: the kernel did not answer, or the table changed meanwhile.</returns>
    public static bool Dump(ushort type, ReadOnlySpan<byte> header, Reader read)
    {
        var socket = Open();
        if (socket < 0)
            return false;
        Span<byte> buffer = stackalloc byte[NetlinkRequest.BytesMax];
        var isWhole =
            Send(socket, new NetlinkRequest(buffer, type, NetlinkRequest.Request | NetlinkRequest.Dump, header))
            && Read(socket, read);
        _ = Posix.Close(socket);
        return isWhole;
    }

    /// <summary>The host's own address in an entry of the table of addresses. On a point-to-point link, ADDRESS is the
    /// peer, and LOCAL the host.</summary>
    public static ReadOnlySpan<byte> AddressIn(ReadOnlySpan<byte> message)
    {
        ReadOnlySpan<byte> address = default;
        for (var attributes = new NetlinkAttributes(message[AddressHeaderBytes..]); attributes.Next(); )
        {
            if (attributes.Type == AttributeLocal)
                return attributes.Value;
            if (attributes.Type == AttributeAddress)
                address = attributes.Value;
        }
        return address;
    }

    private static bool Read(int socket, Reader read)
    {
        var buffer = stackalloc byte[BufferBytes];
        var isWhole = true;
        while (true)
        {
            var count = (int)RawPosix.Receive(socket, buffer, BufferBytes, 0);
            if (count <= 0)
                return false;
            var rest = new ReadOnlySpan<byte>(buffer, count);
            while (NetlinkSocket.Next(ref rest, out var message))
            {
                isWhole &= !message.IsInterrupted;
                if (message.Type is Error or Done)
                    return isWhole && message.Type == Done && message.Errno == 0;
                if (!read(message.Body))
                    return isWhole;
            }
            if (!rest.IsEmpty)
                return false;
        }
    }
}
