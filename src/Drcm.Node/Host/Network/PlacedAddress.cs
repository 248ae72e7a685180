using System.Runtime.InteropServices;

namespace Drcm.Node.Host.Network;

/// <summary>An address on an interface.</summary>
/// <param name="Link">Index of the interface.</param>
/// <param name="Address">IPv4 or IPv6.</param>
/// <param name="PrefixLength">Prefix length of its network.</param>
internal readonly record struct PlacedAddress(uint Link, IPAddress Address, int PrefixLength)
{
    /// <summary>IFNAMSIZ without the terminating zero.</summary>
    internal const int LabelCharsMax = 15;

    /// <summary>For IPv4 only, such as <c>eth0:1</c>; empty: the name of the interface.</summary>
    public string Label { get; init; } = "";

    /// <summary>False if the interface has another address of the same network: an IPv6 route to the network would
    /// expire together with this address.</summary>
    public bool HasPrefixRoute { get; init; } = true;

    public ScopedAddress Scoped =>
        Address.IsIPv6LinkLocal ? new ScopedAddress(Address, NetlinkAddresses.NameOfLink(Link)) : Address;

    public IPNetwork Network
    {
        get
        {
            var bytes = Address.GetAddressBytes();
            for (var i = 0; i < bytes.Length; i++)
                bytes[i] &= (byte)~(0xff >> Math.Clamp(PrefixLength - (8 * i), 0, 8));
            return new IPNetwork(new IPAddress(bytes), PrefixLength);
        }
    }
}

/// <summary>The kernel's answer to a change.</summary>
/// <param name="Errno">0: done.</param>
internal readonly record struct RouteResult(int Errno)
{
    private const int Exists = 17;
    private const int NoDevice = 19;
    private const int AddressNotAvailable = 99;

    public bool IsDone => Errno == 0;

    /// <summary>For an addition: the address was already there.</summary>
    public bool WasThere => Errno == Exists;

    /// <summary>For a removal: the address was not there, or its interface is gone.</summary>
    public bool WasGone => Errno is AddressNotAvailable or NoDevice;

    public override string ToString() => Errno == 0 ? "done" : Marshal.GetPInvokeErrorMessage(Errno);
}

internal sealed record LinkState(string Name, uint Index, bool IsUp, bool HasCarrier, bool IsLoopback);
