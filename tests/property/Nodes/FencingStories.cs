using Drcm.Simulation.Cluster;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions.Requests;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Explanations;
using Drcm.StateMachine.Views.Status;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

/// <summary>A node is down and may still run something exclusive. The real cores of three nodes run under virtual
/// time.</summary>
public sealed class FencingStories
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(20);
    private static readonly NodeId Owner = new("n3");
    private static readonly SlotId App = new(new ResourceId(ResourceKind.Application, "app3"), Owner);

    [Fact]
    public void CutOff_WithAFenceAgent_FencedOnceThenTakenOver()
    {
        var world = Settled("fence_test, ip=192.0.2.9, password=secret");
        world.Hosts[Owner].PowerOff(TimeSpan.FromHours(1));
        Assert.True(world.RunUntil(() => AwaitsPrimary(world), Soon), ClusterStories.Failure(world));
        Assert.Equal([Owner], world.Fenced);
        Assert.DoesNotContain("secret", world.Story, StringComparison.Ordinal);
        world.RunFor(Soon);
        Assert.Single(world.Fenced);
    }

    /// <summary>Each entry costs the takeover a write to the disks of a majority. So the agent does not wait for the
    /// entry of the node's death, and one entry has both the success and the new owner.</summary>
    [Fact]
    public void PowerCut_TheTakeoverWaitsForOneEntryAfterTheAgent()
    {
        var world = Settled("fence_test");
        world.Hosts[Owner].PowerOff(TimeSpan.FromHours(1));
        Assert.True(
            world.RunUntil(
                () => world.Hosts.Values.Any(h => h.Core?.SnapshotAt(h.Clock).Fencing.ContainsKey(Owner) == true),
                Soon
            ),
            ClusterStories.Failure(world)
        );
        Assert.Equal(NodeStatus.Up, world.Truth.Nodes[Owner].Status);
        Assert.True(world.RunUntil(() => AwaitsPrimary(world), Soon), ClusterStories.Failure(world));
        var entry = Enumerable
            .Range(0, world.Log.Count)
            .Select(i => world.Log[i].Batch.Events)
            .Single(e => e.Any(x => x.Event is NodeFenced));
        Assert.Contains(entry, e => e.Event is SlotAssigned assigned && assigned.Slot == App);
    }

    /// <summary>Somebody works on the host, which loses its power. It is fenced only when nobody works on it any
    /// more.</summary>
    [Fact]
    public void PowerCutInMaintenanceOfTheNode_IsFencedAfterwards()
    {
        var world = Settled("fence_test");
        Maintain(isOn: true);
        Assert.True(world.RunUntil(() => Maintenance.Covers(world.Truth, Owner), Soon), ClusterStories.Failure(world));
        world.Hosts[Owner].PowerOff(TimeSpan.FromHours(1));
        world.RunFor(Soon);
        Assert.Equal(NodeStatus.Down, world.Truth.Nodes[Owner].Status);
        Assert.Empty(world.Fenced);
        Maintain(isOn: false);
        Assert.True(world.RunUntil(() => AwaitsPrimary(world), Soon), ClusterStories.Failure(world));
        Assert.Equal([Owner], world.Fenced);

        void Maintain(bool isOn) =>
            world.Hosts[world.Log.Leader!.Value].Submit(new SwitchPartMaintenance([Owner.Value], isOn));
    }

    /// <summary>Two nodes without an arbitrator lose each other.</summary>
    [Theory]
    [InlineData("", true)]
    [InlineData("+500 maintain n1 - 1\n+500 maintain n2 - 1\n", false)]
    public void PairIsCut_NodesInMaintenanceAreNotFenced(string before, bool isFenced)
    {
        var story = ClusterStory.Parse(
            $"cluster seed=1 nodes=2 snapshots=0 fenced-pair\n{before}+2000 isolate n1 n1,n2 30000\n+24000 wait n1 - 1"
        );
        Assert.Equal(isFenced, new ClusterRun(story, WorldRules.All).Run(mustSettle: false).World.Fenced.Count > 0);
    }

    [Fact]
    public void CutOff_WithoutAnAgent_NobodyStartsIt()
    {
        var world = Settled(null);
        world.Hosts[Owner].PowerOff(TimeSpan.FromHours(1));
        world.RunFor(TimeSpan.FromMinutes(2));
        Assert.Equal("", world.Violation);
        Assert.Equal(SlotPhase.Unknown, world.Truth.Slots[App].Phase);
        Assert.Empty(world.Fenced);
    }

    [Fact]
    public void AgentFails_TriedAgainWithAGrowingPauseAndNotMoreOftenThanTheCap()
    {
        var world = Settled("fence_test");
        world.FenceAgent = _ => new FenceOutcome(FenceEnd.Failed, "the outlet stays on");
        world.Hosts[Owner].PowerOff(TimeSpan.FromHours(2));
        world.RunFor(TimeSpan.FromMinutes(20));
        Assert.Equal("", world.Violation);
        Assert.InRange(world.Fenced.Count, 3, 6);
        Assert.Equal(SlotPhase.Unknown, world.Truth.Slots[App].Phase);
        world.FenceAgent = _ => FenceOutcome.Ended;
        Assert.True(
            world.RunUntil(() => AwaitsPrimary(world), TimeSpan.FromMinutes(60)),
            ClusterStories.Failure(world)
        );
    }

    /// <summary>A node that goes down again and again uses up only its own attempts.</summary>
    [Fact]
    public void OneNodeWasFencedOften_AnotherOneIsStillFenced()
    {
        var world = Settled("fence_test", isForAll: true);
        for (var i = 1; i <= FenceNodes.PerHourMax; i++)
        {
            world.Hosts[Owner].PowerOff(TimeSpan.FromSeconds(15));
            Assert.True(world.RunUntil(() => world.Fenced.Count == i, Soon), ClusterStories.Failure(world));
            if (world.Truth.Nodes[Owner].DelaysFailback)
            {
                Assert.True(
                    world.RunUntil(() => world.Truth.Nodes[Owner].Status == NodeStatus.Up, TimeSpan.FromMinutes(1))
                );
                world.Log.Ask(new Activate(Owner));
            }
            Assert.True(
                world.RunUntil(
                    () => world.Truth.Slots[App] is { Phase: SlotPhase.Started, Owner.Value: "n3" },
                    TimeSpan.FromMinutes(1)
                ),
                ClusterStories.Failure(world)
            );
        }
        var other = world.Hosts.Keys.First(h => h != Owner && h != world.Log.Leader);
        world.Hosts[other].PowerOff(TimeSpan.FromHours(1));
        Assert.True(world.RunUntil(() => world.Fenced.LastOrDefault() == other, Soon), ClusterStories.Failure(world));
    }

    /// <summary>If the management card cannot be reached for a long time, the node is fenced soon after the card
    /// returns. Attempts that did not reach the card do not count for the limit of an hour.</summary>
    [Fact]
    public void DeviceUnreachable_TriedOnBeyondTheLimitOfAnHour()
    {
        var world = Settled("fence_test");
        world.FenceAgent = _ => new FenceOutcome(FenceEnd.NotReached, "no route to the management card");
        world.Hosts[Owner].PowerOff(TimeSpan.FromHours(2));
        world.RunFor(TimeSpan.FromMinutes(30));
        Assert.InRange(world.Fenced.Count, FenceNodes.PerHourMax + 2, 12);
        world.FenceAgent = null;
        Assert.True(world.RunUntil(() => AwaitsPrimary(world), TimeSpan.FromMinutes(6)), ClusterStories.Failure(world));
    }

    /// <summary>Status and <c>drcm why</c> show which node is concerned, the number of attempts, and the agent's own
    /// message.</summary>
    [Fact]
    public void AgentFails_StatusAndWhySayWhatTheAgentSaid()
    {
        var world = Settled("fence_test");
        world.FenceAgent = _ => new FenceOutcome(FenceEnd.Failed, "the outlet stays on");
        world.Hosts[Owner].PowerOff(TimeSpan.FromHours(2));
        Assert.True(world.RunUntil(() => world.Fenced.Count == 2, Soon), ClusterStories.Failure(world));
        world.RunFor(TimeSpan.FromSeconds(1));
        var leader = world.Hosts[world.Log.Leader!.Value];
        var tries = leader.Core!.SnapshotAt(leader.Clock).Fencing[Owner];
        Assert.Equal((2, "the outlet stays on"), (tries.Failed, tries.Why));
        Assert.True(tries.SinceFirst > tries.SinceLast);

        var answer = Assert.Single(
            Why.Of(
                world.Truth,
                new WhyFacts(leader.Core.Seen(leader.Clock), HasQuorum: true, IsLeading: true),
                [],
                App.ToString(),
                out _
            )
        );
        Assert.Contains(answer.Waits, w =>
            w.Contains("2 attempts failed, the last one: \"the outlet stays on\"", StringComparison.Ordinal)
        );
    }

    /// <summary>An operator may ask any node, and the leader may have changed, so the failed attempts are read from the
    /// log.</summary>
    [Fact]
    public void AgentFails_NodesThatDoNotLeadKnowItFromTheLog()
    {
        var world = Settled("fence_test");
        world.FenceAgent = _ => new FenceOutcome(FenceEnd.Failed, "the outlet stays on");
        world.Hosts[Owner].PowerOff(TimeSpan.FromHours(2));
        Assert.True(
            world.RunUntil(() => world.Fenced.Count == 5, TimeSpan.FromMinutes(5)),
            ClusterStories.Failure(world)
        );
        world.RunFor(TimeSpan.FromSeconds(1));
        var events = Enumerable
            .Range(0, world.Log.Count)
            .SelectMany(i => world.Log[i].Batch.Events.Select(e => (world.Log[i].Batch.At, e.Event)))
            .ToArray();
        var (first, last) = (
            events.First(e => e.Event is NodeFencingFailed).At,
            events.Last(e => e.Event is NodeFencingFailed).At
        );

        var reported = FenceLine.Reported(world.Truth, events, last + TimeSpan.FromSeconds(9));

        Assert.Equal(
            new FenceTries(false, 4, TimeSpan.FromSeconds(9))
            {
                SinceFirst = last + TimeSpan.FromSeconds(9) - first,
                Why = "the outlet stays on",
            },
            reported[Owner]
        );
        world.FenceAgent = null;
        Assert.True(world.RunUntil(() => AwaitsPrimary(world), TimeSpan.FromMinutes(6)), ClusterStories.Failure(world));
        Assert.Empty(FenceLine.Reported(world.Truth, events, last));
    }

    [Fact]
    public void AgentThatLies_TheNodeIsStillHeard_NotBelieved()
    {
        var world = Settled("fence_test");
        world.FenceAgent = _ => FenceOutcome.Ended;
        // The owner receives nothing, but all others receive its messages: its lease ends, and it is declared down.
        foreach (var other in world.Hosts.Keys.Where(h => h != Owner))
            world.Network.Cut(other, Owner, TimeSpan.FromMinutes(1));
        Assert.True(world.RunUntil(() => world.Fenced.Count > 0, Soon), ClusterStories.Failure(world));
        world.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal("", world.Violation);
        Assert.Equal(SlotPhase.Unknown, world.Truth.Slots[App].Phase);
        Assert.Contains("arrived", world.Story, StringComparison.Ordinal);
    }

    [Fact]
    public void Delay_GivesAHeadStart()
    {
        var world = Settled("fence_test, delay=10");
        world.Hosts[Owner].PowerOff(TimeSpan.FromHours(1));
        Assert.True(
            world.RunUntil(() => world.Truth.Slots[App].Phase == SlotPhase.Unknown, Soon),
            ClusterStories.Failure(world)
        );
        var since = world.Now;
        Assert.True(world.RunUntil(() => world.Fenced.Count > 0, Soon), ClusterStories.Failure(world));
        Assert.True(world.Now - since >= TimeSpan.FromSeconds(9.9), ClusterStories.Failure(world));
    }

    [Fact]
    public void ReturnsWithinTheDelay_NotFenced()
    {
        var world = Settled("fence_test, delay=10");
        world.Hosts[Owner].PowerOff(TimeSpan.FromSeconds(5));
        Assert.True(
            world.RunUntil(() => world.Truth.Slots[App].Phase == SlotPhase.Unknown, Soon),
            ClusterStories.Failure(world)
        );
        Assert.True(world.RunUntil(world.IsSettled, Soon), ClusterStories.Failure(world));
        Assert.Empty(world.Fenced);
    }

    /// <summary>A confirmation for a node that still sends messages is probably about the wrong host, so it is
    /// refused.</summary>
    [Fact]
    public void OperatorConfirms_RefusedWhileTheNodeIsHeard_ThenTakenOver()
    {
        var world = Settled(null);
        var confirm = new ConfirmFenced(Owner, "operator root");
        // The owner receives nothing, but all others receive its messages: its lease ends, and it is declared down.
        foreach (var other in world.Hosts.Keys.Where(h => h != Owner))
            world.Network.Cut(other, Owner, TimeSpan.FromMinutes(1));
        Assert.True(
            world.RunUntil(() => world.Truth.Nodes[Owner].Status == NodeStatus.Down, Soon),
            ClusterStories.Failure(world)
        );
        Assert.Contains("n3 is reachable from ", Ask(world, confirm), StringComparison.Ordinal);
        Assert.Equal(SlotPhase.Unknown, world.Truth.Slots[App].Phase);
        world.Hosts[Owner].PowerOff(TimeSpan.FromHours(1));
        world.RunFor(Soon);
        Assert.Contains("n3 cannot act any more (operator root)", Ask(world, confirm), StringComparison.Ordinal);
        Assert.True(world.RunUntil(() => AwaitsPrimary(world), Soon), ClusterStories.Failure(world));
    }

    /// <summary>The host keeps running. Another node may mount the disk that the host was cut off from, but must not
    /// start its other resources.</summary>
    [Fact]
    public void AgentOnlyCutsOffStorage_TheFileSystemMovesAndTheApplicationWaits()
    {
        var world = Settled("fence_scsi, devices=/dev/sdb", withDisk: true);
        var disk = new SlotId(new ResourceId(ResourceKind.Filesystem, "disk3"), Owner);
        world.FenceAgent = step =>
            step.OnStorage.IsEmpty
                ? new FenceOutcome(FenceEnd.NotReached, "its host runs on")
                : FenceOutcome.StorageCut;
        foreach (var other in world.Hosts.Keys.Where(h => h != Owner))
            world.Network.Cut(Owner, other, TimeSpan.FromHours(1));

        Assert.True(
            world.RunUntil(() => world.Truth.Slots[disk] is { Phase: SlotPhase.Started, Owner.Value: not "n3" }, Soon),
            ClusterStories.Failure(world)
        );
        world.RunFor(TimeSpan.FromMinutes(2));

        Assert.Equal((SlotPhase.Unknown, (NodeId?)Owner), (world.Truth.Slots[App].Phase, world.Truth.Slots[App].Owner));
        Assert.Equal("", world.Violation);
    }

    [Fact]
    public void AgentCutsOffOnlyOtherDisks_TheFileSystemWaits()
    {
        var world = Settled("fence_scsi, devices=/dev/sdb", withDisk: true);
        var disk = new SlotId(new ResourceId(ResourceKind.Filesystem, "disk3"), Owner);
        world.FenceAgent = _ => FenceOutcome.StorageCut with { Uncut = [disk.Resource] };
        foreach (var other in world.Hosts.Keys.Where(h => h != Owner))
            world.Network.Cut(Owner, other, TimeSpan.FromHours(1));

        world.RunFor(Soon);

        Assert.Equal(SlotPhase.Unknown, world.Truth.Slots[disk].Phase);
    }

    private static string Ask(World world, Command command)
    {
        var leader = world.Hosts[world.Log.Leader!.Value];
        leader.Submit(command);
        Assert.True(world.RunUntil(() => leader.LastAnswer is not null, Soon), ClusterStories.Failure(world));
        var (_, _, text) = leader.LastAnswer!.Value;
        leader.LastAnswer = null;
        return text;
    }

    private static bool AwaitsPrimary(World world) =>
        world.Truth.Slots[App] is { Phase: SlotPhase.Started, Owner.Value: not "n3" };

    /// <param name="isForAll">The line applies to all nodes, not only to <see cref="Owner"/>.</param>
    private static World Settled(string? fence, bool withDisk = false, bool isForAll = false)
    {
        var text = CanonicalText.Render(WorldCluster.Of(3) with { SelfFence = SelfFence.Off });
        if (withDisk)
        {
            text =
                text.Replace(
                        "nodename = n1\n",
                        "nodename = n1\nnode_backup_filesystems = n3:disk3\n",
                        StringComparison.Ordinal
                    )
                    .Replace("nodename = n3\n", "nodename = n3\nnode_filesystems = disk3\n", StringComparison.Ordinal)
                + "\n[CM_FILESYSTEMS]\ndisk3, /dev/sdb1, /disk, /x/mount.sh\n[CM_OPTIONS]\n"
                + "filesystem:disk3, exclusive=yes\n";
        }
        if (fence is not null)
            text = text.Replace("nodename = n3\n", $"nodename = n3\nfence = {fence}\n", StringComparison.Ordinal);
        if (isForAll)
            text = text.Replace("nodename = n1\n", $"nodename = n1\nfence = {fence}\n", StringComparison.Ordinal)
                .Replace("nodename = n2\n", $"nodename = n2\nfence = {fence}\n", StringComparison.Ordinal);
        var world = new World(seed: 11, WorldCluster.Read(text), WorldRules.All);
        Assert.True(world.RunUntil(world.IsSettled, Soon), ClusterStories.Failure(world));
        return world;
    }
}
