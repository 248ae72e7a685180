using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Peers.Solo;

/// <summary>Two load balancers with one address, of which one has a bad disk or stays off (T7, T8).</summary>
[Timed]
public sealed class HalfAlivePairStories
{
    private const int DiskMebibytes = 40;

    private static readonly IPAddress Front = PairConfiguration.AddressOf(1);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    [Full]
    public async Task Disk_HangsOnTheOwner_TheOtherNodeServesUntilItWorksAgain()
    {
        Assert.SkipUnless(FailingDisk.IsPossible, "needs a loop device and ext4");
        await using var cluster = await CreateAsync("");
        var (sick, well) = (cluster.Daemons[0], cluster.Daemons[1]);
        await sick.Host.PowerOffAsync(Test);
        await using var disk = await FailingDisk.MountAsync(sick.Host.SpoolDirectory, DiskMebibytes, Test);
        await StartAsync(cluster);
        using var observer = cluster.Observe();

        await disk.FreezeAsync();
        try
        {
            var status = await cluster.UntilAsync(well, "node2 serves", s => IsOn(s, "node2"), Test);
            Assert.True(status.Nodes[0] is { Status: NodeStatus.Down, IsDiskHanging: true });
        }
        finally
        {
            await disk.ThawAsync();
        }

        await UntilTogetherAsync(cluster);
        Assert.Equal(0, observer.DoubleSamples);
    }

    [Fact]
    [Full]
    public async Task Flush_FailsOnTheOwner_ItsDaemonStaysUpAndTheOtherNodeServes()
    {
        Assert.SkipUnless(FailingDisk.IsPossible, "needs a loop device and ext4");
        await using var cluster = await CreateAsync("");
        var (sick, well) = (cluster.Daemons[0], cluster.Daemons[1]);
        await sick.Host.PowerOffAsync(Test);
        await using var disk = await FailingDisk.MountAsync(sick.Host.SpoolDirectory, DiskMebibytes, Test);
        await StartAsync(cluster);
        using var observer = cluster.Observe();

        await disk.FailFlushesAsync(Test);
        // Any entry makes the log flush. Whether it is committed does not matter.
        await Record.ExceptionAsync(() => well.Control.CommandAsync(new ResourceRestartRequest("front"), Test));

        await cluster.UntilAsync(well, "node2 serves", s => IsOn(s, "node2"), Test);
        Assert.True(sick.IsRunning);
        Assert.Contains(sick.LastLines(int.MaxValue), line =>
            line.Contains("a flush failed", StringComparison.Ordinal)
        );
        Assert.Equal(0, observer.DoubleSamples);
    }

    [Fact]
    public async Task Log_IsDamagedOnTheOwner_TheOtherNodeServesAndGivesItANewOne()
    {
        await using var cluster = await CreateAsync("");
        var (sick, well) = (cluster.Daemons[0], cluster.Daemons[1]);
        await StartAsync(cluster);

        // After both were off, only the proof of node1 lets node2 begin (T6).
        await Task.WhenAll(cluster.Daemons.Select(daemon => daemon.PowerOffAsync(Test)));
        await File.WriteAllTextAsync(Path.Combine(sick.Host.SpoolDirectory, "raft", "vote"), "damaged", Test);
        await cluster.UndoFaultsAsync(Test);

        await cluster.UntilAsync(well, "node2 has continued alone", s => s.Cluster.Pair?.Generation > 0, Test);
        await UntilTogetherAsync(cluster);
    }

    [Fact]
    public async Task BootAlone_OneHostStaysOff_TheOtherStartsAndCanDoWithoutTheRouter()
    {
        await using var cluster = await CreateAsync("boot_alone = 1");
        var survivor = cluster.Daemons[1];
        await StartAsync(cluster);

        await Task.WhenAll(cluster.Daemons.Select(daemon => daemon.PowerOffAsync(Test)));
        await survivor.Host.PowerOnAsync(Test);
        await survivor.StartAsync(Test);

        await cluster.UntilAsync(survivor, "node2 serves", s => IsOn(s, "node2"), Test);
        await survivor.Control.CommandAsync(new ConfirmDownRequest("node1", null), Test);
        Assert.Contains(await ClusterOfHosts.EventsAsync(survivor, Test), e => e.Event == "quorum.solo_confirmed");
    }

    private static bool IsOn(ClusterStatus status, string node) =>
        status is { Cluster.HasQuorum: true, Slots: [{ Phase: SlotPhase.Started } slot] } && slot.Owner == node;

    private static Task<ClusterOfHosts> CreateAsync(string option)
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        var timing = ClusterTiming.Story;
        var text = $"""
            [CM_SERVER]
            http_port = 0
            keep_alive_interval_ms = {timing.IntervalMs}
            dead_node_count = {timing.DeadCount}
            election_timeout_ms = {timing.ElectionMs}
            initdead = 3
            arbitration_ip = {PairConfiguration.Router}
            logfile = drcm.log
            {option}
            [CM_IPADDRS]
            front, {Front}, nodes=node1 node2
            [CM_NODE]
            nodename = node1
            hostname = node1
            keep_alive_ip = 10.88.0.11
            [CM_NODE]
            nodename = node2
            hostname = node2
            keep_alive_ip = 10.88.0.12
            """;
        return ClusterOfHosts.CreateAsync(timing, text, hosts: 2, Test);
    }

    private static async Task StartAsync(ClusterOfHosts cluster)
    {
        await cluster.UndoFaultsAsync(Test);
        await UntilTogetherAsync(cluster);
    }

    private static Task<ClusterStatus> UntilTogetherAsync(ClusterOfHosts cluster) =>
        cluster.UntilAllAsync(
            "node1 serves, and either may continue alone",
            s => IsOn(s, "node1") && s.Cluster.Pair is { MayGoAlone: true, IsAlone: false },
            Test
        );
}
