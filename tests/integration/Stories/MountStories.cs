using Drcm.Integration.Tests.Node.Resources.Mounts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>A disk that several hosts can reach. Somebody has mounted it by hand on one of them.</summary>
[Calm]
public sealed class MountStories
{
    private const string Elsewhere = "/var/elsewhere";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Start_DiskMountedByHandOnAnotherHost_WaitsUntilItIsUnmountedThere()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        using var disk = LoopDisk.Make();
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Calm,
            Configuration(disk.Device),
            _ => { },
            Test,
            site: $"[ $1 != 2 ] || {{ mkdir {Elsewhere}; mount {disk.Device} {Elsewhere}; }}"
        );
        var status = await cluster.UntilAllAsync(
            "it is known who has the disk",
            s => Disk(s) is { Phase: SlotPhase.Unknown, Owner: "node2" } && s.Mounts.Length == 1,
            Test
        );
        Assert.Contains(
            $"node2 has filesystem:disk1 mounted on {Elsewhere}, not by drcm, so no other node mounts it; on node2: "
                + $"umount {Elsewhere}.",
            Health.Of(status).Sentences
        );

        var umount = await cluster.Daemons[1].Host.RunAsync(["umount", Elsewhere], Test);
        Assert.Equal(0, umount.ExitCode);

        await cluster.UntilAllAsync(
            "its home node has it",
            s => Disk(s) is { Phase: SlotPhase.Started, Owner: "node1" } && s.Mounts.IsEmpty,
            Test
        );
        var mounted = await cluster
            .Daemons[0]
            .Host.RunAsync(["findmnt", "--noheadings", "--output", "SOURCE", "/var/disk1"], Test);
        Assert.Equal(disk.Device, mounted.Output.Trim());

        // During a planned move, no node reports that somebody else has mounted the disk.
        var moved = await cluster
            .Daemons[0]
            .Control.CommandAsync(new ResourceMoveRequest("filesystem:disk1@node1", "node2"), Test);
        Assert.Equal(CommandOutcome.Committed, moved.Outcome);
        await cluster.UntilAllAsync(
            "the other node has it",
            s => Disk(s) is { Phase: SlotPhase.Started, Owner: "node2" },
            Test
        );
        var events = await ClusterOfHosts.EventsAsync(cluster.Daemons[0], Test);
        Assert.Single(events, e => e.Event == "slot.occupied");
    }

    [Fact]
    public async Task Apply_UnitWorksBelowAMountPoint_EveryNodeHasARowThatSaysSo()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Calm,
            ClusterConfiguration.Text(ClusterTiming.Calm),
            host =>
                HostFiles.WriteScript(
                    host,
                    "systemctl",
                    "#!/bin/sh\ncase $1 in list-unit-files) echo web1.service enabled ;; "
                        + "show) echo WorkingDirectory=/var/data1/web ;; esac\n"
                ),
            Test
        );
        await cluster.RepairAsync(Test);
        // Because of this directory, drcm assumes that systemd runs.
        var apply =
            $"mkdir -p /run/systemd/system; PATH=/etc/drcm/resources:$PATH DOTNET_ROOT={HostDaemon.DotnetRoot} "
            + $"{TestPrograms.Cli} config apply /etc/drcm/cm.cfg";

        var applied = await cluster.Daemons[0].Host.RunAsync(["bash", "-euc", apply], Test);

        Assert.Contains(
            "service:web1, with=filesystem:data1 (WorkingDirectory of the unit web1)",
            applied.Output,
            StringComparison.Ordinal
        );
        await cluster.UntilAllAsync(
            "every node has the file that was applied",
            s => s.Nodes.All(n => n.ConfigMatches == true) && s.Cluster.ConfigMatches == true,
            Test
        );
        Assert.All(cluster.Daemons, d =>
            Assert.Contains(
                "\nservice:web1, with=filesystem:data1\n",
                File.ReadAllText(Path.Combine(d.Host.ConfigurationDirectory, "cm.cfg")),
                StringComparison.Ordinal
            )
        );
    }

    private static SlotLine? Disk(ClusterStatus status) => status.Slots.FirstOrDefault(s => s.Nickname == "disk1");

    private static string Configuration(string device) =>
        ClusterConfiguration
            .Text(ClusterTiming.Calm)
            .Replace(
                "[CM_FILESYSTEMS]\n",
                $"[CM_FILESYSTEMS]\ndisk1, {device}, /var/disk1, /etc/drcm/resources/nfs.sh --type ext4\n",
                StringComparison.Ordinal
            )
            .Replace("node_filesystems = data1", "node_filesystems = data1, disk1", StringComparison.Ordinal)
            .Replace(
                "node_backup_filesystems = node1:data1",
                "node_backup_filesystems = node1:data1, node1:disk1",
                StringComparison.Ordinal
            );
}
