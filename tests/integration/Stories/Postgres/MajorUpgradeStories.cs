using Drcm.Chaos.Databases;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary><c>drcm postgres upgrade</c> from the installed PostgreSQL to the one in the folder that
/// <see cref="Variable"/> names.</summary>
[Full]
[Calm]
public sealed class MajorUpgradeStories
{
    private const string Variable = "DRCM_NEWER_POSTGRES";
    private const string Version = "18";
    private const string Upgrade = $"drcm postgres upgrade shop {Version}";
    private const string NewData = $"{ShopCluster.Data}-{Version}";

    /// <summary>Runs when <c>pg_upgrade</c> has linked the files, and gives its exit code.</summary>
    private const string Hook = "/var/copied/hook";

    private const string Hold = $"echo 'touch {Hook}.in; until [ -e {Hook}.out ]; do sleep 0.05; done' >{Hook}";
    private const string Major = "sql \"select current_setting('server_version_num')::int / 10000\"";

    private static readonly string? Newer = Environment.GetEnvironmentVariable(Variable);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private static string Former => Path.GetFileName(Path.GetDirectoryName(PostgresProgram.Directory))!;

    /// <summary>Only the host sees the new version.</summary>
    private static string Install =>
        $"""
            bin=/run/newer/{Version}/bin
            mkdir -p $bin
            ln -s {Newer}/bin/* $bin
            rm $bin/pg_upgrade
            cat >$bin/pg_upgrade <<'.'
            #!/bin/sh
            {Newer}/bin/pg_upgrade "$@" || exit
            case "$*" in *--check* | --version) ;; *) [ ! -e {Hook} ] || sh {Hook} ;; esac
            .
            chmod -R a+rx /run/newer
            mount -t overlay -o lowerdir=/run/newer:/usr/lib/postgresql overlay /usr/lib/postgresql
            """;

    [Fact]
    public async Task Upgrade_UnderAWriter_NoRowIsLostAndAFormerStandbyIsTheWayBack()
    {
        await using var shop = await BeginAsync();
        await ShopCluster.RunAsync(
            shop[1],
            """
            sql 'create extension pg_trgm; create unlogged table u (n int); create table t as select 1 n'
            sql "alter system set work_mem = '7MB'"
            cp /etc/drcm/cm.cfg /var/copied/former.cfg
            """
        );
        var plan = await ShopCluster.RunAsync(shop[2], $"{Upgrade} --dry-run; ! {Upgrade} </dev/null 2>&1");
        Assert.Contains("All checks have passed", plan, StringComparison.Ordinal);
        foreach (var daemon in shop.Hosts.Daemons)
            await ShopCluster.RunAsync(daemon, $"[ ! -e {NewData} ]");

        var said = await ShopCluster.RunAsync(shop[2], $"{Upgrade} --yes");
        await AllRunAsync(shop, Version);
        await shop.NoRowIsLostAsync();
        var times = shop.Writer.Written.Select(row => row.At).ToArray();
        var pause = times.Zip(times.Skip(1), (before, after) => after - before).Max();
        TestContext.Current.TestOutputHelper?.WriteLine($"{plan}\n{said}\nwrites paused for {pause}");
        Assert.Equal("7MB", await ShopCluster.RunAsync(shop[1], "sql 'show work_mem'"));
        await ShopCluster.RunAsync(
            shop[1],
            $"""
            sed 's|^shop, {ShopCluster.Data}$|shop, {NewData}|' /var/copied/former.cfg | cmp - /etc/drcm/cm.cfg
            sql 'insert into t values (2)'
            """
        );
        var refusal = await ShopCluster.RunAsync(shop[1], "! drcm config rollback --yes 2>&1");
        Assert.Contains("would stop postgres:shop", refusal, StringComparison.Ordinal);

        await GoBackAsync(shop, shop[2]);
        await AllRunAsync(shop, Former, isWritten: false);
        Assert.Equal("1", await ShopCluster.RunAsync(shop[2], "sql 'select sum(n) from t'"));
    }

    [Fact]
    public async Task Upgrade_InTheLayoutOfDebian_EachNodeGetsAClusterWithItsSettings()
    {
        await using var shop = await BeginAsync(
            cluster: $"{Former}/shop",
            site: $"""
            owner pg_ctl stop
            pg_createcluster -p {PostgresConnection.Port} -d $PGDATA {Former} shop
            pg_conftool {Former} shop set unix_socket_directories /var/copied
            install -m 640 -o root -g postgres /dev/null /etc/postgresql/{Former}/shop/server.key
            pg_ctlcluster --skip-systemctl-redirect {Former} shop start
            """
        );

        await ShopCluster.RunAsync(shop[1], $"{Upgrade} --yes");

        await AllRunAsync(shop, Version);
        await shop.NoRowIsLostAsync();
        Assert.Equal($"{Version}/shop", await ShopCluster.RunAsync(shop[3], "sql 'show cluster_name'"));
        var keyMode = await ShopCluster.RunAsync(shop[3], $"stat -c %a /etc/postgresql/{Version}/shop/server.key");
        Assert.Equal("600", keyMode);
        var listed = await ShopCluster.RunAsync(shop[3], "pg_lsclusters");
        Assert.Matches($@"{Version} +shop +{PostgresConnection.Port} +online\S* +postgres +{NewData} ", listed);
    }

