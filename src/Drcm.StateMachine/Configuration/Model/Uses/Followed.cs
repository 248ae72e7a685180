namespace Drcm.StateMachine.Configuration.Model.Uses;

/// <summary>Finds the resources that a slot uses and that do not move with it, because they run on several nodes at
/// once or have another home. The slot runs where they run.</summary>
internal static class Followed
{
    /// <summary>Slots that follow nothing are left out.</summary>
    /// <param name="uses"><see cref="Topology.Uses"/>.</param>
    public static ImmutableSortedDictionary<SlotId, ImmutableArray<ResourceId>> Of(
        ImmutableSortedDictionary<SlotId, SlotTopology> slots,
        ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> uses
    )
    {
        var followed = ImmutableSortedDictionary.CreateBuilder<SlotId, ImmutableArray<ResourceId>>();
        if (uses.IsEmpty)
            return followed.ToImmutable();
        var homes = slots.Keys.ToLookup(s => s.Resource, s => s.Home);
        foreach (var slot in slots.Keys.Where(s => uses.ContainsKey(s.Resource)))
        {
            ImmutableArray<ResourceId> others = [.. uses[slot.Resource].Where(u => IsFollowed(slot, u))];
            if (!others.IsEmpty)
                followed[slot] = others;
        }
        return followed.ToImmutable();

        // A slot that runs together with others does not leave them for a resource with another home.
        bool IsFollowed(SlotId slot, ResourceId used) =>
            homes[used].Any()
            && (
                AreCopies(used)
                || AreCopies(slot.Resource)
                || (homes[used].First() != slot.Home && slots[slot].Unit.IsSingle)
            );

        bool AreCopies(ResourceId id) => homes[id].Skip(1).Any();
    }
}
