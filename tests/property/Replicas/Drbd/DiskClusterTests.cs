using Drcm.Simulation.Cluster;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Drbd;

/// <summary>Some seeds of whole clusters with a DRBD resource. <c>tests/simulation -- cluster --disks</c> tries
/// many.</summary>
public sealed class DiskClusterTests
{
    /// <summary>A pair, a recovery, and two other clusters.</summary>
    private const ulong Seeds = 4;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Run_UnderFaults_LosesNoWriteUnannounced(bool hasDatabase)
    {
        for (ulong seed = 1; seed <= Seeds; seed++)
        {
            var story = ClusterStory.Parse(
                new ClusterOptions { HasDisk = true, HasDatabase = hasDatabase }
                    .StoryOf(seed)
                    .ToString()
            );
            var run = new ClusterRun(story, WorldRules.WithWords).Run(mustSettle: true);
            Assert.True(run.Violation.Length == 0, $"seed {seed}: {run.Violation}\n{run.World.Story}\n{story}");
            Assert.True(run.World.Drbd!.Writes.Count > 0, $"seed {seed}: no write was acknowledged");
        }
    }

    /// <summary>The owner has no disk. Then its mount fails, its peer is cut off, and its old disk returns.</summary>
    [Fact]
    public void Run_RepairOnAnOutdatedCopy_MountsNothing() =>
        Assert.Equal(
            "",
            new ClusterRun(new ClusterOptions { HasDisk = true, HasDatabase = true }.StoryOf(478), WorldRules.All)
                .Run(mustSettle: true)
                .Violation
        );

    /// <summary>The daemon of n1 cannot report that the disk of n2 has detached, and n1 loses power.</summary>
    [Theory]
    [InlineData("busy-drbd", 1)]
    [InlineData("wait", 0)]
    public void Run_DetachThatTheOwnerCannotReport_IsALossInTheWindowUnlessTheSecondaryCan(string secondary, int losses)
    {
        var story = ClusterStory.Parse(
            $"""
            cluster seed=1 nodes=3 snapshots=0 plain-disk-witness
            +0 busy-drbd n1 - 2000
            +0 {secondary} n2 - 2000
            +0 detach n2 - 1500
            +1000 power-off n1 - 9000
            +8000 wait n1 - 1
            """
        );

        var run = new ClusterRun(story, WorldRules.All).Run(mustSettle: true);

        Assert.Equal(("", losses), (run.Violation, run.World.Drbd!.Writes.LossesInWindow));
    }
}
