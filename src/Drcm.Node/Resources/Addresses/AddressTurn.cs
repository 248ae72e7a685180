using Drcm.Node.Host.Network;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Addresses;

/// <summary>One batch of requests: they share one list of the host's addresses, and the kernel receives all their
/// changes in one call.</summary>
/// <param name="linksOf"><see cref="InterfaceRecord.Of"/>.</param>
internal sealed class AddressTurn(RouteSocket route, Func<IpAddressDefinition, ImmutableArray<uint>> linksOf)
{
    private readonly List<(AddressChange Change, Action<RouteResult> Done)> _changes = [];
    private readonly Dictionary<string, LinkState?> _links = new(StringComparer.Ordinal);
    private readonly Lazy<List<InterfaceAddress>> _all = new(NetlinkAddresses.List);
    private ILookup<IPAddress, InterfaceAddress>? _byAddress;

    /// <summary>The addresses before the changes of this batch.</summary>
    /// <exception cref="IOException">The kernel did not answer.</exception>
    public List<InterfaceAddress> All => _all.Value;

    /// <summary>The interfaces that have the address.</summary>
    /// <exception cref="IOException">The kernel did not answer.</exception>
    public IEnumerable<InterfaceAddress> Of(IPAddress address) =>
        (_byAddress ??= All.ToLookup(a => a.Address))[address];

    /// <summary>Where the host has an address of a row on an interface of the row, whatever that is called now. An
    /// equal address on another interface belongs to the host.</summary>
    /// <exception cref="IOException">The kernel did not answer.</exception>
    public IEnumerable<InterfaceAddress> Of(IpAddressDefinition ip) =>
        ip
            .HeldAddresses.SelectMany(text => IPAddress.TryParse(text, out var address) ? Of(address) : [])
            .Where(a => IsNamed(ip, a) || linksOf(ip).Contains(a.Link));

    /// <summary>Whether the interface has one of the row's names now, or the network of a row without any.</summary>
    /// <exception cref="IOException">The kernel did not answer.</exception>
    public bool IsNamed(IpAddressDefinition ip, InterfaceAddress address) =>
        ip.ChoicesIn(All.Select(a => a.Network)).Any(row => row.Devices.Any(d => Link(d)?.Index == address.Link));

    /// <summary>Null: there is no interface of that name.</summary>
    /// <exception cref="IOException">The kernel did not answer.</exception>
    public LinkState? Link(string name) =>
        _links.TryGetValue(name, out var link) ? link : _links[name] = route.Link(name);

    /// <summary>The addresses that this batch removes.</summary>
    public IEnumerable<IPAddress> Removed =>
        _changes.Where(c => c.Change.IsRemoval).Select(c => c.Change.Address.Address);

    /// <summary>Queues a change. <see cref="CarryOut"/> sends all of them, in this order.</summary>
    public void Change(AddressChange change, Action<RouteResult> done) => _changes.Add((change, done));

    /// <returns>Routes that have disappeared together with the removed addresses.</returns>
    /// <exception cref="IOException">The kernel did not answer.</exception>
    public List<HostRoute> CarryOut(LostRoutes routes, RouteKeeper keeper)
    {
        if (_changes.Count == 0)
            return [];
        var isRemoving = Removed.Any();
        var before = isRemoving ? LostRoutes.Present() : [];
        if (isRemoving)
            keeper.Save(Removed);
        var results = route.Change([.. _changes.Select(c => c.Change)]);
        for (var i = 0; i < results.Length; i++)
            _changes[i].Done(results[i]);
        if (isRemoving)
            keeper.Restore();
        return routes.Restore(before);
    }
}
