using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>Clients write through a pgbouncer on node3, which <c>before_move</c> pauses.</summary>
public sealed class PooledPostgresStories
{
    internal const string Program = "/usr/sbin/pgbouncer";
    private const int RowsPerClient = 100_000_000;

    internal static readonly IPEndPoint Pooler = new(IPAddress.Parse("10.88.0.13"), 6432);

    /// <summary>While a host has this file, its <c>before_move</c> hangs after the pause.</summary>
    private const string Hangs = "/var/copied/hangs";

    private const string Paused = "/var/copied/paused";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    internal static string Options =>
        "before_move=/etc/drcm/pause, before_move_timeout=600, "
        + $"after_move=/etc/drcm/pgbouncer.sh resume postgres postgres@{Pooler}";

    internal static string Site =>
        $"""
            cp {RepositoryScripts.Root}/etc/utils/pgbouncer.sh /etc/drcm/
            cat >/etc/drcm/pause <<.
            /etc/drcm/pgbouncer.sh pause postgres postgres@{Pooler} || exit
            [ ! -e {Hangs} ] || (touch {Paused}; sleep 3600)
            .
            chmod 755 /etc/drcm/pause
            [ "$1" = 3 ] || exit 0
            echo '"postgres" ""' >/var/copied/users
            cat >/var/copied/pgbouncer.ini <<.
            [databases]
            postgres = host={TestNetwork.FloatingAddress(1)}
            [pgbouncer]
            listen_addr = {Pooler.Address}
            listen_port = {Pooler.Port}
            unix_socket_dir =
            auth_type = trust
            auth_file = /var/copied/users
            admin_users = postgres
            pool_mode = transaction
            logfile = /var/copied/pgbouncer.log
            pidfile = /var/copied/pgbouncer.pid
            .
            owner {Program} -d /var/copied/pgbouncer.ini
            """;

    [Calm]
    [Fact]
    public async Task Move_IsCancelledThenMade_NoClientHasAnError()
    {
        await using var shop = await BeginAsync(ClusterTiming.Calm);
        await using var one = new PooledClient(shop.Hosts.Network, Pooler, 0);
        await using var other = new PooledClient(shop.Hosts.Network, Pooler, RowsPerClient);
        await Task.WhenAll(one.UntilRowAsync(Test), other.UntilRowAsync(Test));

        await HangInAMoveAsync(shop);
        await ShopCluster.CommandAsync(shop[1], new ResourceMoveRequest("ip:shop@node1"));
        await Task.WhenAll(one.UntilRowAsync(Test), other.UntilRowAsync(Test));
        await ShopCluster.RunAsync(shop[1], $"rm {Hangs}; drcm postgres switchover shop node2");
        await Task.WhenAll(one.UntilRowAsync(Test), other.UntilRowAsync(Test));

        await Task.WhenAll(one.EndAsync(Test), other.EndAsync(Test));
        TestContext.Current.SendDiagnosticMessage($"longest wait: {one.LongestWait.TotalSeconds:0.00} s");
        Assert.Equal($"{one.Rows + other.Rows}", await CountAsync(shop[2]));
        Assert.Single(await shop.EventsAsync("database.move_cancelled"));
    }

    [Timed]
    [Fact]
    public async Task Move_HostDiesAfterItsPause_NextPrimaryResumes()
    {
        await using var shop = await BeginAsync(ClusterTiming.Story);
        await using var client = new PooledClient(shop.Hosts.Network, Pooler, 0);
        await client.UntilRowAsync(Test);
        await HangInAMoveAsync(shop);

        await shop[1].PowerOffAsync(Test);

        await client.UntilRowAsync(Test);
        await client.EndAsync(Test);
        var status = await shop.UntilAsync("a replica has taken over", s =>
            s.Databases[0].Primary is "node2" or "node3"
        );
        Assert.Equal($"{client.Rows}", await CountAsync(shop.Hosts.DaemonOf(status.Databases[0].Primary!)));
    }

    [Calm]
    [Full]
    [Fact]
    public async Task Move_PoolerIsGone_IsMadeAndTheStatusSaysSo()
    {
        await using var shop = await BeginAsync(ClusterTiming.Calm);
        await ShopCluster.RunAsync(shop[3], "kill -KILL $(cat /var/copied/pgbouncer.pid)");

        await ShopCluster.RunAsync(shop[1], "drcm postgres switchover shop node2");

        await shop.Hosts.UntilAsync(
            "the status names the command",
            async _ =>
                (await ShopCluster.RunAsync(shop[3], "drcm status || :")).Contains(
                    "clients of postgres:shop may still be paused",
                    StringComparison.Ordinal
                ),
            Test
        );
        TestContext.Current.SendDiagnosticMessage(await ShopCluster.RunAsync(shop[3], "drcm status || :"));
    }

    private static Task<string> CountAsync(HostDaemon primary) =>
        ShopCluster.RunAsync(primary, "sql 'select count(*) from ledger'");

    private static async Task HangInAMoveAsync(ShopCluster shop)
    {
        await ShopCluster.RunAsync(shop[1], $"touch {Hangs}");
        await shop.MoveAsync(shop[2]);
        await ShopCluster.RunAsync(shop[1], $"until [ -e {Paused} ]; do sleep 0.05; done");
    }

    private static async Task<ShopCluster> BeginAsync(ClusterTiming timing)
    {
        Assert.SkipUnless(File.Exists(Program), "pgbouncer is not installed");
        var shop = await ShopCluster.StartAsync(timing, Options, Site);
        await shop.Hosts.ReadyAsync(shop.BeginAsync);
        return shop;
    }
}
