namespace Drcm.StateMachine.Configuration.Stored;

/// <summary>The rows with a ranking, in a text for people. They end with <c>nodes=</c>, because the lists of the nodes
/// cannot express an order.</summary>
internal static class RankedRows
{
    /// <summary>The <c>nodes=</c> of each such row, by the name of its resource or group.</summary>
    public static ILookup<string, string> Ends(ClusterDefinition definition) =>
        definition
            .Rankings.Keys.SelectMany(id => Topology.Of(definition).SlotsOf(id))
            .Select(id => Topology.Of(definition).Slots[id])
            .Select(slot => (Name: slot.Group?.Name ?? slot.Id.Resource.ToString(), Value: ValueOf(definition, slot)))
            .Distinct()
            .ToLookup(row => row.Name, row => row.Value, StringComparer.Ordinal);

    /// <summary>The definition without what <see cref="Ends"/> says.</summary>
    public static ClusterDefinition Rest(ClusterDefinition definition) =>
        definition.Unranked() with
        {
            Nodes =
            [
                .. definition.Nodes.Select(node =>
                    node with
                    {
                        HomeResources = node.HomeResources.RemoveAll(definition.Rankings.ContainsKey),
                        Backups = node.Backups.RemoveAll(slot => definition.Rankings.ContainsKey(slot.Resource)),
                    }
                ),
            ],
        };

    private static string ValueOf(ClusterDefinition definition, SlotTopology slot)
    {
        var named = slot.Candidates.Take(slot.RankedBackups + 1).Select(c => definition.Nodes[c].Id).ToList();
        return $"nodes={string.Join(' ', named)}{(named.Count < slot.Candidates.Length ? " all" : "")}";
    }
}
