using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Integration.Tests.Stories.Postgres;
using Drcm.StateMachine;
using Drcm.StateMachine.State;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>Daemons that find their node in cm.cfg by the name of their host.</summary>
[Calm]
public sealed class HostnameStories
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Apply_HostnameOfAnotherNodeIsMistyped_IsRefused()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        var file = ShopCluster.Configuration(ClusterTiming.Calm, options: null);
        await using var cluster = await ClusterOfHosts.StartAsync(ClusterTiming.Calm, file, _ => { }, Test);
        await cluster.UntilAllAsync(
            "all nodes are up and know the question",
            s => s.Cluster.FeatureLevel >= FeatureLevel.Third && s.Nodes.All(n => n.Status == NodeStatus.Up),
            Test
        );

        var answer = await ShopCluster.RunAsync(
            cluster.Daemons[0],
            """
            sed 's/hostname = node2/hostname = ndoe2/' /etc/drcm/cm.cfg >/etc/drcm/next.cfg
            ! drcm config apply /etc/drcm/next.cfg --yes
            """
        );

        Assert.Contains("prints node2, and cm.cfg has ndoe2; nothing was changed", answer, StringComparison.Ordinal);
    }
}
