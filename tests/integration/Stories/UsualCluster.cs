using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories;

/// <summary>The three hosts of <see cref="ClusterConfiguration"/>. Each story gets a cluster of its own.</summary>
internal static class UsualCluster
{
    /// <summary>A new cluster with everything at home. Where no hosts can run, the test is skipped with the
    /// reason.</summary>
    public static async Task<ClusterOfHosts> StartAsync(ClusterTiming timing, CancellationToken cancellationToken)
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        var cluster = await ClusterOfHosts.StartAsync(
            timing,
            ClusterConfiguration.Text(timing),
            _ => { },
            cancellationToken
        );
        return await cluster.ReadyAsync(() => cluster.UntilAtHomeAsync(cancellationToken));
    }
}
