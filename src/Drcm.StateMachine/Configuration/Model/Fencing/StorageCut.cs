using Drcm.StateMachine.Configuration.Model.Uses;

namespace Drcm.StateMachine.Configuration.Model.Fencing;

/// <summary>Finds the resources that another node may start when their owner was cut off from its shared storage, but
/// its host still runs.</summary>
public static class StorageCut
{
    /// <summary>Exclusive file systems on that storage, and the resources that name one of them in <c>with</c>. Other
    /// users are only guessed. That is enough for a start order, but here a wrong guess would make a resource run on
    /// two nodes. Addresses are never released, because the host still answers for them.</summary>
    /// <param name="elsewhere">File systems that a host has found on other disks than those of the agent.</param>
    public static ImmutableSortedSet<ResourceId> Releases(
        ClusterDefinition definition,
        FenceDefinition fence,
        params IReadOnlyCollection<ResourceId> elsewhere
    )
    {
        var mounts = definition
            .Resources.OfType<FilesystemDefinition>()
            .Where(f => f.IsExclusive && IsOn(fence, f.Source) && !elsewhere.Contains(f.Id))
            .Select(f => f.Id)
            .ToArray();
        return [.. mounts, .. UsersOf(definition, mounts)];
    }

    /// <summary>The disks in the agent's option <c>devices</c>; empty if the agent chooses them.</summary>
    public static string[] Devices(FenceDefinition fence) =>
        fence.Option("devices")?.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries) ?? [];

    /// <summary>The file systems that a node may mount. On other hosts, their sources may name other disks.</summary>
    public static IEnumerable<FilesystemDefinition> MountableOn(ClusterDefinition definition, NodeId node) =>
        definition
            .Resources.OfType<FilesystemDefinition>()
            .Where(f => definition.Nodes.Any(n => n.Id == node && ReleaseRules.MayRun(n, f.Id)));

    /// <summary>The resources that name one of the file systems in <c>with</c>, without addresses.</summary>
    public static IEnumerable<ResourceId> UsersOf(
        ClusterDefinition definition,
        IReadOnlyCollection<ResourceId> mounts
    ) =>
        definition
            .Resources.Where(r => r.Id.Kind != ResourceKind.Ip && FilesystemUses.Named(r).Any(mounts.Contains))
            .Select(r => r.Id);

    /// <summary>Exclusive file systems on DRBD resources, and the resources that name one of them in <c>with</c>: a
    /// takeover of these needs no fencing.</summary>
    public static ImmutableSortedSet<ResourceId> Replicated(ClusterDefinition definition)
    {
        var mounts = definition
            .Resources.OfType<FilesystemDefinition>()
            .Where(f => f is { IsExclusive: true, ReplicatedDisk: not null })
            .Select(f => f.Id)
            .ToArray();
        return [.. mounts, .. UsersOf(definition, mounts)];
    }

    /// <summary>True if the source is a block device that may be among the agent's <c>devices</c>. Logical volumes,
    /// multipath devices and labels do not name their disk, so they count as being on it, unless the kernel of
    /// the node that fences shows otherwise.</summary>
    private static bool IsOn(FenceDefinition fence, string source)
    {
        source = DiskTag.Of(source)?.Path ?? source;
        if (!source.StartsWith("/dev/", StringComparison.Ordinal))
            return false;
        var directory = source[..(source.LastIndexOf('/') + 1)];
        if (directory != "/dev/" && !directory.StartsWith("/dev/disk/", StringComparison.Ordinal))
            return true;
        var listed = Devices(fence);
        return Array.TrueForAll(listed, d => d[..(d.LastIndexOf('/') + 1)] != directory)
            || Array.Exists(listed, d => IsPartOf(d, source));
    }

    /// <summary>True if the source is the disk or a partition of it, such as <c>/dev/sdb1</c>, <c>/dev/nvme0n1p1</c> or
    /// <c>...-part1</c>.</summary>
    private static bool IsPartOf(string disk, string source)
    {
        if (!source.StartsWith(disk, StringComparison.Ordinal))
            return false;
        var number = source[disk.Length..];
        if (number.StartsWith("-part", StringComparison.Ordinal))
            number = number[5..];
        else if (number.StartsWith('p'))
            number = number[1..];
        return number.All(char.IsAsciiDigit);
    }
}
