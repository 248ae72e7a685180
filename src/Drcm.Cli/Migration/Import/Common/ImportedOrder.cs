namespace Drcm.Cli.Migration.Import.Common;

/// <summary>The order in which the imported resources start. It has no cycles, so <c>drcm config check</c> accepts the
/// relations that were added.</summary>
internal sealed class ImportedOrder(ImportedCluster cluster)
{
    private readonly Dictionary<ResourceId, HashSet<ResourceId>> _before = Members(cluster.Groups);

    /// <summary>Notes that a resource or group starts after another one.</summary>
    /// <returns>False: the order already contradicts this, so nothing has changed.</returns>
    public bool TryAdd(string later, string earlier)
    {
        if (IsAfter(earlier, later))
            return false;
        foreach (var resource in Resources(later))
        {
            if (!_before.TryGetValue(resource, out var before))
                _before[resource] = before = [];
            before.UnionWith(Resources(earlier));
        }
        return true;
    }

    /// <summary>True if a part of one starts after a part of the other, directly or indirectly, or if they have a part
    /// in common.</summary>
    public bool IsAfter(string one, string other)
    {
        var (seen, open) = (new HashSet<ResourceId>(Resources(one)), new Stack<ResourceId>(Resources(one)));
        while (open.TryPop(out var next))
        {
            foreach (var before in _before.GetValueOrDefault(next, []).Where(seen.Add))
                open.Push(before);
        }
        return seen.Overlaps(Resources(other));
    }

    private ImmutableArray<ResourceId> Resources(string name) =>
        cluster.Groups.Find(g => g.Name == name)?.Members ?? (ResourceId.TryParse(name, out var id) ? [id] : []);

    /// <summary>In a group, each member starts after the one before it.</summary>
    private static Dictionary<ResourceId, HashSet<ResourceId>> Members(IEnumerable<ImportedGroup> groups) =>
        groups
            .SelectMany(g => g.Members.Skip(1).Zip(g.Members))
            .ToDictionary(p => p.First, p => new HashSet<ResourceId> { p.Second });
}
