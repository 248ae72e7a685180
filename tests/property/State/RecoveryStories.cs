using Drcm.Simulation.Cluster;
using Drcm.StateMachine;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.State;

/// <summary>Most hosts are lost for good, and an operator continues the cluster with the remaining ones. The real cores
/// run under virtual time.</summary>
public sealed class RecoveryStories
{
    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");
    private static readonly NodeId N3 = new("n3");
    private static readonly NodeId N4 = new("n4");
    private static readonly NodeId N5 = new("n5");
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(20);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void TwoOfThreeLost_ReturnTogether_AreRefusedUntilTheirSpoolsAreErased(bool isKeyRotated)
    {
        var world = Settled(3);
        Lose(world, N1, N2);
        Recover(world, N3, N1, N2);
        Assert.Equal(CommandOutcome.Committed, world.Hosts[N3].LastAnswer!.Value.Outcome);
        Assert.True(world.RunUntil(() => RunsAll(world, N3), Soon), world.Story);
        Assert.Equal([N3], world.Truth.Voters);
        if (isKeyRotated)
            world.RotateKey();

        world.Hosts[N1].Return();
        world.Hosts[N2].Return();
        Assert.True(world.RunUntil(() => IsLeftBehind(world, N1) && IsLeftBehind(world, N2), Soon), world.Story);
        world.RunFor(Soon);
        Assert.Equal("", world.Violation);
        Assert.True(
            RunsAll(world, N3)
                && world.Hosts[N1].Machine.Present.Count == 0
                && world.Hosts[N2].Machine.Present.Count == 0,
            world.Story
        );
        // n1 and n2 remember the refusal, whichever nodes they reach.
        world.Network.Cut(N3, N1, Soon);
        world.Network.Cut(N3, N2, Soon);
        world.Hosts[N1].PowerOff(TimeSpan.FromSeconds(1));
        world.Hosts[N2].PowerOff(TimeSpan.FromSeconds(1));
        world.RunFor(Soon);
        Assert.Equal("", world.Violation);
        Assert.True(
            IsLeftBehind(world, N1) && IsLeftBehind(world, N2) && world.Hosts[N1].Machine.Present.Count == 0,
            world.Story
        );

        world.Hosts[N1].Erase();
        Assert.True(
            world.RunUntil(
                () => world.Truth.Nodes[N1].Status == NodeStatus.Up && world.Truth.Voters.Contains(N1),
                Soon
            ),
            world.Story
        );
        world.Hosts[N2].Erase();
        Assert.True(world.RunUntil(() => world.IsSettled() && world.Truth.Voters.Count == 3, Soon), world.Story);
        Assert.Empty(RecoveryState.StillLost(world.Truth));
    }

    /// <summary>The other remaining node joins by itself, and keeps its name, its spool and its resources.</summary>
    [Fact]
    public void ThreeOfFiveLost_OneBegins_TheOtherJoinsByItself()
    {
        var world = Settled(5);
        Lose(world, N1, N2, N3);
        Recover(world, N4, N1, N2, N3);
        // n5 will take its own resources home.
        var others = () => Served(world, N4).Where(s => s.Slot.Home != N5);
        Assert.True(world.RunUntil(() => others().Count() == 12, Soon), world.Story);
        var served = others().ToArray();
        Assert.True(
            world.RunUntil(() => world.Truth.Voters.SetEquals([N4, N5]) && Served(world, N5).Any(), Soon),
            world.Story
        );
        world.RunFor(Soon);
        // Nothing was stopped when n5 joined: its vote was there from the moment at which it counted.
        Assert.Equal(served, others());
        Assert.Equal([N1, N2, N3], RecoveryState.StillLost(world.Truth));
        Assert.False(IsLeftBehind(world, N5));
        Assert.Equal("", world.Violation);
    }

    [Fact]
    public void Recover_WhileItWouldDoHarm_IsRefusedWithARemedy()
    {
        var world = Settled(3);
        Refused(world, N3, "3 of 3 voters are reachable");
        Lose(world, N1);
        Refused(world, N3, "2 of 3 voters are reachable");
        world.Hosts[N2].PowerOff(TimeSpan.FromHours(1));
        world.RunFor(TimeSpan.FromMilliseconds(300));
        // n2 has been silent for less than D, so it still counts as reachable.
        Refused(world, N3, "2 of 3 voters are reachable");
        world.RunFor(Soon);
        // The order names one lost host, but there are two.
        world.Hosts[N3].Recover(new RecoveryOrder([N1], "operator ada", default));
        world.RunFor(TimeSpan.FromSeconds(1));
        Assert.Contains(
            "n1, n2 would be left behind",
            world.Hosts[N3].LastAnswer!.Value.Text,
            StringComparison.Ordinal
        );
        Recover(world, N3, N1, N2);
        Refused(world, N3, "the cluster was recovered already, without n1, n2");
    }

