using Drcm.Simulation.Cluster;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Postgres;

public sealed class HandoverTests
{
    [Theory]
    [InlineData("move n2", true)]
    [InlineData("move n2", false)]
    [InlineData("standby n1", true)]
    public void Switchover_UntilTheNextPrimaryServes_TheFormerOneHasTheAddress(string step, bool hasRule)
    {
        var story = ClusterStory.Parse($"cluster seed=1 nodes=3 snapshots=0 plain-database-witness\n+1000 {step} - 1");

        var run = new ClusterRun(story, WorldRules.All with { MovesAddressLast = hasRule }).Run(mustSettle: false);

        Assert.Equal("", run.Violation);
        Assert.All(run.World.Truth.Slots.Values, slot => Assert.True(slot.IsPlacedOn(new NodeId("n2"))));
        Assert.All(run.World.Truth.Slots.Values, slot => Assert.Empty(slot.Failures));
        // The story begins after six simulated seconds.
        Assert.Equal(hasRule, run.World.Database!.UnansweredAt < TimeSpan.FromSeconds(6));
    }

    [Theory]
    [InlineData(999, true, false, true, true)]
    [InlineData(1000, true, false, false, true)]
    [InlineData(5000, true, false, false, false)]
    [InlineData(1, false, false, false, false)]
    [InlineData(1, true, true, false, true)]
    public void See_AfterThePromotion_WaitsOnlyBriefly(int ms, bool isStarted, bool isClosed, bool waits, bool isRecent)
    {
        var last = new Promotion(new LogIndex(1), new NodeId("n1"), "n1.1", new WalEnd(1, 1));
        var next = new Promotion(new LogIndex(4), new NodeId("n2"), "n2.1", new WalEnd(2, 2));
        var moving = new DatabaseState("shop") { Promotions = [last], Move = new(new(2), next.Node, next.Copy) };
        var list = isClosed ? SyncList.Closed : SyncList.Nobody;
        var moved = new DatabaseState("shop") { Promotions = [last, next], List = list };
        var stopped = new ReplicaReport("shop", last.Copy, ReplicaRole.Down, default) { Used = last.At };
        var handover = new Handover();

        handover.See(moving, stopped, isResourceStarted: true, isMaintained: false, TimeSpan.Zero);
        handover.See(moved, stopped, isStarted, isMaintained: false, TimeSpan.FromMilliseconds(ms));

        Assert.Equal((waits, isRecent), (handover.IsWaiting, handover.IsRecent));
    }
}
