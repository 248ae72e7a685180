using Drcm.Simulation.Cluster;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Postgres;

/// <summary>Some seeds of whole clusters with a replicated database. <c>tests/simulation -- cluster --databases</c>
/// tries many.</summary>
public sealed class DatabaseClusterTests
{
    /// <summary>A pair, a recovery, and two other clusters.</summary>
    private const ulong Seeds = 4;

    private static readonly ClusterOptions Options = new() { HasDatabase = true };

    [Fact]
    public void Run_UnderFaultsAndWorkByHand_LosesNoRowUnannounced()
    {
        for (ulong seed = 1; seed <= Seeds; seed++)
        {
            var run = new ClusterRun(Options.StoryOf(seed), WorldRules.WithWords).Run(mustSettle: true);
            Assert.True(run.Violation.Length == 0, $"seed {seed}: {run.Violation}\n{run.World.Story}\n{run.Story}");
            Assert.True(run.World.Database!.Rows.Count > 0, $"seed {seed}: no row was acknowledged");
        }
    }

    /// <summary>Random faults find each old rule, without the story that was written for it.</summary>
    [Theory]
    [InlineData("any-timeline-counts", 48, false)]
    [InlineData("alone-without-doubt", 19, true)]
    [InlineData("recovery-keeps-successors", 871, false)]
    public void Run_WithAnOldRule_LosesRows(string name, int seed, bool isPair)
    {
        var story = ClusterStory.Parse((Options with { IsPair = isPair }).StoryOf((ulong)seed).ToString());

        Assert.Matches(
            "the log has announced no loss|acknowledges a row, and lacks",
            new ClusterRun(story, ClusterBreaks.All[name].Rules).Run(mustSettle: false).Violation
        );
        Assert.Equal("", new ClusterRun(story, WorldRules.All).Run(mustSettle: true).Violation);
    }
}
