using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>The daemon ends or is frozen, and its host continues.</summary>
[Calm]
public sealed class DaemonStories
{
    private static readonly IPAddress Front1 = ClusterConfiguration.AddressOf(1);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Start_AllHosts_EverythingRunsAtHome()
    {
        await using var cluster = await UsualCluster.StartAsync(ClusterTiming.Calm, Test);
        for (var node = 1; node <= ClusterConfiguration.Nodes; node++)
        {
            var view = await HostView.OfAsync(cluster.Daemons[node - 1].Host, Test);
            Assert.Equal(ClusterConfiguration.AtHome(node), view.Resources);
        }
    }

    /// <summary>Nobody restarts the daemon. Its guard releases the exclusive resources before a backup node starts
    /// them. The other resources continue to run.</summary>
    [Timed]
    [Fact]
    public async Task DaemonKilled_NeverStartedAgain_TheGuardReleasesBeforeABackupTakesOver()
    {
        await using var cluster = await UsualCluster.StartAsync(ClusterTiming.Story, Test);
        using var observer = cluster.Observe();
        await cluster.Daemons[0].KillAsync(Test);
        await cluster.UntilAllAsync("node1 owns nothing", s => ClusterOfHosts.IsWithout(s, "node1"), Test);
        var leftBehind = await HostView.OfAsync(cluster.Daemons[0].Host, Test);
        Assert.Equal(["application:worker1", "filesystem:data1", "service:web1"], leftBehind.Resources);
        await cluster.RepairAsync(Test);
        await cluster.WithinTimeoutAsync(
            "node1 alone has its address",
            ct => observer.WaitForAsync(Front1, ct, "node1"),
            Test
        );
        Assert.Equal(0, observer.DoubleSamples);
    }

    /// <summary>A stopped process cannot release its resources. The kernel kills it at its deadline, and the guard
    /// releases them. The next daemon reports the reason.</summary>
    [Timed]
    [Fact]
    public async Task DaemonFrozen_TheKernelEndsItAndNobodyHoldsTwice()
    {
        await using var cluster = await UsualCluster.StartAsync(ClusterTiming.Story, Test);
        using var observer = cluster.Observe();
        await cluster.Daemons[0].FreezeUntilDeadAsync(Test);
        await cluster.UntilAllAsync("node1 owns nothing", s => ClusterOfHosts.IsWithout(s, "node1"), Test);
        await cluster.RepairAsync(Test);
        await cluster.WithinTimeoutAsync(
            "node1 alone has its address",
            ct => observer.WaitForAsync(Front1, ct, "node1"),
            Test
        );
        Assert.Equal(0, observer.DoubleSamples);
        var told = (await ClusterOfHosts.EventsAsync(cluster.Daemons[1], Test)).Last(e =>
            e is { Event: "node.started", Node: "node1" }
        );
        Assert.Contains(
            "; the daemon before it was killed at its deadline, because it had not run for ",
            told.Reason,
            StringComparison.Ordinal
        );
        Assert.Single(cluster.Daemons[0].LastLines(int.MaxValue), l =>
            l.Contains("the previous drcmd was killed at its deadline: it had not run for ", StringComparison.Ordinal)
        );
    }

    [Timed]
    [Fact]
    public async Task DaemonTerminated_AndStartedAgain_HandsOverBeforeItIsMissedAndFailsBack()
    {
        await using var cluster = await UsualCluster.StartAsync(ClusterTiming.Story, Test);
        var daemon = cluster.Daemons[0];
        using var observer = cluster.Observe();
        using var asker = cluster.Network.Client.Ask(Front1);
        await cluster.WithinTimeoutAsync(
            "node1 answers",
            ct => asker.FirstAsync(h => h == "node1", TimeSpan.Zero, ct),
            Test
        );
        var before = (await cluster.StatusAsync(daemon, Test)).Cluster.Applied;
        var told = cluster.Network.Now;
        Assert.Equal(0, await daemon.TerminateAsync(Test));
        Assert.Empty((await HostView.OfAsync(daemon.Host, Test)).Resources);
        await cluster.WithinTimeoutAsync(
            "its backup answers",
            ct => asker.FirstAsync(h => h != "node1", told, ct),
            Test
        );
        TestRecord.InTime(
            asker.LongestSilence(told) < cluster.Timing.DeadAfter,
            $"silent for {asker.LongestSilence(told)}"
        );
        await cluster.RepairAsync(Test);
        await cluster.WithinTimeoutAsync("node1 has it again", ct => observer.WaitForAsync(Front1, ct, "node1"), Test);
        Assert.Equal(0, observer.DoubleSamples);
        var moved = (await ClusterOfHosts.EventsAsync(daemon, Test)).First(e =>
            e.Index > before && (e.Event == "node.down" || e is { Event: "resource.started", Slot: "ip:front1@node1" })
        );
        TestRecord.InTime(moved.Event == "resource.started", $"before the handover: {moved.Reason}");
        Assert.Equal(ClusterConfiguration.AtHome(1), (await HostView.OfAsync(daemon.Host, Test)).Resources);
    }
}
