using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using Xunit;

namespace Drcm.Property.Tests.Views.Alerts;

/// <summary>If the leader's wall clock is wrong by years, an alert may be sent once too often, but none is
/// lost.</summary>
public sealed class JumpingClockTests
{
    private static readonly NodeId N1 = new("n1");
    private static readonly TimeSpan TenYears = TimeSpan.FromDays(3650);

    private readonly AlertWorld _world = new();

    /// <summary>The alert was raised while the clock was ten years ahead. After the clock is corrected, the next
    /// message must not wait for ten years.</summary>
    [Fact]
    public void Repeat_RaisedByAClockAhead_ComesAgain()
    {
        _world.Die(AlertWorld.N3);
        _world.Seconds(12);
        var record = AlertState.Of(_world.State).Incidents["node-down:n3"];

        var ahead = _world.State with
        {
            Alerts = _world.State.Alerts! with
            {
                Incidents = _world.State.Alerts!.Incidents.SetItem(
                    "node-down:n3",
                    record with
                    {
                        At = record.At + TenYears,
                    }
                ),
            },
        };

        Assert.Contains(Due(ahead, _world.Wall), n => n is { Key: "node-down:n3", Step: AlertStep.Repeated });
    }

    [Fact]
    public void Silence_ThatEndedLongAgo_IsNotBroughtBackByAClockOf1970()
    {
        var state = _world.State with
        {
            Alerts = AlertState.Empty with
            {
                Silences = AlertState.Empty.Silences.Add(
                    AlertState.Everything,
                    new Silence(_world.Wall - TimeSpan.FromDays(3), "ada")
                ),
            },
        };

        Assert.False(AlertState.Of(state).IsSilenced(_world.Wall, ["n3"]));
        Assert.False(AlertState.Of(state).IsSilenced(DateTimeOffset.UnixEpoch + TimeSpan.FromHours(1), ["n3"]));
    }

    [Fact]
    public void Flapping_StampedByAClockAhead_IsOver()
    {
        var detector = new FlapDetector();
        for (var i = 0; i < FlapDetector.DeathsMin; i++)
            Die(detector, _world.Wall + TenYears);
        Assert.Empty(detector.At(_world.Wall));

        for (var i = 0; i < FlapDetector.DeathsMin; i++)
            Die(detector, _world.Wall);
        Assert.Empty(detector.At(_world.Wall + TenYears - TimeSpan.FromHours(2)));
        Assert.Equal(FlapDetector.DeathsMin, Assert.Single(detector.At(_world.Wall)).Count);
    }

    private static void Die(FlapDetector detector, DateTimeOffset at)
    {
        var death = new ReasonedEvent(new NodeDown(N1, LogIndex.None, []), "");
        detector.Apply(
            new EventBatch(at, "node:n2", [death]),
            [new AppliedEvent(death, WhyNot: null)],
            ClusterState.Empty
        );
    }

    private static ImmutableArray<AlertNotice> Due(ClusterState state, DateTimeOffset wall) =>
        new AlertSchedule().Due(TimeSpan.Zero, wall, state, LeaderSight.IncidentsOf(state));
}
