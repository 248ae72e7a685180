using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Drbd;

/// <summary>Real daemons, and a disk that a stand-in for DRBD keeps on two of their hosts.</summary>
[Calm]
public sealed class DrbdStories : IDisposable
{
    private readonly DrbdHosts _drbd = new("node1", "node2");

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _drbd.Dispose();

    [Timed]
    [Fact]
    public async Task PowerCut_OfTheOwner_TheOtherCopyTakesOverWithoutFencing()
    {
        await using var cluster = await StartAsync(ClusterTiming.Story);

        _drbd["node1/off"] = "";
        await cluster.Daemons[0].Host.PowerOffAsync(Test);
        await UntilAsync(cluster, "the other copy is mounted", s =>
            Disk(s) is { Phase: SlotPhase.Started, Owner: "node2" }
        );
        Assert.Equal("Primary", _drbd["node2/role"]);

        (_drbd["node1/role"], _drbd["node1/off"], _drbd["node2/peer-disk"]) = ("Secondary", null, null);
        await cluster.Daemons[0].Host.PowerOnAsync(Test);
        await cluster.Daemons[0].Host.RunAsync(["mount", "--bind", _drbd.Programs, "/usr/local/sbin"], Test);
        await cluster.Daemons[0].StartAsync(Test);
        await cluster.UntilAllAsync(
            "it is home again, after DRBD has copied everything",
            s => Disk(s) is { Phase: SlotPhase.Started, Owner: "node1" },
            Test
        );
        Assert.Equal(("Primary", "Secondary"), (_drbd["node1/role"], _drbd["node2/role"]));
    }

    [Timed]
    [Fact]
    public async Task PeerLost_ThenTheOwnerDies_NobodyMountsTheOlderCopyBeforeAnOperatorAcceptsTheLoss()
    {
        await using var cluster = await StartAsync(ClusterTiming.Story);

        _drbd["cut"] = "";
        var fenced = await cluster.Daemons[0].Host.RunAsync([$"{_drbd.Programs}/drbdadm", "lose-peer", "r0"], Test);
        Assert.Equal(new ToolResult(0, ""), fenced);
        Assert.Equal("Outdated", _drbd["node1/peer-disk"]);

        await cluster.Daemons[0].Host.PowerOffAsync(Test);
        await UntilAsync(cluster, "the node is known to be down", s =>
            s.Nodes.Any(n => n is { Name: "node1", Status: NodeStatus.Down })
        );
        Assert.Equal(SlotPhase.Unknown, Disk(await cluster.StatusAsync(cluster.Daemons[1], Test))!.Phase);

        var request = new DiskAcceptLossRequest("r0", "node2");
        Assert.Equal(CommandOutcome.Committed, (await cluster.Daemons[1].Control.CommandAsync(request, Test)).Outcome);
        await UntilAsync(cluster, "the older copy is mounted", s =>
            Disk(s) is { Phase: SlotPhase.Started, Owner: "node2" }
        );
    }

    [Timed]
    [Fact]
    public async Task AcceptLoss_DrbdHasMarkedTheCopy_LiftsTheMarkAndTheCopyTakesOver()
    {
        await using var cluster = await StartAsync(ClusterTiming.Story);

        // The secondary stops in order, and DRBD calls no handler.
        (_drbd["node1/peer-disk"], _drbd["cut"], _drbd["node2/disk"]) = ("Outdated", "", "Outdated");
        await UntilToldAsync(cluster, "disk.outdated");
        await cluster.Daemons[0].Host.PowerOffAsync(Test);
        await UntilAsync(cluster, "status names the command", s =>
            Says(s, "drcm drbd accept-loss r0 node2") && s.Unfit.Any(u => u.Node == "node2")
        );

        var request = new DiskAcceptLossRequest("r0", "node2");
        Assert.Equal(CommandOutcome.Committed, (await cluster.Daemons[2].Control.CommandAsync(request, Test)).Outcome);
        await UntilAsync(cluster, "the older copy is mounted", s => IsOn(s, "node2"));
        Assert.Equal(("Primary", "UpToDate"), (_drbd["node2/role"], _drbd["node2/disk"]));
    }

    [Timed]
    [Fact]
    public async Task Cable_OfTheOwner_ItsWritesStayFrozenAndTheOtherCopyTakesOver()
    {
        await using var cluster = await StartAsync(ClusterTiming.Story);
        var owner = cluster.Daemons[0].Host;

        await owner.CutLinkAsync(LinkDirection.Both, Test);
        // Frozen writes keep the disk open.
        (_drbd["node1/busy"], _drbd["cut"]) = ("", "");
        _ = await owner.StartAsync([$"{_drbd.Programs}/drbdadm", "lose-peer", "r0"], Test);
        await UntilAsync(cluster, "the other copy is mounted", s => IsOn(s, "node2"));

        await owner.RestoreLinkAsync(Test);
        await UntilAsync(cluster, "status names the remedy", s => Says(s, "node1 has frozen writes to r0"));
        Assert.Null(_drbd["node1/peer-disk"]);
        Assert.Null(_drbd["node1/resumed"]);
    }

