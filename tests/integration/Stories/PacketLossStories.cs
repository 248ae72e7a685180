using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>The cable of a node loses 30 % of all frames.</summary>
[Timed]
public sealed class PacketLossStories
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public Task BadCable_OfTheOwner_EveryNodeNamesIt() =>
        RunAsync(3, bad: 1, "node1 loses packets", waitsForEnd: false);

    [Full]
    [Theory]
    [InlineData(3, 3, "node3 loses packets")]
    [InlineData(2, 1, "node1 and node2 lose packets between them")]
    public Task BadCable_OfTheWitnessOrInAPair_IsNamedUntilItIsReplaced(int hosts, int bad, string what) =>
        RunAsync(hosts, bad, what, waitsForEnd: true);

    private static async Task RunAsync(int hosts, int bad, string what, bool waitsForEnd)
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Story,
            $"""
            [CM_SERVER]
            http_port = 0
            {ClusterTiming.Story.Lines}
            [CM_IPADDRS]
            web, {TestNetwork.FloatingAddress(1)}, nodes=all
            {string.Concat(Enumerable.Range(1, hosts).Select(Node))}
            """,
            _ => { },
            Test,
            hosts,
            isPair: hosts == 2
        );
        await cluster.UntilAtHomeAsync(Test);

        var began = cluster.Network.Now;
        await cluster.Daemons[bad - 1].Host.LoseFramesAsync(30, Test);
        await cluster.UntilAllAsync(what, s => Loss(s)?.StartsWith(what, StringComparison.Ordinal) == true, Test);

        var took = cluster.Network.Now - began;
        TestRecord.InTime(took < TimeSpan.FromSeconds(30), $"the finding came after {took}");
        var ping = await cluster.Daemons[1].Control.PingAsync(Test);
        Assert.InRange(ping.Nodes[bad - 1].LostPercent ?? 0, 5, 90);
        if (!waitsForEnd)
            return;
        await cluster.UntilAllAsync(
            "it has stayed while all measurements were renewed",
            s =>
            {
                Assert.StartsWith(what, Loss(s), StringComparison.Ordinal);
                return cluster.Network.Now - began > TimeSpan.FromSeconds(45);
            },
            Test
        );
        await cluster.Network.HealAsync(Test);
        await cluster.UntilAllAsync("the finding has ended", s => Loss(s) is null, Test);
    }

    private static string? Loss(ClusterStatus status) =>
        Health.Of(status).Findings.FirstOrDefault(f => f.Code == "packet-loss")?.Sentence;

    private static string Node(int n) =>
        $"[CM_NODE]\nnodename = node{n}\nhostname = node{n}\nkeep_alive_ip = 10.88.0.1{n}\nwitness = {n / 3}\n";
}
