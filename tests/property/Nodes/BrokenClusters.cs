using Drcm.Simulation.Cluster;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

/// <summary>The whole-cluster simulation notices every missing rule: each one causes a violation within a few runs of
/// its story, or of a seed that is known to cause it. While the rule is on, the same story causes no
/// violation.</summary>
public sealed class BrokenClusters
{
    /// <summary>If there is no violation within this many runs, the rule is not really broken, or nothing checks
    /// it.</summary>
    private const int RunsMax = 25;

    private const int RunsSound = 2;

    public static TheoryData<string> Breaks => [.. ClusterBreaks.All.Keys];

    /// <summary>Variants that share their story and their other rules need only one run.</summary>
    public static TheoryData<string> Directed =>
        [
            .. ClusterBreaks
                .All.Where(b => b.Value.Story is not null)
                .DistinctBy(b => (b.Value.Story, b.Value.Behind))
                .Select(b => b.Key),
        ];

    [Theory]
    [MemberData(nameof(Breaks))]
    public void Run_WithOneRuleBroken_IsCaught(string name) =>
        Assert.True(ClusterBreaks.Catch(name, RunsMax, out var tried) is not null, $"no violation within {tried} runs");

    [Theory]
    [MemberData(nameof(Directed))]
    public void Run_StoryOfABrokenRule_DoesNoHarmWhileTheRuleIsOn(string name)
    {
        var broken = ClusterBreaks.All[name];
        for (ulong seed = 1; seed <= RunsSound; seed++)
        {
            var run = new ClusterRun(ClusterBreak.StoryOf(broken.Story!) with { Seed = seed }, broken.Behind).Run(
                mustSettle: false
            );
            Assert.True(run.Violation.Length == 0, $"seed {seed}: {run.Violation}\n{run.World.Story}");
        }
    }
}
