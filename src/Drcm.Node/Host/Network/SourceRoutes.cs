using System.Buffers.Binary;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Host.Network;

/// <summary>The host's routes that send from a floating IPv4 address, as the agent IPsrcaddr sets them. The kernel
/// deletes them together with the address, and reports nothing. So they are saved before, and added again afterwards
/// with another source. With IPv6, the kernel does that itself. Allocates memory only in its constructor. Not
/// thread-safe.</summary>
internal sealed class SourceRoutes
{
    private const ushort NewRoute = 24;
    private const ushort GetRoute = 26;
    private const int HeaderBytes = 12;
    private const byte Kernel = 2;
    private const byte LinkScope = 253;
    private const byte LocalTable = 255;

    /// <summary>RTNH_F_ONLINK; the other flags describe the present state of the route.</summary>
    private const uint SettableFlags = 0x4;

    private const ushort AttributeDestination = 1;
    private const ushort AttributeLink = 4;
    private const ushort AttributeSource = 7;

    /// <summary>Routes that are read. More would delay a release, and the kernel sends the default route
    /// first.</summary>
    private const int ReadMax = 5_000;

    /// <summary>Routes that are saved. IPsrcaddr changes two.</summary>
    private const int CountMax = 128;

    /// <summary>Enough for a route with twenty gateways.</summary>
    private const int RouteBytesMax = 448;

    /// <summary>Attempts to read the host's addresses while they change.</summary>
    private const int DumpsMax = 5;

    private readonly byte[] _bodies = new byte[CountMax * RouteBytesMax];
    private readonly Route[] _routes = new Route[CountMax];
    private readonly Func<uint, bool> _isFloating;
    private readonly RawNetlink.Reader _noteRoute;
    private readonly RawNetlink.Reader _noteAddress;
    private int _read;

    /// <param name="isFloating">Gets an address as <see cref="NumberOf"/> returns it.</param>
    public SourceRoutes(Func<uint, bool> isFloating) =>
        (_isFloating, _noteRoute, _noteAddress) = (isFloating, NoteRoute, NoteAddress);

    private struct Route
    {
        public int Length;
        public uint Source;
        public bool IsSourceHere;

        /// <summary>The host's address in the network that the route leads to; 0: it has none.</summary>
        public uint Own;
    }

    public int Count { get; private set; }

    /// <summary>A saved route, as the kernel describes it (rtnetlink(7)).</summary>
    public ReadOnlySpan<byte> this[int route] => _bodies.AsSpan(route * RouteBytesMax, _routes[route].Length);

    /// <returns>0: it is no IPv4 address.</returns>
    public static uint NumberOf(ReadOnlySpan<byte> address) =>
        address.Length == sizeof(uint) ? BinaryPrimitives.ReadUInt32BigEndian(address) : 0;

    public bool SendsFrom(uint source)
    {
        foreach (ref var route in _routes.AsSpan(0, Count))
        {
            if (route.Source == source)
                return true;
        }
        return false;
    }

    /// <summary>Replaces the saved routes by those that the host has now.</summary>
    /// <returns>False: some may be missing.</returns>
    public bool Save()
    {
        Count = _read = 0;
        Span<byte> header = stackalloc byte[HeaderBytes];
        header.Clear();
        header[0] = RawNetlink.FamilyIpv4;
        return RawNetlink.Dump(GetRoute, header, _noteRoute);
    }

    /// <summary>Saves one more route, if it is one and there is room.</summary>
    public void Add(ReadOnlySpan<byte> route)
    {
        if (Count == CountMax || route.Length is < HeaderBytes or > RouteBytesMax || route[1] > 32)
            return;
        route.CopyTo(_bodies.AsSpan(Count * RouteBytesMax));
        _routes[Count++] = new Route { Length = route.Length, Source = NumberOf(Find(route, AttributeSource)) };
    }

