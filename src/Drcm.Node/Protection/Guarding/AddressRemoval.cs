using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Network;

namespace Drcm.Node.Protection.Guarding;

/// <summary>Removes all addresses of the table from the interfaces of their rows: lists the addresses once, deletes
/// those of the table, and lists them again to check. The host keeps its <see cref="SourceRoutes"/>. Allocates memory
/// only in its constructor. Source: rtnetlink(7).</summary>
internal sealed unsafe class AddressRemoval
{
    private const byte FamilyIpv6 = 10;
    private const ushort DeleteAddress = 21;
    private const ushort AttributeLocal = 2;

    /// <summary>Addresses that are removed in one step; the next step removes the rest.</summary>
    private const int HoldersMax = 2 * GuardTable.EntriesMax;

    /// <summary>Size of the hash table of addresses: a power of two, larger than the number of entries.</summary>
    private const int PlacesMax = 4 * GuardTable.EntriesMax;

    private readonly GuardTable _table;
    private readonly SourceRoutes _routes;
    private readonly RawNetlink.Reader _note;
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

    public AddressRemoval(GuardTable table) => (_table, _routes, _note) = (table, new SourceRoutes(IsListed), Note);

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
        {
            _ = _routes.Save();
            Delete();
            _ = _routes.Restore();
        }
        if (!Find())
            Array.Fill(_isHere, true);
    }

    private void Index()
    {
        Array.Clear(_first);
        _name = null;
        for (var i = 0; i < _table.Count; i++)
        {
            if (_table[i].AddressLength == 0)
                continue;
            ref var first = ref _first[Place(AddressOf(i))];
            (_next[i], first) = (first, i + 1);
        }
    }

    private ReadOnlySpan<byte> AddressOf(int entry) => new(_table[entry].Address, _table[entry].AddressLength);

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
        return RawNetlink.DumpAddresses(_note);
    }

    private bool IsListed(uint number)
    {
        Span<byte> address = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(address, number);
        for (var entry = _first[Place(address)] - 1; entry >= 0; entry = _next[entry] - 1)
        {
            if (address.SequenceEqual(AddressOf(entry)))
                return true;
        }
        return false;
    }

    private bool Note(ReadOnlySpan<byte> message)
    {
        var address = RawNetlink.AddressIn(message);
        var link = BitConverter.ToUInt32(message[4..]);
        for (var entry = _first[Place(address)] - 1; entry >= 0; entry = _next[entry] - 1)
        {
            if (!address.SequenceEqual(AddressOf(entry)))
                continue;
            if (!IsOfRow(ref _table[entry], link))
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
        return true;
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
        var socket = RawNetlink.Open();
        if (socket < 0)
            return;
        Span<byte> buffer = stackalloc byte[NetlinkRequest.BytesMax];
        Span<byte> header = stackalloc byte[RawNetlink.AddressHeaderBytes];
        header.Clear();
        foreach (ref var holder in _holders.AsSpan(0, _holderCount))
        {
            var address = AddressOf(holder.Entry);
            header[0] = address.Length == 4 ? RawNetlink.FamilyIpv4 : FamilyIpv6;
            header[1] = holder.PrefixLength;
            BitConverter.TryWriteBytes(header[4..], holder.Interface);
            var request = new NetlinkRequest(buffer, DeleteAddress, NetlinkRequest.Request, header);
            request.Attribute(AttributeLocal, address);
            _ = RawNetlink.Send(socket, request);
        }
        _ = Posix.Close(socket);
    }
}
