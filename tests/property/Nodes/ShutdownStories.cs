using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Xunit;
using static Drcm.Property.Tests.Nodes.ClusterStories;

namespace Drcm.Property.Tests.Nodes;

/// <summary>A daemon ends in order: what it hands over, and what it waits for.</summary>
public sealed class ShutdownStories
{
    [Fact]
    public void Shutdown_OneNode_HandsOverBeforeItLeaves()
    {
        var world = Settled();
        var leaving = world.Hosts[new NodeId("n3")];
        leaving.Shutdown();
        Assert.True(world.RunUntil(() => leaving.HasLeft, TimeSpan.FromSeconds(2)), Failure(world));
        Assert.True(leaving.Runs(new ResourceId(ResourceKind.Service, "web")), "keep_services keeps it");
        Assert.All(world.Truth.Slots.Values.Where(s => s.Id.Resource.Kind != ResourceKind.Service), s =>
            Assert.NotEqual(leaving.Id, s.Owner)
        );
        Assert.True(world.RunUntil(world.IsSettled, Soon), Failure(world));
    }

    [Fact]
    public void Shutdown_SlowStop_SaysWhatItWaitsForAndBlamesNoOtherNode()
    {
        var world = Settled();
        var leaving = world.Hosts[new NodeId("n3")];
        leaving.Machine.StopTime = world.Definition.Timing.DeadAfter * 5;
        leaving.Shutdown();
        Assert.True(world.RunUntil(() => leaving.HasLeft, Soon), Failure(world));
        Assert.DoesNotContain("no other node took over", world.Story, StringComparison.Ordinal);
        Assert.Contains("n3: still stopping ", world.Story, StringComparison.Ordinal);
    }

    [Fact]
    public void Shutdown_OfTheLeader_TheHeirsHaveReadWhatIsTheirsBeforeItLeaves()
    {
        var world = Settled();
        world.Heartbeat = TimeSpan.FromMilliseconds(120);
        var leaving = world.Hosts[world.Log.Leader!.Value];
        leaving.Shutdown();
        Assert.True(world.RunUntil(() => leaving.HasLeft, Soon), Failure(world));
        var exclusive = world.Definition.Resources.Where(r => r.IsExclusive).Select(r => r.Id).ToHashSet();
        Assert.All(world.Hosts.Values.Where(h => h != leaving), h =>
            Assert.All(h.Projection!.Slots.Values.Where(s => exclusive.Contains(s.Id.Resource)), s =>
                Assert.NotEqual(leaving.Id, s.Owner)
            )
        );
    }

    [Fact]
    public void Shutdown_StopKeepsFailing_LeavesAllTheSame()
    {
        var world = Loose();
        var leaving = world.Hosts[new NodeId("n1")];
        leaving.Answers = r =>
            r.Resource.Id.Kind == ResourceKind.Application && r.Kind == ActionKind.Stop
                ? ActionOutcome.Failed
                : ActionOutcome.Succeeded;
        leaving.Shutdown();
        Assert.True(world.RunUntil(() => leaving.HasLeft, TimeSpan.FromSeconds(40)), Failure(world));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Shutdown_InMaintenanceWithAStopThatFails_WaitsOnlyForANewFailure(bool hasFailedBefore)
    {
        var world = Settled();
        var slot = new SlotId(new ResourceId(ResourceKind.Ip, "ip1"), new NodeId("n1"));
        var (leaving, leader) = (world.Hosts[slot.Home], world.Hosts[world.Log.Leader!.Value]);
        leaving.Answers = r =>
            r.Resource.Id == slot.Resource && r.Kind == ActionKind.Stop
                ? ActionOutcome.Failed
                : ActionOutcome.Succeeded;
        if (hasFailedBefore)
            leader.Submit(new SwitchSlot(slot, SwitchKind.Stop));
        Assert.True(
            world.RunUntil(() => !hasFailedBefore || world.Truth.Slots[slot].Phase == SlotPhase.Unknown, Soon),
            Failure(world)
        );
        leader.Submit(new EnterMaintenance());
        Assert.True(world.RunUntil(() => world.Truth.InMaintenance, Soon), Failure(world));

        leaving.Shutdown();

        Assert.Equal(hasFailedBefore, world.RunUntil(() => leaving.HasLeft, world.Definition.Timing.DeadAfter * 4));
        Assert.Equal(
            hasFailedBefore,
            !world.Story.Contains("n1: not all resources have stopped; trying for ", StringComparison.Ordinal)
        );
    }
}
