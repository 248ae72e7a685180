using Drcm.Node.Resources.Announcements;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Addresses;

[Calm]
public sealed class NeighbourProbeTests
{
    private const int Count = 2000;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task IsOwn_MacOfThisHostAndOfAnother_TellsThemApart()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var network = await TestNetwork.CreateAsync(1, TestContext.Current.CancellationToken);

        Assert.True(network.Hosts[0].Within(() => NeighbourProbe.IsOwn([2, 0, 0, 0x88, 0, 11])));
        Assert.False(network.Hosts[0].Within(() => NeighbourProbe.IsOwn([2, 0, 0, 0x88, 0, 12])));
    }

    [Theory]
    [InlineData(10, 4)]
    [InlineData(20, 4)]
    [InlineData(30, 6)]
    [InlineData(100, 10)]
    [InlineData(5000, 10)]
    public void Follow_IntervalOfKeepAlives_WaitsAFifthOfItWithinLimits(int keepAliveMs, int pauseMs)
    {
        var probe = new NeighbourProbe();
        probe.Follow(TimeSpan.FromMilliseconds(keepAliveMs));
        Assert.Equal(TimeSpan.FromMilliseconds(pauseMs), probe.Interval);
    }

    /// <summary>The start of an address waits for the answer of the probe. Without an answer, the address would never
    /// start.</summary>
    [Fact]
    public async Task Ask_ForThousandsAtOnce_EachIsAnsweredAndOneHostHasOne()
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        await using var network = await TestNetwork.CreateAsync(2, Test);
        await network.Hosts[1].RunAsync(["ip", "addr", "add", $"{TestNetwork.ManyAddress(7)}/32", "dev", "eth0"], Test);
        var probe = new NeighbourProbe { Interval = TimeSpan.FromMilliseconds(100) };
        for (var round = 0; round < 5; round++)
        {
            var answers = await Task.WhenAll(
                network
                    .Hosts[0]
                    .Within(() =>
                        Enumerable
                            .Range(0, Count)
                            .Select(i => probe.AskAsync("eth0", TestNetwork.ManyAddress(i), Test))
                            .ToArray()
                    )
            );
            Assert.Equal([7], Enumerable.Range(0, Count).Where(i => answers[i] is not null));
            Assert.Equal("02:00:00:88:00:0c", NeighbourProbe.Text(answers[7]));
        }
    }
}
