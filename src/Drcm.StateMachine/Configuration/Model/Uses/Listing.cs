namespace Drcm.StateMachine.Configuration.Model.Uses;

/// <summary>Where one resource may run: for each home node, its backup nodes.</summary>
internal sealed class Listing
{
    private readonly SortedDictionary<NodeId, SortedSet<NodeId>> _backups = [];

    private static readonly Listing Nowhere = new();

    public int Homes => _backups.Count;

    public bool HasBackups => _backups.Values.Any(b => b.Count > 0);

    public static ImmutableSortedDictionary<ResourceId, Listing> Of(ClusterDefinition definition)
    {
        var listings = new SortedDictionary<ResourceId, Listing>();
        foreach (var node in definition.Nodes)
        {
            foreach (var resource in node.HomeResources)
            {
                if (!listings.TryGetValue(resource, out var listing))
                    listings[resource] = listing = new Listing();
                listing._backups.TryAdd(node.Id, []);
            }
        }
        foreach (var node in definition.Nodes)
        {
            foreach (var slot in node.Backups)
            {
                if (
                    listings.TryGetValue(slot.Resource, out var listing)
                    && listing._backups.TryGetValue(slot.Home, out var backups)
                )
                    backups.Add(node.Id);
            }
        }
        return listings.ToImmutableSortedDictionary();
    }

    public static Listing Find(ImmutableSortedDictionary<ResourceId, Listing> listings, ResourceId id) =>
        listings.GetValueOrDefault(id, Nowhere);

    /// <summary>True if both have one home node, and it and the backups are the same.</summary>
    public bool IsSame(Listing other) =>
        Homes == 1
        && other.Homes == 1
        && _backups.First().Key == other._backups.First().Key
        && _backups.First().Value.SetEquals(other._backups.First().Value);

    /// <summary>True if some node may run both.</summary>
    public bool Meets(Listing other) => Nodes().Intersect(other.Nodes()).Any();

    private IEnumerable<NodeId> Nodes() => _backups.SelectMany(b => b.Value.Append(b.Key));
}
