using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using Drcm.Integration.Tests.Node.Service.Http;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.StateMachine.State;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Monitoring;

/// <summary>What monitoring shows of real daemons while one of them dies and comes back, and when the majority is gone:
/// rules, alerts, dashboard, health and the status page. No expression may fail, and none may be empty where a value is
/// expected.</summary>
[Calm]
public sealed partial class PrometheusTests
{
    /// <summary>A scrape that never comes must not hang the tests.</summary>
    private const int LimitMs = 300_000;

    private static readonly string Ops = Path.Combine(RepositoryScripts.Root, "ops");
    private static readonly string Docs = Path.Combine(RepositoryScripts.Root, "docs");

    private static CancellationToken Ended => TestContext.Current.CancellationToken;

    [Timed]
    [Fact(Timeout = LimitMs)]
    public async Task EveryExpression_AfterATakeover_HasAResult()
    {
        if (!PrometheusServer.IsInstalled)
            Assert.Skip("needs prometheus (apt-get install prometheus)");
        using var cluster = new LoopbackCluster { HttpPort = FreePort.Next(), Timing = ClusterTiming.Loopback };
        using var prometheus = new PrometheusServer(
            $"{cluster.Address(250)}:{FreePort.Next()}",
            Path.Combine(Ops, "prometheus"),
            Enumerable.Range(1, 3).Select(n => (LoopbackCluster.Name(n), HttpOf(cluster, n)))
        );

        await using var page = Chromium.IsInstalled ? await Chromium.StartAsync(Ended) : null;

        await TakeOverAndBackAsync(cluster, prometheus, page).WaitAsync(TestContext.Current.CancellationToken);

        string[] panels = [.. new DashboardFile("cluster.json").Expressions];
        await Assert.AllAsync(panels, expression => prometheus.QueryAsync(expression, Ended));
        var rules = await prometheus.RulesAsync(Ended);
        Assert.All(rules, r => Assert.True(r.Health == "ok", $"{r.Name}: {r.Health} {r.Error}"));
        var used = Names(panels.Concat(rules.Select(r => r.Query))).Where(name => !IsAbsent(name));
        await Assert.AllAsync(used, name => HasValueAsync(prometheus, name, $"last_over_time({name}[1h])"));
        await CheckScrapeAsync(cluster);
        // Checks the check itself: it has to fail for a name that does not exist.
        await Assert.ThrowsAnyAsync<Exception>(() => HasValueAsync(prometheus, "misspelt", "max(drcm_takeover_total)"));
        await LoseQuorumAsync(cluster, page).WaitAsync(TestContext.Current.CancellationToken);
        if (page is null)
            Assert.Skip("all but the status page was seen, which needs a browser (apt-get install chromium)");
    }

    [Fact]
    public void EveryAlert_HasATestAndARunbook()
    {
        var alerts = AlertName()
            .Matches(File.ReadAllText(Path.Combine(Ops, "prometheus", "alerts.yml")))
            .Select(m => m.Groups["name"].Value)
            .ToList();
        var tests = File.ReadAllText(Path.Combine(Ops, "prometheus", "alerts.test.yml"));
        var runbook = File.ReadAllLines(Path.Combine(Ops, "prometheus", "runbook.md"));

        Assert.NotEmpty(alerts);
        Assert.All(alerts, a => Assert.Contains($"- alertname: {a}\n", tests, StringComparison.Ordinal));
        Assert.Equal(alerts, runbook.Where(l => l.StartsWith("## ", StringComparison.Ordinal)).Select(l => l[3..]));
    }

    private static async Task TakeOverAndBackAsync(LoopbackCluster cluster, PrometheusServer prometheus, Chromium? page)
    {
        var text =
            $"{cluster.Text([1, 2, 3], witness: 3)}[CM_CHECKS]\nroot, file /\n[CM_OPTIONS]\n"
            + "application:app1, with=check:root\n";
        foreach (var node in (int[])[1, 2, 3])
            cluster.Start(node, text);
        await cluster.UntilAtHomeAsync(1, [1, 2, 3], Ended);
        await prometheus.UntilAsync("sum(up) == 3 and on () count(drcm_quorum) == 3", Ended);
        if (page is not null)
            await StatusPageStory.SeeHealthyAsync(page, HttpOf(cluster, 1), bars: 2, Ended);
        cluster.Kill(2);
        await cluster.UntilAsync(
            1,
            "taken over",
            s => s.Slots.All(l => l is { Owner: "n1", Phase: SlotPhase.Started }),
            Ended
        );
        await prometheus.UntilAsync("max(drcm_takeovers_total{cause=\"death\"}) > 0", Ended);
        if (page is not null)
        {
            var word = await cluster.RunAsync(
                1,
                ["alerts", "silence", "n2", "1h", "--reason", "it <b>burns</b>"],
                Ended
            );
            Assert.True(word.Exit == 0, word.Errors);
            await StatusPageStory.SeeTakeoverAsync(page, bars: 3, "it <b>burns</b>", Ended);
        }
        cluster.Start(2, text);
        await cluster.UntilAtHomeAsync(1, [1, 2, 3], Ended);
        await prometheus.UntilAsync("max(drcm_failbacks_total) > 0 and on () sum(up) == 3", Ended);
        await prometheus.UntilAsync("cluster_cause:drcm_failbacks:increase1h > 0", Ended);
        // A scrape may have the count of a move, but not yet its duration.
        await prometheus.UntilAsync("max(drcm_failback_duration_seconds_count) > 0", Ended);
    }

