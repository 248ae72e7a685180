using Drcm.Chaos.Databases;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>Replication slots of a site, and what a new primary has of them.</summary>
[Calm]
public sealed class SlotsPostgresStories
{
    private const string Logical = "echo 'wal_level = logical' >>$PGDATA/postgresql.conf";

    private const string Table = $"create table {RowWriter.Table} (number integer primary key)";

    /// <summary>Runs <c>sql</c> on the server of the subscriber.</summary>
    private const string AtSubscriber = "PGPORT=5499 sql";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Switchover_WithANamedSlotAndALogicalOne_TheFirstIsThereAndTheEventNamesTheOther()
    {
        await using var shop = await BeginAsync("physical_slots=barman");
        await ShopCluster.RunAsync(shop[1], "sql \"select pg_create_logical_replication_slot('feed', 'pgoutput')\"");
        const string restart = "select restart_lsn from pg_replication_slots where slot_name = 'barman'";
        await UntilAsync(shop, shop[1], $"sql \"select count(*) from ({restart}) s\"", "1");

        var read = await ShopCluster.RunAsync(
            shop[1],
            "sql \"select end_lsn from pg_replication_slot_advance('barman', pg_current_wal_lsn())\""
        );
        await UntilAsync(shop, shop[2], $"sql \"{restart}\"", read);
        await UntilAsync(
            shop,
            shop[1],
            "drcm postgres switchover shop node2 --dry-run | grep -c 'on node1: feed\\.' || :",
            "1"
        );
        await ShopCluster.RunAsync(shop[1], "drcm postgres switchover shop node2");

        Assert.Equal(read, await ShopCluster.RunAsync(shop[2], $"sql \"{restart}\""));
        var isInNextSegment =
            "right(pg_walfile_name(pg_current_wal_insert_lsn()), 16) > " + $"right(pg_walfile_name('{read}'), 16)";
        await UntilAsync(shop, shop[2], $"sql \"select {isInNextSegment}\"", "t");
        var move = Assert.Single(await shop.EventsAsync("database.move_ordered"));
        Assert.EndsWith("will not have the replication slots feed", move.Reason, StringComparison.Ordinal);
    }

    [Full]
    [Timed]
    [Fact]
    public async Task Subscriber_MoveAndPowerCutUnderWrites_MissesNoRowOrTheStatusNamesTheVersion()
    {
        await using var shop = await BeginAsync("logical_slots=yes", ClusterTiming.Story);
        var version = await ShopCluster.RunAsync(shop[1], "cat $PGDATA/PG_VERSION");
        if (int.Parse(version, CultureInfo.InvariantCulture) < WantedSlots.FirstWithLogical)
        {
            await shop.UntilNoteAsync(shop[1], "it needs PostgreSQL 17");
            return;
        }
        // PostgreSQL publishes no table that was made in single-user mode.
        await ShopCluster.RunAsync(shop[1], $"sql 'drop table {RowWriter.Table}; {Table}'");
        await shop.UntilRowAsync();
        await SubscribeAsync(shop);

        await UntilCopiedAsync(shop, shop[2]);
        await ShopCluster.RunAsync(shop[1], "drcm postgres switchover shop node2");
        await shop.UntilWholeAsync();
        await UntilCopiedAsync(shop, shop[1]);
        await UntilCopiedAsync(shop, shop[3]);
        await shop[2].Host.PowerOffAsync(Test);
        await shop.UntilRowAsync(notBy: shop[2]);

        await shop.NoRowIsLostAsync();
        var primary = shop.Hosts.DaemonOf((await shop[3].Control.StatusAsync(Test)).Databases[0].Primary!);
        await ShopCluster.RunAsync(primary, $"sql 'insert into {RowWriter.Table} values (-1)'");
        await UntilAsync(shop, shop[3], $"{AtSubscriber} 'select min(number) from {RowWriter.Table}'", "-1");
        const string rows = $"'select number from {RowWriter.Table} order by 1'";
        Assert.Equal(
            (await ShopCluster.RunAsync(primary, $"sql {rows}")).Split('\n'),
            (await ShopCluster.RunAsync(shop[3], $"{AtSubscriber} {rows}")).Split('\n')
        );
    }

    private static async Task SubscribeAsync(ShopCluster shop)
    {
        await ShopCluster.RunAsync(shop[1], $"sql 'create publication feed for table {RowWriter.Table}'");
        var source = $"host={TestNetwork.FloatingAddress(1)} user=postgres tcp_user_timeout=2000";
        await ShopCluster.RunAsync(
            shop[3],
            $"""
            owner initdb --no-sync /var/copied/subscriber
            owner pg_ctl start -D /var/copied/subscriber -l /var/copied/subscriber.log \
                -o '-p 5499 -k /var/copied -c wal_retrieve_retry_interval=200 -c wal_receiver_timeout=4s'
            {AtSubscriber} '{Table}'
            {AtSubscriber} "create subscription feed connection '{source}' publication feed with (failover)"
            """
        );
    }

    private static Task UntilCopiedAsync(ShopCluster shop, HostDaemon on) =>
        UntilAsync(shop, on, "sql 'select slot_name from pg_replication_slots where synced and not temporary'", "feed");

    private static Task UntilAsync(ShopCluster shop, HostDaemon on, string script, string output) =>
        shop.Hosts.UntilAsync(
            $"{script} prints {output} on {on.Name}",
            async _ => await ShopCluster.RunAsync(on, script) == output,
            Test
        );

    private static async Task<ShopCluster> BeginAsync(string options, ClusterTiming? timing = null)
    {
        var shop = await ShopCluster.StartAsync(timing ?? ClusterTiming.Calm, options, Logical);
        await shop.Hosts.ReadyAsync(shop.BeginAsync);
        return shop;
    }
}
