namespace Drcm.StateMachine.Configuration.Model.Uses;

/// <summary>The resources after which each resource starts, and before which it stops, on the node that runs both:
/// those that it uses, and the members before it in its group.</summary>
public static class StartOrder
{
    /// <summary>Sorted. Resources that start after nothing are left out.</summary>
    public static ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> Of(ClusterDefinition definition) =>
        Of(definition, FilesystemUses.Of(definition));

    internal static ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> Of(
        ClusterDefinition definition,
        ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> uses
    )
    {
        var order = uses.ToBuilder();
        foreach (var (member, group) in GroupDefinition.ByMember(definition.Groups))
        {
            ImmutableArray<ResourceId> before =
            [
                .. group.Before(member).Union(uses.GetValueOrDefault(member, [])).Order(),
            ];
            if (!before.IsEmpty)
                order[member] = before;
        }
        return order.ToImmutable();
    }

    /// <summary>True if one resource starts after the other, directly or indirectly, or if both are the same.</summary>
    internal static bool IsAfter(
        ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> order,
        ResourceId one,
        ResourceId other
    ) => AllBefore(order, one).Contains(other);

    /// <summary>The resource itself, and all resources after which it starts, directly or indirectly.</summary>
    internal static HashSet<ResourceId> AllBefore(
        ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> order,
        ResourceId one
    )
    {
        var (seen, open) = (new HashSet<ResourceId> { one }, new Stack<ResourceId>([one]));
        while (open.TryPop(out var next))
        {
            foreach (var before in order.GetValueOrDefault(next, []).Where(seen.Add))
                open.Push(before);
        }
        return seen;
    }
}
