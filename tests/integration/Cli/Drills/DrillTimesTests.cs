using Drcm.Cli.Changing.Drills;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Protocol;
using Xunit;

namespace Drcm.Integration.Tests.Cli.Drills;

/// <summary>The downtime that a drill reports.</summary>
public sealed class DrillTimesTests
{
    /// <summary>The slot of a database is revoked only when the next primary serves.</summary>
    [Theory]
    [InlineData("postgres:shop", 1000)]
    [InlineData("ip:shop", 100)]
    public void Moves_Switchover_OnlyTheDatabaseIsAwayFromItsTakeover(string resource, double awayMs)
    {
        var slot = $"{resource}@n1";
        EventLine[] events =
        [
            Line(1000, "database.takeover_begun", "postgres:shop", null),
            Line(1900, "slot.revoked", resource, slot),
            Line(1950, "slot.assigned", resource, slot),
            Line(2000, "resource.started", resource, slot),
        ];

        var moves = DrillTimes.Moves([new ForecastOwnerLine(slot, "n1", "n2")], events, _ => true);

        Assert.Equal(awayMs, Assert.Single(moves).AwayMs);
    }

    private static EventLine Line(int ms, string name, string resource, string? slot) =>
        new(
            ms,
            0,
            1,
            DateTimeOffset.FromUnixTimeMilliseconds(ms),
            "",
            name,
            null,
            resource,
            slot,
            null,
            null,
            "",
            true
        );
}
