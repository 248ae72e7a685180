using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Membership;

/// <summary>A daemon that cannot use its log stays up without a vote, and every status says so.</summary>
[Timed]
public sealed class DamagedLogStories : IDisposable
{
    private static readonly int[] All = [1, 2, 3];
    private readonly LoopbackCluster _cluster = new() { Timing = ClusterTiming.Loopback };

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _cluster.Dispose();

    /// <summary>The same happens when all spools are restored from backups of different times.</summary>
    [Fact]
    public async Task Start_TheOthersHaveAnotherHistory_StaysUpWithoutAVoteUntilItsSpoolIsMovedAway()
    {
        var text = _cluster.Text(All);
        foreach (var node in All)
            _cluster.Start(node, text);
        await _cluster.UntilAtHomeAsync(3, All, Test);
        Array.ForEach(All, _cluster.Kill);
        foreach (var node in new[] { 1, 2 })
        {
            MoveSpoolAway(node);
            _cluster.Start(node, text);
        }
        await UntilAsync(1, "the new cluster runs", s => s.Cluster.HasQuorum && s.Slots.Any(slot => slot.IsRunning));

        _cluster.Start(3, text);

        var own = await UntilAsync(3, "it names the damage", s => s.LogDamage is not null);
        Assert.Contains("restored from backups", own.LogDamage, StringComparison.Ordinal);
        Assert.Equal((0, 0), (own.Cluster.Applied, own.Cluster.LeaseRemainingMs));
        var other = await UntilAsync(1, "n3 is not up and says why", s =>
            s.Nodes.Single(n => n.Name == "n3") is { Status: not NodeStatus.Up, Trouble: not null }
        );
        Assert.Contains(Health.Of(other).Sentences, sentence =>
            sentence.Contains("it cannot use its log; run drcm status there", StringComparison.Ordinal)
        );
        var finding = Assert.Single(Health.Of(own).Findings, f => f.Severity == HealthLevel.Critical);
        Assert.Contains("move the spool directory away", finding.Text, StringComparison.Ordinal);

        Assert.Equal(0, await _cluster.TerminateAsync(3, Test));
        MoveSpoolAway(3);
        _cluster.Start(3, text);
        await UntilAsync(3, "it votes again", s => LoopbackCluster.Votes(s, All) && s.Cluster.LeaseRemainingMs > 0);
    }

    private void MoveSpoolAway(int node) => Directory.Move(_cluster.SpoolOf(node), $"{_cluster.SpoolOf(node)}.old");

    /// <summary>Unlike the cluster's own wait, this one does not compare states: there are two histories.</summary>
    private async Task<ClusterStatus> UntilAsync(int node, string what, Func<ClusterStatus, bool> holds)
    {
        ClusterStatus? last = null;
        await Wait.UntilAsync(
            what,
            async limit =>
            {
                try
                {
                    return holds(last = await _cluster.Control(node).StatusAsync(limit));
                }
                catch (ControlException)
                {
                    return false; // The daemon does not listen yet.
                }
            },
            Test,
            () => Task.FromResult(_cluster.SaidBy(node))
        );
        return last!;
    }
}
