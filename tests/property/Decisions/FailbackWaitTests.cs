using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Forecasts;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Decisions;

/// <summary>A host that dies again and again. <c>testdata/statemachine/return</c> has the story with its
/// events.</summary>
public sealed class FailbackWaitTests
{
    private static readonly NodeId N1 = new("n1");
    private static readonly string[] Death = ["die n1", "expire n1 by n2 n3", "run", "boot n1", "run"];

    private readonly StoryRun _run = new();

    public FailbackWaitTests() => Play("install 5 n1 n2 n3", "config three", "boot n1 n2 n3", "leader n2", "run");

    private string? Owner => _run.Cluster.State.Slots[_run.Slot("ip:web1@n1")].Owner?.Value;

    [Theory]
    [InlineData(1700, "n2")]
    [InlineData(1900, "n1")]
    public void Observe_ThreeDeaths_WaitsOnlyIfWithinAnHour(int secondsBetween, string owner)
    {
        Die(3, $"later {secondsBetween}");

        Assert.Equal(owner, Owner);
    }

    [Theory]
    [InlineData("leave n1", "")]
    [InlineData("command standby n1", "command activate n1")]
    [InlineData("command maintenance on n1", "command maintenance off n1")]
    public void Observe_ThreePlannedReboots_FailsBack(string before, string after)
    {
        for (var i = 0; i < 3; i++)
            Play([before, "run", .. Death, after, "run"]);

        Assert.Null(_run.Cluster.State.Nodes[N1].Deaths);
        Assert.Equal("n1", Owner);
    }

    [Fact]
    public void Observe_BackupsFailDuringTheWait_TakesOverAtOnce()
    {
        Die(3);

        Play("command standby n3", "die n2", "expire n2 by n1 n3", "leader n3", "observe");

        Assert.Equal("n1", Owner);
    }

    [Fact]
    public void Observe_DiesAgainHoursAfterTheOthers_QuietTimeBeginsAgain()
    {
        Die(3);

        Play("later 1700", "die n1", "expire n1 by n2 n3", "run", "later 9000", "run", "boot n1", "run");
        Play([.. Death, "later 1700", "run"]);
        Assert.Equal("n2", Owner);

        Play("later 200", "run");
        Assert.Equal("n1", Owner);
    }

    [Fact]
    public void Observe_RebootsBeforeItIsDeclaredDown_QuietTimeBeginsAgain()
    {
        Die(3);

        Play("later 1700", "boot n1", "run", "later 1700", "run");
        Assert.Equal("n2", Owner);

        Play("later 200", "run");
        Assert.Equal("n1", Owner);
    }

    [Fact]
    public void Observe_OneClockIsAhead_StillWaits()
    {
        Die(3);

        Play("clock n2 86400", "run");

        Assert.Equal("n2", Owner);
    }

    [Fact]
    public void Observe_ReturnStampedByAClockAhead_LeaderMeasuresTheQuietTime()
    {
        Die(3);

        Play("later -86400", "up n1 1800s", "run");

        Assert.Equal("n1", Owner);
    }

    [Theory]
    [InlineData("command move ip:web1@n1 n1", "", "n1")]
    [InlineData("command standby n1", "command activate n1", "n1")]
    [InlineData("command standby n1 for 60", "later 61", "n2")]
    public void Observe_OperatorActs_OnlyMoveOrActivateBringsItHome(string first, string second, string owner)
    {
        Die(3);

        Play(first, "run", second, "run");

        Assert.Equal(owner, Owner);
    }

    /// <summary>Older nodes would not count the deaths, and get another state.</summary>
    [Fact]
    public void Apply_OlderNodeInTheCluster_CountsNothing()
    {
        var run = new StoryRun();
        string[] lines = ["install 2 n1 n2 n3", "config three", "boot n1 n2 n3", "leader n2", "run", .. Death];
        foreach (var line in lines)
            Verbs.Run(run, line);

        Assert.Null(run.Cluster.State.Nodes[N1].Deaths);
    }

    [Fact]
    public void Of_DuringTheWait_StatusSaysSoAndThereIsOneAlert()
    {
        Die(3);
        var (seen, flaps) = (LeaderSight.Of(_run), new FlapDetector());
        foreach (var (_, batch, applied) in _run.Cluster.Log)
            flaps.Apply(batch, applied.Events, applied.State);

        var health = Health.Of(LeaderSight.Status(_run, seen) with { Flapping = flaps.At(_run.Cluster.Now) });
        var incidents = health.Incidents;

        Assert.Equal(HealthLevel.Degraded, health.Level);
        Assert.Matches(
            @"^n1 died 3 times within an hour, so nothing fails back before it has been up for 30 minutes "
                + @"\(until [\d: -]+\); drcm node activate n1 ends the wait\.$",
            health.Sentences[0]
        );
        Assert.Equal("flapping:n1", Assert.Single(incidents).Key);
        Assert.Contains("drcm node activate n1", incidents[0].Why, StringComparison.Ordinal);
    }

    [Fact]
    public void After_ThirdDeathIsImagined_FailsBackAfterTheQuietTime()
    {
        Die(2);
        var forecast = new Forecast(_run.Cluster.State, _run.Cluster.View(), RunTimes.None);
        forecast.After(new WhatIf.NodeLost(N1));

        var result = forecast.After(new WhatIf.NodeBack(N1));

        Assert.Equal(Deaths.QuietTime, result.Steps[0].At);
    }

    private void Die(int times, string before = "")
    {
        for (var i = 0; i < times; i++)
            Play([before, .. Death]);
    }

    private void Play(params string[] lines)
    {
        foreach (var line in lines.Where(l => l.Length > 0))
            Verbs.Run(_run, line);
    }
}
