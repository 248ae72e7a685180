using System.Buffers.Binary;
using System.Net.Sockets;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Network;
using static Drcm.Node.Protection.Gate.LeaseRenewal;

namespace Drcm.Node.Protection.Gate;

/// <summary>A table of nftables that answers TCP with a reset for addresses that are about to leave this host. It is
/// apart from the gate, which must also work in a kernel without <c>reject</c>. The table belongs to this object's
/// socket (Linux 5.12), so it never outlives the daemon. The numbers are those of linux/netfilter/nf_tables.h. One
/// thread only.</summary>
internal sealed class TcpRefusal(string table) : IDisposable
{
    /// <summary>So many rules fit into one call to the kernel. Further addresses are not refused.</summary>
    private const int AddressesMax = 256;

    private const ushort NewTable = Tables << 8;
    private const ushort DeleteTable = (Tables << 8) | 2;
    private const ushort NewChain = (Tables << 8) | 3;
    private const ushort NewRule = (Tables << 8) | 6;
    private const ushort Create = NetlinkRequest.Request | NetlinkRequest.Create;
    private const int OwnedBySocket = 2;
    private const int PreroutingHook = 0;
    private const int InputHook = 1;
    private const int FibAddressType = 3;
    private const int FibOfDestination = 2;
    private const int LocalAddress = 2;
    private const int Register = 1;
    private const int MetaInterface = 4;
    private const int MetaFamily = 15;
    private const int MetaProtocol = 16;
    private const int NetworkHeader = 1;
    private const int WithReset = 1;
    private const byte FamilyIPv4 = 2;
    private const byte FamilyIPv6 = 10;
    private const byte Tcp = 6;

    private NetlinkSocket? _socket;
    private bool _hasTable;

    /// <summary>Refuses exactly these addresses.</summary>
    /// <param name="leaving">Refused while the host has them.</param>
    /// <param name="left">Refused while the host lacks them, for clients that still send to it.</param>
    /// <exception cref="IOException">The kernel cannot do that. No address is refused then.</exception>
    public void Set(InterfaceAddress[] leaving, InterfaceAddress[] left)
    {
        var name = Attribute(1, Text(table));
        List<byte[]> changes = _hasTable ? [Message(DeleteTable, NetlinkRequest.Request, Inet, name)] : [];
        var needsTable = leaving.Length + left.Length > 0;
        if (needsTable)
        {
            changes.Add(Message(NewTable, Create, Inet, name, Number(2, OwnedBySocket)));
            changes.AddRange(Chain("in", InputHook, leaving.Take(AddressesMax), []));
            changes.AddRange(Chain("left", PreroutingHook, left.Take(AddressesMax - leaving.Length), NotLocal()));
        }
        if (changes.Count == 0)
            return;
        try
        {
            Commit(changes);
            _hasTable = needsTable;
        }
        catch (IOException)
        {
            Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        _socket?.Dispose();
        (_socket, _hasTable) = (null, false);
    }

    /// <summary>The kernel carries a batch out while it is sent, and answers only with errors.</summary>
    private void Commit(List<byte[]> changes)
    {
        _socket ??= NetlinkSocket.Open(protocol: NetlinkNetfilter);
        var begin = Message(BatchBegin, NetlinkRequest.Request, 0);
        _ = _socket.Send(Joined([begin, .. changes, Message(BatchEnd, NetlinkRequest.Request, 0)]));
        if (!_socket.Wait(TimeSpan.Zero))
            return;
        var rest = _socket.Receive();
        _ = NetlinkSocket.Next(ref rest, out var error);
        throw new IOException($"nftables: {Posix.Describe(error.Errno)}");
    }

    private IEnumerable<byte[]> Chain(string chain, int hook, IEnumerable<InterfaceAddress> places, byte[][] condition)
    {
        var (name, at) = (Attribute(1, Text(table)), Attribute(4, Number(1, hook), Number(2, 0)));
        yield return Message(NewChain, Create, Inet, name, Attribute(3, Text(chain)), at);
        foreach (var rule in places.Select(place => Rule(place, condition)))
            yield return Message(NewRule, Create, Inet, name, Attribute(2, Text(chain)), Attribute(4, rule));
    }

    /// <summary><c>fib daddr type != local</c>.</summary>
    private static byte[][] NotLocal()
    {
        var local = Attribute(3, Attribute(1, BitConverter.GetBytes(LocalAddress)));
        return
        [
            Expression("fib", Number(1, Register), Number(2, FibAddressType), Number(3, FibOfDestination)),
            Expression("cmp", Number(1, Register), Number(2, 1), local),
        ];
    }

    /// <summary><c>meta l4proto tcp ip daddr ADDRESS CONDITION reject with tcp reset</c>.</summary>
    private static byte[][] Rule(InterfaceAddress place, byte[][] condition)
    {
        var address = place.Address.GetAddressBytes();
        var isFour = place.Address.AddressFamily == AddressFamily.InterNetwork;
        var (offset, length) = (Number(3, isFour ? 16 : 24), Number(4, address.Length));
        byte[][] link = place.Address.IsIPv6LinkLocal ? Meta(MetaInterface, BitConverter.GetBytes(place.Link)) : [];
        return
        [
            .. link,
            .. Meta(MetaFamily, [isFour ? FamilyIPv4 : FamilyIPv6]),
            .. Meta(MetaProtocol, [Tcp]),
            Expression("payload", Number(1, Register), Number(2, NetworkHeader), offset, length),
            EqualTo(address),
            .. condition,
            Expression("reject", Number(1, WithReset)),
        ];
    }

    private static byte[][] Meta(int key, byte[] value) =>
        [Expression("meta", Number(1, Register), Number(2, key)), EqualTo(value)];

    private static byte[] EqualTo(byte[] value) =>
        Expression("cmp", Number(1, Register), Number(2, 0), Attribute(3, Attribute(1, value)));

    private static byte[] Expression(string name, params byte[][] attributes) =>
        Attribute(1, Attribute(1, Text(name)), Attribute(2, attributes));

    private static byte[] Attribute(ushort type, params byte[][] content) => LeaseRenewal.Attribute(type, content);

    private static byte[] Number(ushort type, int value)
    {
        var bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, value);
        return Attribute(type, bytes);
    }
}
