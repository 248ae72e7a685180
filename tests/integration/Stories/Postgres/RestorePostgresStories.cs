using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary><c>drcm postgres restore</c> with a real pgBackRest, whose repository all hosts share.</summary>
[Calm]
public sealed class RestorePostgresStories : IDisposable
{
    private const string Rows = "select string_agg(n::text, ' ' order by n) from t";

    private const string Restored = "$PGDATA.restored";

    private const string Newest = "$(ls -d $PGDATA.replaced-* | tail -n 1)";

    private readonly DirectoryInfo _repository = Directory.CreateTempSubdirectory("drcm-backups-");

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _repository.Delete(recursive: true);

    [Fact]
    public async Task Restore_ToATimeAndThenIntoTheHistoryThatItEnded_AllNodesHaveThoseRows()
    {
        await using var shop = await BeginAsync();
        var first = await InsertAsync(shop[1], 1);
        await ShopCluster.RunAsync(shop[1], "drcm postgres switchover shop node2");
        await shop.UntilAsync("the status has the backup", s => s.Databases is [{ Backups.Newest: not null }]);
        var second = await InsertAsync(shop[2], 2);
        await InsertAsync(shop[2], 3);

        var look = await ShopCluster.RunAsync(shop[3], $"! drcm postgres restore shop --to '{first}' </dev/null 2>&1");
        Assert.Contains("postgres:shop is unchanged", look, StringComparison.Ordinal);
        await ShopCluster.RunAsync(shop[3], "drcm postgres restore shop --rehearse && test ! -e $PGDATA.rehearsal");
        await shop.Hosts.UntilEventAsync(shop[1], "it is recorded", e => e.Event == "database.rehearsed", Test);
        Assert.Equal("1", await ShopCluster.RunAsync(shop[3], $"PGHOST={Restored} sql \"{Rows}\""));
        Assert.Equal("1 2 3", await RowsAsync(shop[2]));

        await ShopCluster.RunAsync(shop[3], $"drcm postgres restore shop --from {Restored} --yes");
        await AllHaveAsync(shop, shop[3], "1");
        await InsertAsync(shop[3], 4);
        await ShopCluster.RunAsync(shop[2], "ls $PGDATA.replaced-*/PG_VERSION; rm -r $PGDATA.replaced-*");

        await ShopCluster.RunAsync(shop[2], $"drcm postgres restore shop --to '{second}' --yes");
        await shop.UntilAsync("node2 serves", s => s.Databases is [{ Primary: "node2" }]);
        Assert.Equal("1 2", await RowsAsync(shop[2]));
        await ShopCluster.RunAsync(shop[2], "backrest check");
    }

    [Full]
    [Fact]
    public async Task Restore_IsCancelledInItsReplay_LeavesNeitherFolderNorServer()
    {
        await using var shop = await BeginAsync();
        var time = await InsertAsync(shop[1], 1);
        await HangAtAsync(shop[2], "archive-get");
        var job = ShopCluster.RunAsync(shop[2], $"! drcm postgres restore shop --to '{time}' --yes 2>&1");
        await UntilHangsAsync(shop[2], job);

        await ShopCluster.RunAsync(shop[2], $"drcm postgres cancel shop; [ ! -e {Restored} ]");

        Assert.Contains("has cancelled the command", await job, StringComparison.Ordinal);
        Assert.Empty(await shop.EventsAsync("database.stopped"));
    }

    [Full]
    [Fact]
    public async Task Restore_WhatCannotWork_IsRefusedAndTheDatabaseServesOn()
    {
        await using var shop = await BeginAsync();
        const string other = "/var/copied/other";
        await ShopCluster.RunAsync(shop[2], $"owner initdb --no-sync {other}");

        (string Options, string Why)[] refused =
        [
            ("--to 2020-01-01", "the first backup has ended at"),
            ("--from $PGDATA", "has the data that are in use"),
            ($"--from {other}", "is another database"),
            ("--from /var/copied/nothing", "does not exist"),
        ];
        foreach (var (options, why) in refused)
        {
            var said = await ShopCluster.RunAsync(shop[2], $"! drcm postgres restore shop {options} --yes 2>&1");
            Assert.Contains(why, said, StringComparison.Ordinal);
        }

        Assert.Empty(await shop.EventsAsync("database.stopped"));
    }

