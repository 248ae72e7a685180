using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Connections;

[Calm]
public sealed class ConnectionStories
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>The client gets no reset from the old owner, as with a kernel that lacks SOCK_DESTROY.</summary>
    [Fact]
    public async Task Standby_ResetsAreLost_TheNewOwnerTellsTheClients()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        var address = TestNetwork.FloatingAddress(0);
        await using var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Calm,
            ManyConfiguration.Text(ClusterTiming.Calm, [address]),
            _ => { },
            Test
        );
        await cluster.UntilAllAsync("the address is at home", ClusterOfHosts.IsAtHome, Test);
        await cluster.UntilAllAsync("all features are there", s => s.Cluster.FeatureLevel == FeatureLevel.Newest, Test);
        var owner = cluster.Daemons[0];
        const string loss =
            "table inet loss { chain out { type filter hook output priority 0; tcp flags rst drop; }; }";
        Assert.Equal(0, (await owner.Host.RunAsync(["nft", loss], Test)).ExitCode);
        using var open = new OpenConnections(cluster.Network.Client, owner.Host);
        open.Open(address, 3);

        var answer = await owner.Control.CommandAsync(new NodeStandbyRequest(owner.Name), Test);
        Assert.Equal(CommandOutcome.Committed, answer.Outcome);
        await open.UntilAllAreToldAsync();
    }
}
