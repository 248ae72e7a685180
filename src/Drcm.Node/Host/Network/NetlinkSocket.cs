using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Host.Network;

/// <summary>A connection to the kernel over netlink(7), in the network namespace of the thread that opens it. Allocates
/// nothing once it is open. Not thread-safe.</summary>
internal sealed unsafe class NetlinkSocket : IDisposable
{
    internal const int HeaderBytes = 16;

    /// <summary>Most requests in one call. The usual receive buffer (208 KiB) holds this many acknowledgements, even if
    /// each contains a refused request.</summary>
    internal const int RequestsMax = 100;

    /// <summary>Receive buffer for reports of changes: enough when a thousand addresses change at once.</summary>
    private const int NewsBytes = 4 * 1024 * 1024;

    /// <summary>Attempts to read a table that changes while the kernel sends it.</summary>
    private const int DumpsMax = 20;

    /// <summary>Attempts without a pause. Hundreds of addresses that change in a row take longer than these.</summary>
    private const int QuickDumps = 5;

    private const int PauseMilliseconds = 10;

    /// <summary>So many entries fit into the smallest piece that the kernel sends.</summary>
    private const int EntriesOfOnePiece = 32;

    private const int FamilyNetlink = 16;
    private const int RawCloseOnExec = 3 | 0x80000;
    private const int TruncateFlag = 0x20;
    private const int SocketLevel = 1;
    private const int ReceiveTimeout = 20;
    private const int ReceiveBufferForced = 33;
    private const ushort Error = 2;
    private const ushort Done = 3;
    private const ushort Overrun = 4;

    /// <summary>The kernel sends at most 32 KiB in one piece.</summary>
    private const int BufferBytes = 64 * 1024;

    /// <summary>Time limit for an answer. The kernel answers at once unless another program holds its lock.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly byte[] _buffer = new byte[BufferBytes];
    private readonly Descriptor _socket;
    private uint _sequence;

    private NetlinkSocket(Descriptor socket) => _socket = socket;

    internal delegate T? Reader<T>(ReadOnlySpan<byte> message)
        where T : struct;

    /// <param name="groups">Mask of the multicast groups whose reports are received; 0: only answers.</param>
    /// <param name="protocol">The part of the kernel; 0: NETLINK_ROUTE (rtnetlink(7)).</param>
    /// <exception cref="IOException">The kernel refuses.</exception>
    internal static NetlinkSocket Open(uint groups = 0, int protocol = 0)
    {
        var socket = Posix.Socket(FamilyNetlink, RawCloseOnExec, protocol);
        if (socket.IsInvalid)
            throw Failure("netlink socket");
        var time = stackalloc long[2];
        (time[0], time[1]) = ((long)Timeout.TotalSeconds, 0);
        _ = Posix.SetOption(socket, SocketLevel, ReceiveTimeout, time, 2 * sizeof(long));
        var bytes = NewsBytes;
        // Without this privilege the buffer keeps its usual size, and the kernel reports lost messages.
        if (groups != 0)
            _ = Posix.SetOption(socket, SocketLevel, ReceiveBufferForced, &bytes, sizeof(int));
        var local = new NetlinkAddress { Family = FamilyNetlink, Groups = groups };
        if (Posix.Bind(socket, &local, sizeof(NetlinkAddress)) == 0)
            return new NetlinkSocket(socket);
        var failure = Failure("netlink groups");
        socket.Dispose();
        throw failure;
    }

    /// <summary>Numbers one or more requests and sends them in one call.</summary>
    /// <returns>The sequence number of the first request; its answer has the same number.</returns>
    /// <exception cref="IOException">The kernel does not accept them.</exception>
    internal uint Send(Span<byte> requests)
    {
        var first = _sequence + 1;
        for (var rest = requests; rest.Length >= HeaderBytes; rest = rest[Align(BitConverter.ToInt32(rest))..])
            BitConverter.TryWriteBytes(rest[8..], ++_sequence);
        fixed (byte* bytes = requests)
        {
            if (Posix.Send(_socket, bytes, (nuint)requests.Length, 0) != requests.Length)
                throw Failure("netlink request");
        }
        return first;
    }

    /// <summary>Waits for the next piece: one or more messages.</summary>
    /// <exception cref="IOException">There was no answer or, on a socket with groups, messages were lost: the caller
    /// has to read everything again.</exception>
    internal ReadOnlySpan<byte> Receive()
    {
        while (true)
        {
            nint count;
            fixed (byte* bytes = _buffer)
                count = Posix.Receive(_socket, bytes, BufferBytes, TruncateFlag);
            if (count == -1 && Marshal.GetLastPInvokeError() == Posix.Eintr)
                continue;
            if (count is <= 0 or > BufferBytes)
                throw Failure("netlink answer");
            return _buffer.AsSpan(0, (int)count);
        }
    }

    /// <summary>Removes the first message from a piece; false at its end.</summary>
    internal static bool Next(ref ReadOnlySpan<byte> rest, out NetlinkMessage message)
    {
        message = default;
        if (rest.Length < HeaderBytes)
            return false;
        var length = BinaryPrimitives.ReadUInt32LittleEndian(rest);
        if (length < HeaderBytes || length > rest.Length)
            return false;
        message = new NetlinkMessage(
            BitConverter.ToUInt16(rest[4..]),
            BitConverter.ToUInt16(rest[6..]),
            BitConverter.ToUInt32(rest[8..]),
            rest[HeaderBytes..(int)length]
        );
        rest = rest[Math.Min(Align((int)length), rest.Length)..];
        return true;
    }

