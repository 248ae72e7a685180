namespace Drcm.StateMachine.Configuration.Model.Uses;

/// <summary>Finds the resources that use another one, mostly a file system. They start after it, stop before it, and
/// run on the same node.</summary>
/// <remarks>A resource uses everything that its <c>with</c> names. It also uses a file system if its row has a path
/// below the mount point, or if the file system comes before it in its group. <see cref="AssumedUses"/> adds those that
/// no row shows. <c>with = none</c> rules all of them out.</remarks>
public static class FilesystemUses
{
    /// <summary><c>with = none</c>.</summary>
    public const string None = "none";

    /// <summary>The resources that each user uses, sorted. Resources that use nothing are left out.</summary>
    public static ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> Of(ClusterDefinition definition)
    {
        var shown = Shown(definition);
        return Relations.Joined(shown, AssumedUses.Of(definition, shown));
    }

    /// <summary>The uses that rows show.</summary>
    private static ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> Shown(ClusterDefinition definition)
    {
        var groups = GroupDefinition.ByMember(definition.Groups);
        var filesystems = definition
            .Resources.OfType<FilesystemDefinition>()
            .ToLookup(f => f.Target.TrimEnd('/'), StringComparer.Ordinal);
        var grouped = definition.Resources.OfType<FilesystemDefinition>().ToLookup(f => groups.GetValueOrDefault(f.Id));
        var uses = ImmutableSortedDictionary.CreateBuilder<ResourceId, ImmutableArray<ResourceId>>();
        var listings =
            filesystems.Count > 0 ? Listing.Of(definition) : ImmutableSortedDictionary<ResourceId, Listing>.Empty;
        foreach (var resource in definition.Resources)
        {
            if (resource.With == None || (resource.With.Length == 0 && filesystems.Count == 0))
                continue;
            var above = resource.Paths.SelectMany(PathWords.Directories).SelectMany(d => filesystems[d]);
            var beside = groups.TryGetValue(resource.Id, out var group) ? grouped[group] : [];
            var mounts = above
                .Concat(beside)
                .Where(f => f.Id != resource.Id && IsShown(resource, f, listings, groups))
                .Select(f => f.Id);
            ImmutableArray<ResourceId> used = [.. mounts.Union(Named(resource)).Order()];
            if (!used.IsEmpty)
                uses[resource.Id] = used;
        }
        return uses.ToImmutable();
    }

    /// <summary>The resources that <c>with</c> names.</summary>
    public static ImmutableArray<ResourceId> Named(ResourceDefinition resource) =>
        resource.With == None ? [] : Relations.Named(resource.With);

    /// <summary>Users that cm.cfg does not show as such: only their nodes are those of an exclusive file
    /// system.</summary>
    public static ImmutableArray<ResourceId> Assumed(
        ClusterDefinition definition,
        ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> uses
    )
    {
        var targets = definition
            .Resources.OfType<FilesystemDefinition>()
            .ToDictionary(f => f.Id, f => f.Target.TrimEnd('/'));
        return
        [
            .. definition
                .Resources.Where(r =>
                    r.With.Length == 0
                    && uses.TryGetValue(r.Id, out var used)
                    && !used.Any(u => r.Paths.Any(p => PathWords.IsBelow(p, targets[u])))
                )
                .Select(r => r.Id)
                .Order(),
        ];
    }

    private static bool IsShown(
        ResourceDefinition resource,
        FilesystemDefinition filesystem,
        ImmutableSortedDictionary<ResourceId, Listing> listings,
        ImmutableSortedDictionary<ResourceId, GroupDefinition> groups
    )
    {
        if (groups.GetValueOrDefault(resource.Id) is { } group && group == groups.GetValueOrDefault(filesystem.Id))
            return group.IsBefore(filesystem.Id, resource.Id);
        return resource.Paths.Any(t => PathWords.IsBelow(t, filesystem.Target.TrimEnd('/')))
            && Listing.Find(listings, resource.Id).Meets(Listing.Find(listings, filesystem.Id));
    }
}
