using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

/// <summary>Pushes whose address leads to another node than the one that has agreed.</summary>
[Calm]
public sealed class WrongHostStories
{
    private const string Www = "/var/www1";
    private const string Listed = "/var/listed";

    [Fact]
    public async Task Push_AddressOfAnotherReceiver_FailsForRowAndScript()
    {
        const string info = "/etc/drcm/my_cluster_conf/my_cluster_info.sh";
        const string site = $"mkdir {Www} {Listed}";
        await using var cluster = await SyncCluster.StartAsync(
            $"www, ip:front, {Www}, mirror, via=node3:10.88.0.22",
            $"""
            {site}; echo 1 | tee {Www}/index >{Listed}/index
            echo RsyncMirror {Listed} >/etc/drcm/my_cluster_conf/testfs_sync_list.sh
            sed -i '/^10.88.0.12 /s/^/10.88.0.22,/' /etc/ssh/ssh_known_hosts
            """,
            $"{site}; ip address add 10.88.0.22/24 dev eth0",
            three: site
        );

        var pushed = await cluster.OnAsync(1, "drcm sync run www 2>&1 || echo failed");

        Assert.Contains("the address leads to another host", pushed, StringComparison.Ordinal);
        Assert.EndsWith("failed", pushed, StringComparison.Ordinal);
        Assert.Equal("index", await cluster.OnAsync(2, $"ls {Www}"));

        // node2 has the lock of this list and token when node3 agrees to the next push.
        await cluster.OnAsync(1, SyncCluster.Script);
        var said = await cluster.OnAsync(
            1,
            $"""
            echo BACKUP_FILESYSTEMS_IP=10.88.0.13 BACKUP_FILESYSTEMS_RSYNC_IP=10.88.0.12 >>{info}
            mv {Listed}/index {Listed}/new; {SyncCluster.Script} 2>&1 || echo failed
            """
        );

        Assert.Contains("the address leads to another host", said, StringComparison.Ordinal);
        Assert.EndsWith("failed", said, StringComparison.Ordinal);
        Assert.Equal("index", await cluster.OnAsync(2, $"ls {Listed}"));
    }
}
