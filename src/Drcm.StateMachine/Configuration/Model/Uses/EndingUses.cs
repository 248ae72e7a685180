namespace Drcm.StateMachine.Configuration.Model.Uses;

/// <summary>Finds the uses that would end because a cluster gets a newer <see cref="UseRule"/>, and not because
/// somebody has changed cm.cfg.</summary>
public static class EndingUses
{
    /// <param name="current">The configuration in force.</param>
    /// <param name="next">The configuration that replaces it.</param>
    /// <returns>The file systems of each user, sorted.</returns>
    public static ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> Of(
        ClusterDefinition current,
        ClusterDefinition next
    )
    {
        var ending = ImmutableSortedDictionary.CreateBuilder<ResourceId, ImmutableArray<ResourceId>>();
        if (current.UseRule != UseRule.First)
            return ending.ToImmutable();
        var (inForce, former) = (Topology.Of(current).Uses, FilesystemUses.Of(next with { UseRule = UseRule.First }));
        next = next with { UseRule = UseRule.Second };
        var uses = FilesystemUses.Of(next);
        var order = StartOrder.Of(next, uses);
        foreach (var (user, used) in inForce)
        {
            // Where the new rows place the file system after its former user, they have ended the use themselves.
            ImmutableArray<ResourceId> lost =
            [
                .. used.Intersect(former.GetValueOrDefault(user, []))
                    .Except(uses.GetValueOrDefault(user, []))
                    .Where(f => !StartOrder.IsAfter(order, f, user))
                    .Order(),
            ];
            if (!lost.IsEmpty)
                ending[user] = lost;
        }
        return ending.ToImmutable();
    }
}
