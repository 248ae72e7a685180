namespace Drcm.StateMachine.Configuration.Model.Uses;

/// <summary>Uses that no row shows: a service, an application or a crontab whose <c>with</c> names no file system is
/// taken for a user of each exclusive file system with the same home and backups. <see cref="UseRule"/> limits
/// this.</summary>
internal static class AssumedUses
{
    /// <param name="shown">The uses that rows show.</param>
    public static ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> Of(
        ClusterDefinition definition,
        ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> shown
    )
    {
        var likely = Likely(definition);
        return definition.UseRule == UseRule.First || likely.IsEmpty
            ? likely
            : new RowOrder(definition, shown).Without(likely);
    }

    /// <summary>A resource that could never start, because it counts as a user of a file system that starts after it.
    /// Null: there is none. cm.cfg is checked under the newest rule, so this can only happen to a configuration that
    /// keeps an earlier one.</summary>
    public static ResourceId? Contradicted(ClusterDefinition definition)
    {
        if (definition.UseRule != UseRule.First)
            return null;
        var topology = Topology.Of(definition);
        var order = Relations.Joined(topology.After, topology.Needs);
        foreach (var (user, filesystems) in Likely(definition))
        {
            if (filesystems.Any(f => StartOrder.IsAfter(order, f, user)))
                return user;
        }
        return null;
    }

    private static ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> Likely(
        ClusterDefinition definition
    )
    {
        var likely = ImmutableSortedDictionary.CreateBuilder<ResourceId, ImmutableArray<ResourceId>>();
        var groups = GroupDefinition.ByMember(definition.Groups);
        var isFirst = definition.UseRule == UseRule.First;
        var exclusive = definition
            .Resources.OfType<FilesystemDefinition>()
            .Where(f => f.IsExclusive && (isFirst || !groups.ContainsKey(f.Id)))
            .ToArray();
        if (exclusive.Length == 0)
            return likely.ToImmutable();
        var listings = Listing.Of(definition);
        foreach (var resource in definition.Resources)
        {
            if (!ResourceKind.Filesystem.StartsBefore(resource.Id.Kind) || resource.With == FilesystemUses.None)
                continue;
            if (FilesystemUses.Named(resource).Any(n => n.Kind == ResourceKind.Filesystem))
                continue;
            var nodes = Listing.Find(listings, resource.Id);
            var isGrouped = groups.ContainsKey(resource.Id);
            if (isGrouped && !isFirst)
                continue;
            ImmutableArray<ResourceId> used =
            [
                .. exclusive
                    .Where(f => !(isGrouped && groups.ContainsKey(f.Id)) && nodes.IsSame(Listing.Find(listings, f.Id)))
                    .Select(f => f.Id)
                    .Order(),
            ];
            if (!used.IsEmpty)
                likely[resource.Id] = used;
        }
        return likely.ToImmutable();
    }
}

/// <summary>The order that rows give. An assumption never contradicts it.</summary>
internal sealed class RowOrder
{
    private readonly ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> _needs;
    private readonly ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> _all;
    private readonly ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> _usersOf;

    /// <param name="shown">The uses that rows show.</param>
    public RowOrder(
        ClusterDefinition definition,
        ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> shown
    )
    {
        var after = StartOrder.Of(definition, shown);
        _needs = Relations.Needs(
            definition.Resources.DistinctBy(r => r.Id).ToImmutableSortedDictionary(r => r.Id, r => r),
            after
        );
        _all = Relations.Joined(after, _needs);
        _usersOf = Relations.Reverse(shown);
    }

    /// <summary>The uses without those of resources that <c>needs</c> already places after the file system, and of
    /// resources after which the file system itself starts.</summary>
    /// <param name="likely">Uses that no row shows.</param>
    public ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> Without(
        ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> likely
    )
    {
        var usersOf = Relations.Joined(_usersOf, Relations.Reverse(likely));
        var left = ImmutableSortedDictionary.CreateBuilder<ResourceId, ImmutableArray<ResourceId>>();
        foreach (var (user, filesystems) in likely)
        {
            var needed = _needs.GetValueOrDefault(user, []).SelectMany(n => StartOrder.AllBefore(_all, n)).ToHashSet();
            ImmutableArray<ResourceId> used =
            [
                .. filesystems.Where(f =>
                    !StartOrder.IsAfter(_all, f, user) && !needed.Contains(f) && !usersOf[f].Any(needed.Contains)
                ),
            ];
            if (!used.IsEmpty)
                left[user] = used;
        }
        return left.ToImmutable();
    }
}
