using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>The table of the writer is in a tablespace, whose place is a mount point on each host.</summary>
[Calm]
public sealed class TablespaceStories
{
    private const string Place = "/var/copied/fast";

    private const string Disk = "/var/copied/disk";

    private const string Mount = $"mkdir -p {Place} {Disk}; chown postgres {Disk}; mount --bind {Disk} {Place}";

    private const string Site = $"""
        [ "$1" = 3 ] || ({Mount})
        [ "$1" = 1 ] || exit 0
        sql "create tablespace fast location '{Place}'"
        sql 'alter table ledger set tablespace fast'
        """;

    [Fact]
    public async Task Database_WithATablespace_BeginsLosesADiskAndMoves()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Calm, site: Site);

        var refusal = await ShopCluster.RunAsync(shop[1], "! drcm postgres init shop --dry-run 2>&1");
        Assert.Matches($"node3 cannot copy the data: .* {Place}, which is missing here", refusal);
        await ShopCluster.RunAsync(shop[3], $"test ! -e {Place}; {Mount}");
        await shop.BeginAsync();
        await shop.UntilRowAsync();

        await ShopCluster.RunAsync(shop[2], $"umount --lazy {Place}");
        await shop.UntilNoteAsync(shop[2], "is missing; mount its disk");
        refusal = await ShopCluster.RunAsync(shop[1], "! drcm postgres switchover shop node2 2>&1");
        Assert.Contains("node2 lacks a tablespace", refusal, StringComparison.Ordinal);
        refusal = await ShopCluster.RunAsync(shop[1], "! drcm postgres reinit shop node2 2>&1");
        Assert.Contains("does not belong to postgres here", refusal, StringComparison.Ordinal);
        await ShopCluster.RunAsync(shop[2], $"rmdir {Place}; rm -r {Disk}; {Mount}; drcm postgres reinit shop node2");
        await shop.UntilWholeAsync();

        await ShopCluster.RunAsync(shop[1], "drcm postgres switchover shop node2");
        await shop.UntilWholeAsync();
        await ShopCluster.RunAsync(shop[2], "drcm postgres reinit shop node1");
        await ShopCluster.RunAsync(shop[1], $"test -d {Place}/drcm.replaced-*/PG_*; test -d {Place}/drcm.copy-*/PG_*");
        await shop.UntilRowAsync();
        await shop.NoRowIsLostAsync();
    }
}