    [Fact]
    public async Task Move_OfAFullDiskWhileTheOtherCopyIsSynchronised_IsPossibleOnlyAfterwards()
    {
        await using var cluster = await StartAsync(ClusterTiming.Calm);
        var filled = await cluster.Daemons[0].Host.RunAsync(["sh", "-c", "cat /dev/zero >/var/disk1/filling"], Test);
        Assert.Contains("No space left", filled.Output, StringComparison.Ordinal);

        (_drbd["out-of-sync"], _drbd["node2/disk"]) = ("131050", "Inconsistent");
        await cluster.UntilAllAsync(
            "status has the progress",
            s => Says(s, "DRBD copies r0 to node2: 50 %") && !s.Unfit.IsEmpty,
            Test
        );
        await UntilToldAsync(cluster, "disk.outdated");
        Assert.Contains("r0 is Inconsistent", await MoveAsync(cluster, "node2"), StringComparison.Ordinal);

        (_drbd["out-of-sync"], _drbd["node2/disk"]) = (null, "UpToDate");
        // The log ends the report of node2 and the mark of its copy with an entry for each.
        await cluster.UntilAllAsync("node2 may take over", s => s.Disks[0].Copies.All(c => c.WhyNot is null), Test);
        Assert.Equal("", await MoveAsync(cluster, "node2"));
        await cluster.UntilAllAsync("the disk has moved", s => IsOn(s, "node2"), Test);
        Assert.Equal(("Secondary", "Primary"), (_drbd["node1/role"], _drbd["node2/role"]));
    }

    [Fact]
    public async Task Apart_BothCopiesWereWritten_StatusNamesBothAndNothingMoves()
    {
        await using var cluster = await StartAsync(ClusterTiming.Calm);
        var token = Disk(await cluster.StatusAsync(cluster.Daemons[0], Test))!.Token;

        (_drbd["node1/out-of-sync"], _drbd["node2/out-of-sync"], _drbd["split"]) = ("36", "40", "");
        var status = await cluster.UntilAllAsync(
            "status names both",
            s => Says(s, "split brain") && s.Unfit.Length == 2,
            Test
        );

        Assert.Equal(HealthLevel.Critical, Health.Of(status).Level);
        Assert.True(Says(status, "node1 has changed up to 36 KiB alone, node2 up to 40 KiB"));
        Assert.Contains("r0 is StandAlone", await MoveAsync(cluster, "node2"), StringComparison.Ordinal);
        var why = await cluster.Daemons[0].Control.WhyAsync("disk1", null, Test).SingleAsync(Test);
        Assert.Contains(why.Findings, finding => finding.Code == "split-brain");
        Assert.Equal((token, "Primary"), (Disk(status)!.Token, _drbd["node1/role"]));
    }

    /// <summary>Returns when the disk is mounted on node1, and the log knows that DRBD asks drcm.</summary>
    private async Task<ClusterOfHosts> StartAsync(ClusterTiming timing)
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        _drbd["config.xml"] = await File.ReadAllTextAsync(Path.Combine(DrbdHosts.TestData, "config.xml"), Test);
        _drbd["handler"] = $"DOTNET_ROOT={HostDaemon.DotnetRoot} exec {TestPrograms.Cli} drbd fence-peer";
        var configuration = ClusterConfiguration
            .Text(timing)
            .Replace(
                "[CM_FILESYSTEMS]\n",
                "[CM_FILESYSTEMS]\ndisk1, drbd:r0, /var/disk1, /etc/drcm/resources/nfs.sh --type tmpfs "
                    + "--options size=64k\n",
                StringComparison.Ordinal
            )
            .Replace("node_filesystems = data1", "node_filesystems = data1, disk1", StringComparison.Ordinal);
        // Only node2 has the other copy.
        const string backups = "node_backup_filesystems = node1:data1";
        configuration = configuration.Insert(
            configuration.IndexOf(backups, StringComparison.Ordinal) + backups.Length,
            ", node1:disk1"
        );
        var cluster = await ClusterOfHosts.StartAsync(
            timing,
            configuration,
            _ => { },
            Test,
            site: $"mount --bind {_drbd.Programs} /usr/local/sbin"
        );
        return await cluster.ReadyAsync(async () =>
        {
            await cluster.UntilAllAsync("the disk is mounted at home", s => IsOn(s, "node1"), Test);
            await UntilToldAsync(cluster, "disk.guarded");
        });
    }

    /// <returns>Why it is refused; empty: it is not.</returns>
    private static async Task<string> MoveAsync(ClusterOfHosts cluster, string node)
    {
        var request = new ResourceMoveRequest("filesystem:disk1@node1", node);
        var answer = await cluster.Daemons[1].Control.CommandAsync(request, Test);
        return answer.Outcome == CommandOutcome.Committed ? "" : string.Join("; ", answer.Lines);
    }

    private static bool IsOn(ClusterStatus status, string node) =>
        Disk(status) is { Phase: SlotPhase.Started } disk && disk.Owner == node;

    private static bool Says(ClusterStatus status, string words) =>
        Health.Of(status).Sentences.Any(s => s.Contains(words, StringComparison.Ordinal));

    private static SlotLine? Disk(ClusterStatus status) => status.Slots.FirstOrDefault(s => s.Nickname == "disk1");

    private static Task UntilToldAsync(ClusterOfHosts cluster, string name) =>
        cluster.UntilEventAsync(cluster.Daemons[1], name, e => e.Event == name, Test);

    /// <summary>On the word of the second daemon.</summary>
    private static Task<ClusterStatus> UntilAsync(
        ClusterOfHosts cluster,
        string what,
        Func<ClusterStatus, bool> isSo
    ) => cluster.UntilAsync(cluster.Daemons[1], what, isSo, Test);
}