    [Fact]
    public async Task Upgrade_IsCancelledThenMade_NoClientOfPgbouncerHasAnError()
    {
        Assert.SkipUnless(File.Exists(PooledPostgresStories.Program), "pgbouncer is not installed");
        await using var shop = await BeginAsync(
            site: $"(\n{PooledPostgresStories.Site}\n)",
            options: PooledPostgresStories.Options
        );
        await using var client = new PooledClient(shop.Hosts.Network, PooledPostgresStories.Pooler, 100_000_000);
        await client.UntilRowAsync(Test);
        await UntilLinkedAsync(shop, shop[2]);

        await ShopCluster.RunAsync(shop[3], "drcm postgres cancel shop");

        foreach (var daemon in shop.Hosts.Daemons)
            await ShopCluster.RunAsync(daemon, $"[ ! -e {NewData} ]");
        await AllRunAsync(shop, Former);
        await client.UntilRowAsync(Test);
        await ShopCluster.RunAsync(shop[1], $"rm {Hook}; {Upgrade} --yes");
        await client.UntilRowAsync(Test);
        await client.EndAsync(Test);
        await AllRunAsync(shop, Version);
        await shop.NoRowIsLostAsync();
    }

    [Fact]
    public async Task Upgrade_TheArchiveHangs_Ends()
    {
        const string flag = "/var/copied/hang";
        await using var shop = await BeginAsync(
            site: $"""
            echo "archive_mode = on" >>$PGDATA/postgresql.conf
            echo "archive_command = 'while test -e {flag}; do sleep 0.1; done'" >>$PGDATA/postgresql.conf
            """
        );
        Assert.Equal("on", await ShopCluster.RunAsync(shop[1], $"touch {flag}; sql 'show archive_mode'"));

        var said = await ShopCluster.RunAsync(shop[1], $"sql 'select pg_switch_wal()'; {Upgrade} --yes; rm {flag}");

        Assert.Contains("were not archived", said, StringComparison.Ordinal);
        await AllRunAsync(shop, Version);
        await shop.NoRowIsLostAsync();
    }

    [Fact]
    public async Task Upgrade_ChecksFailAndThenPgUpgrade_TheFormerVersionContinues()
    {
        await using var shop = await BeginAsync();
        (int Node, string Fault, string Why, string Repair)[] faults =
        [
            (1, "sql 'create extension adminpack'", "adminpack", "sql 'drop extension adminpack'"),
            (
                3,
                "echo 'old_snapshot_threshold = -1' >>$PGDATA/postgresql.conf",
                "old_snapshot_threshold",
                "sed -i '$d' $PGDATA/postgresql.conf"
            ),
            (
                1,
                "sql \"create subscription feed connection '' publication p with (connect = false)\"",
                "the subscription feed",
                "sql 'alter subscription feed set (slot_name = none)'; sql 'drop subscription feed'"
            ),
            (
                1,
                "sql 'create view v as select checkpoints_timed from pg_stat_bgwriter'",
                "rejects VIEW public.v in the database postgres",
                "sql 'drop view v'"
            ),
            (2, $"mkdir {NewData}", "move it away", $"rmdir {NewData}"),
        ];
        foreach (var (node, fault, why, repair) in faults)
        {
            await ShopCluster.RunAsync(shop[node], fault);
            var said = await ShopCluster.RunAsync(shop[1], $"! {Upgrade} --yes 2>&1");
            Assert.Contains(why, said, StringComparison.Ordinal);
            await ShopCluster.RunAsync(shop[node], repair);
        }
        Assert.Empty(await shop.EventsAsync("database.stopped"));

        await ShopCluster.RunAsync(shop[1], $"echo 'echo broken; exit 1' >{Hook}");
        var failure = await ShopCluster.RunAsync(shop[1], $"! {Upgrade} --yes 2>&1");

        Assert.Contains($"continues with {ShopCluster.Data}", failure, StringComparison.Ordinal);
        await AllRunAsync(shop, Former);
        foreach (var daemon in shop.Hosts.Daemons)
            await UntilAsync(daemon, $"[ ! -e {NewData} ]");
        await shop.NoRowIsLostAsync();
        Assert.Empty(await shop.EventsAsync("database.copy_set_aside"));
    }

    /// <param name="asked">The node of the job. If it dies, the leader ends its stop.</param>
    [Timed]
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Upgrade_PowerCutBeforeThePointOfNoReturn_TheFormerVersionContinues(int asked)
    {
        await using var shop = await BeginAsync(ClusterTiming.Story);
        await UntilLinkedAsync(shop, shop[asked]);
        await UntilAsync(shop[3], "{ drcm status || true; } | grep -q 'is under way'");

        await shop[1].Host.PowerOffAsync(Test);
        await shop.UntilRowAsync(notBy: shop[1]);
        await ShopCluster.BootAsync(shop[1], Install);

        await AllRunAsync(shop, Former);
        await shop.NoRowIsLostAsync();
        Assert.Empty(await shop.EventsAsync("database.copy_set_aside"));
    }

