using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Network;

namespace Drcm.Node.Protection.Guarding;

/// <summary>Removes all addresses of the table from the interfaces of their rows: lists the addresses once, deletes
/// those of the table, and lists them again to check. Allocates memory only in its constructor. Source:
/// rtnetlink(7).</summary>
internal sealed unsafe class AddressRemoval(GuardTable table)
{
    private const int FamilyNetlink = 16;
    private const int RawSocket = 3 | Posix.CloseOnExec;
    private const byte FamilyIpv4 = 2;
    private const byte FamilyIpv6 = 10;
    private const int AddressHeaderBytes = 8;
    private const ushort NewAddress = 20;
    private const ushort DeleteAddress = 21;
    private const ushort GetAddress = 22;
    private const ushort Done = 3;
    private const ushort Error = 2;
    private const ushort AttributeAddress = 1;
    private const ushort AttributeLocal = 2;
    private const int SocketLevel = 1;
    private const int ReceiveTimeout = 20;

    /// <summary>The kernel answers at once. If it does not, the next step of the guard tries again.</summary>
    private const long AnswerMicrosecondsMax = 100_000;

    /// <summary>The kernel sends at most 32 KiB in one piece.</summary>
    private const int BufferBytes = 32 * 1024;

    /// <summary>Addresses that are removed in one step; the next step removes the rest.</summary>
    private const int HoldersMax = 2 * GuardTable.EntriesMax;

    /// <summary>Size of the hash table of addresses: a power of two, larger than the number of entries.</summary>
    private const int PlacesMax = 4 * GuardTable.EntriesMax;

    private readonly Holder[] _holders = new Holder[HoldersMax];
    private readonly bool[] _isHere = new bool[GuardTable.EntriesMax];

    /// <summary>Hash table: the first entry of each place, and the next entry with the same place. Numbers start at 1;
    /// 0: none.</summary>
    private readonly int[] _first = new int[PlacesMax];
    private readonly int[] _next = new int[GuardTable.EntriesMax];
    private int _holderCount;

    /// <summary>The interface that was looked up last: most entries name the same one.</summary>
    private byte* _name;
    private uint _index;

    private struct Holder
    {
        public int Entry;
        public uint Interface;
        public byte PrefixLength;
    }

    /// <summary>Whether, after the last <see cref="Remove"/>, no interface of the entry's row has its
    /// address.</summary>
    public bool IsGone(int entry) => !_isHere[entry];

    public void Remove()
    {
        Index();
        if (Find() && _holderCount == 0)
            return;
        if (_holderCount > 0)
            Delete();
        if (!Find())
            Array.Fill(_isHere, true);
    }

    private void Index()
    {
        Array.Clear(_first);
        _name = null;
        for (var i = 0; i < table.Count; i++)
        {
            if (table[i].AddressLength == 0)
                continue;
            ref var first = ref _first[Place(AddressOf(i))];
            (_next[i], first) = (first, i + 1);
        }
    }

    private ReadOnlySpan<byte> AddressOf(int entry) => new(table[entry].Address, table[entry].AddressLength);

    /// <summary>FNV-1a.</summary>
    private static int Place(ReadOnlySpan<byte> address)
    {
        var key = 2_166_136_261U;
        foreach (var part in address)
            key = (key ^ part) * 16_777_619U;
        return (int)(key & (PlacesMax - 1));
    }

    /// <returns>False: the kernel did not answer, or its table changed meanwhile.</returns>
    private bool Find()
    {
        _holderCount = 0;
        Array.Clear(_isHere);
        var socket = Open();
        if (socket < 0)
            return false;
        Span<byte> buffer = stackalloc byte[NetlinkRequest.BytesMax];
        Span<byte> header = stackalloc byte[AddressHeaderBytes];
        header.Clear();
        var isWhole =
            Send(socket, new NetlinkRequest(buffer, GetAddress, NetlinkRequest.Request | NetlinkRequest.Dump, header))
            && Read(socket);
        _ = Posix.Close(socket);
        return isWhole;
    }

