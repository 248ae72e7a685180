namespace Drcm.StateMachine.Configuration.Model.Uses;

/// <summary><c>needs</c> and <c>apart</c> of <c>[CM_OPTIONS]</c>: relations across all nodes. Only the leader uses
/// them.</summary>
internal static class Relations
{
    private static readonly ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> None =
        ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>>.Empty;

    /// <summary>The resources in <c>kind:nickname kind:nickname</c>.</summary>
    public static ImmutableArray<ResourceId> Named(string names) =>
        names.Length == 0
            ? []
            :
            [
                .. names
                    .Split(' ')
                    .Select(w => ResourceId.TryParse(w, out var id) ? id : default)
                    .Where(id => id != default),
            ];

    /// <summary>The resources that each resource needs somewhere in the cluster. They are named in its own row, and in
    /// the rows of all resources after which it starts on its node, because it stops together with those. Resources
    /// after which it starts on its node anyway are left out.</summary>
    /// <param name="after"><see cref="Topology.After"/>.</param>
    public static ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> Needs(
        ImmutableSortedDictionary<ResourceId, ResourceDefinition> resources,
        ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> after
    )
    {
        if (resources.Values.All(r => r.Needs.Length == 0))
            return None;
        var needs = None.ToBuilder();
        foreach (var id in resources.Keys)
        {
            var here = StartOrder.AllBefore(after, id);
            ImmutableArray<ResourceId> needed =
            [
                .. here.SelectMany(r => Named(resources[r].Needs))
                    .Where(n => resources.ContainsKey(n) && !here.Contains(n))
                    .Distinct()
                    .Order(),
            ];
            if (!needed.IsEmpty)
                needs[id] = needed;
        }
        return needs.ToImmutable();
    }

    /// <summary>Joins the two lists of each resource.</summary>
    public static ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> Joined(
        ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> one,
        ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> other
    ) =>
        one.SetItems(
            other.Select(o =>
                KeyValuePair.Create<ResourceId, ImmutableArray<ResourceId>>(
                    o.Key,
                    [.. one.GetValueOrDefault(o.Key, []).Union(o.Value).Order()]
                )
            )
        );

    /// <summary>For each resource, the resources whose list names it.</summary>
    public static ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> Reverse(
        ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> lists
    ) =>
        lists
            .SelectMany(l => l.Value.Select(named => (named, l.Key)))
            .GroupBy(p => p.named, p => p.Key)
            .ToImmutableSortedDictionary(g => g.Key, g => g.ToImmutableArray());

    /// <summary>The resources that each slot avoids. Slots that run together use the rows of all members.</summary>
    public static ImmutableSortedDictionary<SlotId, ImmutableArray<ResourceId>> Apart(
        ImmutableSortedDictionary<SlotId, SlotTopology> slots
    )
    {
        var apart = ImmutableSortedDictionary.CreateBuilder<SlotId, ImmutableArray<ResourceId>>();
        foreach (var slot in slots.Values.Where(s => s.Resource.Apart.Length > 0))
        {
            foreach (var member in slot.Unit.Members)
                apart[member.Id] =
                [
                    .. apart.GetValueOrDefault(member.Id, []).Union(Named(slot.Resource.Apart)).Order(),
                ];
        }
        return apart.ToImmutable();
    }
}
