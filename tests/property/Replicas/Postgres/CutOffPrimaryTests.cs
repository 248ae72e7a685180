using Drcm.Simulation.Cluster;
using Drcm.StateMachine.Leases.Guarding;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Postgres;

/// <summary>Rule 10: a primary that may have been replaced ends, and no other does.</summary>
public sealed class CutOffPrimaryTests
{
    /// <summary>A run settles only if a primary acknowledges rows again. No loss is accepted in these.</summary>
    [Theory]
    [InlineData("primary-cut-off", 1)]
    [InlineData("primary-without-daemon", 1)]
    [InlineData("primary-outlives-the-others", 1)]
    [InlineData("primary-of-a-pair-without-router", 1)]
    [InlineData("primary-without-quorum", 0)]
    [InlineData("primary-in-maintenance", 0)]
    public void Run_PrimaryLosesItsLease_IsStoppedOnlyWithoutConfirmationsAndReturns(string story, int stops)
    {
        var run = new ClusterRun(ClusterBreak.StoryOf(story), WorldRules.All).Run(mustSettle: true);

        Assert.True(run.Violation.Length == 0, $"{run.Violation}\n{run.World.Story}");
        Assert.Equal((stops, 0), (run.World.Database!.Ends.Count, run.World.Database.Rows.Losses));
    }

    [Fact]
    public void IsDue_HostHasPausedPastTheDeadline_LeavesTimeForAConfirmation()
    {
        var (deadline, woken) = (PrimaryDeadline.OfDaemon(), TimeSpan.FromMinutes(1));
        Assert.False(deadline.IsDue(TimeSpan.Zero, backedUntil: TimeSpan.FromSeconds(1)));

        Assert.False(deadline.IsDue(woken, backedUntil: TimeSpan.FromSeconds(1)));
        Assert.True(deadline.NextWake > woken + PrimaryDeadline.ProbeInterval);
        Assert.True(deadline.IsDue(deadline.NextWake, backedUntil: TimeSpan.FromSeconds(1)));
    }

    [Theory]
    [InlineData(20, 30, 30)]
    [InlineData(20, null, 10)]
    [InlineData(20, 2, 10)]
    [InlineData(5, null, 5)]
    public void LeasedUntil_LeaseMovesAtTen_IsItsEndOrTheMomentOfItsLoss(long before, int? end, long expected) =>
        Assert.Equal(
            new TimeSpan(expected),
            PrimaryDeadline.LeasedUntil(new(before), end is { } ticks ? new TimeSpan(ticks) : null, new(10))
        );
}
