using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Membership;

/// <summary>Real daemons: n2 is patched while the witness n3 is off, and n1 takes the votes over (O11).</summary>
[Timed]
public sealed class VoteHandoverStories : IDisposable
{
    private readonly LoopbackCluster _cluster = new() { Timing = ClusterTiming.Loopback };

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private string Text => _cluster.Text([1, 2, 3], witness: 3);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Standby_WitnessIsOff_BothNodesArePatchedAndAllVoteAgain()
    {
        await LoseWitnessAsync();
        var refused = await _cluster.RunAsync(1, ["node", "standby", "n2", "--dry-run"], Test);
        Assert.Equal(1, refused.Exit);
        Assert.Contains("because n3 is down", refused.Errors, StringComparison.Ordinal);

        foreach (var (patched, other) in new[] { (2, 1), (1, 2) })
        {
            await HandOverAsync(patched);
            await _cluster.UntilAsync(
                other,
                "it decides alone",
                s => s.Nodes[patched - 1].Status == NodeStatus.Down && s.Cluster is { HasQuorum: true, Pair: null },
                Test
            );
            _cluster.Start(patched, Text);
            await _cluster.UntilAsync(other, "it is back", s => s.Nodes[patched - 1].Status == NodeStatus.Up, Test);
            await DoneAsync(other, "node", "activate", $"n{patched}");
            var status = await _cluster.UntilAtHomeAsync(patched, [other], Test);
            var votes = Assert.Single(Health.Of(status).Findings, finding => finding.Code == "votes-handed-over");
            Assert.EndsWith("a second vote waits for a third", votes.Remedy, StringComparison.Ordinal);
        }
        _cluster.Start(3, Text);

        await _cluster.UntilAtHomeAsync(3, [1, 2, 3], Test);
    }

    /// <summary>n2 has been up in between, so its promises and its history are newer than the log that it has
    /// kept.</summary>
    [Fact]
    public async Task Recover_TheOnlyVoterIsLostDuringAReboot_ThePatchedNodeContinues()
    {
        await LoseWitnessAsync();
        await HandOverAsync(2);
        await _cluster.UntilAsync(1, "n2 is down", s => s.Nodes[1].Status == NodeStatus.Down, Test);
        _cluster.Start(2, Text);
        var lost = await _cluster.UntilAsync(
            2,
            "n2 has a lease",
            s => s.Nodes is [_, { Status: NodeStatus.Up }, _] && s.Cluster.LeaseRemainingMs > 0,
            Test
        );
        _cluster.Kill(1);
        _cluster.Kill(2);
        _cluster.Start(2, Text);
        await Wait.UntilAsync(
            "n2 may recover the cluster",
            async _ => (await _cluster.RunAsync(2, ["cluster", "recover", "--dry-run"], Test)).Exit == 0,
            Test
        );

        await DoneAsync(2, "cluster", "recover", "--yes");
        await _cluster.UntilAsync(2, "n2 leads", s => s.Cluster.HasQuorum, Test);
        await DoneAsync(2, "node", "activate", "n2");

        var recovered = await _cluster.UntilAsync(
            2,
            "n2 runs everything",
            s => s.Slots.All(slot => slot is { Phase: SlotPhase.Started, Owner: "n2" }),
            Test
        );
        Assert.All(recovered.Slots, slot => Assert.True(slot.Token > lost.Cluster.Applied));
        Assert.Equal(0, await _cluster.TerminateAsync(2, Test));
        Assert.Empty(Directory.GetFiles(_cluster.SpoolOf(2), "*.damaged"));
    }

    private async Task LoseWitnessAsync()
    {
        foreach (var node in new[] { 1, 2, 3 })
            _cluster.Start(node, Text);
        await _cluster.UntilAsync(
            1,
            "all are up",
            s => !s.Nodes.IsEmpty && s.Nodes.All(n => n.Status == NodeStatus.Up),
            Test
        );
        await _cluster.UntilAtHomeAsync(1, [1, 2, 3], Test);
        _cluster.Kill(3);
        await _cluster.UntilAsync(1, "n3 is down", s => s.Nodes[2].Status == NodeStatus.Down, Test);
    }

    private async Task HandOverAsync(int node)
    {
        await DoneAsync(node, "node", "standby", $"n{node}", "--hand-over-votes", "--wait");
        _cluster.Kill(node);
    }

    private async Task DoneAsync(int node, params string[] words)
    {
        var result = await _cluster.RunAsync(node, words, Test);
        Assert.True(result.Exit == 0, result.Output + result.Errors);
    }
}
