using Drcm.Simulation.Cluster;
using Drcm.Simulation.Cluster.Statements;
using Xunit;

namespace Drcm.Property.Tests.Decisions;

/// <summary>No command that the simulated cluster accepts leaves a resource down.</summary>
public sealed class PlannedWorkTests
{
    private static readonly WorldRules Checked = WorldRules.All with { Statements = StatementRules.All };

    [Theory]
    [InlineData(1, false, false)]
    [InlineData(2, true, false)]
    [InlineData(3, false, true)]
    public void Run_PlannedWork_LeavesNothingDown(int seed, bool hasDatabase, bool hasDirectory)
    {
        var options = new ClusterOptions
        {
            IsPlanned = true,
            HasDatabase = hasDatabase,
            HasDirectory = hasDirectory,
        };

        Assert.Empty(new ClusterRun(options.StoryOf((ulong)seed), Checked).Run(mustSettle: true).Violation);
    }

    [Fact]
    public void Run_LeaderThatNeverGoesBack_IsCaught()
    {
        var story = ClusterBreak.StoryOf("standby-to-a-node-that-fails");
        var broken = Checked with { Decisions = LyingLeaders.NeverGoesBack };

        Assert.Contains("has left", new ClusterRun(story, broken).RunSteps().Violation, StringComparison.Ordinal);
        Assert.Empty(new ClusterRun(story, Checked).Run(mustSettle: true).Violation);
    }
}
