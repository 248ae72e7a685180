using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>A replicated PostgreSQL on hosts that have all the habits of a long past at once.</summary>
[Timed]
public sealed class OldHostPostgresStories
{
    /// <summary>The data are behind a link, in a folder of root with a quote, and have the settings of a
    /// restore.</summary>
    private const string Past = """
        owner pg_ctl stop
        real="$PGHOST/disk/bob's data"
        mkdir -m 755 "$PGHOST/disk" "$real.old" "$real.new" "$PGHOST/wal"
        echo mine | tee "$real.old/file" >"$real.new/file"
        mv "$PGDATA/pg_wal" "$PGHOST/wal"
        owner ln -s "$PGHOST/wal/pg_wal" "$PGDATA/pg_wal"
        mv "$PGDATA" "$real"
        ln -s "$real" "$PGDATA"
        owner mkdir "$real/conf.d"
        owner tee "$real/conf.d/site.conf" <<.
        default_transaction_isolation = serializable
        restore_command = 'sleep 0.3; exit 1'
        event_source = '$(uname -n)'
        .
        echo "include_dir 'conf.d'" >>"$real/postgresql.conf"
        echo "recovery_target_name = 'before'" >>"$real/postgresql.auto.conf"
        owner pg_ctl start -l "$PGDATA.log"
        touch -d '30 days ago' "$real" "$real.old" "$real.new"
        """;

    private const string Kept = """
        real=$(readlink "$PGDATA")
        cat "$real.old/file" "$real.new/file"
        owner postgres -C event_source
        dirname "$(readlink "$PGDATA/pg_wal")"
        """;

    [Fact]
    public async Task Database_BeginsMovesAndLosesAHost_KeepsAllRowsAndTheFilesOfEachHost()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Story, site: Past);
        await shop.BeginAsync();
        await shop.UntilRowAsync();

        await shop.MoveAsync(shop[2]);
        await shop.UntilRowAsync(notBy: shop[1]);
        var lost = await shop.UntilWholeAsync();
        await lost.PowerOffAsync(TestContext.Current.CancellationToken);
        await shop.UntilRowAsync(notBy: lost);
        await ShopCluster.BootAsync(lost);
        await shop.UntilWholeAsync();

        await shop.NoRowIsLostAsync();
        foreach (var host in shop.Hosts.Daemons)
            Assert.Equal($"mine\nmine\n{host.Name}\n/var/copied/wal", await ShopCluster.RunAsync(host, Kept));
    }
}
