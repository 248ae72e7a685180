using System.Text.Json.Nodes;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Node.Service.Http;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Monitoring;

/// <summary>What monitoring, the page and the history show of real daemons with a group.</summary>
[Calm]
public sealed class MonitoredClusterTests
{
    /// <summary>A value that never comes must not hang the tests.</summary>
    private const int LimitMs = 300_000;

    private static CancellationToken Ended => TestContext.Current.CancellationToken;

    [Fact(Timeout = LimitMs)]
    public async Task Group_FirstMemberIsRepaired_EveryViewShowsIt()
    {
        using var files = new TemporaryDirectory();
        using var cluster = new LoopbackCluster { HttpPort = FreePort.Next() };
        foreach (var node in (int[])[1, 2, 3])
            cluster.Start(node, WithGroup(cluster.Text([1, 2, 3], witness: 3), files));
        await File.WriteAllTextAsync(files["may-start"], "", Ended);
        await cluster.UntilAtHomeAsync(1, [1, 2, 3], Ended);
        await cluster.UntilSaidAsync(1, "HTTP is served", Ended);
        using var client = new HttpClient { BaseAddress = new Uri($"http://{cluster.Address(1)}:{cluster.HttpPort}") };
        await UntilScrapedAsync(client, "drcm_group_available{group=\"group:shop\"} 1");

        var template = ZabbixTemplate.Read();
        Assert.Empty(await ZabbixTemplate.WithoutValueAsync(template, client, Ended));
        var misspelt = JsonNode.Parse(
            template.ToJsonString().Replace("drcm_quorum_margin", "drcm_margin", StringComparison.Ordinal)
        )!;
        Assert.Equal(["drcm.quorum.margin"], await ZabbixTemplate.WithoutValueAsync(misspelt, client, Ended));

        File.Delete(files["may-start"]);
        File.Delete(files["db"]);
        await UntilScrapedAsync(client, "drcm_group_available{group=\"group:shop\"} 0");
        await File.WriteAllTextAsync(files["may-start"], "", Ended);
        await UntilScrapedAsync(client, "drcm_group_available{group=\"group:shop\"} 1");
        await UntilRepairAsync(cluster, 2);

        await SeePlansAsync(cluster, client.BaseAddress).WaitAsync(TestContext.Current.CancellationToken);
    }

    /// <summary>The start of db waits for a file, so the test decides how long a repair takes.</summary>
    private static string WithGroup(string text, TemporaryDirectory files) =>
        text.Replace(
                "[CM_APPLICATIONS]\n",
                $"""
                [CM_GROUPS]
                shop, application:db, application:web
                [CM_APPLICATIONS]
                db, {Me.User}:{Me.Group}, until test -e {files["may-start"]}; do sleep 0.1; done; touch {files[
                    "db"
                ]}, true, test -e {files["db"]}
                web, {Me.User}:{Me.Group}, true, true, true

                """,
                StringComparison.Ordinal
            )
            .Replace(
                "nodename = n1\n",
                "nodename = n1\nnode_groups = shop\napplications_check = 1\n",
                StringComparison.Ordinal
            )
            .Replace("nodename = n2\n", "nodename = n2\nnode_backup_groups = n1:shop\n", StringComparison.Ordinal);

    private static Task UntilScrapedAsync(HttpClient client, string line) =>
        Wait.UntilAsync(
            $"the metrics have {line}",
            async limit =>
                (await client.GetStringAsync(new Uri("/metrics", UriKind.Relative), limit)).Contains(
                    $"\n{line}",
                    StringComparison.Ordinal
                ),
            Ended
        );

    private static Task UntilRepairAsync(LoopbackCluster cluster, int node) =>
        Wait.UntilAsync(
            "the history of the node has a repair of the group, with its end",
            async limit =>
            {
                var report = await cluster.RunAsync(node, ["audit", "--outages", "--json"], limit);
                Assert.True(report.Exit == 0, report.Errors);
                var groups = JsonNode.Parse(report.Output)!["groups"]!.AsArray();
                return groups.Any(o => $"{o!["cause"]}" == "repair" && (bool)o["is_exact"]! && o["until"] is not null);
            },
            Ended
        );

    private static async Task SeePlansAsync(LoopbackCluster cluster, Uri address)
    {
        Assert.SkipUnless(Chromium.IsInstalled, "all but the status page was seen, which needs chromium");
        await using var page = await Chromium.StartAsync(Ended);
        await page.GoAsync(address, Ended);
        await page.UntilShownAsync("No move is under way or due.", Ended);
        await ChooseAsync(page, "fail=n1");
        await page.UntilShownAsync("3 resources move from n1 to n2: application:app1, group:shop", Ended);
        var standby = await cluster.RunAsync(1, ["node", "standby", "n2", "--for", "2h"], Ended);
        Assert.True(standby.Exit == 0, standby.Errors);
        await page.UntilShownAsync("4 resources would stay down", Ended);
        await ChooseAsync(page, "");
        await page.UntilShownAsync("the standby of n2 ends by itself. Then:", Ended);
        await page.UntilShownAsync("1 resource moves from n1 to n2: application:app2", Ended);
    }

    private static Task<string> ChooseAsync(Chromium page, string question) =>
        page.EvaluateAsync(
            $"($('what-if').value = '{question}', $('what-if').dispatchEvent(new Event('change')))",
            Ended
        );
}
