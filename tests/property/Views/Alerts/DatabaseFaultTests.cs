using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Views.Alerts;

/// <summary>Faults of a database that leave it running: a failover, and a replaced program.</summary>
public sealed class DatabaseFaultTests
{
    private const string Key = "failover:postgres:shop@n1";

    private readonly StoryRun _run = new();
    private readonly AlertSchedule _schedule = new();
    private TimeSpan _now;

    private DateTimeOffset Wall => _run.Cluster.Now + _now;

    private ClusterStatus Status => LeaderSight.Status(_run, LeaderSight.Of(_run)) with { At = Wall };

    [Theory]
    [InlineData("crash shop on n1", "PostgreSQL on n1 stopped (its log says: out of memory)")]
    [InlineData("hang shop on n1", "PostgreSQL on n1 hung")]
    [InlineData("die n1; expire n1 by n2 n3; leader n3", "n1 went down")]
    public void Failover_IsUnplanned_OneAlertWithItsCause(string fault, string why)
    {
        Begin();
        Play(["last-words shop on n1", .. fault.Split("; ")]);

        var alert = Assert.Single(Alerts(600), notice => notice.Key == Key);

        Assert.Equal(AlertStep.Opened, alert.Step);
        Assert.Contains(why, alert.Why, StringComparison.Ordinal);
        Assert.Contains(Health.About(Status, "postgres:shop@n1"), f =>
            f.Sentence.EndsWith(why, StringComparison.Ordinal)
        );
    }

    [Fact]
    public void Failover_HappensAgainWithinTheHour_IsToldAgainAndEndsAnHourLater()
    {
        Begin();
        Play("hang shop on n1");
        Assert.Equal("postgres:shop failed over from n1 to n2", Assert.Single(Alerts(60), n => n.Key == Key).What);
        Play("answer shop on n1");

        Play("hang shop on n2");
        Play("answer shop on n2");

        Assert.Equal("PostgreSQL on n2 hung.", Assert.Single(Alerts(60), notice => notice.Key == Key).Why);
        Assert.Equal(HealthLevel.Good, Assert.Single(Health.Of(Status).Findings, f => f.Code == "failover").Severity);
        _now += FlapDetector.Window;
        Assert.Equal(AlertStep.Recovered, Assert.Single(Alerts(60), notice => notice.Key == Key).Step);
    }

    [Fact]
    public void Switchover_IsNoFailover()
    {
        Begin();
        Play("command standby n1");

        Assert.Equal("n2", Status.Databases[0].Primary);
        Assert.Null(Status.Databases[0].LastFailover);
    }

    [Fact]
    public void FailoverAndUpdate_ANodeHasAnEarlierRelease_NeitherStateNorHealthChange()
    {
        Begin($"install {FeatureLevel.Fifth} n1 n2 n3");
        Play("update shop on n3", "hang shop on n1");

        Assert.Equal("n2", Status.Databases[0].Primary);
        Assert.Null(_run.Cluster.State.Databases["shop"].Fault);
        Assert.DoesNotContain(Health.Of(Status).Findings, finding => finding.Code == "restart-needed");
    }

    [Theory]
    [InlineData("n1 n2 n3", "n1, n2, n3", "shop --all")]
    [InlineData("n3", "n3", "shop on n3")]
    public void Program_IsReplaced_TheStatusNamesNodesAndCommand(string nodes, string named, string command)
    {
        Begin();
        Play($"update shop on {nodes}");

        Assert.Equal(HealthLevel.Degraded, Health.Of(Status).Level);
        Assert.Equal(
            $"The program of postgres:shop was replaced on {named}, so the running server may fail to load its "
                + $"libraries; run drcm postgres restart {command}.",
            Health.Of(Status).Sentences[0]
        );
        Assert.Contains(Alerts(60), notice => notice.What == "postgres:shop needs a restart on n3");
    }

    private void Begin(string release = "upgrade n1 n2 n3") =>
        Play(release, "config three-postgres-site", "copy shop on n1 n2 n3", "command begin shop on n1", "quietly run");

    private List<AlertNotice> Alerts(int seconds)
    {
        var (told, incidents, cluster) = (new List<AlertNotice>(), Health.Of(Status).Incidents, _run.Cluster);
        var sender = cluster.State.Nodes[_run.Node("n3")];
        for (var second = 0; second < seconds; second++, _now += TimeSpan.FromSeconds(1))
        {
            if (_schedule.Due(_now, Wall, cluster.State, incidents) is not [_, ..] due)
                continue;
            cluster.Ask(new RaiseAlerts(sender.Id, sender.Incarnation, due));
            told.AddRange(due);
        }
        return told;
    }

    private void Play(params string[] lines)
    {
        foreach (var line in lines.Append("quietly run"))
            Verbs.Run(_run, line);
    }
}