    /// <summary>Metrics and health are needed most when there is no leader.</summary>
    private static async Task LoseQuorumAsync(LoopbackCluster cluster, Chromium? page)
    {
        using var client = new HttpClient { BaseAddress = new Uri($"http://{HttpOf(cluster, 1)}") };
        // A node that stood still on a busy machine has no lease for a moment.
        await UntilReadyAsync(client, HttpStatusCode.OK, "ok");
        cluster.Kill(2);
        cluster.Kill(3);
        await UntilReadyAsync(client, HttpStatusCode.ServiceUnavailable, "no majority");
        Assert.Matches(NoQuorum(), await client.GetStringAsync(new Uri("/metrics", UriKind.Relative), Ended));
        if (page is null)
            return;
        await page.UntilShownAsync("no quorum", Ended);
        cluster.Kill(1);
        await StatusPageStory.SeeEndAsync(page, HttpOf(cluster, 2), Ended);
    }

    private static Task UntilReadyAsync(HttpClient client, HttpStatusCode code, string words) =>
        Wait.UntilAsync(
            $"/readyz answers {code}: {words}",
            async limit =>
            {
                using var ready = await client.GetAsync(new Uri("/readyz", UriKind.Relative), limit);
                return ready.StatusCode == code
                    && (await ready.Content.ReadAsStringAsync(limit)).Contains(words, StringComparison.Ordinal);
            },
            Ended
        );

    /// <summary>This cluster has no sites or replicas. <see cref="DashboardStories"/> has a database.</summary>
    private static bool IsAbsent(string name) =>
        name == "drcm_node_site_info" || name.Split('_') is ["drcm", "database" or "directory" or "disk" or "sync", ..];

    private static string HttpOf(LoopbackCluster cluster, int node) => $"{cluster.Address(node)}:{cluster.HttpPort}";

    private static async Task HasValueAsync(PrometheusServer prometheus, string what, string expression)
    {
        var values = (await prometheus.QueryAsync(expression, Ended))
            .EnumerateArray()
            .Select(r => double.Parse(r.GetProperty("value")[1].GetString()!, CultureInfo.InvariantCulture));
        Assert.True(values.Any(double.IsFinite), $"{what}: no value of {expression}");
    }

    /// <summary>Checks a scrape with promtool, and that the documentation lists all its metrics.</summary>
    private static async Task CheckScrapeAsync(LoopbackCluster cluster)
    {
        using var client = new HttpClient();
        var scrape = await client.GetStringAsync(new Uri($"http://{HttpOf(cluster, 1)}/metrics"), Ended);
        var documented = await File.ReadAllTextAsync(Path.Combine(Docs, "metrics.md"), Ended);
        Assert.All(TypeLine().Matches(scrape).Select(m => m.Groups["name"].Value), n =>
            Assert.Contains($"`{n}`", documented, StringComparison.Ordinal)
        );
        using var promtool = Process.Start(
            new ProcessStartInfo("/usr/bin/promtool", ["check", "metrics"])
            {
                UseShellExecute = false,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
        await promtool.StandardInput.WriteAsync(scrape);
        promtool.StandardInput.Close();
        var (said, complained) = (
            await promtool.StandardOutput.ReadToEndAsync(Ended),
            await promtool.StandardError.ReadToEndAsync(Ended)
        );
        await promtool.WaitForExitAsync(Ended);
        Assert.Equal("", said + complained);
        using var asked = new HttpRequestMessage(HttpMethod.Get, $"http://{HttpOf(cluster, 1)}/metrics");
        asked.Headers.Add("Accept", "application/openmetrics-text; version=1.0.0");
        using var open = await client.SendAsync(asked, Ended);
        Assert.Equal("application/openmetrics-text", open.Content.Headers.ContentType?.MediaType);
        Assert.EndsWith("# EOF\n", await open.Content.ReadAsStringAsync(Ended), StringComparison.Ordinal);
    }

    /// <summary>The series that the expressions use. An alert itself may have no value, but each of its series must
    /// have one.</summary>
    private static IEnumerable<string> Names(IEnumerable<string> expressions) =>
        expressions.SelectMany(e => SeriesName().Matches(e).Select(m => m.Value)).Distinct(StringComparer.Ordinal);

    [GeneratedRegex(@"(?<![\w:])(?:\w+:)?(?:drcm|process)_[\w:]+", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex SeriesName();

    [GeneratedRegex(@"^drcm_quorum\S* 0\b", RegexOptions.Multiline, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex NoQuorum();

    [GeneratedRegex(@"- alert: (?<name>\w+)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex AlertName();

    [GeneratedRegex(
        @"^# TYPE (?<name>\w+) ",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex TypeLine();
}
