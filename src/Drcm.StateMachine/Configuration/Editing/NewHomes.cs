namespace Drcm.StateMachine.Configuration.Editing;

/// <summary>Chooses new home nodes for the resources of a node that leaves the cluster.</summary>
internal static class NewHomes
{
    /// <summary>Null for a resource that no other node can take. One that has another home node already is left
    /// out.</summary>
    /// <param name="owners">A slot that runs on a backup node gets that one, so that no failback moves it.</param>
    /// <param name="ready">Nodes that can take resources now. They come before the others.</param>
    public static ImmutableSortedDictionary<ResourceId, NodeId?> Of(
        ClusterDefinition definition,
        NodeId leaving,
        IReadOnlyDictionary<SlotId, NodeId> owners,
        IReadOnlySet<NodeId> ready
    )
    {
        var topology = Topology.Of(definition);
        return topology
            .AtHomeOn(leaving)
            .Where(slot => topology.SlotsOf(slot.Id.Resource).Count() == 1)
            .ToImmutableSortedDictionary(slot => slot.Id.Resource, Choose);

        NodeId? Choose(SlotTopology slot)
        {
            // What runs together gets the same home, if its lists allow that.
            var together = slot.Unit.Members;
            return Backups(definition, slot)
                .OrderBy(node => !together.All(member => member.Lists(definition, node)))
                .ThenBy(node => !together.Any(member => owners.GetValueOrDefault(member.Id) == node))
                .ThenBy(node => !ready.Contains(node))
                .Cast<NodeId?>()
                .FirstOrDefault();
        }
    }

    private static IEnumerable<NodeId> Backups(ClusterDefinition definition, SlotTopology slot)
    {
        var remote = slot
            .Unit.Members.Select(m => m.Resource)
            .OfType<DatabaseDefinition>()
            .SelectMany(database => database.RemoteNodes);
        return slot
            .Candidates.Skip(1)
            .Select(c => definition.Nodes[c])
            .Where(n => n.IsActive)
            .Select(n => n.Id)
            .Except(remote);
    }
}
