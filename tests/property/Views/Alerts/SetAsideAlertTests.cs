using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Views.Alerts;

/// <summary>Data that are set aside are a note in the status, and one alert.</summary>
public sealed class SetAsideAlertTests
{
    private static readonly NodeId N2 = new("n2");

    private readonly AlertWorld _world = new() { Pace = TimeSpan.FromMinutes(30) };

    private ClusterStatus Status => _world.Status with { SetAside = SetAsideLine.Of(_world.State, _world.Leader, []) };

    [Fact]
    public void SetAside_ForADay_OneAlertAndANoteWithHostPathSizeAndReason()
    {
        Upgrade();
        Report(Data("/srv/a b"));
        Wait(48);

        Assert.Equal([("set-aside:n2", AlertStep.Opened)], _world.Told.Select(t => (t.Key, t.Step)));
        var health = Health.Of(Status);
        Assert.Equal(HealthLevel.Good, health.Level);
        Assert.Contains(
            "n2 has set aside data of www in /srv/a b (2 kB): a push replaced them. "
                + "Copy back what you need, then run drcm aside remove n2 '/srv/a b'.",
            health.Sentences
        );
    }

    [Fact]
    public void SetAside_GrowsThenMoreThenRemoved_OnlyNewDataAndTheEndAreSent()
    {
        Upgrade();
        var first = Data("/srv/a");
        Report(first);
        Wait(3);
        Report(first with { Bytes = 1 << 20 });
        Wait(3);
        Report(Data("/srv/b"));
        Wait(3);
        foreach (var path in (string[])["/srv/a", "/srv/b"])
            Decide(new ReportRemoved(N2, path, "deleted"));
        Wait(3);

        Assert.Equal([AlertStep.Opened, AlertStep.Repeated, AlertStep.Recovered], _world.Told.Select(t => t.Step));
        Assert.Empty(Status.SetAside);
    }

    [Fact]
    public void Retired_CommitsAreElsewhere_ANoteAndNoAlert()
    {
        Upgrade();
        Report(Data("/srv/a") with { Until = _world.Wall.AddDays(7) });
        Wait(3);

        Assert.Empty(_world.Told);
        Assert.EndsWith("They are deleted on 2026-01-08.", Health.Of(Status).Sentences[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void Report_MorePathsThanTheLimit_TheStateStaysBoundedAndSurvivesASnapshot()
    {
        Upgrade();
        for (var i = 0; i <= SetAsideData.PerNodeMax; i++)
            Report(Data($"/srv/{i}"));

        var read = StateSnapshot.Decode(StateSnapshot.Encode(_world.State));

        Assert.Equal(SetAsideData.PerNodeMax, read.Nodes[N2].SetAside.Count);
        Assert.Equal(_world.State.Nodes[N2].SetAside, read.Nodes[N2].SetAside);
    }

    [Fact]
    public void Report_BeforeAllNodesAreUpgraded_IsRefused() =>
        Assert.Empty(Decider.Decide(_world.State, new ReportSetAside(N2, Data("/srv/a"))).Events);

    private void Upgrade() => _world.Append(new FeaturesEnabled(FeatureLevel.Fifth));

    private SetAsideData Data(string path) => new("www", path, 2048, "a push replaced them", _world.Wall, null);

    private void Report(SetAsideData data) => Decide(new ReportSetAside(N2, data));

    private void Decide(Command command)
    {
        if (Decider.Decide(_world.State, command).Events is [_, ..] events)
            _world.Append(events);
    }

    private void Wait(int rounds)
    {
        for (var i = 0; i < rounds; i++)
            _world.Second(shown: Status);
    }
}
