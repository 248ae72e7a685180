using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Node.Service.Http;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>Settings in cm.cfg, and the commands of docs/postgresql-daily.md.</summary>
[Calm]
public sealed class EverydayPostgresStories
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Settings_GoodAndBadOnesAreApplied_OnlyGoodOnesPassTheFirstStandby()
    {
        await using var shop = await BeginAsync();
        const string rules = "select count(*) from pg_hba_file_rules where address = '192.0.2.0'";
        // A first copy that takes long is reported too.
        var begun = (await shop[1].Control.StatusAsync(Test)).Cluster.Applied;

        await ApplyAsync(shop, "work_mem = 9MB", "host all all 192.0.2.0/24 reject");
        await UntilEachAsync(shop, $"select current_setting('work_mem'), ({rules})", "9MB|1");

        (string Setting, string Access, string Why)[] faults =
        [
            ("work_mem = much", "", "invalid value for parameter"),
            ("work_mem = 7MB", "host all all 192.0.2.0/99 reject", "invalid CIDR mask"),
            ("session_preload_libraries = none_such", "", "a new session fails"),
        ];
        foreach (var (setting, access, why) in faults)
        {
            await ApplyAsync(shop, setting, access);
            await shop.UntilNoteAsync(shop[2], why);
            await UntilEachAsync(shop, $"select current_setting('work_mem'), ({rules})", "9MB|1");
        }

        var unfit = (await shop.EventsAsync("node.unfit")).Where(e => e.Index > begun && e.Detail == "postgres:shop");
        Assert.All(unfit, e => Assert.True(e.Node == "node2", e.Reason));
        await shop.NoRowIsLostAsync();
    }

    [Fact]
    public async Task RestartAll_LimitIsRaisedThenLowered_EachServerHasItAndNoRowIsLost()
    {
        await using var shop = await BeginAsync();

        var primaries = new HashSet<HostDaemon>();
        foreach (var limit in (int[])[120, 30])
        {
            await ApplyAsync(shop, $"max_connections = {limit}");
            var said = await ShopCluster.RunAsync(shop[3], "drcm postgres reload shop");
            Assert.Matches("needs a restart on node1.*node2.*node3 for max_connections", said);
            await ShopCluster.RunAsync(shop[3], "drcm postgres restart shop --all");
            foreach (var daemon in shop.Hosts.Daemons)
                Assert.Equal($"{limit}", await ShopCluster.RunAsync(daemon, "sql 'show max_connections'"));
            await shop.UntilRowAsync();
            primaries.Add(await shop.UntilWholeAsync());
        }

        // Only the higher limit moves the primary.
        Assert.NotEqual(shop[1], Assert.Single(primaries));
        Assert.Empty(await shop.EventsAsync("database.copy_set_aside"));
        await shop.NoRowIsLostAsync();
    }

    [Full]
    [Fact]
    public async Task RestartAll_SettingKeepsAServerFromStarting_EndsThereWithTheFormerSettings()
    {
        await using var shop = await BeginAsync();
        await ApplyAsync(shop, "shared_preload_libraries = none_such");
        await shop.UntilAsync("each server waits for a restart", s =>
            s.Databases[0].Copies.All(c => c.PendingRestart == "shared_preload_libraries")
        );
        const string started = "sql 'select pg_postmaster_start_time()'";
        var before = await ShopCluster.RunAsync(shop[3], started);

        var said = await ShopCluster.RunAsync(shop[1], "! drcm postgres restart shop --all 2>&1");

        Assert.Matches("node2: it runs with its former settings, because .*none_such", said);
        Assert.Equal(before, await ShopCluster.RunAsync(shop[3], started));
        // The others have the value in their files, and meet it at a start that nobody has planned.
        await ShopCluster.RunAsync(shop[1], "signal KILL");
        await shop.UntilNoteAsync(shop[1], "none_such");
        await shop.UntilWholeAsync();
        await shop.UntilRowAsync();
        await shop.NoRowIsLostAsync();
    }

    [Fact]
    public async Task SwitchoverAndReinit_FromAnotherNode_LeaveNoRequestAndKeepTheData()
    {
        await using var shop = await BeginAsync();

        await ShopCluster.RunAsync(shop[2], "drcm postgres switchover shop node3");
        var status = await shop.UntilAsync("node3 is the primary, and no move is requested", s =>
            s.Databases is [{ Primary: "node3" }] && s.Slots.All(l => l.MoveTarget is null)
        );
        Assert.All(status.Databases[0].Copies, copy => Assert.Null(copy.Differing));
        await UntilGoodOnAsync(shop, "/postgres/shop/primary", "node3");

        var refusal = await ShopCluster.RunAsync(shop[2], "! drcm postgres reinit shop node3 2>&1");
        Assert.Contains("node3 has the primary", refusal, StringComparison.Ordinal);
        await ShopCluster.RunAsync(shop[2], "drcm postgres reinit shop node1");
        await shop.UntilWholeAsync();
        Assert.NotEqual(CopyOfFirst(status), CopyOfFirst(await shop[1].Control.StatusAsync(Test)));
        await ShopCluster.RunAsync(shop[1], "test -f $PGDATA.replaced-*/PG_VERSION");
        await UntilGoodOnAsync(shop, "/postgres/shop/standby", "node1 node2");
        await shop.NoRowIsLostAsync();
    }

    private static string? CopyOfFirst(ClusterStatus status) => status.Databases[0].Copies[0].Copy;

    private static Task UntilGoodOnAsync(ShopCluster shop, string path, string nodes) =>
        shop.Hosts.UntilAsync($"{path} is good on {nodes}", async _ => await GoodOnAsync(shop, path) == nodes, Test);

    /// <summary>The nodes on which the route answers 200.</summary>
    private static async Task<string> GoodOnAsync(ShopCluster shop, string path)
    {
        var statuses = await Task.WhenAll(shop.Hosts.Daemons.Select(daemon => daemon.Control.StatusAsync(Test)));
        var answers = statuses.Select(status => RoleRoute.Of(path)!.Judge(status, delay: 3600));
        return string.Join(' ', answers.Where(answer => answer.IsGood).Select(answer => answer.Node));
    }

    private static async Task<ShopCluster> BeginAsync()
    {
        var shop = await ShopCluster.StartAsync(ClusterTiming.Calm);
        await shop.Hosts.ReadyAsync(async () =>
        {
            await shop.BeginAsync();
            await shop.UntilRowAsync();
        });
        return shop;
    }

    private static Task ApplyAsync(ShopCluster shop, string setting, string access = "")
    {
        var file =
            ShopCluster.Configuration(ClusterTiming.Calm, "sync=available")
            + $"[CM_POSTGRES_SETTINGS]\nshop, {setting}\n"
            + (access.Length > 0 ? $"[CM_POSTGRES_HBA]\nshop, {access}\n" : "");
        var request = new ConfigApplyRequest(file);
        return ShopCluster.CommandAsync(shop[1], request);
    }

    private static async Task UntilEachAsync(ShopCluster shop, string query, string answer)
    {
        foreach (var daemon in shop.Hosts.Daemons)
        {
            await shop.Hosts.UntilAsync(
                $"{daemon.Name} answers {answer}",
                async _ => await ShopCluster.RunAsync(daemon, $"sql \"{query}\"") == answer,
                Test
            );
        }
    }
}
