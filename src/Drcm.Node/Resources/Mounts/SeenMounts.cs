using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Node.Resources.Mounts;

/// <summary>Finds the exclusive file systems of a configuration in the table of mounts, wherever they are
/// mounted.</summary>
internal static class SeenMounts
{
    /// <param name="table">Lines of <see cref="MountEntry.Table"/>.</param>
    public static ImmutableArray<SeenMount> Of(ClusterDefinition definition, IEnumerable<string> table)
    {
        var filesystems = definition.Resources.OfType<FilesystemDefinition>().ToArray();
        var disks = filesystems
            .Where(f => f.IsExclusive)
            .Select(f => (Filesystem: f, Name: BlockDevice.NameOf(f.Source)))
            .ToArray();
        var seen = ImmutableArray.CreateBuilder<SeenMount>();
        MountEntry[] mounts = [.. table.Select(MountEntry.Read).OfType<MountEntry>()];
        var rows = filesystems.ToLookup(f => KernelPath.Of(f.Target, mounts), f => f.Id);
        foreach (var mount in mounts)
        {
            ResourceId? row = rows.Contains(mount.Point) ? rows[mount.Point].First() : null;
            var name = new Lazy<string?>(() => BlockDevice.NameOf(mount));
            foreach (var (filesystem, disk) in disks)
            {
                var isIt =
                    disk is not null ? name.Value is { } mounted && BlockDevice.IsOn(mounted, disk)
                    : mount.IsNetwork ? mount.IsFrom(filesystem.Source)
                    : row == filesystem.Id;
                if (!isIt)
                    continue;
                var isCovered = mounts
                    .SkipWhile(m => m != mount)
                    .Any(m =>
                        m.Device != mount.Device
                        && $"{mount.Point}/".StartsWith($"{m.Point}/", StringComparison.Ordinal)
                    );
                seen.Add(new SeenMount(filesystem.Id, mount.Point, row) { IsCovered = isCovered });
            }
        }
        return seen.ToImmutable();
    }
}
