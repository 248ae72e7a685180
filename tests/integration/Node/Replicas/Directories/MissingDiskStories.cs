using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

/// <summary>The disk of a replicated directory is gone, at a start or at a push.</summary>
[Calm]
public sealed class MissingDiskStories
{
    private const string Disk = "/var/disk1";
    private const string Www = $"{Disk}/www";
    private const string NoDisk = $"the disk of {Www} is not mounted on {Www}";
    private const string NewDisk = $"umount {Www}; mount -t tmpfs new {Www}";

    /// <summary>Unmounts the disk, and keeps it for <see cref="Back"/>.</summary>
    private const string Away = $"mkdir /var/away; mount --bind {Www} /var/away; umount {Www}";

    private const string Back = $"mount --bind /var/away {Www}";

    [Theory]
    [InlineData($"umount {Www}", NoDisk)]
    [InlineData($"umount {Www} {Disk}", NoDisk)]
    [InlineData($"umount {Www}; echo old >{Www}/a", NoDisk)]
    [InlineData(NewDisk, $"{Www} is missing or empty")]
    public async Task Start_LastOwnerLacksItsDisk_TheOtherCopyServes(string loss, string why)
    {
        await using var cluster = await StoppedAsync();

        await cluster.OnAsync(1, $"{loss}; drcm resource start ip:front");

        await cluster.UntilOwnerAsync(2);
        await cluster.UntilEventAsync("sync.failed", $"node1 does not find its copy of www: {why}");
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

    /// <summary>As with a storage that comes late after a boot.</summary>
    [Fact]
    public async Task Start_AllNodesLackTheirDisks_WaitsForOne()
    {
        await using var cluster = await StoppedAsync();
        await cluster.OnAsync(2, Away);
        await cluster.OnAsync(1, $"{Away}; drcm resource start ip:front");
        await cluster.UntilEventAsync("sync.failed", $"node2 does not find its copy of www: {NoDisk}");

        await cluster.OnAsync(2, Back);

        await cluster.UntilOwnerAsync(2);
        Assert.Equal("1", await cluster.OnAsync(2, $"cat {Www}/a"));
    }

    [Fact]
    public async Task Start_OperatorGivesTheDiskUp_TheMountPointServesAndTheOtherCopyIsHeld()
    {
        await using var cluster = await StoppedAsync();
        await cluster.OnAsync(
            1,
            $"drcm node standby node2; umount {Www}; echo old >{Www}/a; drcm resource start ip:front"
        );
        await cluster.UntilEventAsync("resource.failed", $"remove it from fstab, and create a file in {Www}");

        await cluster.OnAsync(1, $"touch {Www}/b");

        await cluster.UntilOwnerAsync(1);
        Assert.Contains(
            "node2 has changes in www that node1 lacks",
            await cluster.OnAsync(1, "drcm status"),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(1, "old")]
    [InlineData(2, "1")]
    public async Task Push_NodeLacksItsDisk_IsRefusedUntilAnOperatorOverwrites(int node, string pushed)
    {
        await using var cluster = await RunningAsync();
        await cluster.OnAsync(node, $"umount {Www}; echo old >{Www}/a; touch -d 2020-01-01 {Www}/a");
        var before = await cluster.OnAsync(2, $"cat {Www}/a");

        Assert.Contains(NoDisk, await cluster.OnAsync(1, "! drcm sync run www 2>&1"), StringComparison.Ordinal);
        await cluster.UntilEventAsync("sync.failed", NoDisk);
        Assert.StartsWith("DEGRADED", await cluster.OnAsync(1, "drcm status"), StringComparison.Ordinal);
        Assert.Equal(before, await cluster.OnAsync(2, $"cat {Www}/a"));

        await cluster.OnAsync(1, "drcm sync run www --overwrite; drcm sync run www");
        Assert.Equal(pushed, await cluster.OnAsync(2, $"cat {Www}/a"));
    }

    /// <summary>As by a deployment, or when the directory gets a disk of its own.</summary>
    [Theory]
    [InlineData($"mv {Www} {Www}.old; mv {Www}.new {Www}")]
    [InlineData($"mount -t tmpfs own {Www}; cp {Www}.new/a {Www}")]
    public async Task Start_DirectoryWasReplacedOnPurpose_StaysOnItsNode(string change)
    {
        const string Site = $"mkdir -p {Www}.new {Www}; echo 1 >{Www}/a; echo 2 >{Www}.new/a";
        await using var cluster = await SyncCluster.StartAsync($"www, ip:front, {Www}, mirror", Site, Site);
        await cluster.UntilPushedAsync(1);

        await cluster.OnAsync(1, $"drcm resource stop ip:front --wait; {change}; drcm resource start ip:front --wait");

        Assert.Contains("10.88.0.101", await cluster.OnAsync(1, "ip -o address"), StringComparison.Ordinal);
    }

    /// <summary>As a spool on tmpfs after a boot.</summary>
    [Fact]
    public async Task Start_NoNodeHasFilesAnyMore_TheResourceRuns()
    {
        await using var cluster = await StoppedAsync();

        await cluster.OnAsync(2, NewDisk);
        await cluster.OnAsync(1, $"{NewDisk}; drcm resource start ip:front");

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

    private static async Task<SyncCluster> RunningAsync()
    {
        const string Mount = $"mkdir {Disk}; mount -t tmpfs disk {Disk}; mkdir {Www}; mount -t tmpfs www {Www}";
        var cluster = await SyncCluster.StartAsync($"www, ip:front, {Www}, mirror", $"{Mount}; echo 1 >{Www}/a", Mount);
        await cluster.Hosts.ReadyAsync(() => cluster.UntilPushedAsync(1));
        return cluster;
    }

    private static async Task<SyncCluster> StoppedAsync(Func<SyncCluster, Task>? before = null)
    {
        var cluster = await RunningAsync();
        await cluster.Hosts.ReadyAsync(async () =>
        {
            await (before?.Invoke(cluster) ?? Task.CompletedTask);
            await cluster.OnAsync(1, "drcm resource stop ip:front --wait");
        });
        return cluster;
    }
}
