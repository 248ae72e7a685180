using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary><c>drcm postgres init --create</c>.</summary>
[Calm]
public sealed class CreatedDatabaseStories
{
    private const string Folder = "/var/copied/new";
    private const string Create = "drcm postgres init shop --create 2>&1";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Create_OnlyIfAllNodesAnswerAndHaveNoData_BeginsTheDatabase()
    {
        await using var shop = await ShopCluster.StartAsync(
            ClusterTiming.Calm,
            site: "owner pg_ctl stop",
            cluster: Folder
        );
        await shop.UntilAsync("the feature level is reached", s => s.Cluster.FeatureLevel >= FeatureLevel.Sixth);

        await ShopCluster.RunAsync(shop[3], $"mv $PGDATA {Folder}");
        await RefusedAsync(shop[1], $"node3 has data in {Folder}");
        await RefusedAsync(shop[3], "is not empty");
        await ShopCluster.RunAsync(shop[3], $"rm {Folder}/PG_VERSION");
        await RefusedAsync(shop[1], "node3 is not ready");
        await ShopCluster.RunAsync(shop[3], $"rm -r {Folder}");

        await ShopCluster.RunAsync(shop[2], $"echo '/dev/sdz {Folder} ext4 defaults' >>/etc/fstab");
        await RefusedAsync(shop[1], $"{Folder} of /etc/fstab is not mounted");
        await RefusedAsync(shop[2], $"{Folder} of /etc/fstab is not mounted");
        await ShopCluster.RunAsync(shop[2], "sed -i /sdz/d /etc/fstab");

        await shop[3].TerminateAsync(Test);
        await RefusedAsync(shop[1], "node3 does not answer");
        await shop[3].StartAsync(Test);
        await ShopCluster.RunAsync(shop[1], $"until {Create} --dry-run; do sleep 0.2; done; test ! -e {Folder}");

        await ShopCluster.RunAsync(shop[1], Create);

        await shop.UntilWholeAsync();
        await ShopCluster.RunAsync(shop[2], $"grep -q C.UTF-8 {Folder}/postgresql.conf");
        await RefusedAsync(shop[2], "has begun already");
    }

    private static async Task RefusedAsync(HostDaemon on, string why) =>
        Assert.Contains(why, await ShopCluster.RunAsync(on, $"! {Create}"), StringComparison.Ordinal);
}
