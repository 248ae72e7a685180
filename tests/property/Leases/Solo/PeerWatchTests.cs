using Drcm.Simulation.Cluster;
using Drcm.StateMachine;
using Xunit;

namespace Drcm.Property.Tests.Leases.Solo;

/// <summary>Rule 8 of docs/internals/postgres.md: a node of a pair knows whether the other one may have continued alone
/// earlier. The real cores run under virtual time.</summary>
public sealed class PeerWatchTests
{
    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);

    [Theory]
    [InlineData("plain-pair")]
    [InlineData("fenced-pair")]
    public void OtherNodeDies_SurvivorHasWatched(string shape)
    {
        var world = Pair(shape);
        world.Hosts[N2].PowerOff(Long);
        Assert.True(world.RunUntil(() => IsAlone(world, N1), Soon), world.Story);
        Assert.True(HasWatched(world, N1), world.Story);
    }

    /// <summary>The router first answers one node, which continues alone. Then it answers only the other one.</summary>
    [Fact]
    public void RouterAnswersOneAfterTheOther_SecondHasNotWatched()
    {
        var world = Pair("plain-pair");
        world.Network.Cut(N1, N2, Long);
        world.Network.Cut(N2, N1, Long);
        world.Network.CutService(N2, Soon, isOut: true, isIn: true);
        Assert.True(world.RunUntil(() => IsAlone(world, N1), Soon), world.Story);
        Assert.True(HasWatched(world, N1), world.Story);

        world.Hosts[N1].PowerOff(Long);
        Assert.True(world.RunUntil(() => IsAlone(world, N2), Soon + Soon), world.Story);
        Assert.False(HasWatched(world, N2), world.Story);
    }

    /// <summary>A restarted daemon does not know what the other node has done meanwhile, even if that is switched off
    /// now.</summary>
    [Fact]
    public void DaemonRestarts_OtherNodeIsConfirmedAsOff_HasNotWatched()
    {
        var world = Pair("plain-pair");
        world.Hosts[N2].PowerOff(Long);
        world.Hosts[N1].KillDaemon(TimeSpan.FromMilliseconds(200));
        world.RunFor(Soon);
        world.Hosts[N1].ConfirmDown(N2);
        Assert.True(world.RunUntil(() => IsAlone(world, N1), Soon), world.Story);
        Assert.False(HasWatched(world, N1), world.Story);
    }

    [Fact]
    public void BothVoteAgain_WatchBeginsAnew()
    {
        var world = Pair("plain-pair");
        world.Hosts[N2].PowerOff(Soon);
        Assert.True(world.RunUntil(() => IsAlone(world, N1), Soon), world.Story);
        Assert.True(
            world.RunUntil(
                () => world.IsSettled() && world.Truth.Pair is { IsSolo: false, ArmedAt.Value: > 0 },
                Soon + Soon + Soon
            ),
            world.Story
        );
        world.Hosts[N1].PowerOff(Long);
        Assert.True(world.RunUntil(() => IsAlone(world, N2), Soon), world.Story);
        Assert.True(HasWatched(world, N2), world.Story);
    }

    private static World Pair(string shape)
    {
        var world = new World(1, new ClusterStory(1, 2, 0, [], shape).Definition, WorldRules.All);
        Assert.True(
            world.RunUntil(() => world.IsSettled() && world.Truth.Pair is { ArmedAt.Value: > 0 }, Soon),
            world.Story
        );
        return world;
    }

    private static bool IsAlone(World world, NodeId node) =>
        world.Definition.Resources.All(r => world.Hosts[node].Runs(r.Id));

    private static bool HasWatched(World world, NodeId node) =>
        world.Hosts[node].Core!.Seen(world.Hosts[node].Clock).HasWatched;
}
