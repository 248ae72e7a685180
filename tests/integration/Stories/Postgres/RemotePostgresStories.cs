using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>A copy at another site, and the recipe for the loss of the first one.</summary>
[Timed]
public sealed class RemotePostgresStories
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task FirstSite_IsLost_RemoteCopyContinuesOnlyAfterARecovery()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Story, "remote=node3");
        await ShopCluster.RunAsync(shop[1], "drcm postgres init shop --yes");
        await shop.UntilAsync("only node2 may take over, and node3 follows", s =>
            s.Databases
                is [{ Successors: ["node2"], Copies: [_, _, { IsRemote: true, IsAwaited: false, DelayMs: not null }] }]
        );
        var refusal = await ShopCluster.RunAsync(shop[1], "! drcm postgres switchover shop node3 2>&1");
        Assert.Contains("node3 is a remote copy", refusal, StringComparison.Ordinal);
        Assert.DoesNotContain(Health.Of(await shop[1].Control.StatusAsync(Test)).Findings, f =>
            f.Code == "remote-behind"
        );

        await ShopCluster.RunAsync(shop[1], "sql 'create table sent as select 7 as n'");
        await shop.Hosts.UntilAsync(
            "node3 has the table",
            async _ => await ShopCluster.RunAsync(shop[3], "sql \"select to_regclass('sent')\"") == "sent",
            Test
        );
        await Task.WhenAll(shop[1].Host.PowerOffAsync(Test), shop[2].Host.PowerOffAsync(Test));
        await shop.Hosts.UntilAsync(
            "node3 has given the others up",
            async limit => (await shop[3].Control.RecoveryAsync(limit)).WhyNot.Length == 0,
            Test
        );
        Assert.Equal("t", await ShopCluster.RunAsync(shop[3], "sql 'select pg_is_in_recovery()'"));

        await ShopCluster.RunAsync(shop[3], "drcm cluster recover --yes");
        await shop.Hosts.UntilAsync(shop[3], "node3 serves", s => s.Databases is [{ Primary: "node3" }], Test);
        Assert.Equal("INSERT 0 1", await ShopCluster.RunAsync(shop[3], "sql 'insert into sent select n from sent'"));
    }
}
