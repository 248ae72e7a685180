using Drcm.Chaos.Databases;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Views.Protocol.Requests;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>What administrators and systemd do with the hosts of a replicated PostgreSQL.</summary>
[Calm]
public sealed class AdministeredPostgresStories
{
    /// <summary>A stand-in for systemd. It notes each call, reads the state of the host from a file, and starts
    /// PostgreSQL with an option of its unit.</summary>
    private const string Systemd = """
        mkdir -p /run/systemd/system
        echo running >/run/state
        mount -t tmpfs -o mode=755 programs /usr/local/sbin
        cat >/usr/local/sbin/systemctl <<.
        #!/bin/bash
        $(declare -f owner)
        echo "\$*" >>/run/calls
        case \$1 in
        is-system-running) cat /run/state ;;
        restart)
            PATH=$PATH owner pg_ctl start -w -D $PGDATA -l $PGDATA.log -o '-c shared_preload_libraries=' >/dev/null
            ;;
        esac
        .
        chmod 755 /usr/local/sbin/systemctl
        """;

    /// <summary>From now on, a start takes longer than the daemon's own end, as the recovery of a large database
    /// does. Needs <see cref="Systemd"/>.</summary>
    private const string SlowStarts = """
        programs=$(dirname "$(realpath "$(command -v pg_ctl)")")
        mkdir /usr/local/sbin/original
        mount --bind --make-private "$programs/.." /usr/local/sbin/original
        cat >/usr/local/sbin/slow <<.
        #!/bin/sh
        [ "\$1" != start ] || sleep 3
        exec /usr/local/sbin/original/bin/pg_ctl "\$@" -p $programs/postgres
        .
        chmod 755 /usr/local/sbin/slow
        mount --bind /usr/local/sbin/slow "$programs/pg_ctl"
        """;

    /// <summary>Prints the state of the data, and whether a server runs.</summary>
    private const string State =
        """pg_controldata | sed -n 's/^Database cluster state: *//p'; pgrep -c -u postgres || :""";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>Otherwise the host would fail to unmount their disk, and kill them.</summary>
    [Fact]
    public async Task Host_ShutsDownWithOrWithoutItsDaemon_PostgresStopsInOrder()
    {
        // The unit of the distribution would make this folder at each boot.
        await using var shop = await ShopCluster.StartAsync(
            ClusterTiming.Calm,
            site: $"""
            {Systemd}
            echo "unix_socket_directories = '$PGHOST, /run/postgresql'" >>$PGDATA/postgresql.conf
            """
        );
        await shop.BeginAsync();
        Assert.Equal(PostgresProgram.Account, await ShopCluster.RunAsync(shop[1], "stat -c %U /run/postgresql"));
        var unit = $"PATH=/usr/local/sbin:$PATH {RepositoryScripts.Root}/packaging/stop-postgres";

        // The primary is handed over first, with a stop that leaves its data as after a crash.
        await ShopCluster.RunAsync(shop[1], $"{SlowStarts}\necho stopping >/run/state");
        Assert.Equal(0, await shop[1].TerminateAsync(Test));
        // Not the number of processes: the daemon has just ended programs of that account.
        var data = await ShopCluster.RunAsync(shop[1], $"if owner pg_ctl status >/dev/null; then exit 1; fi; {State}");
        Assert.StartsWith("shut down in recovery\n", data, StringComparison.Ordinal);

        var status = await shop.UntilAsync("the group runs again", s => s.Slots.All(slot => slot.IsRunning));
        var replica = status.Databases[0].Primary == shop[2].Name ? shop[3] : shop[2];
        Assert.Equal(0, await replica.TerminateAsync(Test));
        Assert.Equal("t", await ShopCluster.RunAsync(replica, $"{unit}; sql 'select pg_is_in_recovery()'"));
        Assert.Equal(
            "shut down in recovery\n0",
            await ShopCluster.RunAsync(replica, $"echo stopping >/run/state; {unit}; {State}")
        );
    }

