using Drcm.Integration.Tests.Node.Resources.Mounts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Integration.Tests.Stories.Postgres;
using Drcm.StateMachine.State;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Drbd;

/// <summary><c>drcm drbd init</c> with real daemons, empty disks, and a stand-in for DRBD.</summary>
[Calm]
public sealed class DrbdInitStories : IDisposable
{
    private const string Configuration = """
        [CM_FILESYSTEMS]
        data, drbd:r0, /var/data, /etc/drcm/resources/nfs.sh --type tmpfs
        [CM_NODE]
        nodename = node1
        hostname = node1
        keep_alive_ip = 10.88.0.11
        node_filesystems = data
        [CM_NODE]
        nodename = node2
        hostname = node2
        keep_alive_ip = 10.88.0.12
        node_backup_filesystems = node1:data
        [CM_NODE]
        nodename = node3
        hostname = node3
        keep_alive_ip = 10.88.0.13
        """;

    private readonly DrbdHosts _drbd = new("node1", "node2");

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _drbd.Dispose();

    [Fact]
    public async Task Init_MkfsIsSlowAndThenFails_SecondHostWaitsAndKeepsItsCopy()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        using LoopDisk one = LoopDisk.Make(),
            other = LoopDisk.Make();
        LoopDisk.Run("wipefs", "--all", one.Device, other.Device);
        (_drbd["node1/disk"], _drbd["node2/disk"]) = (null, null);
        _drbd["mkfs.ext4"] = "#!/bin/sh\nread -r code </run/mkfs; exit \"$code\"";
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Calm,
            $"[CM_SERVER]\nhttp_port = 0\n{ClusterTiming.Calm.Lines}\n{Configuration}",
            _ => { },
            Test,
            site: $"mount --bind {_drbd.Programs} /usr/local/sbin; mkdir -p /etc/drbd.d; mkfifo /run/mkfs"
        );
        await cluster.UntilAllAsync(
            "no host has the resource",
            s => s.Unfit.Count(u => u.What == "drbd:r0") == 2,
            Test
        );

        var init = ShopCluster.RunAsync(
            cluster.Daemons[0],
            $"! drcm drbd init r0 --disk {one.Device},{other.Device} --nodes node1,node2 --yes"
        );
        await cluster.UntilAsync("node1 is primary", () => _drbd["node1/role"] == "Primary", Test);
        _drbd["node2/disk"] = "UpToDate";

        var status = await cluster.UntilAllAsync(
            "node2 has the whole disk, and still waits",
            s => s.Disks[0].Copies[1] is { State: "UpToDate", WhyNot: "drcm drbd init still works on r0 on node2" },
            Test
        );
        Assert.Equal(SlotPhase.Free, Assert.Single(status.Slots).Phase);
        await ShopCluster.RunAsync(cluster.Daemons[0], "echo 1 >/run/mkfs");
        Assert.Contains("r0 is there, so do the rest by hand", await init, StringComparison.Ordinal);
        Assert.Equal("r0.res", await ShopCluster.RunAsync(cluster.Daemons[1], "ls /etc/drbd.d"));

        // The disk that is typed need not be that of the resource, so the advice erases none.
        _drbd["config.xml"] = await File.ReadAllTextAsync(Path.Combine(DrbdHosts.TestData, "config.xml"), Test);
        var refused = await ShopCluster.RunAsync(
            cluster.Daemons[0],
            "! drcm drbd init r0 --disk /dev/another --nodes node1,node2 --yes"
        );
        Assert.Contains("wipe-md", refused, StringComparison.Ordinal);
        Assert.DoesNotContain("wipefs", refused, StringComparison.Ordinal);
    }
}
