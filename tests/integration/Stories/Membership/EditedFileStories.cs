using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Membership;

/// <summary>cm.cfg is edited, copied to the nodes, and read when their daemons restart.</summary>
[Calm]
public sealed class EditedFileStories : IDisposable
{
    /// <summary>These tests restart daemons often. D is long, so that a slow start on a busy machine does not count as
    /// a death.</summary>
    private readonly LoopbackCluster _cluster = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _cluster.Dispose();

    /// <summary>This is how sites of the DataReel Cluster Manager change their configuration.</summary>
    [Timed, Full]
    [Fact]
    public async Task FileEditedCopiedAndNodesRestarted_IsInForceAndReachesTheNodeThatWasDown()
    {
        // A daemon without a majority tries to hand over for a time that follows from D.
        _cluster.Timing = ClusterTiming.Calm with { DeadCount = 50 };
        var text = _cluster.Text([1, 2, 3]);
        await StartAsync(text, 1, 2, 3);
        var edited = text.Replace("app2", "job2", StringComparison.Ordinal);
        Assert.Equal(0, await _cluster.TerminateAsync(3, Test));

        foreach (var node in new[] { 1, 2 })
        {
            Assert.Equal(0, await _cluster.TerminateAsync(node, Test));
            await File.WriteAllTextAsync(_cluster.ConfigOf(node), OfNode(node), Test);
            _cluster.Start(node, "");
        }

        await _cluster.UntilAsync(
            1,
            "job2 in place of app2",
            s =>
                s.Slots.Any(l => l is { Slot: "application:job2@n2", Phase: SlotPhase.Started })
                && s.Slots.All(l => l.Slot != "application:app2@n2"),
            Test
        );
        var events = await _cluster.RunAsync(1, ["events", "tail", "-n", "1000"], Test);
        Assert.Contains(
            "new configuration from the edited cm.cfg of n1, n2: 3 nodes, 3 resources; + application:job2 on ",
            events.Output,
            StringComparison.Ordinal
        );
        _cluster.Start(3, "");
        await _cluster.UntilAsync(
            3,
            "it has the file",
            s => s.Cluster.ConfigMatches == true && s.Slots.Any(l => l.Slot == "application:job2@n2"),
            Test
        );
        Assert.Contains(await File.ReadAllTextAsync(_cluster.ConfigOf(3), Test), (string[])[OfNode(1), OfNode(2)]);
        foreach (var node in new[] { 1, 2 })
            Assert.Equal(OfNode(node), await File.ReadAllTextAsync(_cluster.ConfigOf(node), Test));

        string OfNode(int node) => $"{edited}# of {node}\n";
    }

    /// <summary>Nodes that use different ports do not reach each other.</summary>
    [Fact]
    public async Task PortsEditedAndNodesRestarted_ChangeWhenTheLastNodeKnowsThem()
    {
        var text = _cluster.Text([1, 2, 3]);
        await StartAsync(text, 1, 2, 3);
        var edited = text.Replace(
            $"port = {_cluster.EndPoint(1).Port}",
            $"port = {FreePort.Next()}",
            StringComparison.Ordinal
        );
        foreach (var node in new[] { 1, 2, 3 })
        {
            await _cluster.UntilAtHomeAsync(node, [1, 2, 3], Test);
            Assert.Equal(0, await _cluster.TerminateAsync(node, Test));
            await File.WriteAllTextAsync(_cluster.ConfigOf(node), edited, Test);
            _cluster.Start(node, "");
        }

        foreach (var node in new[] { 1, 2, 3 })
            await _cluster.UntilAsync(
                node,
                "its file is in force",
                s => s.Cluster.ConfigMatches == true && s.Nodes.All(n => n.Status == NodeStatus.Up),
                Test
            );
        foreach (var node in new[] { 1, 2, 3 })
            await _cluster.UntilAsync(
                node,
                "it has moved",
                _ => _cluster.SaidBy(node).Contains("drcmd restarts with the new ones", StringComparison.Ordinal),
                Test
            );
        foreach (var node in new[] { 1, 2, 3 })
            await _cluster.UntilAtHomeAsync(node, [1, 2, 3], Test);
    }

    private async Task StartAsync(string text, params int[] nodes)
    {
        foreach (var node in nodes)
            _cluster.Start(node, text);
        foreach (var node in nodes)
            await _cluster.UntilAtHomeAsync(node, nodes, Test);
    }
}