    [Full]
    [Fact]
    public async Task Rehearse_ARestoreToBeforeADropBegins_GivesWayAndTheDatabaseReturns()
    {
        await using var shop = await BeginAsync();
        await ShopCluster.RunAsync(shop[2], "! drcm postgres restore shop --rehearse --backup none");
        await shop.Hosts.UntilEventAsync(shop[1], "it is recorded", e => e.Event == "database.rehearsal_failed", Test);
        await ShopCluster.RunAsync(shop[1], "sql 'create database crm'");
        var time = await InsertAsync(shop[1], 1);
        await ShopCluster.RunAsync(shop[1], "sql 'drop database crm'");
        await HangAtAsync(shop[2], ".rehearsal");
        var rehearsal = ShopCluster.RunAsync(shop[2], "! drcm postgres restore shop --rehearse 2>&1");
        await UntilHangsAsync(shop[2], rehearsal);

        var said = await ShopCluster.RunAsync(shop[2], $"! drcm postgres restore shop --to '{time}' </dev/null 2>&1");
        await ShopCluster.RunAsync(shop[2], $"drcm postgres restore shop --from {Restored} --yes");

        Assert.Contains("the rehearsal has given way", await rehearsal, StringComparison.Ordinal);
        await ShopCluster.RunAsync(shop[2], "test ! -e $PGDATA.rehearsal");
        Assert.Contains("before the drop of the database crm", said, StringComparison.Ordinal);
        Assert.Equal("1", await RowsAsync(shop[2]));
        await ShopCluster.RunAsync(shop[2], "sql 'create database clone template crm'");
    }

    [Full]
    [Timed]
    [Fact]
    public async Task Restore_WithATablespaceAndPowerCuts_EndsWithTheRestoredRowsAndCanBeUndone()
    {
        await using var shop = await BeginAsync(ClusterTiming.Story);
        foreach (var daemon in shop.Hosts.Daemons)
            await ShopCluster.RunAsync(daemon, "owner mkdir /var/copied/fast");
        await ShopCluster.RunAsync(
            shop[1],
            """
            sql "create tablespace fast location '/var/copied/fast'"
            sql 'alter table t set tablespace fast'
            backrest backup
            """
        );
        var first = await InsertAsync(shop[1], 1);
        await InsertAsync(shop[1], 2);
        await ShopCluster.RunAsync(shop[2], $"! drcm postgres restore shop --to '{first}' </dev/null");
        await shop[2].Host.PowerOffAsync(Test);
        await ShopCluster.BootAsync(shop[2]);
        await shop.UntilWholeAsync();

        await ShopCluster.RunAsync(shop[2], "drcm resource stop group:shop");
        await shop.Hosts.UntilEventAsync(shop[2], "it has stopped", e => e.Event == "database.stopped", Test);
        await ShopCluster.RunAsync(shop[2], $"drcm postgres restore shop --from {Restored} --yes");
        await shop[2].Host.PowerOffAsync(Test);
        await ShopCluster.BootAsync(shop[2]);
        await ShopCluster.RunAsync(shop[1], "drcm resource start group:shop");
        await AllHaveAsync(shop, shop[2], "1");

        await ShopCluster.RunAsync(shop[1], $"drcm postgres restore shop --from {Newest} --yes");
        Assert.Equal("1 2", await RowsAsync(shop[1]));
    }

    [Full]
    [Fact]
    public async Task Restore_AllDataAreGoneAndTheArchiveLacksATimeline_RestoresAndFillsTheGap()
    {
        await using var shop = await BeginAsync();
        var first = await InsertAsync(shop[1], 1);
        await InsertAsync(shop[1], 2);
        await ShopCluster.RunAsync(shop[1], "backrest check; drcm resource stop group:shop");
        await shop.Hosts.UntilEventAsync(shop[2], "it has stopped", e => e.Event == "database.stopped", Test);
        // The database stays stopped, so the timeline of this restore is never archived.
        await ShopCluster.RunAsync(shop[1], $"drcm postgres restore shop --to '{first}' --yes");
        await ShopCluster.RunAsync(shop[2], "cd $PGDATA; rm -r $(ls | grep -v '^p.*conf$')");

        await ShopCluster.RunAsync(shop[2], $"drcm postgres restore shop --to '{first}' --yes");
        await ShopCluster.RunAsync(shop[2], "drcm resource start group:shop");
        await shop.UntilAsync("node2 serves", s => s.Databases is [{ Primary: "node2" }]);

        Assert.Equal("1", await RowsAsync(shop[2]));
        var archived = await ShopCluster.RunAsync(shop[2], "backrest check; backrest repo-ls archive/shop --recurse");
        Assert.All([2, 3, 4, 5], n => Assert.Contains($"{n:X8}.history", archived, StringComparison.Ordinal));
    }

