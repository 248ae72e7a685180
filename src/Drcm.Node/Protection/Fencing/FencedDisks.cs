using Drcm.Node.Host.Files;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Fencing;

namespace Drcm.Node.Protection.Fencing;

/// <summary>Compares the <c>devices</c> of a storage fence agent with the disks of the file systems, however cm.cfg
/// names them. It reads only links and sysfs, so a disk that hangs does not delay the fencing.</summary>
/// <param name="root">The folder that has <c>dev</c> and <c>sys</c>; empty except in tests.</param>
internal sealed class FencedDisks(string root)
{
    /// <summary>Most devices that are built on each other, such as a volume on a partition of a RAID.</summary>
    private const int LayersMax = 8;

    /// <summary>Resources that cm.cfg alone would release, but whose disks the agent does not cut off; null: none. A
    /// device that this host does not show, such as an inactive logical volume, proves nothing.</summary>
    public ImmutableSortedSet<ResourceId>? Uncut(ClusterDefinition definition, NodeId self, FenceDefinition fence)
    {
        var listed = StorageCut.Devices(fence).SelectMany(DisksOf).ToList();
        if (listed.Count == 0 || listed.Contains(null))
            return null;
        var elsewhere = StorageCut
            .MountableOn(definition, self)
            .Where(f => DisksOf(f.Source).TrueForAll(disk => disk is not null && !listed.Contains(disk)))
            .Select(f => f.Id)
            .ToList();
        var uncut = StorageCut.Releases(definition, fence).Except(StorageCut.Releases(definition, fence, elsewhere));
        return uncut.IsEmpty ? null : uncut;
    }

    /// <summary>The kernel's names of the whole disks below a device, with null for an unknown one.</summary>
    private List<string?> DisksOf(string source)
    {
        var path = DiskTag.Of(source)?.Path ?? source;
        if (!path.StartsWith("/dev/", StringComparison.Ordinal) || !File.Exists(root + path))
            return [null];
        return BestEffort.Read<List<string?>>(() => DisksBelow(FileFacts.RealPath(root + path), LayersMax), [null]);
    }

    private List<string?> DisksBelow(string device, int layers)
    {
        if (layers == 0)
            return [null];
        var folder = FileFacts.RealPath($"{root}/sys/class/block/{Path.GetFileName(device)}");
        if (File.Exists($"{folder}/partition"))
            return DisksBelow(Path.GetDirectoryName(folder)!, layers - 1);
        if (Directory.GetFileSystemEntries($"{folder}/slaves") is { Length: > 0 } lower)
            return [.. lower.SelectMany(below => DisksBelow(below, layers - 1))];
        // A virtual device, such as a loop device, may hide its disk.
        return [Directory.Exists($"{folder}/device") ? Path.GetFileName(folder) : null];
    }
}