    /// <summary>Sends a request that asks for an acknowledgement.</summary>
    /// <returns>0, or the errno of the kernel's refusal.</returns>
    /// <exception cref="IOException">The kernel did not answer.</exception>
    internal int Ask(Span<byte> request)
    {
        Span<int> errors = stackalloc int[1];
        AskAll(request, errors);
        return errors[0];
    }

    /// <summary>Sends requests that each ask for an acknowledgement, in one call. If the kernel refuses one, it still
    /// carries out the others.</summary>
    /// <param name="errors">One result for each request, at most <see cref="RequestsMax"/>: 0, or the errno of the
    /// refusal.</param>
    /// <exception cref="IOException">The kernel did not answer.</exception>
    internal void AskAll(Span<byte> requests, Span<int> errors)
    {
        var first = Send(requests);
        for (var left = errors.Length; left > 0; )
        {
            var rest = Receive();
            while (Next(ref rest, out var message))
            {
                if (message.Type != Error || message.Sequence - first >= (uint)errors.Length)
                    continue;
                errors[(int)(message.Sequence - first)] = message.Errno;
                left--;
            }
        }
    }

    /// <summary>Reads a whole table. If the table changes meanwhile, entries may be missing, so it is read
    /// again.</summary>
    /// <param name="type">Type of the messages to read; others are ignored.</param>
    /// <param name="read">Returns the entry of a message; null: the message has none.</param>
    /// <exception cref="IOException">The kernel refuses, or did not answer.</exception>
    internal List<T> Dump<T>(Span<byte> request, ushort type, Reader<T> read)
        where T : struct
    {
        var found = Unmarked(request, type, read);
        // The kernel notes a removal a moment after it is done. If that moment is between two pieces, the entry at
        // their border is missing in an answer without a mark. In the next answer, another entry is at that border.
        return found.Count <= EntriesOfOnePiece ? found : [.. found.Union(Unmarked(request, type, read))];
    }

    /// <summary>The first answer that the kernel does not mark as interrupted.</summary>
    internal List<T> Unmarked<T>(Span<byte> request, ushort type, Reader<T> read)
        where T : struct
    {
        var found = new List<T>();
        for (var dump = 0; dump < DumpsMax; dump++)
        {
            if (dump >= QuickDumps)
                Thread.Sleep(PauseMilliseconds);
            found.Clear();
            if (TryDump(Send(request), type, read, found))
                return found;
        }
        throw new IOException("netlink answer: the table changes faster than it can be read");
    }

    private bool TryDump<T>(uint sequence, ushort type, Reader<T> read, List<T> found)
        where T : struct
    {
        var isWhole = true;
        while (true)
        {
            var rest = Receive();
            while (Next(ref rest, out var message))
            {
                // The rest of an earlier answer that was not read completely.
                if (message.Sequence != sequence)
                    continue;
                isWhole &= !message.IsInterrupted && message.Type != Overrun;
                if (message.Type is Done or Error)
                {
                    return message.Errno == 0
                        ? isWhole
                        : throw new IOException($"netlink answer: {Marshal.GetPInvokeErrorMessage(message.Errno)}");
                }
                if (message.Type == type && read(message.Body) is { } item)
                    found.Add(item);
            }
        }
    }

    internal static int Align(int length) => (length + 3) & ~3;

    /// <summary>For a wait until something can be received.</summary>
    internal SafeHandle Handle => _socket;

    /// <summary>True if something can be received; false if nothing arrived within <paramref name="time"/>.</summary>
    internal bool Wait(TimeSpan time)
    {
        var poll = new Posix.PollFd(_socket);
        return Posix.Poll(&poll, 1, (int)Math.Ceiling(time.TotalMilliseconds)) > 0;
    }

    public void Dispose() => _socket.Dispose();

    private static IOException Failure(string what) =>
        new($"{what}: {Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError())}");

    /// <summary>sockaddr_nl of netlink(7).</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct NetlinkAddress
    {
        internal ushort Family;
        internal ushort Padding;
        internal uint Port;
        internal uint Groups;
    }
}

/// <summary>One message, without its header.</summary>
internal readonly ref struct NetlinkMessage(ushort type, ushort flags, uint sequence, ReadOnlySpan<byte> body)
{
    /// <summary>NLM_F_DUMP_INTR.</summary>
    private const ushort InterruptedFlag = 0x10;

    internal ushort Type { get; } = type;

    /// <summary>Sequence number of the request that this message answers.</summary>
    internal uint Sequence { get; } = sequence;

    /// <summary>The table changed while the kernel was sending it.</summary>
    internal bool IsInterrupted => (flags & InterruptedFlag) != 0;

    internal ReadOnlySpan<byte> Body { get; } = body;

    /// <summary>Error of an acknowledgement or of the last message of a table; 0: none.</summary>
    internal int Errno => Body.Length >= sizeof(int) ? -BitConverter.ToInt32(Body) : 0;
}
