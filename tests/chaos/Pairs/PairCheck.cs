using Drcm.Integration.Tests.Stories.Clusters;

namespace Drcm.Chaos.Pairs;

/// <summary>The case of the table that depends on the most assumptions: both hosts work and reach the gateway, and no
/// other packet passes between them.</summary>
public static class PairCheck
{
    private const string Name = "keep-alive link and service network cut, gateway from both";

    /// <returns>Longest time that anything exclusive was on both hosts.</returns>
    /// <exception cref="TimeoutException">The pair did not start, or did not recover.</exception>
    public static async Task<TimeSpan> OverlapAsync(CancellationToken cancellationToken) =>
        (
            await PairTable.RunAsync(
                ClusterTiming.Default,
                PairCase.All.Where(c => c.Name == Name),
                _ => { },
                cancellationToken
            )
        )
            .Single()
            .LongestOverlap;
}
