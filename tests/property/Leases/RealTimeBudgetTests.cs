using Drcm.Node.Host.Native;
using Xunit;

namespace Drcm.Property.Tests.Leases;

/// <summary>Tests of the budget that suspends and restores the daemon's real-time priority.</summary>
public sealed class RealTimeBudgetTests
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(250);

    private readonly RealTimeBudget _budget = new();

    [Theory]
    [InlineData(0, 2, 1, false)]
    [InlineData(0, 3, 1, true)]
    [InlineData(3600, 0.5, 1, false)]
    [InlineData(3600, 0.75, 1, true)]
    [InlineData(3600, 0.25, 4, true)]
    [InlineData(3600, 3600, 0.2, false)]
    public void IsSpent_WorkAfterAnIdleTime_OnlyBeyondTheBurst(double idle, double busy, double cores, bool isSpent)
    {
        Pass(idle, cores: 0.01);
        Pass(busy, cores);
        Assert.Equal(isSpent, _budget.IsSpent);
    }

    [Fact]
    public void IsSpent_AfterLongWork_EndsWhenTheBudgetIsFull()
    {
        Pass(600, cores: 1);
        Pass(1.75, cores: 0);
        Assert.True(_budget.IsSpent);
        Pass(0.25, cores: 0);
        Assert.False(_budget.IsSpent);
    }

    private void Pass(double seconds, double cores)
    {
        for (var at = TimeSpan.Zero; at.TotalSeconds < seconds; at += Step)
            _budget.Count(Step, Step * cores);
    }
}
