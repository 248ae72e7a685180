using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

/// <summary>The disk of a replicated directory is gone when its resource is about to start.</summary>
[Calm]
public sealed class MissingDiskStories
{
    private const string Disk = "/var/disk1";
    private const string Www = $"{Disk}/www";

    [Theory]
    [InlineData($"umount {Www}")]
    [InlineData($"umount {Www} {Disk}")]
    public async Task Start_LastOwnerLacksItsDisk_TheOtherCopyServes(string loss)
    {
        await using var cluster = await StoppedAsync();

        await cluster.OnAsync(1, $"{loss}; drcm resource start ip:front");

        await cluster.UntilOwnerAsync(2);
        await cluster.UntilEventAsync("sync.failed", $"node1 does not find its copy of www: {Www} is missing or empty");
        Assert.Equal("1", await cluster.OnAsync(2, $"cat {Www}/a"));
    }

    [Fact]
    public async Task Start_TheOtherCopyIsBehind_ServesAndTheMissingOneIsHeld()
    {
        await using var cluster = await StoppedAsync(async running =>
        {
            await running.OnAsync(2, $"mount -o remount,ro {Www}");
            await running.OnAsync(1, $"echo 2 >{Www}/b; ! drcm sync run www");
            await running.UntilEventAsync("sync.failed", "node1 could not push www to node2");
        });

        await cluster.OnAsync(1, $"umount {Www}; drcm resource start ip:front");

        await cluster.UntilOwnerAsync(2);
        await cluster.UntilEventAsync("slot.assigned", "and node1 has the newest files");
        Assert.Contains(
            "node1 has changes in www that node2 lacks",
            await cluster.OnAsync(2, "drcm status"),
            StringComparison.Ordinal
        );
    }

    /// <summary>Pushes have filled the mount point after an earlier boot without the disk, or the site has left its
    /// files there when it got the disk.</summary>
    [Fact]
    public async Task Start_MountPointHasOldFiles_TheOtherCopyServes()
    {
        await using var cluster = await StoppedAsync();

        await cluster.OnAsync(1, $"umount {Www}; echo old >{Www}/a; drcm resource start ip:front");

        await cluster.UntilOwnerAsync(2);
        await cluster.UntilEventAsync("sync.failed", $"{Www} is no longer on the file system at {Www}");
        Assert.Equal("1", await cluster.OnAsync(2, $"cat {Www}/a"));
    }

    [Fact]
    public async Task Start_OperatorCreatesAFileAfterTheRefusal_TheMountPointServes()
    {
        await using var cluster = await StoppedAsync();
        await cluster.OnAsync(
            1,
            $"drcm node standby node2; umount {Www}; echo restored >{Www}/a; drcm resource start ip:front"
        );
        await cluster.UntilEventAsync("resource.failed", "mount its disk, or create a file in it");

        await cluster.OnAsync(1, $"touch {Www}/b; drcm resource clear ip:front");

        await cluster.UntilOwnerAsync(1);
    }

    /// <summary>As a deployment does.</summary>
    [Fact]
    public async Task Start_DirectoryWasSwappedOnItsDisk_StaysOnItsNode()
    {
        const string Site = $"mkdir -p {Www}.new {Www}; echo 1 >{Www}/a; echo 2 >{Www}.new/a";
        await using var cluster = await SyncCluster.StartAsync($"www, ip:front, {Www}, mirror", Site, Site);
        await cluster.UntilPushedAsync(1);

        await cluster.OnAsync(
            1,
            $"drcm resource stop ip:front --wait; mv {Www} {Www}.old; mv {Www}.new {Www}; "
                + "drcm resource start ip:front --wait"
        );

        Assert.Contains("10.88.0.101", await cluster.OnAsync(1, "ip -o address"), StringComparison.Ordinal);
    }

    /// <summary>As a spool on tmpfs after a boot.</summary>
    [Fact]
    public async Task Start_NoNodeHasFilesAnyMore_TheResourceRuns()
    {
        await using var cluster = await StoppedAsync();

        await cluster.OnAsync(2, $"umount {Www}");
        await cluster.OnAsync(1, $"umount {Www}; drcm resource start ip:front");

        await cluster.UntilEventAsync("sync.failed", "node2 does not find its copy of www");
        await cluster.UntilOwnerAsync(2);
    }

    [Fact]
    public async Task Start_DirectoryWasEmptiedInPlace_StaysOnItsNode()
    {
        await using var cluster = await StoppedAsync();

        await cluster.OnAsync(1, $"rm {Www}/a; drcm resource start ip:front --wait");

        Assert.Contains("10.88.0.101", await cluster.OnAsync(1, "ip -o address"), StringComparison.Ordinal);
    }

    private static async Task<SyncCluster> StoppedAsync(Func<SyncCluster, Task>? before = null)
    {
        const string Mount = $"mkdir {Disk}; mount -t tmpfs disk {Disk}; mkdir {Www}; mount -t tmpfs www {Www}";
        var cluster = await SyncCluster.StartAsync($"www, ip:front, {Www}, mirror", $"{Mount}; echo 1 >{Www}/a", Mount);
        await cluster.Hosts.ReadyAsync(async () =>
        {
            await cluster.UntilPushedAsync(1);
            await (before?.Invoke(cluster) ?? Task.CompletedTask);
            await cluster.OnAsync(1, "drcm resource stop ip:front --wait");
        });
        return cluster;
    }
}