    /// <summary>A node that this one does not reach is not lost if another node reaches it.</summary>
    [Fact]
    public void Recover_LostHostIsHeardByAnotherNode_IsRefused()
    {
        var world = Settled(5);
        Lose(world, N1, N2);
        // n3 reaches only n5.
        world.Network.Cut(N3, N4, Soon * 3);
        world.Network.Cut(N4, N3, Soon * 3);
        world.RunFor(world.Definition.Timing.DeadAfter * 1.5);
        Refused(world, N4, "n5 does not count n3 as dead yet");
    }

    /// <summary>The only voter has made the second node a member of the log, which needs both from then on.</summary>
    [Fact]
    public void SecondNodeIsLostBeforeItVotes_TheFirstCanRecover()
    {
        var world = Settled(3);
        Lose(world, N1, N2);
        Recover(world, N3, N1, N2);
        world.Hosts[N1].Erase();
        Assert.True(world.RunUntil(() => world.Hosts[N3].Log.Members.Count == 2, Soon), world.Story);
        Lose(world, N1);
        Assert.Equal([N3], world.Truth.Voters);

        world.Hosts[N3].Recover(new RecoveryOrder([N1, N2], "operator ada", DateTimeOffset.UnixEpoch));

        Assert.True(world.RunUntil(() => world.Hosts[N3].Core!.IsLeading && RunsAll(world, N3), Soon), world.Story);
    }

    [Fact]
    public void Recover_APair_IsToldOfConfirmDown()
    {
        var world = new World(1, new ClusterStory(1, 2, 0, [], "plain-pair").Definition, WorldRules.All);
        Assert.True(
            world.RunUntil(() => world.IsSettled() && world.Truth.Pair is { ArmedAt.Value: > 0 }, Soon),
            world.Story
        );
        Assert.Equal(
            "once you have seen that n2 is off: drcm node confirm-down n2",
            world.Hosts[N1].Outlook!.Refusal?.Remedy
        );
    }

    /// <summary>Two hosts lost their disks and were reinstalled before the recovery. They are reachable, and run
    /// nothing of the old cluster.</summary>
    [Fact]
    public void TwoSpoolsLost_HostsInstalledAnew_TheThirdOneBringsThemBack()
    {
        var world = Settled(3);
        Lose(world, N1, N2);
        world.Hosts[N1].Erase();
        world.Hosts[N2].Erase();
        Assert.True(
            world.RunUntil(
                () =>
                    world.Hosts[N3].Outlook is { Refusal: null, Lost: [{ HasNewSpool: true }, { HasNewSpool: true }] },
                Soon
            ),
            world.Hosts[N3].Outlook?.Refusal?.WhyNot
        );
        Recover(world, N3, N1, N2);
        Assert.True(world.RunUntil(() => world.IsSettled() && world.Truth.Voters.Count == 3, Soon * 2), world.Story);
    }

    private static World Settled(int nodes)
    {
        var world = new World(1, WorldCluster.Of(nodes), WorldRules.All) { LosesMajority = true };
        Assert.True(world.RunUntil(() => world.IsSettled() && world.Truth.Voters.Count == nodes, Soon), world.Story);
        return world;
    }

    private static void Lose(World world, params NodeId[] nodes)
    {
        foreach (var node in nodes)
            world.Hosts[node].PowerOff(TimeSpan.FromDays(1));
        world.RunFor(Soon);
    }

    private static void Recover(World world, NodeId on, params ImmutableArray<NodeId> lost)
    {
        world.Hosts[on].Recover(new RecoveryOrder([.. lost], "operator ada: the rack burnt", DateTimeOffset.UnixEpoch));
        Assert.True(
            world.RunUntil(() => world.Truth.Recovery is { IsTold: true }, Soon),
            $"{world.Hosts[on].LastAnswer}\n{world.Story}"
        );
    }

    private static void Refused(World world, NodeId on, string why)
    {
        Assert.Contains(why, world.Hosts[on].Outlook!.Refusal?.WhyNot, StringComparison.Ordinal);
        Assert.NotEmpty(world.Hosts[on].Outlook!.Refusal!.Value.Remedy);
    }

    /// <summary>Exclusive resources that run on the node, with their tokens.</summary>
    private static IEnumerable<(SlotId Slot, LogIndex Token)> Served(World world, NodeId node) =>
        world
            .Truth.Slots.Values.Where(s => s.Owner == node && s.Phase == SlotPhase.Started && s.HeldIdentity.Length > 0)
            .Select(s => (s.Id, s.Token));

    private static bool IsLeftBehind(World world, NodeId node) =>
        world.Hosts[node] is { Core: { } core, Clock: var now } && !core.SnapshotAt(now).DiscardedIn.IsFirst;

    private static bool RunsAll(World world, NodeId node) =>
        world.Definition.Resources.All(r => world.Hosts[node].Runs(r.Id));
}
