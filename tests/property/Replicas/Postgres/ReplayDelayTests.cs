using Drcm.StateMachine.Replicas.Databases;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Postgres;

/// <summary>What "2 s behind" means for somebody who reads from a replica.</summary>
public sealed class ReplayDelayTests
{
    private readonly ReplayDelay _delay = new();

    [Fact]
    public void At_IdlePrimary_IsNone()
    {
        Assert.Equal(0, At(0, 100, 100));
        Assert.Equal(0, At(3600, 100, 100));
        // The first commit after a quiet hour is not replayed yet.
        Assert.Equal(1, At(3601, 200, 100));
    }

    [Fact]
    public void At_BusyPrimary_IsTheAgeOfTheOldestWalThatIsMissing()
    {
        for (var second = 0; second < 50; second++)
            At(second, 100 * second, 0);

        Assert.Equal(10, At(50, 5_000, 4_050));
        Assert.Equal(0, At(51, 5_100, 5_100));
    }

    /// <summary>It has been off for a day: what it receives is from yesterday.</summary>
    [Fact]
    public void At_CatchesUp_IsUnknownUntilItHasWhatThePrimaryHad()
    {
        Assert.Null(At(0, 9_000, 100));
        Assert.Null(At(5, 9_500, 8_999));
        Assert.Equal(4, At(9, 9_900, 9_600));
    }

    [Fact]
    public void At_ReceivesNothing_Grows()
    {
        At(0, 100, 100);

        Assert.Equal(500, At(500, null, 100));
    }

    [Fact]
    public void At_ReplayStandsStillForDays_IsStillAboutRight()
    {
        for (var second = 0; second < 200_000; second++)
            At(second, 100 + second, 100);

        Assert.Equal(200_000, At(200_000, 200_100, 100));
        Assert.InRange(At(200_001, 200_101, 100_100)!.Value, 100_000, 105_000);
    }

    private double? At(double second, long? end, long replayed) =>
        _delay.At(TimeSpan.FromSeconds(second), end, replayed)?.TotalSeconds;
}