    [Full]
    [Fact]
    public async Task ClusterStop_AllHostsLosePower_NothingStartsUntilClusterStart()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Calm);
        await shop.BeginAsync();

        await ShopCluster.RunAsync(shop[2], "drcm cluster stop");
        Assert.StartsWith("shut down", await ShopCluster.RunAsync(shop[1], State), StringComparison.Ordinal);
        foreach (var daemon in shop.Hosts.Daemons)
            await daemon.Host.PowerOffAsync(Test);
        foreach (var daemon in shop.Hosts.Daemons)
            await ShopCluster.BootAsync(daemon);

        var status = await shop.UntilAsync("all nodes hear each other", s =>
            s.Cluster.HasQuorum && s.Nodes.All(n => n.Applied == s.Cluster.Applied)
        );
        Assert.All(status.Slots, slot => Assert.Null(slot.Owner));
        // Not the number of processes: a starting daemon reads the settings with a program of that account.
        Assert.StartsWith("shut down\n", await ShopCluster.RunAsync(shop[1], State), StringComparison.Ordinal);
        await ShopCluster.RunAsync(shop[1], "! owner pg_ctl status");
        await ShopCluster.RunAsync(shop[3], "drcm cluster start");
        await shop.UntilRowAsync();
        await shop.NoRowIsLostAsync();
    }

    [Full]
    [Fact]
    public async Task Maintenance_ServersAreStoppedAndDataMoved_NothingIsStartedOrFilled()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Calm);
        await shop.BeginAsync();
        await shop.UntilRowAsync();
        await ShopCluster.CommandAsync(shop[1], new MaintenanceOnRequest());
        await shop.UntilAsync("all nodes are in maintenance", s => s.Cluster.InMaintenance);

        await ShopCluster.RunAsync(shop[1], "owner pg_ctl stop");
        await ShopCluster.RunAsync(shop[2], "owner pg_ctl stop; mv $PGDATA $PGDATA.old; owner mkdir -m 700 $PGDATA");
        // A new daemon looks for the data directory, and would create a cluster in an empty one.
        await shop[2].KillAsync(Test);
        await shop[2].StartAsync(Test);

        await shop.UntilNoteAsync(shop[2], "has no PostgreSQL database");
        await shop.UntilAsync("node1 has noticed the stop", s =>
            s.Databases[0].Copies.Any(c => c is { Node: "node1", Role: ReplicaRole.Down })
        );
        Assert.Equal("shut down\n0", await ShopCluster.RunAsync(shop[1], State));
        await ShopCluster.RunAsync(shop[2], "rmdir $PGDATA; mv $PGDATA.old $PGDATA");
        await ShopCluster.CommandAsync(shop[1], new MaintenanceOffRequest());
        await shop.UntilWholeAsync();
        await shop.UntilRowAsync();
        await shop.NoRowIsLostAsync();
    }

    [Full]
    [Theory]
    [InlineData("rm $PGDATA/standby.signal; owner pg_ctl start -l $PGDATA.log", false)]
    [InlineData("owner pg_ctl start -l $PGDATA.log; owner pg_ctl promote", true)]
    public async Task Maintenance_PrimaryRunsByHand_ItsRowsSurviveTheEnd(string start, bool needsChoice)
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Calm);
        await shop.BeginAsync();
        await ShopCluster.CommandAsync(shop[1], new MaintenanceOnRequest());
        await shop.UntilAsync("all nodes are in maintenance", s => s.Cluster.InMaintenance);
        await ShopCluster.RunAsync(shop[1], $"owner pg_ctl stop; {start}; sql 'create table own as select 7'");
        await UntilStatusSaysAsync("was made a primary by hand");

        await ShopCluster.CommandAsync(shop[1], new MaintenanceOffRequest());
        if (needsChoice)
        {
            const string advice = "with its data: drcm postgres accept-loss shop node1";
            await UntilStatusSaysAsync(advice);
            // The leader forgets the reports of a daemon that restarts.
            await shop[1].KillAsync(Test);
            await shop[1].StartAsync(Test);
            await UntilStatusSaysAsync(advice);
            await ShopCluster.RunAsync(shop[1], "drcm postgres accept-loss shop node1 --yes");
        }

        Assert.Equal("7", await ShopCluster.RunAsync(await shop.UntilWholeAsync(), "sql 'table own'"));

        Task UntilStatusSaysAsync(string text) =>
            shop.UntilAsync(text, s => s.Databases[0].WhyNoPrimary?.Contains(text, StringComparison.Ordinal) == true);
    }

    [Full]
    [Fact]
    public async Task Maintenance_StoppedDatabaseRunsByHand_ItsRowsSurviveTheStart()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Calm);
        await shop.BeginAsync();
        await ShopCluster.RunAsync(shop[1], "drcm resource stop postgres:shop --wait; drcm maintenance on");
        await shop.UntilAsync("all nodes are in maintenance", s => s.Cluster.InMaintenance);

        await ShopCluster.RunAsync(
            shop[1],
            "rm $PGDATA/standby.signal; owner pg_ctl start -l $PGDATA.log; sql 'create table own as select 7'"
        );

        await shop.Hosts.UntilAsync(
            "the status names the server",
            async _ =>
                (await ShopCluster.RunAsync(shop[2], "drcm status || :")).Contains(
                    "without drcm's",
                    StringComparison.Ordinal
                ),
            Test
        );
        await ShopCluster.RunAsync(
            shop[1],
            "owner pg_ctl stop; drcm maintenance off; drcm resource start postgres:shop"
        );
        Assert.Equal("7", await ShopCluster.RunAsync(await shop.UntilWholeAsync(), "sql 'table own'"));
    }

    /// <summary>The server starts only with an option of its unit.</summary>
    [Full]
    [Timed]
    [Fact]
    public async Task Init_ServerDoesNotStartUnderDrcm_FailsAndGivesItBackToItsUnit()
    {
        const string unit = "postgresql@17-main.service";
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Calm, site: Systemd);
        await ShopCluster.RunAsync(
            shop[1],
            $"""
            echo "shared_preload_libraries = 'missing'" >>$PGDATA/postgresql.conf
            owner pg_ctl stop
            /usr/local/sbin/systemctl restart
            echo 0::/system.slice/{unit} >/run/cgroup
            mount --bind /run/cgroup "/proc/$(server)/cgroup"
            """
        );

        var said = await ShopCluster.RunAsync(shop[1], "! drcm postgres init shop --yes");

        Assert.Contains(
            "shared_preload_libraries = '' on the command line has no effect",
            said,
            StringComparison.Ordinal
        );
        Assert.Contains("could not access file \"missing\"", said, StringComparison.Ordinal);
        await shop.Hosts.UntilAsync(
            "the server runs as before",
            () =>
                shop[1]
                    .LastLines(int.MaxValue)
                    .Any(l => l.Contains("PostgreSQL runs as before", StringComparison.Ordinal)),
            Test
        );
        Assert.Equal(
            $"mask -- {unit}\nunmask -- {unit}\nrestart -- {unit}",
            await ShopCluster.RunAsync(shop[1], $"grep -F {unit} /run/calls")
        );
        Assert.Equal(
            "INSERT 0 1",
            await ShopCluster.RunAsync(shop[1], $"sql 'insert into {RowWriter.Table} values (1)'")
        );
    }

    /// <summary>The steps of docs/postgresql-by-hand.md. The other nodes have newer rows than the data that count from
    /// now on.</summary>
    /// <param name="replace">Puts the data in place, from the backup or from a dump of the same time.</param>
    [Full]
    [Theory]
    [InlineData(
        "mv $PGDATA.backup $PGDATA; rm -f $PGDATA/{standby.signal,drcm.conf}; owner pg_ctl start -l $PGDATA.log"
    )]
    [InlineData(
        "owner initdb -A peer; owner cp $PGDATA.old/{postgresql,pg_hba}.conf $PGDATA; "
            + "owner pg_ctl start -l $PGDATA.log; owner psql -X postgres <$PGDATA.sql"
    )]
    public async Task Init_AgainAfterARestoreOrAMajorUpgrade_OtherNodesCopyTheDataAndKeepTheirs(string replace)
    {
        const string rows = $"sql 'select count(*) from {RowWriter.Table}'";
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Calm);
        await shop.BeginAsync();
        await ShopCluster.RunAsync(
            shop[1],
            $"""
            sql 'insert into {RowWriter.Table} values (1)'
            owner pg_basebackup -D $PGDATA.backup -c fast --no-sync
            owner pg_dumpall -f $PGDATA.sql
            sql 'select pg_switch_wal()'
            sql 'insert into {RowWriter.Table} select generate_series(2, 1000)'
            """
        );
        foreach (var daemon in shop.Hosts.Daemons)
            await shop.Hosts.UntilAsync(
                "it has all rows",
                async _ => await ShopCluster.RunAsync(daemon, rows) == "1000",
                Test
            );

        await ApplyAsync(shop, options: null);
        foreach (var daemon in shop.Hosts.Daemons)
            await shop.Hosts.UntilAsync(
                "drcm has left the data",
                async limit =>
                    (await daemon.Host.RunAsync(["test", "-e", $"{ShopCluster.Data}/drcm.conf"], limit)).ExitCode != 0,
                Test
            );
        await ShopCluster.RunAsync(shop[1], $"mv $PGDATA $PGDATA.old; {replace}");
        await ApplyAsync(shop, "sync=available");
        await shop.BeginAsync();

        await ShopCluster.RunAsync(shop[1], $"sql 'insert into {RowWriter.Table} values (0)'");
        foreach (var daemon in shop.Hosts.Daemons)
            await shop.Hosts.UntilAsync(
                "it has the new data",
                async _ => await ShopCluster.RunAsync(daemon, rows) == "2",
                Test
            );
        foreach (var daemon in shop.Hosts.Daemons[1..])
            Assert.Equal("1", await ShopCluster.RunAsync(daemon, "ls -d $PGDATA.replaced-* | wc -l"));
    }

    private static async Task ApplyAsync(ShopCluster shop, string? options)
    {
        await ShopCluster.CommandAsync(
            shop[1],
            new ConfigApplyRequest(ShopCluster.Configuration(ClusterTiming.Calm, options))
        );
        await shop.UntilAsync("all nodes have the file", s => s.Databases.IsEmpty == (options is null));
    }
}
