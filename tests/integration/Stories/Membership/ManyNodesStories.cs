using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Membership;

/// <summary>A cluster of twelve daemons, of which only five vote.</summary>
[Timed, Full]
public sealed class ManyNodesStories : IDisposable
{
    private static readonly int[] All = [.. Enumerable.Range(1, 12)];

    /// <summary>With twelve processes on a few cores, each may stall for longer than with three.</summary>
    private readonly LoopbackCluster _cluster = new() { Timing = new ClusterTiming(200, 40, 3000) };

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _cluster.Dispose();

    /// <summary>The first five nodes of the file vote, the other seven are learners. A voter dies for good; a learner
    /// dies and comes back.</summary>
    [Fact]
    public async Task TwelveNodes_AVoterDiesAndALearnerRestarts_TakenOverAndAllHaveTheSameState()
    {
        var text = _cluster.Text(All);
        foreach (var node in All)
            _cluster.Start(node, text);
        foreach (var node in All)
            await _cluster.UntilAtHomeAsync(node, [1, 2, 3, 4, 5], Test);
        await AgreeAsync(All);

        _cluster.Kill(2);
        _cluster.Kill(12);
        _cluster.Start(12, text);

        var living = All.Where(n => n != 2).ToArray();
        foreach (var node in living)
            await _cluster.UntilAsync(node, "app2 is taken over, all else at home", AwaitsPrimary, Test);
        await AgreeAsync(living);
        Assert.Equal("n12", _cluster.RunnerOf("app12"));
        Assert.Contains(_cluster.RunnerOf("app2").Split(' '), r => r != "n2");
    }

    private static bool AwaitsPrimary(ClusterStatus status) =>
        status.Nodes.All(n => n.Status == (n.Name == "n2" ? NodeStatus.Down : NodeStatus.Up))
        && status.Slots.All(s =>
            s.Phase == SlotPhase.Started && (s.Home == "n2" ? s.Owner != "n2" : s.Owner == s.Home)
        );

    /// <summary>Waits until all nodes have applied the same index. Whenever two of them have, their states must be
    /// equal.</summary>
    private async Task AgreeAsync(int[] nodes)
    {
        Dictionary<long, string> digests = [];
        await Wait.UntilAsync(
            $"all of {nodes.Length} nodes have read equally far",
            async limit =>
            {
                var seen = await Task.WhenAll(nodes.Select(n => _cluster.Control(n).StatusAsync(limit)));
                foreach (var cluster in seen.Select(s => s.Cluster))
                {
                    digests.TryAdd(cluster.Applied, cluster.StateDigest);
                    Assert.True(
                        digests[cluster.Applied] == cluster.StateDigest,
                        $"{cluster.Node} has another state than another node at entry {cluster.Applied}"
                    );
                }
                return seen.Select(s => s.Cluster.Applied).Distinct().Count() == 1;
            },
            Test
        );
    }
}
