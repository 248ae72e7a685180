using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Host.Network;

/// <summary>An address that exists once on this host, or once on each interface.</summary>
/// <param name="Zone">Name of the interface to which the address is limited, as link-local addresses always are; empty:
/// not limited.</param>
internal readonly record struct ScopedAddress(IPAddress Address, string Zone)
{
    public static implicit operator ScopedAddress(IPAddress address) => new(address, "");

    /// <summary>The addresses of a row in the form of <see cref="InterfaceAddress.Scoped"/>: a link-local address once
    /// for each interface of the row.</summary>
    public static ImmutableArray<ScopedAddress> Of(IpAddressDefinition ip) =>
        ip.HasSeveral ? [.. ip.Choices().SelectMany(one => Of(one))]
        : !IPAddress.TryParse(ip.Address, out var address) ? []
        : address.IsIPv6LinkLocal ? OnEach(address, ip)
        : [address];

    /// <summary>The address, limited to each interface of a row.</summary>
    public static ImmutableArray<ScopedAddress> OnEach(IPAddress address, IpAddressDefinition ip) =>
        ip.IsAuto ? [address] : OnEach(address, ip, []);

    /// <param name="links">Numbers of further interfaces. They may have had a name of the row before.</param>
    public static ImmutableArray<ScopedAddress> OnEach(
        IPAddress address,
        IpAddressDefinition ip,
        ImmutableArray<uint> links
    ) =>
        [
            .. ip
                .Devices.Select(NetlinkAddresses.NameOf)
                .Union(links.Select(NetlinkAddresses.FindName).OfType<string>())
                .Select(name => new ScopedAddress(address, name)),
        ];

    public override string ToString() => Zone.Length > 0 ? $"{Address}%{Zone}" : $"{Address}";
}
