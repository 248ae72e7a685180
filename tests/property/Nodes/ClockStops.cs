using Drcm.Simulation.Broken;
using Drcm.Simulation.Cluster;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

/// <summary>The clock of one host stops while those of the other hosts continue (docs/internals/ownership.md, what is
/// not covered). The host wakes with a lease that looks valid, although its resources have another owner. In a calm
/// network, the refusals of the other nodes end that.</summary>
public sealed class ClockStops
{
    /// <summary>Longest round trip in the calm network of the simulation.</summary>
    private static readonly TimeSpan RoundTripMax = TimeSpan.FromMilliseconds(125);

    private const int Seeds = 5;

    private static readonly Lazy<TimeSpan> WithAllRules = new(() => Longest(WorldRules.All));

    [Fact]
    public void Wake_NetworkIsCalm_OverlapsForOneIntervalARoundTripAndSAtMost()
    {
        var timing = WorldCluster.Of(3).Timing;
        var longest = WithAllRules.Value;
        Assert.InRange(longest, World.Step, timing.KeepAliveInterval + RoundTripMax + timing.StopBudget);
    }

    /// <summary>O8: without refusals, the lease continues for the time that was left when the clock stopped.</summary>
    [Fact]
    public void Wake_NobodyHeedsRefusals_OverlapsLongerThanWithThem() =>
        Assert.True(
            Longest(WorldRules.All with { Protocol = ProtocolRules.All with { RefusalReleases = false } })
                > WithAllRules.Value
        );

    private static TimeSpan Longest(WorldRules rules)
    {
        var longest = TimeSpan.Zero;
        for (ulong seed = 1; seed <= Seeds; seed++)
        {
            var story = ClusterStory.Parse(
                $"cluster seed={seed} nodes=3 snapshots=0 plain\n+100 lag n2 - 12000\n+100 stop-clock n2 - 4000\n"
                    + "+6000 wait n1 - 1"
            );
            var run = new ClusterRun(story, rules).Run(mustSettle: false);
            Assert.Equal("", run.Violation);
            longest = run.World.NotCovered.Values.Append(longest).Max();
        }
        return longest;
    }
}
