using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Membership;

/// <summary>An operator looks at the pauses of a cluster, and changes its timing.</summary>
[Full]
[Calm]
public sealed class TimingStories : IDisposable
{
    private readonly LoopbackCluster _cluster = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task NodePausesAndTimingIsChanged_PauseIsShownAndNoDaemonRestarts()
    {
        int[] nodes = [1, 2, 3];
        foreach (var node in nodes)
            _cluster.Start(node, _cluster.Text(nodes));
        var before = await _cluster.UntilAtHomeAsync(1, nodes, Test);
        await _cluster.UntilEqualAsync(Test);
        await _cluster.SignalAsync(3, "STOP", Test);
        await _cluster.UntilAsync(1, "n3 is silent", s => s.Nodes[2].HeardMs > 1700, Test);
        await _cluster.SignalAsync(3, "CONT", Test);

        _cluster.Timing = ClusterTiming.Calm with { DeadCount = 4000, ElectionMs = 5000 };
        await _cluster.ApplyAsync(1, _cluster.Text(nodes), Test);
        foreach (var node in nodes)
            await _cluster.UntilSaidAsync(node, "now elects after 4000 ms", Test);
        var after = await _cluster.UntilAsync(
            1,
            "a leader is elected again",
            s => s.Cluster.HasQuorum && s.Cluster.Term > before.Cluster.Term,
            Test
        );
        var advice = await _cluster.Control(1).TimingAsync(null, Test);
        var printed = await _cluster.RunAsync(1, ["timing"], Test);

        Assert.Equal(before.Nodes.Select(n => n.Incarnation), after.Nodes.Select(n => n.Incarnation));
        Assert.All(after.Slots, slot => Assert.Equal(SlotPhase.Started, slot.Phase));
        Assert.NotEmpty(advice.Pauses);
        Assert.Matches("800 s +200 ms x 4000 .* present", printed.Output);
    }
}
