using Drcm.Simulation.Cluster;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

/// <summary>Clusters of more than nine nodes, in which nodes and leader send and decide less often.</summary>
public sealed class LargeClusterStories
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void RandomFaults_TwelveNodes_NobodyOwnsTwiceAndEverythingRunsAgain(ulong seed)
    {
        var run = new ClusterRun(ClusterStory.Of(seed, nodes: 12, TimeSpan.FromSeconds(6)), WorldRules.All).Run(
            mustSettle: true
        );
        Assert.True(run.Violation.Length == 0, $"{run.Violation}\n{run.Story}");
    }

    [Fact]
    public void FirstStart_FortyNodes_TheLeaderCollectsNewsBetweenTwoEntries()
    {
        var world = new World(seed: 7, WorldCluster.Of(40), WorldRules.All);
        List<TimeSpan> commits = [];

        var isSettled = world.RunUntil(
            () =>
            {
                if (world.Log.Count > commits.Count)
                    commits.Add(world.Now);
                return world.IsSettled();
            },
            TimeSpan.FromSeconds(20)
        );

        Assert.True(isSettled, ClusterStories.Failure(world));
        var pauses = commits.Zip(commits.Skip(1), (former, next) => next - former).Order().ToArray();
        Assert.InRange(pauses[pauses.Length / 2], TimeSpan.FromMilliseconds(35), TimeSpan.MaxValue);
    }
}
