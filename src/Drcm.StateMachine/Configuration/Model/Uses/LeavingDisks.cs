namespace Drcm.StateMachine.Configuration.Model.Uses;

/// <summary>Compares two configurations for file systems that leave, and for what has used them.</summary>
internal static class LeavingDisks
{
    /// <summary>The slot that continues a file system under another nickname: same source, mount point and home. Null:
    /// there is none.</summary>
    public static SlotTopology? HeirOf(Topology from, Topology to, SlotId slot)
    {
        if (slot.Resource.Kind != ResourceKind.Filesystem || !from.Resources.TryGetValue(slot.Resource, out var row))
            return null;
        foreach (var other in to.InOrder)
        {
            if (
                other.Id.Resource.Kind == ResourceKind.Filesystem
                && other.Id.Home == slot.Home
                && !from.Slots.ContainsKey(other.Id)
                && other.Resource.Identity == row.Identity
            )
                return other;
        }
        return null;
    }

    /// <summary>The file systems that only have another nickname.</summary>
    public static ImmutableArray<(ResourceId Former, ResourceId Present)> Renamed(Topology from, Topology to) =>
        [
            .. from
                .InOrder.Where(s => !to.Slots.ContainsKey(s.Id))
                .Select(s => (s.Id.Resource, HeirOf(from, to, s.Id)))
                .Where(r => r.Item2 is not null)
                .Select(r => (r.Resource, r.Item2!.Id.Resource))
                .Distinct(),
        ];

    /// <summary>Slots that have used the file system, and that stay without using it any more. They have to stop before
    /// it is unmounted.</summary>
    public static ImmutableArray<SlotId> UsersOf(Topology from, Topology to, SlotId slot)
    {
        if (slot.Resource.Kind != ResourceKind.Filesystem || !from.Resources.TryGetValue(slot.Resource, out var row))
            return [];
        var target = ((FilesystemDefinition)row).Target.TrimEnd('/');
        return
        [
            .. from
                .InOrder.Where(s =>
                    s.Id.Home == slot.Home
                    && to.Slots.ContainsKey(s.Id)
                    && from.Uses.GetValueOrDefault(s.Id.Resource, []).Contains(slot.Resource)
                    && !to.Uses.GetValueOrDefault(s.Id.Resource, []).Contains(slot.Resource)
                    && HoldsFiles(s.Resource, target)
                )
                .Select(s => s.Id),
        ];
    }

    /// <summary>In a group, addresses and other file systems start after a disk, and do not keep it busy.</summary>
    private static bool HoldsFiles(ResourceDefinition user, string target) =>
        ResourceKind.Filesystem.StartsBefore(user.Id.Kind) || user.Paths.Any(p => PathWords.IsBelow(p, target));
}
