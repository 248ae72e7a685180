using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Membership;

/// <summary>An application that <c>keep_applications</c> leaves running while drcm is stopped on its node.</summary>
[Timed]
public sealed class KeptStories : IDisposable
{
    private readonly LoopbackCluster _cluster = new() { Timing = ClusterTiming.Loopback };

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Terminate_UntilTheNodeCountsAsDead_NoBackupStartsWhatItKeeps()
    {
        var text = _cluster.Text([1, 2, 3], n => n == 1 ? "keep_applications = 1\n" : "");
        for (var node = 1; node <= 3; node++)
            _cluster.Start(node, text);
        await _cluster.UntilAtHomeAsync(2, [1, 2, 3], Test);

        Assert.Equal(0, await _cluster.TerminateAsync(1, Test));

        var seen = await _cluster.UntilAsync(2, "n1 is down", s => s.Nodes[0].Status == NodeStatus.Down, Test);
        Assert.Equal(("n1", "n1"), (seen.Slots[0].Owner, _cluster.RunnerOf("app1")));
        Assert.Contains(Health.Of(seen).Sentences, s =>
            s.StartsWith("1 resource left running on n1, where drcm was stopped: ", StringComparison.Ordinal)
        );

        _cluster.Start(1, text);

        await _cluster.UntilAsync(1, "n1 is back", s => s.Nodes[0].Status == NodeStatus.Up, Test);
        await _cluster.UntilAtHomeAsync(1, [1, 2, 3], Test);
        Assert.Equal("n1", _cluster.RunnerOf("app1"));
    }
}
