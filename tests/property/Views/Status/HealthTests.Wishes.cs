using Drcm.Cli.Watching.Status;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Views.Status;

/// <content>What operators have ordered: stops, moves, maintenance and silences.</content>
public sealed partial class HealthTests
{
    [Fact]
    public void Of_AResourceThatAnOperatorStopped_IsGoodAndNamesTheCommandThatStartsIt()
    {
        var slot = new SlotLine(
            "service:site@n1",
            "service",
            "site",
            "n1",
            null,
            SlotPhase.Free,
            7,
            null,
            "",
            [],
            "",
            false,
            false,
            null,
            ["n2"],
            ""
        )
        {
            StoppedWith = "service:db@n1",
        };
        var status = Good with { Slots = [slot] };

        Assert.Equal(HealthLevel.Good, Health.Of(status).Level);
        Assert.Equal(
            [
                "Healthy: 2 nodes up, 0 resources running at home.",
                "1 resource stopped by an operator: service:site@n1; drcm resource start service:db@n1 starts it.",
            ],
            Health.Of(status).Sentences
        );
        Assert.Equal("stopped by operator", StatusTables.SlotWord(slot).Text);
    }

    /// <summary>An older daemon does not tell who wants it.</summary>
    [Theory]
    [InlineData(false, "")]
    [InlineData(true, " (ann: new disk since 00:00:00, until 1970-01-02 08:00:00)")]
    public void Of_WishesOfOperators_NamesWhoUntilWhenAndTheCommandThatEndsEach(bool isTold, string details)
    {
        var slot = new SlotLine(
            "service:db@n1",
            "service",
            "db",
            "n1",
            "n2",
            SlotPhase.Started,
            7,
            null,
            "",
            [],
            "",
            false,
            false,
            "n2",
            ["n2"],
            ""
        );
        var midnight = new DateTimeOffset(new DateTime(1970, 1, 1, 0, 0, 0, DateTimeKind.Local));
        WishLine Wish(WishKind kind, string subject) =>
            new(kind, subject, null, "operator ann: new disk", midnight, midnight.AddHours(32));
        var status = Good with
        {
            At = midnight,
            Cluster = Good.Cluster with { InMaintenance = true },
            Nodes = [Node("n1") with { Standby = StandbyKind.Operator }, Node("n2")],
            Slots = [slot],
            Wishes = isTold
                ? [Wish(WishKind.Maintenance, ""), Wish(WishKind.Standby, "n1"), Wish(WishKind.Move, "service:db@n1")]
                : [],
        };

        Assert.Equal(
            [
                $"Maintenance is on{details}: nothing is started or moved; drcm maintenance off ends it.",
                $"1 node on standby: n1{details}; drcm node activate n1 ends that.",
                $"1 resource moved by an operator: service:db@n1{details}; drcm resource move service:db@n1 ends that.",
            ],
            Health.Of(status).Sentences
        );
    }

    [Fact]
    public void Of_Silence_StaysHealthyAndIsNotForgotten()
    {
        var silence = new WishLine(
            WishKind.Silence,
            "all",
            null,
            "operator ann",
            null,
            DateTimeOffset.UnixEpoch.AddHours(1)
        );
        var status = Good with { Wishes = [silence] };

        Assert.Equal(HealthLevel.Good, Health.Of(status).Level);
        Assert.Matches(
            "^No alerts are sent \\(ann, until .*\\); drcm alerts silence all off ends that\\.$",
            Health.Of(status).Sentences[1]
        );
    }
}
