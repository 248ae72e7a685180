using Drcm.StateMachine.Configuration.Model.Keys;

namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>Reads lists of machines outside of the cluster. Addresses of the cluster are refused, because it would then
/// answer its own queries.</summary>
internal static class OutsideAddresses
{
    /// <param name="max">Highest number of addresses.</param>
    /// <param name="isFatal">False if bad values are only left out.</param>
    /// <param name="remedy">Remedy for a value that is no address.</param>
    public static ImmutableArray<string> Read(
        KeyValues server,
        string key,
        int max,
        bool isFatal,
        string remedy,
        ImmutableArray<NodeSection> nodes,
        ImmutableArray<ResourceDefinition> resources
    )
    {
        Action<SourcePosition, string, string> report = isFatal ? server.Bag.Fatal : server.Bag.Error;
        var found = ImmutableArray.CreateBuilder<string>();
        foreach (var value in server.List(key))
        {
            if (!Addresses.TryNormalize(value.Text, out var address))
                report(value.At, $"{key} {Diagnostic.Shown(value.Text)} is not an IP address", remedy);
            else if (OwnerOf(address, nodes, resources) is { } owner)
                report(
                    value.At,
                    $"{key} {address} belongs to {owner}: it would answer for the cluster itself",
                    "name a machine outside of the cluster, as the router"
                );
            else if (!found.Contains(address))
                found.Add(address);
        }
        if (found.Count <= max)
            return found.ToImmutable();
        report(server.PositionOf(key), $"{key} lists {found.Count} addresses", $"list at most {max}");
        return [.. found.Take(max)];
    }

    private const string Arbitration = "arbitration_ip";

    /// <summary>Highest number of addresses. More of them would add queries to every sample, but no
    /// information.</summary>
    private const int ArbitratorsMax = 4;

    /// <summary><c>arbitration_ip = none</c>: no arbitrator is asked.</summary>
    private const string None = "none";

    public static bool AreNoArbitrators(KeyValues server) =>
        server.Has(Arbitration) && server.List(Arbitration) is [var only] && TypedValues.IsOneOf(only.Text, None);

    public static ImmutableArray<string> Arbitrators(
        KeyValues server,
        ImmutableArray<NodeSection> nodes,
        ImmutableArray<ResourceDefinition> resources
    ) =>
        !server.Has(Arbitration) || AreNoArbitrators(server)
            ? []
            : Read(
                server,
                Arbitration,
                ArbitratorsMax,
                isFatal: true,
                "write a literal IPv4 or IPv6 address, as that of the router, or none",
                nodes,
                resources
            );

    private static string? OwnerOf(
        string address,
        ImmutableArray<NodeSection> nodes,
        ImmutableArray<ResourceDefinition> resources
    )
    {
        foreach (var node in nodes)
        {
            if (node.KeepAliveAddresses.Contains(address))
                return $"{node.Id}";
        }
        foreach (var ip in resources.OfType<IpAddressDefinition>().SelectMany(row => row.Choices()))
        {
            if (Addresses.TryNormalize(ip.Address, out var floating) && floating == address)
                return $"{ip.Id}";
        }
        return null;
    }
}
