using Drcm.Integration.Tests.Node.History;
using Drcm.Integration.Tests.Node.Peers.Solo;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Upgrades;

/// <summary>Two nodes without a witness, one of an earlier release and one of this.</summary>
[Timed]
public sealed class MixedPairStories(EarlierReleases releases)
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Full]
    [Fact]
    public Task PowerOff_EachInTurn_TheOtherContinuesAloneAndTheReturnedNodeTakesItsSnapshot() =>
        PowerOffEachAsync(EarlierReleases.First);

    [Fact]
    public Task PowerOff_EachInTurnWithThePreviousRelease_TheOtherContinuesAloneAndTheReturnedNodeTakesItsSnapshot() =>
        PowerOffEachAsync(EarlierReleases.Previous);

    [Full]
    [Fact]
    public Task PowerOff_EachInTurnWithTheThirdRelease_TheOtherContinuesAloneAndTheReturnedNodeTakesItsSnapshot() =>
        PowerOffEachAsync(EarlierReleases.Third);

    [Full]
    [Fact]
    public Task PowerOff_EachInTurnWithTheFourthRelease_TheOtherContinuesAloneAndTheReturnedNodeTakesItsSnapshot() =>
        PowerOffEachAsync(EarlierReleases.Fourth);

    /// <summary>A generation begins with a snapshot, so the returning node has to read a snapshot of the other
    /// release.</summary>
    private async Task PowerOffEachAsync(string release)
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        var old = await releases.DaemonAsync(release);
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Story,
            PairConfiguration.Text(ClusterTiming.Story, ThirdNode.None),
            _ => { },
            Test,
            hosts: 2,
            program: n => n == 1 ? old : TestPrograms.Daemon
        );
        using var observer = cluster.Observe();
        await UntilWellAsync(cluster);

        foreach (var gone in cluster.Daemons)
        {
            var survivor = cluster.Daemons.Single(d => d != gone);
            await gone.PowerOffAsync(Test);
            await cluster.UntilAsync(
                survivor,
                "the other one is silent",
                s => s.Nodes.Single(n => n.Name == gone.Name).HeardMs > s.Cluster.DeadAfterMs,
                Test
            );
            // The survivor may not continue by itself yet, because its daemon has just started (T1). If it does, this
            // command is refused, which is fine.
            await survivor.Control.CommandAsync(new ConfirmDownRequest(gone.Name, "its plug is out"), Test);
            await cluster.UntilAsync(
                survivor,
                "it has everything",
                s => s.Cluster.Pair is { IsAlone: true } && ClusterOfHosts.IsWithout(s, gone.Name),
                Test
            );
            await gone.Host.PowerOnAsync(Test);
            await gone.StartAsync(Test);
            await UntilWellAsync(cluster);
            Assert.Contains(gone.LastLines(int.MaxValue), l => l.Contains("from a snapshot", StringComparison.Ordinal));
        }
        Assert.Equal(0, observer.DoubleSamples);
        await HostHistory.AuditAsync(cluster.Daemons[1], ["verify"], Test);
    }

    /// <summary>Waits until everything runs at home, either node may continue alone, and both have the same state at
    /// the same index.</summary>
    private static async Task UntilWellAsync(ClusterOfHosts cluster)
    {
        await cluster.UntilAllAsync("everything runs at home, and either may continue alone", IsWell, Test);
        await cluster.WithinTimeoutAsync(
            "both have applied the same index",
            async limit =>
            {
                while (true)
                {
                    var seen = await Task.WhenAll(cluster.Daemons.Select(d => d.Control.StatusAsync(limit)));
                    if (seen[0].Cluster.Applied != seen[1].Cluster.Applied)
                        continue;
                    Assert.Equal(seen[0].Cluster.StateDigest, seen[1].Cluster.StateDigest);
                    return true;
                }
            },
            Test
        );
    }

    private static bool IsWell(ClusterStatus status) =>
        ClusterOfHosts.IsAtHome(status) && status.Cluster.Pair is { MayGoAlone: true, IsAlone: false };
}
