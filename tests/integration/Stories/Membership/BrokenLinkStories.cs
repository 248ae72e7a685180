using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Membership;

/// <summary>The owner and its backup do not hear each other, and both reach the third node.</summary>
[Timed]
public sealed class BrokenLinkStories
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Status_OfTheBackup_ShowsWhatTheLeaderKnows()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Story,
            $"""
            [CM_SERVER]
            http_port = 0
            {ClusterTiming.Story.Lines}
            [CM_IPADDRS]
            web, {TestNetwork.FloatingAddress(1)}, nodes=node1 node2
            {string.Concat(Enumerable.Range(1, 3).Select(Node))}
            """,
            _ => { },
            Test
        );
        await cluster.UntilAtHomeAsync(Test);
        var backup = cluster.Daemons[1];

        await cluster.Network.PartitionAsync([cluster.Daemons[0].Host], [backup.Host], Test);

        await cluster.UntilAsync(
            "node2 says that the address runs, and that it does not hear node1",
            async limit =>
                await backup.Control.StatusAsync(limit) is { ToldBy: "node3", Nodes: [{ IsUnheard: true }, ..] } status
                && Health.Summary(status) == "DEGRADED: 3 of 3 nodes up, 1 of 1 resource running",
            Test
        );
        Assert.False((await backup.Control.PingAsync(Test)).Nodes[0].Answers);
    }

    private static string Node(int number) =>
        $"""
            [CM_NODE]
            nodename = node{number}
            hostname = node{number}
            keep_alive_ip = 10.88.0.1{number}

            """;
}
