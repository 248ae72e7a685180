using Drcm.Integration.Tests.Node.Resources.Mounts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>A group on real hosts: a disk, an address, a service and an application.</summary>
[Calm]
public sealed class GroupStories
{
    private static readonly string[] InOrder = ["filesystem:disk1", "ip:front1", "service:web1", "application:worker1"];

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Move_OneMemberIsNamed_AllStopAndStartInOrder()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        using var disk = LoopDisk.Make();
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Calm,
            Configuration(disk.Device),
            _ => { },
            Test
        );
        await cluster.UntilAllAsync("the group is at home", s => IsOn(s, "node1"), Test);

        var moved = await cluster
            .Daemons[0]
            .Control.CommandAsync(new ResourceMoveRequest("service:web1@node1", "node2"), Test);

        Assert.Equal(["an operator wants group:site on node2"], moved.Lines);
        await cluster.UntilAllAsync("the group has moved", s => IsOn(s, "node2"), Test);
        await cluster.UntilAllAsync(
            "the logs have it",
            _ =>
                Told(cluster.Daemons[0], "stopped ").Concat(Told(cluster.Daemons[1], "started ")).Count()
                >= 2 * InOrder.Length,
            Test
        );
        Assert.Equal(InOrder.Reverse(), Told(cluster.Daemons[0], "stopped "));
        Assert.Equal(InOrder, Told(cluster.Daemons[1], "started "));
    }

    private static bool IsOn(ClusterStatus status, string node) =>
        status.Slots.Count(s => s is { Group: "group:site", Phase: SlotPhase.Started } && s.Owner == node)
        == InOrder.Length;

    /// <summary>The members of the group for which the daemon's log has this action, in the order of the log.</summary>
    private static IEnumerable<string> Told(HostDaemon daemon, string what) =>
        File.ReadLines(Path.Combine(daemon.Host.LogDirectory, "drcm.log"))
            .Select(line => line.Split(what, 2))
            .Where(parts => parts.Length == 2)
            .Select(parts => parts[1].Split(' ', 2)[0].TrimEnd(':'))
            .Where(InOrder.Contains);

    private static string Configuration(string device) =>
        ClusterConfiguration
            .Text(ClusterTiming.Calm)
            .Replace(
                "[CM_FILESYSTEMS]\n",
                $"[CM_GROUPS]\nsite, {string.Join(", ", InOrder)}\n[CM_FILESYSTEMS]\ndisk1, {device}, /var/disk1, "
                    + "/etc/drcm/resources/nfs.sh --type ext4\n",
                StringComparison.Ordinal
            )
            .Replace("node_floating_ip_addrs = front1", "node_groups = site", StringComparison.Ordinal)
            .Replace("node_services = web1\n", "", StringComparison.Ordinal)
            .Replace("node_applications = worker1\n", "", StringComparison.Ordinal)
            .Replace("node1:web1", "", StringComparison.Ordinal)
            .Replace(
                "node_backup_applications = node1:worker1",
                "node_backup_groups = node1:site",
                StringComparison.Ordinal
            )
            .Replace("node1:front1, ", "", StringComparison.Ordinal)
            .Replace(", node1:front1", "", StringComparison.Ordinal);
}
