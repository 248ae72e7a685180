using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>A primary that acknowledges rows alone outlives its daemon.</summary>
[Timed]
public sealed class LostPrimaryStories
{
    private const string Accept = "drcm postgres accept-loss shop node2 --yes";
    private const string Advice = "start drcm on node1";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task AcceptLoss_StandbyStreamsFromThePrimary_IsRefusedUntilItsHostIsOff()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Story, "remote=node2 node3");
        await ShopCluster.RunAsync(shop[1], "drcm postgres init shop --yes");

        await shop[1].KillAsync(Test);

        await UntilAdviceAsync(shop, Advice);
        Assert.Contains(Advice, await ShopCluster.RunAsync(shop[2], $"! {Accept} 2>&1"), StringComparison.Ordinal);

        // The replicas would notice that only after wal_receiver_timeout.
        await shop[1].Host.PowerOffAsync(Test);

        await UntilAdviceAsync(shop, "accept-loss");
        await shop.UntilAsync("the data grow old", s =>
            s.Databases[0].Copies.Any(c => c is { Node: "node2", DelayMs: > 0 })
        );
        Assert.Equal("streaming", await ShopCluster.RunAsync(shop[2], "sql 'select status from pg_stat_wal_receiver'"));
    }

    private static Task UntilAdviceAsync(ShopCluster shop, string advice) =>
        shop.UntilAsync($"the status advises: {advice}", s =>
            s.Databases is [{ WhyNoPrimary: { } why }] && why.Contains(advice, StringComparison.Ordinal)
        );
}
