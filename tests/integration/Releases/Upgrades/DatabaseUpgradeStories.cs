using Drcm.Chaos.Databases;
using Drcm.Integration.Tests.Node.History;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Integration.Tests.Stories.Postgres;
using Drcm.StateMachine;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Upgrades;

/// <summary>A cluster with a replicated PostgreSQL is upgraded node by node, while a client writes.</summary>
[Timed]
public sealed class DatabaseUpgradeStories(EarlierReleases releases)
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>As the packages do it. The primary that the earlier release has promoted keeps running.</summary>
    [Fact]
    public Task Upgrade_DaemonsAreExchanged_NoRowIsLostAndATakeoverWorks() =>
        UpgradeAsync(EarlierReleases.Previous, d => d.KillAsync(Test), [1, 2, 3]);

    /// <summary>The primary moves between the releases.</summary>
    [Full]
    [Fact]
    public Task Upgrade_DaemonsAreStopped_NoRowIsLostAndATakeoverWorks() =>
        UpgradeAsync(EarlierReleases.Previous, d => d.TerminateAsync(Test), [2, 1, 3]);

    [Full]
    [Fact]
    public Task Upgrade_DaemonsOfTheThirdReleaseAreExchanged_NoRowIsLostAndATakeoverWorks() =>
        UpgradeAsync(EarlierReleases.Third, d => d.KillAsync(Test), [1, 2, 3]);

    [Full]
    [Fact]
    public Task Upgrade_DaemonsOfTheThirdReleaseAreStopped_NoRowIsLostAndATakeoverWorks() =>
        UpgradeAsync(EarlierReleases.Third, d => d.TerminateAsync(Test), [2, 1, 3]);

    [Full]
    [Fact]
    public Task Upgrade_DaemonsOfTheFourthReleaseAreExchanged_NoRowIsLostAndATakeoverWorks() =>
        UpgradeAsync(EarlierReleases.Fourth, d => d.KillAsync(Test), [1, 2, 3]);

    [Full]
    [Fact]
    public Task Upgrade_DaemonsOfTheFourthReleaseAreStopped_NoRowIsLostAndATakeoverWorks() =>
        UpgradeAsync(EarlierReleases.Fourth, d => d.TerminateAsync(Test), [2, 1, 3]);

    private async Task UpgradeAsync(string release, Func<HostDaemon, Task> end, int[] order)
    {
        var old = await releases.DaemonAsync(release);
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Story, program: old);
        await shop.BeginAsync();
        await shop.UntilRowAsync();
        // So the history has more than one promotion of the earlier release.
        await shop.MoveAsync(shop[2]);
        await shop.UntilRowAsync(notBy: shop[1]);
        await LoseBothReplicasAsync(shop);
        var copies = await CopiesAsync(shop);

        foreach (var daemon in order.Select(n => shop[n]))
        {
            await end(daemon);
            // Release fc604ebd would delete them.
            await ShopCluster.RunAsync(daemon, SiteFolders.Make);
            daemon.Program = TestPrograms.Daemon;
            await daemon.StartAsync(Test);
            await shop.Hosts.UntilAsync(
                "it names the folders without a record",
                () =>
                    daemon
                        .LastLines(int.MaxValue)
                        .Any(l =>
                            l.Contains(
                                $"has no record of {ShopCluster.Data}.copy-{SiteFolders.Date}, ",
                                StringComparison.Ordinal
                            )
                        ),
                Test
            );
            await shop.UntilWholeAsync();
            await shop.UntilRowAsync();
        }
        await shop.UntilAsync("all features are there", s => s.Cluster.FeatureLevel == FeatureLevel.Newest);
        foreach (var daemon in shop.Hosts.Daemons)
            await HostHistory.AuditAsync(daemon, ["verify"], Test);

        var primary = await shop.UntilWholeAsync();
        await primary.PowerOffAsync(Test);
        await shop.UntilRowAsync(notBy: primary);
        await ShopCluster.BootAsync(primary);
        // A copy that counts as stray, or that is replaced, gets another name.
        Assert.Equal(copies, await CopiesAsync(shop));
        await shop.NoRowIsLostAsync();
        foreach (var daemon in shop.Hosts.Daemons)
            Assert.Empty(await SiteFolders.DamagedAsync(daemon.Host, Test));
    }

    /// <summary>For a moment, commits wait for no replica. The releases have different words for that in their
    /// histories.</summary>
    private static async Task LoseBothReplicasAsync(ShopCluster shop)
    {
        var primary = await shop.UntilWholeAsync();
        var port = await ShopCluster.RunAsync(primary, "sql 'show port'");
        await ChangeRuleAsync("add");
        await ShopCluster.RunAsync(primary, "sql 'select pg_terminate_backend(pid) from pg_stat_replication'");
        await shop.UntilAsync("commits wait for no replica", s => s.Databases[0].Needed == 0);
        await ChangeRuleAsync("del");

        async Task ChangeRuleAsync(string verb)
        {
            foreach (var replica in shop.Hosts.Daemons.Where(d => d != primary))
                await ShopCluster.RunAsync(replica, $"ip rule {verb} ipproto tcp dport {port} prohibit");
        }
    }

    private static async Task<string> CopiesAsync(ShopCluster shop) =>
        string.Join(
            ' ',
            (await shop.Hosts.StatusAsync(await shop.UntilWholeAsync(), Test))
                .Databases[0]
                .Copies.Select(c => c.Copy)
                .Order(StringComparer.Ordinal)
        );
}