    private bool Read(int socket)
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
                if (message.Type == Error)
                    return false;
                if (message.Type == Done)
                    return isWhole && message.Errno == 0;
                if (message.Type == NewAddress)
                    Note(message.Body);
            }
            if (!rest.IsEmpty)
                return false;
        }
    }

    /// <summary>On a point-to-point link ADDRESS is the peer; LOCAL, where present, is the host's own
    /// address.</summary>
    private void Note(ReadOnlySpan<byte> message)
    {
        ReadOnlySpan<byte> address = default;
        var isLocalSeen = false;
        for (var attributes = new NetlinkAttributes(message[AddressHeaderBytes..]); attributes.Next(); )
        {
            if (attributes.Type == AttributeLocal || (attributes.Type == AttributeAddress && !isLocalSeen))
                address = attributes.Value;
            isLocalSeen |= attributes.Type == AttributeLocal;
        }
        if (address.IsEmpty)
            return;
        var link = BitConverter.ToUInt32(message[4..]);
        for (var entry = _first[Place(address)] - 1; entry >= 0; entry = _next[entry] - 1)
        {
            if (!address.SequenceEqual(AddressOf(entry)))
                continue;
            if (!IsOfRow(ref table[entry], link))
                continue;
            _isHere[entry] = true;
            if (_holderCount == HoldersMax)
                continue;
            _holders[_holderCount++] = new Holder
            {
                Entry = entry,
                PrefixLength = message[1],
                Interface = link,
            };
        }
    }

    /// <summary>An equal address on another interface belongs to the host.</summary>
    private bool IsOfRow(ref GuardTable.Entry entry, uint link)
    {
        for (var i = 0; i < entry.LinkCount; i++)
        {
            if (entry.Link(i) == link)
                return true;
        }
        var name = entry.Interfaces;
        for (var i = 0; i < entry.InterfaceCount; i++)
        {
            var length = MemoryMarshal.CreateReadOnlySpanFromNullTerminated(name).Length + 1;
            if (
                _name is null
                || !new ReadOnlySpan<byte>(name, length).SequenceEqual(new ReadOnlySpan<byte>(_name, length))
            )
            {
                _name = name;
                _index = RawPosix.InterfaceIndex(name);
            }
            if (_index == link)
                return true;
            name += length;
        }
        const uint loopback = 1;
        return entry.InterfaceCount == 0 && link != loopback;
    }

    /// <summary>The kernel removes each address before the call returns.</summary>
    private void Delete()
    {
        var socket = Open();
        if (socket < 0)
            return;
        Span<byte> buffer = stackalloc byte[NetlinkRequest.BytesMax];
        Span<byte> header = stackalloc byte[AddressHeaderBytes];
        header.Clear();
        foreach (ref var holder in _holders.AsSpan(0, _holderCount))
        {
            var address = AddressOf(holder.Entry);
            header[0] = address.Length == 4 ? FamilyIpv4 : FamilyIpv6;
            header[1] = holder.PrefixLength;
            BitConverter.TryWriteBytes(header[4..], holder.Interface);
            var request = new NetlinkRequest(buffer, DeleteAddress, NetlinkRequest.Request, header);
            request.Attribute(AttributeLocal, address);
            _ = Send(socket, request);
        }
        _ = Posix.Close(socket);
    }

    private static int Open()
    {
        var socket = RawPosix.Socket(FamilyNetlink, RawSocket, 0);
        if (socket < 0)
            return -1;
        var limit = stackalloc long[2];
        (limit[0], limit[1]) = (0, AnswerMicrosecondsMax);
        _ = RawPosix.SetOption(socket, SocketLevel, ReceiveTimeout, (byte*)limit, 2 * sizeof(long));
        return socket;
    }

    private static bool Send(int socket, NetlinkRequest request)
    {
        var message = request.Finish();
        fixed (byte* bytes = message)
            return RawPosix.Send(socket, bytes, (nuint)message.Length, 0) > 0;
    }
}
