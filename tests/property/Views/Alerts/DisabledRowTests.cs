using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Xunit;

namespace Drcm.Property.Tests.Views.Alerts;

/// <summary>A recipient whose server answered 410 (Gone) gets no more alerts until an operator enables it.</summary>
public sealed class DisabledRowTests
{
    private const string Row = "mail:root";

    private static readonly NodeId N1 = new("n1");

    private readonly AlertWorld _world = new();

    public DisabledRowTests()
    {
        _world.Append(new FeaturesEnabled(FeatureLevel.Second));
        _world.Die(AlertWorld.N3);
        for (var i = 0; i < 12; i++)
            _world.Second(isTellingLost: true);
        Report(DeliveryOutcome.Disabled, "it answered 410 Gone");
    }

    [Fact]
    public void Disabled_IsOwedNothingAndToldNothing()
    {
        Assert.DoesNotContain(AlertState.Of(_world.State).Incidents.Values, i =>
            i.Owed.Contains(Row) || i.Told.Contains(Row)
        );

        _world.Pace = TimeSpan.FromMinutes(5);
        _world.Seconds(100);
        _world.Return(AlertWorld.N3);
        _world.Seconds(3);

        Assert.DoesNotContain(_world.Told, t => t.Row == Row);
        Assert.Contains(_world.Told, t => t.Key == $"undelivered:{Row}" || t.Row == "exec:/bin/page");
    }

    [Fact]
    public void Disabled_StatusNamesWhatEnablesIt()
    {
        var line = AlertsStatus.Of(_world.State, _world.Wall)!.Rows.Single(r => r.Label == Row);

        Assert.Equal((true, "it answered 410 Gone"), (line.IsDisabled, line.Failure));
        Assert.Equal(
            $"n1 could not send an alert to {Row}: it answered 410 Gone; its alerts are disabled; "
                + $"'drcm alerts test {Row}' enables them",
            Assert
                .Single(
                    Decider
                        .Decide(
                            _world.State,
                            new ReportDelivery(N1, Row, LogIndex.None, DeliveryOutcome.Disabled, "it answered 410 Gone")
                        )
                        .Events
                )
                .Reason
        );
    }

    [Fact]
    public void Disabled_FailsAgain_StaysDisabled()
    {
        Report(DeliveryOutcome.Failing, "no route to host");

        Assert.True(AlertState.Of(_world.State).IsDisabled(Row));
    }

    [Fact]
    public void Test_Arrives_EnablesIt()
    {
        Report(DeliveryOutcome.Sent, "this is a test of the alerts of n1");
        _world.Pace = TimeSpan.FromHours(4);
        _world.Seconds(2);

        Assert.Contains(_world.Told, t => t is { Row: Row, Key: "node-down:n3" });
    }

    [Theory]
    [InlineData("mail, to=root\n", "mail, to=root\n", true)]
    [InlineData("mail, to=root\n", "mail, to=root, relay=mail.example.com\n", false)]
    public void Configuration_ChangesTheRow_EnablesIt(string before, string after, bool isDisabled)
    {
        _world.Append(
            new ClusterConfigured(
                CanonicalText.Render(
                    CmConfigReader.Read(AlertWorld.Text.Replace(before, after, StringComparison.Ordinal)).Definition!
                )
            )
        );

        Assert.Equal(isDisabled, AlertState.Of(_world.State).IsDisabled(Row));
    }

    /// <summary>Older nodes would continue to send to a disabled recipient, so only this one alert is given
    /// up.</summary>
    [Fact]
    public void Disabled_InAClusterWithOlderNodes_IsGivenUpAlone()
    {
        var world = new AlertWorld();

        var failed = (AlertFailed)
            Assert
                .Single(
                    Decider
                        .Decide(world.State, new ReportDelivery(N1, Row, LogIndex.None, DeliveryOutcome.Disabled, ""))
                        .Events
                )
                .Event;

        Assert.Equal((true, false), (failed.IsFinal, failed.IsDisabled));
    }

    private void Report(DeliveryOutcome outcome, string text) =>
        _world.Append(Decider.Decide(_world.State, new ReportDelivery(N1, Row, LogIndex.None, outcome, text)).Events);
}
