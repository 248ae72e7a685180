using System.Runtime.InteropServices;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Host.Network;

/// <summary>One address on one interface of this host.</summary>
/// <param name="IsDuplicate">Another host has this address, so the kernel does not use it (IPv6).</param>
internal readonly record struct InterfaceAddress(string Interface, IPAddress Address, bool IsDuplicate)
{
    public uint Link { get; init; }

    public int PrefixLength { get; init; }

    /// <summary>The address has a lifetime: the kernel removes it unless it is refreshed.</summary>
    public bool Expires { get; init; }

    public ScopedAddress Scoped => Address.IsIPv6LinkLocal ? new ScopedAddress(Address, Interface) : Address;

    /// <summary>Whether the address is on an interface of the row. An equal address on another interface belongs to the
    /// host.</summary>
    public bool IsOn(IpAddressDefinition ip)
    {
        var link = Link;
        var devices = ip.Devices;
        return devices.Contains(Interface) || devices.Any(d => NetlinkAddresses.IndexOf(d) == link && link != 0);
    }

    public HostNetwork Network => new(Interface, Address, PrefixLength);

    public PlacedAddress Placed => new(Link, Address, PrefixLength);
}

/// <summary>Reads all addresses of this network namespace with two questions to the kernel (RTM_GETADDR). This takes
/// well below a millisecond, and needs neither a process nor /sys, which may show another namespace.</summary>
internal static unsafe partial class NetlinkAddresses
{
    internal const ushort NewAddress = 20;
    internal const ushort DeletedAddress = 21;

    private const int AddressHeaderBytes = 8;
    private const byte FamilyIPv4 = 2;
    private const byte FamilyIPv6 = 10;
    private const ushort GetAddress = 22;
    private const ushort AttributeAddress = 1;
    private const ushort AttributeLocal = 2;
    private const byte DuplicateFlag = 0x08;
    private const byte PermanentFlag = 0x80;
    private const int NameBytes = 16;

    /// <exception cref="IOException">The kernel did not answer.</exception>
    internal static List<InterfaceAddress> List()
    {
        using var socket = NetlinkSocket.Open();
        var names = new Dictionary<uint, string>();
        // Asked for all families at once, the kernel may omit the last addresses of a changing one without saying so.
        return [.. List(socket, FamilyIPv4, names), .. List(socket, FamilyIPv6, names)];
    }

    private static List<InterfaceAddress> List(NetlinkSocket socket, byte family, Dictionary<uint, string> names)
    {
        Span<byte> buffer = stackalloc byte[NetlinkRequest.BytesMax];
        Span<byte> header = stackalloc byte[AddressHeaderBytes];
        header.Clear();
        header[0] = family;
        var request = new NetlinkRequest(buffer, GetAddress, NetlinkRequest.Request | NetlinkRequest.Dump, header);
        // A kernel without this family answers with the others.
        return socket.Dump(request.Finish(), NewAddress, m => m.StartsWith(family) ? Read(m, names) : null);
    }

    /// <summary>Index of an interface of this namespace; 0 if the name does not exist.</summary>
    [LibraryImport("libc", EntryPoint = "if_nametoindex", StringMarshalling = StringMarshalling.Utf8)]
    internal static partial uint IndexOf(string name);

    /// <summary>The address of a message; null if it has none.</summary>
    /// <param name="names">Names of the interfaces that are already known.</param>
    internal static InterfaceAddress? Read(ReadOnlySpan<byte> message, Dictionary<uint, string> names)
    {
        if (message.Length < AddressHeaderBytes)
            return null;
        var flags = message[2];
        var index = BitConverter.ToUInt32(message[4..]);
        IPAddress? address = null;
        var isLocalSeen = false;
        for (var attributes = new NetlinkAttributes(message[AddressHeaderBytes..]); attributes.Next(); )
        {
            // On a point-to-point link, ADDRESS is the peer; LOCAL, where present, is the host's own address.
            if (attributes.Type == AttributeLocal || (attributes.Type == AttributeAddress && !isLocalSeen))
                address = new IPAddress(attributes.Value);
            isLocalSeen |= attributes.Type == AttributeLocal;
        }
        if (address is null)
            return null;
        if (!names.TryGetValue(index, out var name))
            names[index] = name = NameOfLink(index);
        return new InterfaceAddress(name, address, (flags & DuplicateFlag) != 0)
        {
            Link = index,
            PrefixLength = message[1],
            Expires = (flags & PermanentFlag) == 0,
        };
    }

    /// <summary>The name under which the kernel reports an interface, because a row may contain one of its other names.
    /// The name of a missing interface is returned as it is.</summary>
    internal static string NameOf(string device) => IndexOf(device) is > 0 and var index ? NameOfLink(index) : device;

    /// <summary>Name of an interface of this namespace; <c>interface INDEX</c> if it is unknown.</summary>
    internal static string NameOfLink(uint index) => FindName(index) ?? $"interface {index}";

    /// <summary>Name of an interface of this namespace; null: it does not exist.</summary>
    internal static string? FindName(uint index)
    {
        Span<byte> name = stackalloc byte[NameBytes];
        fixed (byte* bytes = name)
        {
            return NameOf(index, bytes) == 0 ? null : Encoding.UTF8.GetString(name[..name.IndexOf((byte)0)]);
        }
    }

    [LibraryImport("libc", EntryPoint = "if_indextoname")]
    private static partial nint NameOf(uint index, byte* name);
}
