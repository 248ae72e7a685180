using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>What <c>drcm postgres upgrade</c> refuses without a second version.</summary>
[Calm]
public sealed class RefusedUpgradeStories
{
    [Fact]
    public async Task Upgrade_WhatCannotWork_IsRefusedBeforeAnythingStops()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Calm);
        await shop.BeginAsync();
        async Task RefusesAsync(string version, string why) =>
            Assert.Contains(
                why,
                await ShopCluster.RunAsync(shop[2], $"! drcm postgres upgrade shop {version} --yes 2>&1"),
                StringComparison.Ordinal
            );

        await RefusesAsync("18.1", "is no major version");
        await RefusesAsync("13", "name a higher version");
        await RefusesAsync("99", "install the server package of 99");
        foreach (var daemon in shop.Hosts.Daemons)
            await ShopCluster.RunAsync(daemon, "owner mkdir /var/copied/fast");
        await ShopCluster.RunAsync(shop[1], "sql \"create tablespace fast location '/var/copied/fast'\"");
        await RefusesAsync("99", "tablespaces");

        Assert.Empty(await shop.EventsAsync("database.stopped"));
    }
}
