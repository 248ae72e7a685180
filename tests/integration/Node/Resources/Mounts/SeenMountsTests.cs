using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Resources.Mounts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Mounts;

/// <summary>Exclusive file systems are found in the kernel's mount table, whatever names it lists for them.</summary>
public sealed class SeenMountsTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose()
    {
        foreach (
            var mount in MountEntry
                .All()
                .Where(m => m.Point.StartsWith(_directory.Root, StringComparison.Ordinal))
                .Reverse()
                .ToArray()
        )
            LoopDisk.Run("umount", "-l", mount.Point);
        _directory.Dispose();
    }

    [Calm]
    [Fact]
    public void Of_DiskMountedElsewhere_IsFoundByDeviceLinkAndBindMount()
    {
        using var disk = LoopDisk.Make();
        var (elsewhere, bound) = (_directory.Make("elsewhere"), _directory.Make("bound"));
        LoopDisk.Run("mount", disk.Device, elsewhere);
        LoopDisk.Run("mount", "--bind", elsewhere, bound);
        var link = _directory["link"];
        File.CreateSymbolicLink(link, disk.Device);

        Assert.Equal([elsewhere, bound], Seen(disk.Device, "/srv/disk").Select(m => m.Point));
        Assert.Equal([null, Disk], Seen(disk.Device, bound).Select(m => m.Row));
        Assert.Empty(Seen("/dev/loop-that-is-none", "/srv/disk"));
    }

    [Fact]
    public void Of_NoDisk_IsFoundAtItsOwnMountPointAlone()
    {
        string[] table =
        [
            "40 27 0:35 / /srv/disk rw,relatime - tmpfs none rw",
            "41 27 0:36 / /mnt rw,relatime - tmpfs none rw",
            "42 27 0:37 / /srv/share rw,relatime - nfs4 server:/data rw",
        ];
        Assert.Equal(["/srv/disk"], SeenMounts.Of(Definition("none", "/srv/disk/"), table).Select(m => m.Point));
        Assert.Equal(
            ["/srv/share"],
            SeenMounts.Of(Definition("server:/data", "/srv/disk"), table).Select(m => m.Point).Except(["/srv/disk"])
        );
    }

    private static ResourceId Disk { get; } = new(ResourceKind.Filesystem, "data");

    private static SeenMount[] Seen(string source, string target) =>
        [.. SeenMounts.Of(Definition(source, target), File.ReadLines(MountEntry.Table))];

    private static ClusterDefinition Definition(string source, string target) =>
        CmConfigReader
            .Read(
                $"""
                [CM_SERVER]
                [CM_FILESYSTEMS]
                data, {source}, {target}, /fs.sh
                [CM_OPTIONS]
                filesystem:data, exclusive=yes
                [CM_NODE]
                nodename = a
                hostname = a
                keep_alive_ip = 192.0.2.1
                node_filesystems = data
                """
            )
            .Definition!;
}
