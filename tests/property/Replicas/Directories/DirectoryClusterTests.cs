using Drcm.Simulation.Cluster;
using Drcm.Simulation.Cluster.Directories;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Directories;

/// <summary>Whole clusters with a replicated directory under virtual time. <c>ClusterBreaks</c> has the broken
/// variants.</summary>
public sealed class DirectoryClusterTests
{
    private const ulong Seeds = 12;

    [Fact]
    public void Run_RandomFaults_NoWriteVanishesUnannounced()
    {
        var kept = 0;
        for (ulong seed = 1; seed <= Seeds; seed++)
        {
            var story = ClusterStory.Parse(
                new ClusterOptions { HasDirectory = true }
                    .StoryOf(seed)
                    .ToString()
            );
            var run = new ClusterRun(story, WorldRules.WithWords).Run(mustSettle: true);
            Assert.True(run.Violation.Length == 0, $"{run.Violation}; cluster --directories --seeds {seed}..{seed}");
            kept += run.World.Directory!.Kept;
        }
        Assert.NotEqual(0, kept);
    }

    [Fact]
    public void Run_PlannedMovesAndRestartsOfReceivers_NothingIsSetAside()
    {
        var run = new ClusterRun(
            ClusterStory.Parse(
                """
                cluster seed=1 nodes=3 snapshots=0 directory
                +2000 move n2 - 1
                +4000 kill-daemon n3 - 1500
                +6000 move n3 - 1
                +4000 power-off n2 - 3000
                +9000 unmove n1 - 1
                """
            ),
            WorldRules.All
        );
        var directory = run.World.Directory!;
        directory.WritesWhileStopping = false;

        Assert.Equal("", run.Run(mustSettle: true).Violation);

        Assert.Equal(4, directory.Of(DirectoryCluster.Slot.Home).Lineage.Tokens.Length);
        Assert.True(directory.Kept == 0, run.World.Story);
    }
}
