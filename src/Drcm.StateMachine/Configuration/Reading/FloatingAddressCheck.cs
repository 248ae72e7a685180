namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>Refuses a floating address that is also a node's own. The keep-alives need that address, and it would move
/// to another node.</summary>
internal static class FloatingAddressCheck
{
    public static void Check(
        ImmutableArray<NodeSection> nodes,
        ImmutableArray<ResourceDefinition> resources,
        ResourceRows rows,
        DiagnosticBag bag
    )
    {
        var own = nodes
            .SelectMany(n => n.KeepAliveAddresses.Select(a => (Address: a, n.Id)))
            .DistinctBy(a => a.Address)
            .ToImmutableSortedDictionary(a => a.Address, a => a.Id, StringComparer.Ordinal);
        var positions = rows.Rows.ToImmutableSortedDictionary(r => r.Id, r => r.Values[1].At);
        foreach (var ip in resources.OfType<IpAddressDefinition>().SelectMany(row => row.Choices()))
        {
            if (!Addresses.TryNormalize(ip.Address, out var address) || !own.TryGetValue(address, out var node))
                continue;
            bag.Fatal(positions[ip.Id], $"{ip.Id} has the keep_alive_ip of {node}", "give it an address of its own");
        }
    }
}
