namespace Drcm.StateMachine.Configuration.Model;

/// <summary>Finds the arbitrators with which a pair without a witness determines which node is cut off (T1), according
/// to cm.cfg and a host's routing table.</summary>
public static class Arbitrators
{
    public static bool AreAsked(ClusterDefinition definition) => definition is { IsPair: true, GoesAlone: true };

    /// <summary>Whether the file leaves the choice to the default gateways.</summary>
    public static bool AreGateways(ClusterDefinition definition) =>
        AreAsked(definition) && definition.ArbitrationAddresses.IsEmpty;

    /// <summary>Whether those gateways are at two sites. They are then two machines, even with one address.</summary>
    public static bool AreAtTwoSites(ClusterDefinition definition) =>
        AreGateways(definition)
        && definition.Nodes.Where(n => n.IsVoter).Select(n => n.Site).Distinct(StringComparer.Ordinal).Count() == 2;

    /// <summary>The arbitrators that a node on this host asks, for people; empty: the cluster needs none.</summary>
    public static string Words(ClusterDefinition definition, IHostFacts host)
    {
        if (!AreAsked(definition))
            return "";
        if (!definition.ArbitrationAddresses.IsEmpty)
            return $"{string.Join(", ", definition.ArbitrationAddresses)} (arbitration_ip)";
        if (AreAtTwoSites(definition))
        {
            return "none: arbitration_ip is not set, and the nodes are at different sites. Only a pair that an earlier "
                + "release has formed still asks its default gateways";
        }
        var outside = Gateways(host).Where(g => !definition.OwnAddresses.Contains(g.Address)).ToArray();
        return outside.Length == 0
            ? "none: arbitration_ip is not set, and this host has no default gateway outside of the cluster"
            : $"{string.Join(", ", outside)}, the default gateway of this host; write arbitration_ip unless both nodes "
                + "have the same one";
    }

    /// <summary>Whether a node on this host would have nobody to ask, and so never continue alone.</summary>
    public static bool AreMissing(ClusterDefinition definition, IHostFacts host) =>
        AreAtTwoSites(definition)
        || (AreGateways(definition) && Gateways(host).All(g => definition.OwnAddresses.Contains(g.Address)));

    /// <summary>Warns of settings that make arbitration less reliable than it looks.</summary>
    public static IEnumerable<Diagnostic> Check(ClusterDefinition definition, IHostFacts host) =>
        AreAsked(definition) ? [.. OwnGateways(definition, host), .. OffTheWay(definition, host)] : [];

    /// <summary>Warns of a default gateway that is an address of the cluster itself.</summary>
    private static IEnumerable<Diagnostic> OwnGateways(ClusterDefinition definition, IHostFacts host)
    {
        if (!definition.ArbitrationAddresses.IsEmpty)
            return [];
        return Gateways(host)
            .Where(g => definition.OwnAddresses.Contains(g.Address))
            .Select(g =>
                Diagnostic.Warning(
                    default,
                    $"the default gateway {g} is an address of the cluster: it would answer for the cluster "
                        + "itself, and is not asked",
                    "write arbitration_ip = the address of a machine outside of the cluster"
                )
            );
    }

    /// <summary>Warns if keep-alives use another network than the route to the arbitrator. If the network of the
    /// keep-alives fails, both nodes are alive but cannot reach each other.</summary>
    private static IEnumerable<Diagnostic> OffTheWay(ClusterDefinition definition, IHostFacts host)
    {
        var routes = host.Read(DefaultGateway.RoutesV4Path);
        string[] arbitrators = definition.ArbitrationAddresses.IsEmpty
            ? [.. Gateways(host).Select(g => g.Address)]
            : [.. definition.ArbitrationAddresses];
        string[] ways =
        [
            .. arbitrators
                .Select(a => HostRoutes.DeviceTo(a, routes))
                .Where(d => d.Length > 0)
                .Distinct(StringComparer.Ordinal),
        ];
        if (ways.Length == 0)
            yield break;
        foreach (var node in definition.Nodes.Where(n => n.IsVoter))
        {
            string[] own =
            [
                .. node
                    .KeepAliveAddresses.Select(a => HostRoutes.DeviceTo(a, routes))
                    .Where(d => d.Length > 0)
                    .Distinct(StringComparer.Ordinal),
            ];
            if (own.Length == 0 || own.Intersect(ways).Any())
                continue;
            yield return Diagnostic.Warning(
                default,
                $"{node.Id} has keep-alives by {string.Join(", ", own)} alone, and the arbitrator is reached by "
                    + $"{string.Join(", ", ways)}: when {own[0]} is cut, nothing can be moved until it is back",
                $"list a second address of {node.Id}, on the network of {ways[0]}: "
                    + $"keep_alive_ip = {string.Join(", ", node.KeepAliveAddresses)}, ADDRESS"
            );
        }
    }

    private static ImmutableArray<DefaultGateway> Gateways(IHostFacts host) =>
        DefaultGateway.Of(host.Read(DefaultGateway.RoutesV4Path), host.Read(DefaultGateway.RoutesV6Path));
}
