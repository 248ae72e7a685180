namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>Reports resources that cannot start while everything is at home, because no node then has all that they
/// use.</summary>
internal sealed class UsedHomes(OptionRows options, ResourceRows rows, DiagnosticBag bag)
{
    public void Check(ClusterDefinition definition)
    {
        var topology = Topology.Of(definition);
        var homes = topology.InOrder.ToLookup(s => s.Id.Resource, s => s.Id.Home);
        var nodes = topology
            .InOrder.SelectMany(s => s.Candidates.Select(c => (s.Id.Resource, Node: definition.Nodes[c].Id)))
            .ToLookup(c => c.Resource, c => c.Node);
        foreach (var (user, used) in topology.Uses)
        {
            // A resource without a home has a finding of its own.
            if (!homes.Contains(user) || !used.All(homes.Contains))
                continue;
            var together = used.Select(u => homes[u]).Aggregate((one, other) => one.Intersect(other)).ToArray();
            if (!together.Any(nodes[user].Contains))
                Report(user, used, together);
        }
    }

    private void Report(ResourceId user, ImmutableArray<ResourceId> used, NodeId[] together)
    {
        if (rows.Find(user) is not { } row)
            return;
        var at = options.Of(user) is { } own && own.Has(UseReader.With) ? own.PositionOf(UseReader.With) : row.At;
        const string otherwise = "write needs in place of with if they may run on different nodes";
        if (together.Length == 0)
            bag.Warn(
                at,
                $"{user} uses {string.Join(", ", used)}, which have different homes: "
                    + "it starts only when one node runs all of them",
                $"give them the same home, or {otherwise}"
            );
        else
            bag.Warn(
                at,
                $"{user} uses {string.Join(", ", used)}, and {together[0]}, where they are at home, may not run it",
                $"list {user.Nickname} for {together[0]}, or {otherwise}"
            );
    }
}
