namespace Drcm.StateMachine.Configuration.Model.Uses;

/// <summary>The rows that keep uses which would otherwise end with the next <c>drcm config apply</c>:
/// <see cref="EndingUses"/>.</summary>
public static class KeptUses
{
    /// <param name="ending">The file systems that each resource would no longer use.</param>
    public static ImmutableArray<FoundOption> Of(
        ClusterDefinition definition,
        ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> ending
    )
    {
        var topology = Topology.Of(definition);
        return [.. ending.Select(e => Row(topology, e.Key, e.Value))];
    }

    /// <summary>Leaves out the resources for which such a row would be dangerous. A fence agent that only cuts a host
    /// off its storage proves that whatever names a file system there in <c>with</c> is stopped, and this is only an
    /// assumption.</summary>
    /// <param name="endsHosts">True if every fence agent ends the host that it fences.</param>
    public static ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> Safe(
        ClusterDefinition definition,
        bool endsHosts,
        ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> ending
    ) => endsHosts ? ending : ending.RemoveRange(definition.Resources.Where(r => r.IsExclusive).Select(r => r.Id));

    /// <summary>A row replaces everything that is assumed of its resource, so it also names the other resources that
    /// this one uses.</summary>
    private static FoundOption Row(Topology topology, ResourceId user, ImmutableArray<ResourceId> lost)
    {
        var group = topology.Groups.GetValueOrDefault(user);
        ResourceId[] with =
        [
            .. topology
                .Uses.GetValueOrDefault(user, [])
                .Where(u => group?.Members.Contains(u) != true)
                .Union(lost)
                .Order(),
        ];
        return new FoundOption(
            user,
            $"with={string.Join(' ', with)}",
            "assumed until now, because both have the same nodes",
            $"uses {string.Join(", ", with)}"
        );
    }
}
