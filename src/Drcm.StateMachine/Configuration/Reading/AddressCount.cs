namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>The number of floating addresses that a node may hold at the same time, compared with the tested
/// maximum.</summary>
public static class AddressCount
{
    /// <summary>Highest tested number of addresses on one node (docs/performance.md).</summary>
    public const int TestedMax = 1_000;

    /// <summary>The node that is the home node or a backup node of the most addresses, and their number; null if there
    /// are no addresses.</summary>
    public static (NodeId Node, int Count)? Most(IEnumerable<NodeDefinition> nodes) =>
        nodes
            .Select(n => ((NodeId Node, int Count)?)(n.Id, Possible(n).Count()))
            .Where(n => n!.Value.Count > 0)
            .OrderByDescending(n => n!.Value.Count)
            .FirstOrDefault();

    internal static void Check(ImmutableArray<NodeSection> sections, ClusterDefinition definition, DiagnosticBag bag)
    {
        // The owner of a row holds all of its addresses: each takes a place in the gate and in the guard's table.
        var held = definition.Resources.OfType<IpAddressDefinition>().SelectMany(r => r.Choices()).ToLookup(r => r.Id);
        int Count(IEnumerable<ResourceId> rows) => rows.Sum(id => held[id].Count());
        foreach (var node in definition.Nodes)
        {
            var (home, possible) = (Count(node.HomeResources), Count(Possible(node)));
            if (possible <= TestedMax || sections.FirstOrDefault(s => s.Id == node.Id) is not { Values: var values })
                continue;
            if (home > TestedMax)
            {
                bag.Error(
                    values.PositionOf("node_floating_ip_addrs"),
                    $"{node.Id} is the home of {home} floating addresses, and one node is tested with "
                        + $"at most {TestedMax}",
                    "give some of them another home node"
                );
            }
            else
            {
                bag.Warn(
                    values.PositionOf("node_backup_floating_ip_addrs"),
                    $"{node.Id} may have to hold {possible} floating addresses, and one node is tested with "
                        + $"at most {TestedMax}",
                    "spread the backups over more nodes"
                );
            }
        }
    }

    private static IEnumerable<ResourceId> Possible(NodeDefinition node) =>
        node.HomeResources.Concat(node.Backups.Select(b => b.Resource)).Where(IsAddress).Distinct();

    private static bool IsAddress(ResourceId id) => id.Kind == ResourceKind.Ip;
}
