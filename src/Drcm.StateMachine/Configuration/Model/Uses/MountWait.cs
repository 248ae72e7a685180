namespace Drcm.StateMachine.Configuration.Model.Uses;

/// <summary>A resource that starts only when the file systems of its home node are mounted or have failed, although
/// cm.cfg does not show that it uses one of them. Groups wait for nobody else, and nobody else waits for
/// them.</summary>
/// <param name="Used">The file systems that the resource does use. A <c>with</c> has to name them as well.</param>
public sealed record MountWait(
    ResourceId Resource,
    ImmutableArray<ResourceId> Filesystems,
    ImmutableArray<ResourceId> Used
)
{
    /// <summary>The row for <c>[CM_OPTIONS]</c>, in case the resource does use these file systems.</summary>
    public string Row => $"{Resource}, with={string.Join(' ', Used.Union(Filesystems).Order())}";

    /// <summary>Sorted by name. Resources that have their own <c>with</c> are left out, because somebody has already
    /// decided about them.</summary>
    public static ImmutableArray<MountWait> Of(
        ClusterDefinition definition,
        ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> uses
    )
    {
        var waits = ImmutableArray.CreateBuilder<MountWait>();
        var groups = GroupDefinition.ByMember(definition.Groups);
        var beside = Beside(definition, groups);
        foreach (
            var resource in definition
                .Resources.Where(r =>
                    ResourceKind.Filesystem.StartsBefore(r.Id.Kind) && r.With.Length == 0 && !groups.ContainsKey(r.Id)
                )
                .OrderBy(r => r.Id)
        )
        {
            var used = uses.GetValueOrDefault(resource.Id, []);
            ImmutableArray<ResourceId> waited = [.. beside[resource.Id].Distinct().Except(used).Order()];
            if (!waited.IsEmpty)
                waits.Add(new MountWait(resource.Id, waited, used));
        }
        return waits.ToImmutable();
    }

    /// <summary>The file systems with the same home, for each resource that has some.</summary>
    private static ILookup<ResourceId, ResourceId> Beside(
        ClusterDefinition definition,
        ImmutableSortedDictionary<ResourceId, GroupDefinition> groups
    ) =>
        definition
            .Nodes.Select(n =>
                (
                    n.HomeResources,
                    Filesystems: n.HomeResources.Where(r => r.Kind == ResourceKind.Filesystem && !groups.ContainsKey(r))
                        .ToArray()
                )
            )
            .Where(n => n.Filesystems.Length > 0)
            .SelectMany(n => n.HomeResources.SelectMany(r => n.Filesystems.Select(f => (r, f))))
            .ToLookup(p => p.r, p => p.f);
}
