using Xunit;

namespace Drcm.Consensus.Tests.Engines;

/// <summary>Tests the limits that the engine's times have to keep.</summary>
public sealed class ElectionTimesTests
{
    /// <summary>Linux waits at least 200 ms before TCP sends a lost packet again.</summary>
    private static readonly TimeSpan Resent = TimeSpan.FromMilliseconds(200);

    [Theory]
    [InlineData(150)]
    [InlineData(400)]
    [InlineData(800)]
    [InlineData(1200)]
    [InlineData(5000)]
    public void Within_FastAndSlow_TheLastOneStandsInTimeAndAHeartbeatMayBeMissed(int milliseconds)
    {
        var wanted = TimeSpan.FromMilliseconds(milliseconds);
        var times = ElectionTimes.Within(wanted);
        Assert.Empty(times.Problems());
        Assert.True(times.Upper + times.Request <= wanted, $"{times}");
        Assert.True(times.Heartbeat * 2 <= times.Lower, $"{times}");
    }

    [Fact]
    public void Default_OnePacketIsLost_TheHeartbeatIsThereBeforeAnElection()
    {
        var times = ElectionTimes.Default;
        Assert.True(times.Heartbeat + Resent < times.Lower, $"{times}");
    }
}
