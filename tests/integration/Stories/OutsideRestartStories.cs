using System.Text.Json.Nodes;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>A service whose script starts it again, so that no monitor fails.</summary>
[Calm]
public sealed class OutsideRestartStories
{
    private const string Script = """
        #!/bin/bash
        alive() { [ -s /run/web.pid ] && grep -qs '^State:.[^Z]' "/proc/$(</run/web.pid)/status"; }
        case $2 in
            start | watch) alive || { sleep 0.3; sleep 600 </dev/null >/dev/null 2>&1 & echo $! >/run/web.pid; } ;;
            stop) ! alive || kill "$(</run/web.pid)" ;;
            status) alive || exit 3 ;;
        esac
        """;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Killed_ItsScriptRestartsIt_AnotherNodeHasOneOutageAndNoFailure()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Calm,
            $"""
            [CM_SERVER]
            http_port = 0
            {ClusterTiming.Calm.Lines}
            [CM_SERVICES]
            web, web, /etc/drcm/resources/web.sh, nodes=all
            {string.Concat(Enumerable.Range(1, 3).Select(Node))}
            """,
            host => HostFiles.WriteScript(host, "web.sh", Script),
            Test
        );
        await cluster.UntilAtHomeAsync(Test);
        var other = cluster.Daemons[1];

        await ClusterOfHosts.RunSiteAsync(cluster.Daemons[0].Host, "kill $(</run/web.pid)", Test);

        await cluster.UntilEventAsync(other, "it runs again", e => e.Event == "resource.restarted", Test);
        var audit = $"DOTNET_ROOT={HostDaemon.DotnetRoot} {TestPrograms.Cli} audit --outages --json --since 1h";
        JsonArray outages = [];
        await cluster.UntilAsync(
            "the history has the outage",
            async _ =>
            {
                var report = JsonNode.Parse((await other.Host.RunAsync(["sh", "-c", audit], Test)).Output)!;
                return (outages = report["outages"]!.AsArray()).Count > 0;
            },
            Test
        );
        var outage = Assert.Single(outages)!;
        Assert.Equal(("repair", "node1"), ((string?)outage["cause"], (string?)outage["owner"]));
        Assert.True((double)outage["seconds"]! >= 0.3, $"{outage}");
        Assert.DoesNotContain(await ClusterOfHosts.EventsAsync(other, Test), e => e.Event == "resource.failed");
    }

    private static string Node(int n) =>
        $"[CM_NODE]\nnodename = node{n}\nhostname = node{n}\nkeep_alive_ip = 10.88.0.{10 + n}\n";
}