    [Timed]
    [Fact]
    public async Task Upgrade_PowerCutAfterThePointOfNoReturn_ANodeWithAHigherTimelineDoesNotCount()
    {
        await using var shop = await BeginAsync(ClusterTiming.Story);
        await UntilLinkedAsync(shop, shop[2]);
        await shop[3].Host.PowerOffAsync(Test);
        // Until the power cut, the new version cannot start.
        await ShopCluster.RunAsync(shop[1], $"mount --bind /bin/false {Newer}/bin/pg_ctl");

        await ShopCluster.RunAsync(shop[1], $"touch {Hook}.out");
        await UntilAsync(shop[2], $"grep -q {NewData} /etc/drcm/cm.cfg");
        await shop[1].Host.PowerOffAsync(Test);
        await ShopCluster.BootAsync(shop[3], Install);
        await ShopCluster.BootAsync(shop[1], Install);

        await AllRunAsync(shop, Version);
        await shop.NoRowIsLostAsync();
    }

    [Fact]
    public async Task Upgrade_ProgramsOfAVendor_TheOptionGetsTheNewVersion()
    {
        await using var shop = await BeginAsync(
            site: $"ln -s {PostgresProgram.Directory} /run/pg{Former}; ln -s {Newer}/bin /run/pg{Version}",
            options: $"programs=/run/pg{Former}"
        );

        await ShopCluster.RunAsync(shop[2], $"{Upgrade} --yes");

        await AllRunAsync(shop, Version);
        await UntilAsync(shop[3], $"grep -q programs=/run/pg{Version} /etc/drcm/cm.cfg");
        await shop.NoRowIsLostAsync();
    }

    /// <summary>The steps of the manual.</summary>
    private static async Task GoBackAsync(ShopCluster shop, HostDaemon replica)
    {
        await ShopCluster.RunAsync(
            replica,
            $"""
            cat >/var/copied/without.cfg <<'.'
            {ShopCluster.Configuration(ClusterTiming.Calm, options: null)}
            .
            drcm config apply --yes /var/copied/without.cfg
            """
        );
        foreach (var daemon in shop.Hosts.Daemons)
            await UntilAsync(daemon, $"[ ! -e {NewData}/drcm.conf ]");
        await ShopCluster.RunAsync(
            replica,
            $"""
            owner pg_ctl start -w -l /var/copied/data.log
            owner pg_ctl promote -w
            cat >/var/copied/former.cfg <<'.'
            {ShopCluster.Configuration(ClusterTiming.Calm, "sync=available")}
            .
            drcm config apply --yes /var/copied/former.cfg
            """
        );
        await UntilAsync(replica, "drcm postgres init shop --yes");
    }

    private static async Task UntilLinkedAsync(ShopCluster shop, HostDaemon asked)
    {
        await ShopCluster.RunAsync(shop[1], Hold);
        await ShopCluster.RunAsync(asked, $"{Upgrade} --yes >/var/copied/job.log 2>&1 </dev/null &");
        await UntilAsync(shop[1], $"[ -e {Hook}.in ]");
    }

    private static Task UntilAsync(HostDaemon on, string script) =>
        Wait.UntilAsync(
            async () => (await on.Host.RunAsync(ShopCluster.Words(script), Test)).ExitCode == 0,
            Test,
            script
        );

    private static async Task AllRunAsync(ShopCluster shop, string version, bool isWritten = true)
    {
        foreach (var daemon in shop.Hosts.Daemons)
            await UntilAsync(daemon, $"[ \"$({Major})\" = {version} ]");
        await shop.UntilWholeAsync();
        if (isWritten)
            await shop.UntilRowAsync();
    }

    /// <summary>The site has created its table in single-user mode, which is refused.</summary>
    private static async Task<ShopCluster> BeginAsync(
        ClusterTiming? timing = null,
        string cluster = ShopCluster.Data,
        string site = "",
        string options = "sync=available"
    )
    {
        Assert.SkipWhen(Newer is null, $"needs PostgreSQL {Version} in {Variable}: see .ci/full");
        var shop = await ShopCluster.StartAsync(
            timing ?? ClusterTiming.Calm,
            options,
            site: $"{site}\n{Install}",
            cluster: cluster
        );
        await shop.Hosts.ReadyAsync(async () =>
        {
            await shop.BeginAsync();
            await ShopCluster.RunAsync(
                shop[1],
                $"""
                said=$(! {Upgrade} --yes 2>&1)
                [[ $said = *'would empty public.{RowWriter.Table} '* ]] || (echo "$said"; false)
                sql 'drop table {RowWriter.Table}; create table {RowWriter.Table} (number integer primary key)'
                """
            );
            await shop.UntilRowAsync();
        });
        return shop;
    }
}