    /// <summary>Adds the saved routes again whose source has left the host. The kernel refuses those that cannot work
    /// without it.</summary>
    /// <returns>False: the kernel did not answer.</returns>
    public bool Restore()
    {
        if (Count == 0)
            return true;
        var socket = FindAddresses() ? RawNetlink.Open() : -1;
        if (socket < 0)
            return false;
        // A gateway needs the route of its network.
        Restore(socket, areOnLink: true);
        Restore(socket, areOnLink: false);
        _ = Posix.Close(socket);
        return true;
    }

    private void Restore(int socket, bool areOnLink)
    {
        for (var i = 0; i < Count; i++)
        {
            if (!_routes[i].IsSourceHere && IsOnLink(this[i]) == areOnLink)
                Restore(socket, this[i], _routes[i].Own);
        }
    }

    private static void Restore(int socket, ReadOnlySpan<byte> route, uint own)
    {
        // The kernel's route of a network ends with the host's last address there. Several interfaces may have one.
        var isOfNetwork = route[5] == Kernel && IsOnLink(route);
        if (isOfNetwork && own == 0)
            return;
        Span<byte> buffer = stackalloc byte[NetlinkSocket.HeaderBytes + RouteBytesMax];
        Span<byte> header = stackalloc byte[HeaderBytes];
        route[..HeaderBytes].CopyTo(header);
        BitConverter.TryWriteBytes(header[8..], BitConverter.ToUInt32(route[8..]) & SettableFlags);
        var flags = NetlinkRequest.Request | NetlinkRequest.Create | (isOfNetwork ? 0 : NetlinkRequest.Exclusive);
        var request = new NetlinkRequest(buffer, NewRoute, (ushort)flags, header);
        for (var attributes = new NetlinkAttributes(route[HeaderBytes..]); attributes.Next(); )
        {
            if (attributes.Type != AttributeSource)
                request.Attribute(attributes.Type, attributes.Value);
        }
        if (isOfNetwork)
        {
            BinaryPrimitives.WriteUInt32BigEndian(header, own);
            request.Attribute(AttributeSource, header[..sizeof(uint)]);
        }
        _ = RawNetlink.Send(socket, request);
    }

    private bool FindAddresses()
    {
        for (var dump = 0; dump < DumpsMax; dump++)
        {
            foreach (ref var route in _routes.AsSpan(0, Count))
                (route.IsSourceHere, route.Own) = (false, 0);
            if (RawNetlink.DumpAddresses(_noteAddress))
                return true;
        }
        return false;
    }

    /// <summary>The kernel lists the first address of a network before the others.</summary>
    private bool NoteAddress(ReadOnlySpan<byte> message)
    {
        var address = NumberOf(RawNetlink.AddressIn(message));
        for (var i = 0; i < Count && address != 0; i++)
        {
            _routes[i].IsSourceHere |= _routes[i].Source == address;
            var route = this[i];
            if (
                _routes[i].Own == 0
                && route[1] == message[1]
                && Find(route, AttributeLink).SequenceEqual(message[4..RawNetlink.AddressHeaderBytes])
                && (ulong)(NumberOf(Find(route, AttributeDestination)) ^ address) >> (32 - route[1]) == 0
            )
                _routes[i].Own = address;
        }
        return true;
    }

    private bool NoteRoute(ReadOnlySpan<byte> route)
    {
        if (
            route.Length >= HeaderBytes
            && (HostRoute.IsSet(route) || (route[5] == Kernel && route[4] != LocalTable))
            && NumberOf(Find(route, AttributeSource)) is not 0 and var source
            && _isFloating(source)
        )
            Add(route);
        return ++_read < ReadMax;
    }

    private static bool IsOnLink(ReadOnlySpan<byte> route) => route[6] == LinkScope;

    private static ReadOnlySpan<byte> Find(ReadOnlySpan<byte> route, ushort type)
    {
        for (var attributes = new NetlinkAttributes(route[HeaderBytes..]); attributes.Next(); )
        {
            if (attributes.Type == type)
                return attributes.Value;
        }
        return default;
    }
}
