using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>Two exclusive services that a host has started at boot, without drcm.</summary>
[Calm]
public sealed class ForeignStories
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Start_BackupHostRunsServicesSinceBoot_OneIsStoppedAndOneIsReportedUntilItEnds()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Calm,
            Configuration,
            Prepare,
            Test,
            site: $"[ $1 != 3 ] || {{ {Script("db")} start; {Script("queue")} start; }}"
        );

        var status = await cluster.UntilAllAsync(
            "one runs at home, and it is known who runs the other",
            s =>
                s.Slots.Any(l => l is { Nickname: "queue", Phase: SlotPhase.Started, Owner: "node2" })
                && s.Foreign.Length == 1,
            Test
        );

        Assert.Contains(Health.Of(status).Sentences, s =>
            s.StartsWith(
                "node3 runs service:db@node2, not started by drcm, so no other node starts it; on node3: "
                    + $"{Script("db")} stop",
                StringComparison.Ordinal
            )
        );
        Assert.Equal(3, (await RunAsync(cluster, $"{Script("queue")} status")).ExitCode);
        Assert.Equal(0, (await RunAsync(cluster, $"{Script("db")} stop")).ExitCode);
        // A new daemon checks the service at once. A running one would do that only after 30 s.
        await cluster.Daemons[2].KillAsync(Test);
        await cluster.Daemons[2].StartAsync(Test);

        await cluster.UntilAllAsync(
            "the other runs at home",
            s =>
                s.Slots.Any(l => l is { Nickname: "db", Phase: SlotPhase.Started, Owner: "node2" })
                && s.Foreign.IsEmpty,
            Test
        );
        var events = await ClusterOfHosts.EventsAsync(cluster.Daemons[0], Test);
        Assert.Equal(
            ["service:db", "service:queue"],
            events.Where(e => e.Event == "foreign.gone").Select(e => e.Resource).Order(StringComparer.Ordinal)
        );
    }

    private static string Script(string service) => $"/etc/drcm/resources/{service}.sh {service}";

    private static string Configuration =>
        ClusterConfiguration
            .Text(ClusterTiming.Calm, "db", "queue")
            .Replace("service:db, ", "service:db, exclusive=yes, ", StringComparison.Ordinal)
            .Replace("service:queue, ", "service:queue, exclusive=yes, foreign=stop, ", StringComparison.Ordinal);

    private static void Prepare(TestHost host)
    {
        HostFiles.WriteScript(host, "db.sh", HostFiles.InitScript);
        HostFiles.WriteScript(host, "queue.sh", HostFiles.InitScript);
    }

    private static Task<ToolResult> RunAsync(ClusterOfHosts cluster, string command) =>
        cluster.Daemons[2].Host.RunAsync(["bash", "-c", command], Test);
}