    private static Task<string> RowsAsync(HostDaemon on) => ShopCluster.RunAsync(on, $"sql \"{Rows}\"");

    /// <summary>Lets each call of pgBackRest hang that has this text in its arguments.</summary>
    private static Task<string> HangAtAsync(HostDaemon on, string text) =>
        ShopCluster.RunAsync(
            on,
            $$"""
            cp /usr/bin/pgbackrest /var/copied/pgbackrest
            cat >/var/copied/slow <<'.'
            #!/bin/bash
            [[ $* != *{{text}}* ]] || { touch /var/copied/hangs; exec sleep 3600; }
            exec -a /usr/bin/pgbackrest /var/copied/pgbackrest "$@"
            .
            chmod 755 /var/copied/slow /var/copied/pgbackrest
            mount --bind /var/copied/slow /usr/bin/pgbackrest
            """
        );

    private static async Task UntilHangsAsync(HostDaemon on, Task<string> command)
    {
        var hang = ShopCluster.RunAsync(on, "until [ -e /var/copied/hangs ]; do sleep 0.2; done");
        if (await Task.WhenAny(hang, command) == command)
            Assert.Fail($"the command has ended too early: {await command}");
        await hang;
    }

    /// <returns>A whole second after that commit and before the next one.</returns>
    private static Task<string> InsertAsync(HostDaemon primary, int number) =>
        ShopCluster.RunAsync(
            primary,
            $"""
            sql 'insert into t values ({number})' >/dev/null
            time=$(sql "select date_trunc('second', now() + interval '2 s')")
            sql "select pg_sleep_until('$time'::timestamptz + interval '10 ms')" >/dev/null
            echo "$time UTC" | sed 's/+00//'
            """
        );

    private static async Task AllHaveAsync(ShopCluster shop, HostDaemon primary, string rows)
    {
        await shop.UntilAsync($"{primary.Name} serves", s => s.Databases.Any(d => d.Primary == primary.Name));
        await shop.UntilWholeAsync();
        foreach (var daemon in shop.Hosts.Daemons)
            Assert.Equal(rows, await RowsAsync(daemon));
    }

    private async Task<ShopCluster> BeginAsync(ClusterTiming? timing = null)
    {
        Assert.SkipUnless(File.Exists("/usr/bin/pgbackrest"), "needs pgbackrest");
        const string options = "--config=/var/copied/pgbackrest.conf --stanza=shop";
        var site = $"""
            chown postgres {_repository.FullName}
            cat >/var/copied/pgbackrest.conf <<.
            [global]
            repo1-path={_repository.FullName}
            # Otherwise each of a thousand files costs a flush, and a message between two processes.
            repo1-bundle=y
            lock-path=/var/copied/lock
            log-level-file=off
            start-fast=y
            compress-type=lz4
            [shop]
            pg1-path=$PGDATA
            pg1-socket-path=$PGHOST
            .
            cat >>$PGDATA/postgresql.conf <<.
            timezone = UTC
            wal_keep_size = 32MB
            archive_mode = on
            archive_command = 'pgbackrest {options} archive-push %p'
            .
            """;
        var shop = await ShopCluster.StartAsync(timing ?? ClusterTiming.Calm, site: site);
        await shop.Hosts.ReadyAsync(async () =>
        {
            await ShopCluster.RunAsync(shop[1], "backrest stanza-create");
            await shop.BeginAsync();
            await ShopCluster.RunAsync(shop[1], "sql 'create table t (n int)'; backrest backup");
        });
        return shop;
    }
}
