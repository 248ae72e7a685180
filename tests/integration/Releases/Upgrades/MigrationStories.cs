using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Upgrades;

/// <summary>Two of three hosts are upgraded from the DataReel Cluster Manager; a program of the test is the third
/// one.</summary>
[Timed]
public sealed class MigrationStories : IDisposable
{
    private static readonly int[] Upgraded = [1, 2];
    private readonly LoopbackCluster _cluster = new() { Timing = ClusterTiming.Loopback };
    private readonly string _text;

    public MigrationStories() =>
        _text = _cluster.Text([1, 2, 3]).Replace("initdead = 20", "initdead = 2", StringComparison.Ordinal);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Upgrade_ThirdHostStillRunsTheOriginal_KeepsItsResourcesUntilSomebodyKnowsThatItWasStopped()
    {
        using (var original = new OriginalHost(_cluster.EndPoint(3)))
        {
            foreach (var node in Upgraded)
                _cluster.Start(node, _text);
            foreach (var node in Upgraded)
                await LeftAsync(node);

            var early = await _cluster.RunAsync(1, ["node", "confirm-down", "n3", "--yes"], Test);
            Assert.Contains("n3 still runs the DataReel Cluster Manager", early.Errors, StringComparison.Ordinal);
            var status = await _cluster.RunAsync(2, ["status"], Test);
            Assert.Contains("and then run drcm node confirm-down n3.", status.Output, StringComparison.Ordinal);
            var why = await _cluster.RunAsync(2, ["why", "app1"], Test);
            Assert.Contains(
                "n3 still runs the DataReel Cluster Manager, which may run it",
                why.Output,
                StringComparison.Ordinal
            );
        }

        // n3 is silent now. After their restart, the other daemons have never received anything from it.
        foreach (var node in Upgraded)
            Assert.Equal(0, await _cluster.TerminateAsync(node, Test));
        foreach (var node in Upgraded)
            _cluster.Start(node, _text);
        await _cluster.UntilAsync(
            1,
            "n3 has had its time to come",
            s => s.Cluster.HasQuorum && s.Nodes.Count(n => n.Status == NodeStatus.Up) == 2,
            Test
        );
        await LeftAsync(2);
        Assert.All(Upgraded, node => Assert.Equal("", _cluster.RunnerOf($"app{node}")));

        var confirmed = await _cluster.RunAsync(
            2,
            ["node", "confirm-down", "n3", "--yes", "--reason", "stopped it myself"],
            Test
        );
        Assert.True(confirmed.Exit == 0, confirmed.Errors);
        await _cluster.UntilAsync(
            1,
            "everything runs on the other two",
            s => s.Slots.All(l => l is { Phase: SlotPhase.Started, Owner: "n1" or "n2" }),
            Test
        );

        _cluster.Start(3, _text);
        await _cluster.UntilAtHomeAsync(3, [1, 2, 3], Test);
    }

    /// <summary>A host that answers nothing is recognised by its own keep-alives, if they contain the hash of the
    /// cluster's key.</summary>
    [Fact]
    public async Task KeepAlive_OfTheOriginal_CountsWithTheClustersKeyAlone()
    {
        foreach (var node in Upgraded)
            _cluster.Start(node, _text);
        await _cluster.UntilAsync(
            1,
            "n3 is given up",
            s => s.Slots.Length == 3 && s.Slots.All(l => l.Phase == SlotPhase.Started),
            Test
        );
        // The host listens on another port, so nothing answers on the port of the cluster.
        using var original = new OriginalHost(new IPEndPoint(_cluster.EndPoint(3).Address, 0));

        original.Send(_cluster.EndPoint(1), AuthKeyRules.OldHashOf(new byte[64]));
        await _cluster.UntilAsync(
            1,
            "it is turned away",
            s => s.Counters.Any(c => c is { Name: "datagrams_rejected", Reason: "bad_signature", Count: > 0 }),
            Test
        );
        Assert.DoesNotContain((await _cluster.Control(1).StatusAsync(Test)).Nodes, n => n.RunsOriginal);

        original.Send(_cluster.EndPoint(1), _cluster.KeyHash);
        await _cluster.UntilEventAsync(2, "node.original_heard", 3, Test);
        // Resources that are not exclusive keep running.
        Assert.All((await _cluster.Control(2).StatusAsync(Test)).Slots, l => Assert.Equal(SlotPhase.Started, l.Phase));
    }

    private Task<ClusterStatus> LeftAsync(int asked) =>
        _cluster.UntilAsync(
            asked,
            "everything is left to n3",
            s =>
                s.Nodes.Any(n => n is { Name: "n3", RunsOriginal: true, Status: NodeStatus.Pending })
                && s.Slots.Length == 3
                && s.Slots.All(l => l.LeftTo == "n3"),
            Test
        );
}
