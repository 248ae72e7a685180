using System.Runtime.InteropServices;

namespace Drcm.Node.Resources.Connections;

/// <summary>A TCP connection of a floating address. Its 20 bytes are in network order, and travel between nodes as
/// they are.</summary>
[StructLayout(LayoutKind.Sequential, Pack = 4)]
internal readonly record struct Connection(RawAddress Client, ushort OwnPort, ushort ClientPort)
{
    public const int Bytes = 20;
}

/// <summary>An IP address that needs no allocation: 16 bytes in network order, with IPv4 mapped to IPv6.</summary>
[StructLayout(LayoutKind.Sequential, Pack = 4)]
internal readonly record struct RawAddress(ulong First, ulong Second)
{
    public const int Bytes = 16;

    public static RawAddress Of(IPAddress address) => Of(address.GetAddressBytes());

    /// <param name="address">4 or 16 bytes.</param>
    public static RawAddress Of(ReadOnlySpan<byte> address)
    {
        Span<byte> mapped = stackalloc byte[Bytes];
        mapped.Clear();
        mapped[10..12].Fill(0xff);
        address.CopyTo(mapped[^address.Length..]);
        return MemoryMarshal.Read<RawAddress>(mapped);
    }

    public IPAddress ToAddress()
    {
        Span<byte> bytes = stackalloc byte[Bytes];
        MemoryMarshal.Write(bytes, in this);
        var address = new IPAddress(bytes);
        return address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
    }
}
