using Drcm.Simulation.Cluster;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Leases.Guarding;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

/// <summary>The orders of a node to its guard and to its own deadline timer (O16, O17). Every run of the simulation
/// also checks that no action acquires a resource while an order is wrong.</summary>
public sealed class OrderStories
{
    private static readonly NodeId N1 = new("n1");
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(20);

    [Fact]
    public void Lease_Held_OrderIsHalfAStopBudgetBehindItAndNotAcknowledged()
    {
        var world = ClusterStories.Settled();
        var host = world.Hosts[N1];
        Assert.False(host.Order.IsAcknowledged);
        Assert.Equal(
            ReleaseSchedule.Deadline(host.LeaseEnd!.Value, world.Definition.Timing.StopBudget),
            host.Order.Deadline
        );
    }

    [Fact]
    public void Lease_EndsAndEverythingIsStopped_Acknowledged()
    {
        var world = ClusterStories.Settled();
        var host = world.Hosts[N1];
        foreach (var other in world.Hosts.Keys.Where(o => o != N1))
        {
            world.Network.Cut(N1, other, TimeSpan.FromHours(1));
            world.Network.Cut(other, N1, TimeSpan.FromHours(1));
        }
        var before = host.Order.Deadline;
        Assert.True(
            world.RunUntil(() => host.Order.IsAcknowledged, world.Definition.Timing.DeadAfter),
            ClusterStories.Failure(world)
        );
        Assert.InRange(host.Order.Deadline!.Value, host.Clock, before!.Value + world.Definition.Timing.Lease);
    }

    /// <summary>The host is so busy that the new daemon does not run again before the lease of its predecessor
    /// ends.</summary>
    [Fact]
    public void Restart_OwnsNothingExclusiveAndStandsStillUntilTheOldLeaseEnds_IsNotKilled()
    {
        var world = ClusterStories.Settled();
        var host = world.Hosts[N1];
        world.Hosts[world.Log.Leader!.Value].Submit(new SetStandby(N1));
        Assert.True(
            world.RunUntil(
                () => world.IsSettled() && !world.Definition.Resources.Any(r => r.IsExclusive && host.Runs(r.Id)),
                Long
            ),
            ClusterStories.Failure(world)
        );
        host.CompactAll();
        host.KillDaemon(TimeSpan.FromMilliseconds(10));
        Assert.True(
            world.RunUntil(() => host.HasDaemon, Long) && host.LeaseEnd > host.Clock,
            ClusterStories.Failure(world)
        );
        var life = host.Life;
        host.Pause(world.Definition.Timing.DeadAfter * 2);
        world.RunFor(world.Definition.Timing.DeadAfter * 3);
        Assert.Equal(life, host.Life);
    }

    [Fact]
    public void Lease_OfAWitnessThatStandsStill_ItIsNotKilled()
    {
        var world = new World(1, WorldCluster.Witnessed(3), WorldRules.All);
        Assert.True(world.RunUntil(world.IsSettled, Long), ClusterStories.Failure(world));
        var witness = world.Hosts[world.Definition.Nodes.Single(n => n.IsWitness).Id];
        Assert.True(witness.LeaseEnd > witness.Clock);
        witness.Pause(world.Definition.Timing.DeadAfter * 2);
        world.RunFor(world.Definition.Timing.DeadAfter * 3);
        Assert.Equal(1, witness.Life);
    }

    /// <summary>O16: the deadline of a lease that has ended does not move, even if the newest configuration allows more
    /// time for a stop.</summary>
    [Fact]
    public void Restart_StopBudgetIsLongerNow_GetsNoAddressBack()
    {
        var fast = WorldCluster.Faster(WorldCluster.Of(3));
        var world = new World(1, fast, WorldRules.All);
        Assert.True(world.RunUntil(world.IsSettled, Long), ClusterStories.Failure(world));
        var owner = world.Hosts[N1];
        owner.Guard.Freeze(Long);
        owner.KillDaemon(fast.Timing.DeadAfter * 1.6);
        Assert.True(
            world.RunUntil(() => world.Truth.Nodes[owner.Id].Status == NodeStatus.Down, Long),
            ClusterStories.Failure(world)
        );
        var slow = fast with
        {
            Timing = fast.Timing with
            {
                DeadAfter = fast.Timing.DeadAfter * 20,
                Lease = fast.Timing.Lease * 20,
                StopBudget = fast.Timing.StopBudget * 20,
            },
        };
        world.Hosts[world.Log.Leader!.Value].Submit(WorldCluster.Configure(slow));
        Assert.True(
            world.RunUntil(() => world.InForce.Timing.StopBudget == slow.Timing.StopBudget, Long),
            ClusterStories.Failure(world)
        );
        owner.CompactAll();
        Assert.True(world.RunUntil(() => owner.HasDaemon, Long), ClusterStories.Failure(world));
        Assert.True(owner.Order.Deadline <= owner.Clock, ClusterStories.Failure(world));
        Assert.Equal("", world.Violation);
    }

    /// <summary>Without a guard, a node starts nothing exclusive. It still starts all other resources.</summary>
    [Fact]
    public void GuardGone_NodeReturns_StartsNothingExclusiveUntilItIsBack()
    {
        var world = ClusterStories.Settled();
        var host = world.Hosts[N1];
        host.HasNoGuard = true;
        host.PowerOff(TimeSpan.FromSeconds(5));
        world.RunFor(TimeSpan.FromSeconds(20));
        Assert.Equal("", world.Violation);
        Assert.DoesNotContain(world.Definition.Resources, r => r.IsExclusive && host.Runs(r.Id));
        host.HasNoGuard = false;
        Assert.True(world.RunUntil(world.IsSettled, TimeSpan.FromSeconds(60)), ClusterStories.Failure(world));
    }
}
