using Drcm.Simulation.Cluster;
using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Leases.Guarding;
using Xunit;

namespace Drcm.Property.Tests.Leases;

/// <summary>Which node has the longer lease, what it gains, and that its deadline stays within D.</summary>
public sealed class LongerLeaseTests
{
    private static readonly ClusterDefinition Plain = Without(ResourceKind.Cron, ResourceKind.Application);

    [Theory]
    [InlineData(1000)]
    [InlineData(1500)]
    [InlineData(86_400_000)]
    public void Of_AnySilence_FitsEvenWithSlowTimers(int silence)
    {
        var timing = LongerLease.Of(Plain.Timing with { DeadAfter = Ms(silence) });
        var usable = TimingRules.UsableOf(timing.DeadAfter);
        Assert.True(timing.Lease + timing.StopBudget + TimingRules.Reserve <= usable);
        Assert.True(ReleaseSchedule.Deadline(timing.Lease, timing.StopBudget) * 12 / 11 <= usable);
    }

    [Fact]
    public void Lease_OneConditionIsMissing_IsTheConfiguredOne()
    {
        Assert.Equal(Ms(1333), LeaseIn(Started(Plain)));
        Assert.Equal(Ms(1000), LeaseIn(Started(Plain, isFit: false)));
        Assert.Equal(Ms(1000), LeaseIn(Started(Plain, level: FeatureLevel.Fourth)));
        Assert.Equal(Ms(1000), LeaseIn(Started(Without(ResourceKind.Cron))));
        Assert.Equal(Ms(1000), LeaseIn(Started(Without(ResourceKind.Application))));
        Assert.Equal(Ms(300), LeaseIn(Started(WorldCluster.Faster(Plain))));
    }

    [Theory]
    [InlineData("# lease_ms = 1000", 1333)]
    [InlineData("lease_ms = 1000", 1000)]
    [InlineData("  stop_budget_ms=477", 1000)]
    public void Lease_AppliedFileSetsTheDefault_IsTheConfiguredOne(string line, int lease)
    {
        var world = Started(Plain);
        world.Log.Ask(new Configure(CanonicalText.Render(Plain), $"[CM_SERVER]\n{line}\n"));
        world.RunFor(Ms(1000));
        Assert.Equal(Ms(lease), LeaseIn(world));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Pause_OfOneSecond_CostsNothingOnlyWithTheLongerLease(bool isFit)
    {
        var world = Started(Plain, isFit);
        var host = Owner(world);
        Assert.True(world.RunUntil(() => host.LeaseEnd - host.Clock < LeaseIn(world) - Ms(200), Ms(1000)));
        host.Pause(Ms(1000));
        Assert.Equal(!isFit, world.RunUntil(() => !(host.Clock < host.LeaseEnd), Ms(3000)));
        Assert.Empty(world.Violation);
    }

    /// <summary>The new daemon begins with the configured S, which does not fit after the longer lease.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Deadline_NewDaemonIsCutOff_StaysWithinTheSilence(bool rule)
    {
        var world = Started(Plain, rules: WorldRules.All with { InheritsDeadline = rule });
        var host = Owner(world);
        var expiresAt = host.LeaseEnd - LeaseIn(world) + Plain.Timing.DeadAfter;
        foreach (var other in world.Hosts.Keys)
            world.Network.Cut(host.Id, other, Ms(5000));
        host.KillDaemon(Ms(100));
        world.RunFor(Ms(500));
        Assert.Equal(rule, host.Order.Deadline < expiresAt);
    }

    /// <summary>O11. One voter has not read of the longer D, and still uses the former one.</summary>
    [Fact]
    public void Deadline_WhileTheSilenceGrows_StaysWithinTheFormerOne()
    {
        var world = Started(Plain);
        var host = Owner(world);
        var tolerant = Plain.Timing with { DeadAfter = Ms(6000), Lease = Ms(4000), StopBudget = Ms(1968) };
        world.Hosts.Values.First(h => h != host && h.Id != world.Log.Leader).StandBehind(Ms(2000));
        world.Log.Ask(WorldCluster.Configure(Plain with { Timing = tolerant }));
        world.RunFor(Ms(1000));
        Assert.Equal(Ms(1000), LeaseIn(world));
        Assert.True(host.Order.Deadline - host.Clock < Plain.Timing.DeadAfter);
        world.RunFor(Ms(4000));
        Assert.Equal(Ms(5333), LeaseIn(world));
    }

    private static TimeSpan Ms(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    private static WorldHost Owner(World world) => world.Hosts[new NodeId("n2")];

    private static TimeSpan? LeaseIn(World world) => Owner(world).Core!.SnapshotAt(Owner(world).Clock).Lease;

    private static ClusterDefinition Without(params ResourceKind[] kinds)
    {
        var all = WorldCluster.Of(3);
        var gone = all.Resources.Where(r => kinds.Contains(r.Id.Kind));
        return gone.Aggregate(all, (d, r) => WorldCluster.Without(d, r.Id));
    }

    private static World Started(
        ClusterDefinition definition,
        bool isFit = true,
        int level = FeatureLevel.Newest,
        WorldRules? rules = null
    )
    {
        var world = new World(1, definition, rules ?? WorldRules.All, level) { HasLongerLeases = isFit };
        world.RunFor(Ms(4000));
        return world;
    }
}
