using Drcm.Integration.Tests.Stories.Membership;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Upgrades;

/// <summary>Nodes join and leave while some do not check who asks (O22).</summary>
[Calm]
public sealed class MixedRemovalStories(EarlierReleases releases) : IDisposable
{
    private readonly LoopbackCluster _cluster = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Remove_NodeOfTheOtherRelease_ItJoinsTakesPartAndEnds(bool isOlder)
    {
        var old = await releases.DaemonAsync(EarlierReleases.Fourth);
        // One older node keeps the cluster at its feature level.
        foreach (var node in new[] { 1, 2, 3 })
            _cluster.Start(node, _cluster.Text([1, 2, 3]), isOlder && node < 3 ? null : old);
        await _cluster.UntilAtHomeAsync(1, [1, 2, 3], Test);
        _cluster.Start(4, _cluster.Text([1, 2, 3, 4]), isOlder ? old : null);
        Assert.Equal(0, (await _cluster.ApplyAsync(1, _cluster.Text([1, 2, 3, 4]), Test)).Exit);
        await _cluster.UntilAtHomeAsync(4, [1, 2, 3, 4], Test);
        await _cluster.UntilAtHomeAsync(1, [1, 2, 3, 4], Test);
        // A new voter knows no leader for a moment, and an older daemon does not wait for one.
        var rotated = await _cluster.RunAsync(isOlder ? 1 : 4, ["auth", "rotate"], Test);
        Assert.True(rotated.Exit == 0, rotated.Errors);
        _cluster.ExpectEnd(4);

        var removed = await _cluster.RunAsync(
            1,
            ["node", "remove", "n4", "--yes", "--config", _cluster.ConfigOf(1)],
            Test
        );

        Assert.True(removed.Exit == 0, removed.Errors);
        Assert.Equal(78, await _cluster.ExitAsync(4, Test));
        await _cluster.UntilAtHomeAsync(1, [1, 2, 3], Test);
        Assert.Equal("n1", _cluster.RunnerOf("app4"));
    }
}
