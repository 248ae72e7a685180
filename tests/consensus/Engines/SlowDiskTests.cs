using Drcm.Consensus.Tests.Storage;
using Drcm.Consensus.Tests.Support;

namespace Drcm.Consensus.Tests.Engines;

/// <summary>Notices of slow disks over real connections. The log's simulation has the other cases.</summary>
[Timed]
public sealed class SlowDiskTests
{
    [Fact]
    public async Task Append_FlushTakesLongerThanTheLimitForAnAnswer_CommitsInTheSameTerm()
    {
        using var limit = new Limit();
        WatchedFiles files = new();
        await using var cluster = new DotNextLogCluster("a", "b") { Files = _ => files };
        await Task.WhenAll(cluster.Members.Keys.Select(n => cluster.RestartAsync(n, limit.Token)));
        var leader = cluster[await cluster.LeaderAsync(limit.Token)];
        var before = leader.Leadership;
        files.BeforeFlush = () => Thread.Sleep(cluster.Times.Request * 1.5);

        await leader.AppendNextAsync(LogVersion.Any, "slow", limit.Token);

        Assert.Equal(before, leader.Leadership);
    }
}
