using Drcm.Integration.Tests.Releases.Upgrades;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Integration.Tests.Stories.Postgres;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Monitoring;

/// <summary>Panels and alert rules agree with <c>drcm status</c> on three hosts with a database. Prometheus reaches
/// every host that is on, also one that is cut off from the others.</summary>
[Timed]
public sealed class DashboardStories(EarlierReleases releases)
{
    private const int HttpPort = 53898;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public Task PanelsAndAlerts_InFiveStates_AgreeWithTheStatus() => RunAsync(earlierDaemon: null);

    [Fact]
    public async Task PanelsAndAlerts_NodesOfLevelFour_AgreeWithTheStatus() =>
        await RunAsync(await releases.DaemonAsync(EarlierReleases.Fourth));

    private static async Task RunAsync(string? earlierDaemon)
    {
        Assert.SkipUnless(PrometheusServer.IsInstalled, "needs prometheus (apt-get install prometheus)");
        await using var shop = await ShopCluster.StartAsync(
            ClusterTiming.Story,
            program: earlierDaemon,
            site: $"sed -i 's/^http_port = 0/http_port = {HttpPort}/' /etc/drcm/cm.cfg"
        );
        using var prometheus = new PrometheusServer(
            "127.0.0.1:9090",
            Path.Combine(RepositoryScripts.Root, "ops", "prometheus"),
            shop.Hosts.Daemons.Select(d => (d.Name, $"{d.Host.Address}:{HttpPort}")),
            shop.Hosts.Network.Client
        );
        await shop.BeginAsync();
        await prometheus.UntilAsync("count(drcm_takeovers_total{cause='death'}) == 3", Test);
        var story = new Story(shop, prometheus, hasNewMetrics: earlierDaemon is null);

        await story.MaintainAsync();
        await story.CutPrimaryOffAsync();
        await story.LosePrimaryAndQuorumAsync();
    }

    private sealed class Story(ShopCluster shop, PrometheusServer prometheus, bool hasNewMetrics)
    {
        private readonly StatusComparison _comparison = new(prometheus, hasNewMetrics, Test);

        public async Task MaintainAsync()
        {
            await AgreeAsync("healthy", shop[1], ClusterOfHosts.IsAtHome);
            await UntilShownAsync("Last failover", hasNewMetrics ? "none seen" : "unknown");
            await ShopCluster.RunAsync(shop[1], "drcm maintenance on");
            await AgreeAsync("maintenance", shop[1], s => s.Cluster is { HasQuorum: true, InMaintenance: true });
            await ShopCluster.RunAsync(shop[1], "drcm maintenance off");
        }

        public async Task CutPrimaryOffAsync()
        {
            var cut = await shop.UntilWholeAsync();
            var others = shop.Hosts.Daemons.Remove(cut);
            await shop.Hosts.Network.PartitionAsync([cut.Host], others.Select(other => other.Host), Test);
            await prometheus.UntilAsync($"drcm_quorum{{instance='{cut.Name}'}} == 0", Test);
            await AgreeAsync("a node is cut off", others[0], status => RunsWithout(status, cut));
            await prometheus.UntilAsync("ALERTS{alertname='DrcmTakeover',cause='death'}", Test);
            await UntilShownAsync("Failovers", hasNewMetrics ? "1" : "unknown");
            await shop.Hosts.Network.HealAsync(Test);
        }

        public async Task LosePrimaryAndQuorumAsync()
        {
            var dead = await shop.UntilWholeAsync();
            var others = shop.Hosts.Daemons.Remove(dead);
            await dead.PowerOffAsync(Test);
            await AgreeAsync("a node is dead", others[0], status => RunsWithout(status, dead));
            await UntilShownAsync("Failovers", hasNewMetrics ? "2" : "unknown");
            if (hasNewMetrics)
                await SeeMeasuredTimesAsync();

            await shop.Hosts.Network.PartitionAsync([others[0].Host], [others[1].Host], Test);
            await prometheus.UntilAsync("count(drcm_quorum_margin < 0) == 2", Test);
            await AgreeAsync("no quorum", others[0], status => !status.Cluster.HasQuorum);
        }

        private static bool RunsWithout(ClusterStatus status, HostDaemon lost) =>
            status.Cluster.HasQuorum
            && ClusterOfHosts.IsWithout(status, lost.Name)
            && status.Nodes.Any(node => node.Name == lost.Name && node.Status == NodeStatus.Down);

        /// <summary>The node that was cut off has since read its own failover from the log, within moments.</summary>
        private async Task SeeMeasuredTimesAsync()
        {
            const string shortest = "min(min_over_time(drcm_last_failover_duration_seconds[1h]))";
            var seconds = await prometheus.TextAsync(shortest, "value", Test);
            var least = shop.Hosts.Timing.DeadAfter.TotalSeconds / 2;
            Assert.True(double.Parse(seconds, CultureInfo.InvariantCulture) > least, $"a failover took {seconds} s");
        }

        private async Task UntilShownAsync(string title, string text)
        {
            var shown = "";
            await Wait.UntilAsync(
                $"{title} shows {text}",
                async limit =>
                    (shown = await _comparison.Dashboard.ShownAsync(prometheus, title, null, "value", limit)) == text,
                Test,
                () => Task.FromResult($"it shows {shown}")
            );
        }

        private Task AgreeAsync(string state, HostDaemon asked, Func<ClusterStatus, bool> isReached) =>
            Wait.UntilAsync(
                $"{state}, and monitoring agrees with the status of {asked.Name}",
                async limit =>
                    await asked.Control.StatusAsync(limit) is var status
                    && isReached(status)
                    && await _comparison.AgreesAsync(status),
                Test,
                () => shop.Hosts.TellAsync(string.Join('\n', _comparison.Differences), Test)
            );
    }
}
