using System.Net.Sockets;
using Drcm.Chaos.Databases;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.StateMachine.Views.Status;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>A server of a replicated PostgreSQL fails or seems to, while its host and its daemon are well.</summary>
[Calm]
public sealed class FailingPostgresStories
{
    private const string Takeover = "database.takeover_begun";

    /// <summary>A replica goes on writing its present file of WAL, but a promotion begins a new one.</summary>
    private const string RefuseNewWal = """chmod a-w "$PGDATA/pg_wal" """;

    private const string AllowNewWal = """chmod u+w "$PGDATA/pg_wal" """;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>If only the main process hangs, the writer's session goes on committing.</summary>
    [Timed]
    [Fact]
    public async Task Primary_Hangs_IsReplacedAndNoRowIsLost()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Calm, "hang_timeout=3");
        await shop.BeginAsync();

        foreach (var freeze in (string[])["""kill -STOP "$(server)" """, "signal STOP"])
        {
            var hung = await shop.UntilWholeAsync();
            await shop.UntilRowAsync();
            var before = (await shop.EventsAsync(Takeover)).Length;

            await ShopCluster.RunAsync(hung, freeze);

            await shop.UntilRowAsync(notBy: hung);
            Assert.StartsWith(
                $"PostgreSQL on {hung.Name}, the primary of postgres:shop, hangs",
                (await shop.EventsAsync(Takeover))[before].Reason,
                StringComparison.Ordinal
            );
        }
        await shop.UntilWholeAsync();
        await shop.NoRowIsLostAsync();
    }

    /// <summary>A new daemon wakes a main process that a switchover has halted, and must not take this for
    /// one.</summary>
    [Timed]
    [Fact]
    public async Task Primary_HangsAndItsDaemonRestarts_IsReplacedAndNoRowIsLost()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Calm, "hang_timeout=3");
        await shop.BeginAsync();
        var hung = await shop.UntilWholeAsync();
        await shop.UntilRowAsync();

        await hung.KillAsync(Test);
        await ShopCluster.RunAsync(hung, "signal STOP");
        await hung.StartAsync(Test);

        await shop.UntilRowAsync(notBy: hung);
        await shop.UntilWholeAsync();
        await shop.NoRowIsLostAsync();
    }

    [Timed]
    [Fact]
    public async Task Primary_DiskWithSpoolAndDataHangs_IsReplacedAndNoRowIsLost()
    {
        const string spool = "/var/spool/drcm";
        Assert.SkipUnless(FailingDisk.IsPossible, "needs a loop device and ext4");
        await using var shop = await ShopCluster.StartAsync(
            ClusterTiming.Story,
            "hang_timeout=3",
            disks: $"""
            if [ "$1" = 1 ]; then
                truncate -s 1G {spool}/disk
                mkfs.ext4 -qF {spool}/disk
                mount -o loop {spool}/disk {spool}
            fi
            """
        );
        await shop.BeginAsync();
        await shop.UntilRowAsync();

        await ShopCluster.RunAsync(shop[1], $"fsfreeze --freeze {spool}");
        try
        {
            await shop.UntilRowAsync(notBy: shop[1]);
        }
        finally
        {
            _ = await shop[1].Host.RunAsync(["fsfreeze", "--unfreeze", spool], CancellationToken.None);
        }

        await shop.UntilWholeAsync();
        await shop.NoRowIsLostAsync();
    }

    [Timed]
    [Full]
    [Fact]
    public async Task Primary_HasTooManyClients_Stays()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Story);
        await shop.BeginAsync();
        await shop.UntilRowAsync();
        var clients = new List<PostgresConnection>();
        try
        {
            // drcm's own sessions lose their places, too.
            await shop.Hosts.UntilAsync(
                "clients have all sessions",
                async limit =>
                {
                    await FillAsync(shop, clients, limit);
                    return await clients[0]
                        .AskAsync(
                            "select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'drcm'",
                            limit
                        )
                        is [];
                },
                Test
            );

            await StaysLongerThanAHangAsync(shop);
        }
        finally
        {
            foreach (var client in clients)
                client.Dispose();
        }
        await shop.UntilRowAsync();
        await shop.NoRowIsLostAsync();
    }

    [Timed]
    [Full]
    [Fact]
    public async Task Primary_IsBusyOnAllCores_Stays()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Story);
        await shop.BeginAsync();
        await ShopCluster.RunAsync(shop[1], "owner pgbench --initialize --quiet postgres");
        var cores = Environment.ProcessorCount;
        await using var bench = await shop[1]
            .Host.StartAsync(
                ShopCluster.Words(
                    $"exec {CopiedDatabase.AsOwner} pgbench -b select-only@9 -b simple-update -c "
                        + $"{Math.Min(8 * cores, 80)} -j {cores} -T 3600 postgres"
                ),
                Test
            );
        await shop.Hosts.UntilAsync(
            "pgbench writes",
            async _ => await ShopCluster.RunAsync(shop[1], "sql 'select count(*) > 0 from pgbench_history'") == "t",
            Test
        );

        await StaysLongerThanAHangAsync(shop);

        Assert.True(bench.IsAlive, bench.Output);
        await shop.UntilRowAsync();
        await shop.NoRowIsLostAsync();
    }

    [Fact]
    public async Task Move_PromotionFails_StatusHasTheReasonAndAnotherCopyContinues()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Calm);
        await shop.BeginAsync();
        await shop.UntilRowAsync();
        await ShopCluster.RunAsync(shop[2], RefuseNewWal);

        await shop.MoveAsync(shop[2]);

        await AnotherContinuesAsync(shop);
        await shop.UntilRowAsync();
        await shop.NoRowIsLostAsync();
    }

    [Timed]
    [Full]
    [Fact]
    public async Task Takeover_PromotionFails_StatusHasTheReasonAndAnotherCopyContinues()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Story);
        await shop.BeginAsync();
        await shop.UntilRowAsync();
        // Of two replicas with the same WAL, the first is chosen, and the second is complete. So nothing may write any
        // more.
        await shop.Writer.EndAsync();
        await ShopCluster.RunAsync(
            shop[1],
            """
            kill -STOP $(sql "select pid from pg_stat_activity
                where backend_type in ('background writer', 'autovacuum launcher')")
            """
        );
        await shop.Hosts.UntilAsync(
            "both replicas have all WAL",
            async _ =>
                await ShopCluster.RunAsync(
                    shop[1],
                    "sql 'select count(*) from pg_stat_replication where flush_lsn = pg_current_wal_insert_lsn()'"
                ) == "2",
            Test
        );
        await ShopCluster.RunAsync(shop[2], RefuseNewWal);

        await shop[1].PowerOffAsync(Test);

        await AnotherContinuesAsync(shop);
        await shop.NoRowIsLostAsync();
    }

    /// <summary>node2 is promoted once, in vain. It becomes a replica again when its fault is corrected.</summary>
    private static async Task AnotherContinuesAsync(ShopCluster shop)
    {
        await shop.Hosts.UntilAsync(
            "another node is promoted after node2",
            async _ => (await shop.EventsAsync("database.promoted")).Length > 2,
            Test
        );
        await shop.UntilAsync("another node serves", s =>
            s.Databases is [{ Primary: { } primary and not "node2" }]
            && s.Slots.All(l => l.IsRunning && l.Owner == primary)
        );
        await shop.Hosts.UntilEventAsync(
            shop[3],
            "node2 reports its failure",
            e =>
                e is { Event: "node.unfit", Node: "node2" }
                && e.Reason.Contains("has failed to become", StringComparison.Ordinal),
            Test
        );
        Assert.Contains(
            "could not create file \"pg_wal/",
            await ShopCluster.RunAsync(shop[3], "drcm status"),
            StringComparison.Ordinal
        );
        Assert.Single(await shop.EventsAsync("database.promoted"), e => e.Node == "node2");
        await ShopCluster.RunAsync(shop[2], AllowNewWal);
        await shop.UntilAsync("commits wait for node2", s =>
            s.Databases[0].Copies.Any(c => c is { Node: "node2", IsAwaited: true, Behind: 0 })
        );
    }

    /// <summary>A replica that hangs from now on is the clock: when the status says so, <c>hang_timeout</c> has passed
    /// on the primary, too. The other replica could take over all the time.</summary>
    private static async Task StaysLongerThanAHangAsync(ShopCluster shop)
    {
        await ShopCluster.RunAsync(shop[3], "signal STOP");
        await shop.UntilNoteAsync(shop[3], "PostgreSQL hangs");
        await ShopCluster.RunAsync(shop[3], "signal CONT");

        Assert.Empty(await shop.EventsAsync(Takeover));
        Assert.Empty(await shop.EventsAsync("resource.failed"));
        Assert.Equal(
            "node1",
            Assert.Single<DatabaseLine>((await shop.Hosts.StatusAsync(shop[2], Test)).Databases).Primary
        );
    }

    /// <summary>Opens sessions until the primary refuses one.</summary>
    private static async Task FillAsync(
        ShopCluster shop,
        List<PostgresConnection> clients,
        CancellationToken cancellationToken
    )
    {
        var refusal = await Assert.ThrowsAsync<IOException>(async () =>
        {
            while (true)
            {
                var socket = shop.Hosts.Network.Client.OpenSocket(
                    AddressFamily.InterNetwork,
                    SocketType.Stream,
                    ProtocolType.Tcp
                );
                clients.Add(await PostgresConnection.OpenAsync(socket, shop[1].Host.Address, cancellationToken));
            }
        });
        Assert.Contains("too many clients", refusal.Message, StringComparison.Ordinal);
    }
}
