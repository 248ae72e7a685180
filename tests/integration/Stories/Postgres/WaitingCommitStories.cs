using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol.Requests;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>With <c>sync=always</c>, no commit is acknowledged without <c>sync_copies</c> replicas.</summary>
[Timed]
public sealed class WaitingCommitStories
{
    private const string Both = "sync=always, sync_copies=2";

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>The role and the slots that the replicas need are made while all commits wait.</summary>
    [Fact]
    public async Task Init_StandbyIsOff_CommitsWaitUntilItHasItsCopy()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Story, Both);
        await LoseThirdAsync(shop);

        var said = await ShopCluster.RunAsync(shop[1], "drcm postgres init shop --yes 2>&1");

        Assert.Contains("COMMITS WILL WAIT", said, StringComparison.Ordinal);
        await CommitEndsOnlyWithAsync(shop, shop[3]);
    }

    [Fact]
    public async Task Apply_StandbyIsOff_CommitsWaitUntilItIsBack()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Story);
        await shop.BeginAsync();
        await LoseThirdAsync(shop);
        var file = ShopCluster.Configuration(ClusterTiming.Story, Both);

        var answer = await shop[1].Control.CommandAsync(new ConfigApplyRequest(file), Test);

        Assert.Contains(answer.Lines, line => line.StartsWith("COMMITS WILL WAIT", StringComparison.Ordinal));
        await CommitEndsOnlyWithAsync(shop, shop[3]);
    }

    private static async Task LoseThirdAsync(ShopCluster shop)
    {
        await shop[3].PowerOffAsync(Test);
        await shop.UntilAsync("node3 is down", s => s.Nodes[2].Status == NodeStatus.Down);
    }

    private static async Task CommitEndsOnlyWithAsync(ShopCluster shop, HostDaemon missing)
    {
        const string waiting =
            "select count(*) from pg_stat_activity where wait_event = 'SyncRep' and query ~ '^create table'";
        await shop.UntilAsync("the status says that commits wait for the missing node alone", s =>
            s.Databases
                is [
                    {
                        IsListInForce: true,
                        WhyCommitsWait: not null,
                        Copies: [_, { DelayMs: not null }, { Role: null }]
                    },
                ]
        );
        var commit = shop[1].Host.RunAsync(ShopCluster.Words("sql 'create table sent ()'"), Test);
        await UntilAsync(shop, shop[2], "select to_regclass('sent')", "sent");
        await UntilAsync(shop, shop[1], waiting, "1");
        Assert.False(commit.IsCompleted);

        await ShopCluster.BootAsync(missing);

        await shop.UntilWholeAsync();
        Assert.Equal(0, (await commit).ExitCode);
    }

    private static Task UntilAsync(ShopCluster shop, HostDaemon on, string query, string answer) =>
        shop.Hosts.UntilAsync(
            $"{query} gives {answer} on {on.Name}",
            async _ => await ShopCluster.RunAsync(on, $"sql \"{query}\"") == answer,
            Test
        );
}
