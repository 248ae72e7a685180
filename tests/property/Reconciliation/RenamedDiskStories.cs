using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;
using Xunit;

namespace Drcm.Property.Tests.Reconciliation;

/// <summary>A disk gets another nickname while a server exports it: nothing is unmounted, and the server
/// continues.</summary>
public sealed class RenamedDiskStories
{
    private const string Rows = """
        [CM_FILESYSTEMS]
        disk, /dev/sdb1, /srv/disk, /fs.sh
        [CM_SERVICES]
        nfs, nfs-server, /service.sh
        [CM_OPTIONS]
        filesystem:disk, exclusive=yes
        service:nfs, with=filesystem:disk
        """;

    private static readonly string Renamed = Rows.Replace("disk, /dev", "data, /dev", StringComparison.Ordinal)
        .Replace(":disk", ":data", StringComparison.Ordinal);

    private static readonly ResourceId Disk = new(ResourceKind.Filesystem, "disk");

    private static readonly ResourceId Data = new(ResourceKind.Filesystem, "data");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Rename_MountedDisk_IsAdopted(bool isDaemonRestarted)
    {
        var node = new PretendedNode(Rows);
        node.Done.Clear();

        node.Rename(Disk, Data, Renamed);
        if (isDaemonRestarted)
            node.RestartDaemon();
        node.Run();

        Assert.Empty(node.Done);
        Assert.Equal([Data, new(ResourceKind.Service, "nfs")], node.Table.Entries.Select(e => e.Slot.Resource).Order());
        Assert.All(node.Reports, r => Assert.Equal(RunPhase.Started, r.Phase));

        node.Revoke();
        node.Run();
        Assert.Equal(["stop nfs-server", "stop /srv/disk"], node.Done);
    }
}
