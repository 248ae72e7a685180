using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>node3 serves a database of its own in the folder that cm.cfg has for <c>shop</c>.</summary>
[Calm]
public sealed class OtherDatabaseStories
{
    private const string Wages = "sql 'select count(*) from wages'";

    [Full]
    [Fact]
    public async Task Apply_NodeWithAnotherDatabaseIsAdded_ItIsReplacedOnlyAfterAYes()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Calm);
        var all = ShopCluster.Configuration(ClusterTiming.Calm, "sync=available");
        var two = all.Remove(all.LastIndexOf("node_backup_groups", StringComparison.Ordinal));
        var server = await ShopCluster.RunAsync(shop[3], "sql 'create table wages as select 1' >/dev/null; server");
        await ApplyAsync(shop, two, "--yes");
        await ShopCluster.RunAsync(shop[1], "drcm postgres init shop --yes");

        foreach (var option in (string[])["--dry-run", "--yes"])
            Assert.Contains("node3 has other databases", await ApplyAsync(shop, all, option), StringComparison.Ordinal);
        await shop.UntilNoteAsync(shop[3], "drcm postgres reinit shop node3");
        await shop.UntilAsync("node2 may take over", s => s.Databases is [{ Successors: ["node2"] }]);
        await ShopCluster.RunAsync(shop[1], "drcm postgres switchover shop node2");
        var refusal = await ShopCluster.RunAsync(shop[1], "! drcm postgres reinit shop node3 </dev/null 2>&1");

        Assert.Contains("OTHER DATABASES", refusal, StringComparison.Ordinal);
        Assert.Equal(server, await ShopCluster.RunAsync(shop[3], $"{Wages} >/dev/null; server"));
        await ShopCluster.RunAsync(shop[1], "drcm postgres reinit shop node3 --yes");
        await shop.UntilWholeAsync();
        await ShopCluster.RunAsync(shop[3], $"test -f $PGDATA.replaced-*/PG_VERSION; ! {Wages}");
    }

    private static Task<string> ApplyAsync(ShopCluster shop, string file, string option) =>
        ShopCluster.RunAsync(
            shop[1],
            $"cat >$PGDATA.cfg <<'END'\n{file}\nEND\ndrcm config apply $PGDATA.cfg {option} 2>&1"
        );
}
