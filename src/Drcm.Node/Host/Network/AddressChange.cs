namespace Drcm.Node.Host.Network;

/// <summary>A request to add, refresh or remove an address.</summary>
internal readonly record struct AddressChange
{
    private AddressChange(PlacedAddress address) => Address = address;

    public PlacedAddress Address { get; }

    /// <summary>Time after which the kernel removes the address unless it is refreshed, in whole seconds, rounded up.
    /// The removal happens 0.01 to 1 s later than requested. Null: no limit.</summary>
    public TimeSpan? Lifetime { get; private init; }

    public bool IsRemoval { get; private init; }

    /// <summary>Netlink flags of the request.</summary>
    public int Flags { get; private init; }

    /// <summary>Adds the address; EEXIST if it is already there.</summary>
    public static AddressChange Add(PlacedAddress address, TimeSpan? lifetime) =>
        new(address) { Lifetime = lifetime, Flags = NetlinkRequest.Create | NetlinkRequest.Exclusive };

    /// <summary>Renews the lifetime of the address. If an IPv4 address does not exist, the kernel *creates* it. So the
    /// caller checks first, and no other thread of this process may remove the address between that check and this
    /// request.</summary>
    public static AddressChange Refresh(PlacedAddress address, TimeSpan? lifetime) =>
        new(address) { Lifetime = lifetime, Flags = NetlinkRequest.Replace };

    /// <summary>Removes the address; EADDRNOTAVAIL if it is not there.</summary>
    public static AddressChange Remove(PlacedAddress address) => new(address) { IsRemoval = true };
}
