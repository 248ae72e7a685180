using Drcm.Cli.Replicas.Postgres;
using Drcm.Cli.Watching;
using Drcm.Cli.Watching.Status;
using Drcm.Node.Service.Alerts;
using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Forecasts;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Views.Alerts;

/// <summary>What people see of a site in which everything depends on one PostgreSQL.</summary>
public sealed class DatabaseSiteTests
{
    private const string Database = "not-running:postgres:shop@n1";
    private static readonly string[] Nodes = ["n1", "n2", "n3"];

    private readonly StoryRun _run = new();
    private readonly AlertSchedule _schedule = new();
    private int _now;

    public DatabaseSiteTests() =>
        Play(
            "upgrade n1 n2 n3",
            "config three-postgres-site",
            "copy shop on n1 n2 n3",
            "command begin shop on n1",
            "bad check:reader on n1 postgres:shop is the primary here"
        );

    private ClusterStatus Status => LeaderSight.Status(_run, LeaderSight.Of(_run)) with { At = _run.Cluster.Now };

    [Fact]
    public void Alerts_ChecksNoticeTheDatabaseFirst_OneMessageThatBeginsWithIt()
    {
        BreakChecks();
        Assert.Empty(Messages(6));
        BreakDatabase();

        var message = Assert.Single(Messages(120));

        Assert.Equal(Database, message.Items[0].Key);
        Assert.Equal(message.Items.Length - 1, message.Effects.Count);
        Assert.Contains(message.Items, item => item.Key == "checks-bad:ip:www@n2");
        Assert.Contains(message.Items, item => item.What == "service:worker runs nowhere without postgres:shop");
        Assert.StartsWith(Database, AlertsPage.Of(Status).Split('\n')[1], StringComparison.Ordinal);
    }

    [Fact]
    public void Alerts_DatabaseRunsAgain_OneMessageThatBeginsWithIt()
    {
        BreakChecks();
        BreakDatabase();
        Assert.Single(Messages(60));

        Play([
            "startable postgres:shop@n1 on n1",
            "startable postgres:shop@n1 on n2",
            "quick shop on n1 n2 n3",
            "start-works shop on n1 n2 n3",
            "good promotion:shop on n2",
            .. Nodes.Select(node => $"good postgres:shop on {node}"),
            "quietly run",
            "command clear postgres:shop@n1",
        ]);
        Assert.Empty(Messages(4));
        Play([.. Nodes.SelectMany(node => (string[])[$"good check:ready on {node}", $"good check:reader on {node}"])]);

        var message = Assert.Single(Messages(120));
        Assert.Equal(Database, message.Items[0].Key);
        Assert.All(message.Items, item => Assert.Equal("Nothing.", PayloadIncident.Of(item, ClusterState.Empty).Do));
    }

    [Theory]
    [InlineData(5, 13, 13)]
    [InlineData(10, 60, 20)]
    [InlineData(11, 60, 10)]
    public void Due_SuspectedCauseForAWhile_BadCheckWaitsTenSecondsAtMost(int begins, int ends, int sent)
    {
        BreakChecks();
        BreakDatabase();
        var incidents = Health.Of(Status).Incidents.Where(i => i.Kind != IncidentKind.NotRunning || i.Key == Database);

        var first = Enumerable
            .Range(0, 60)
            .First(second =>
                _schedule
                    .Due(
                        TimeSpan.FromSeconds(second),
                        _run.Cluster.Now,
                        _run.Cluster.State,
                        [.. incidents.Where(i => i.Key != Database || (second >= begins && second < ends))]
                    )
                    .Any(notice => notice.Key == "checks-bad:ip:www@n2")
            );

        Assert.Equal(sent, first);
    }

    [Fact]
    public void Alerts_OtherFaultWhileTheDatabaseIsDown_DoesNotWaitForIt()
    {
        BreakDatabase();
        Play("bad room:/var on n3 1 % is free");

        Assert.Equal("check-bad:n3", Assert.Single(Assert.Single(Messages(11)).Items).Key);
    }

    [Fact]
    public void Status_DatabaseStartsNowhere_OneCauseAndNothingLooksWell()
    {
        BreakChecks();
        BreakDatabase();

        var (status, page) = (Status, StatusPage.Plain(Status));

        var brief = Assert.Single(Briefing.Of(status), brief => brief.IsOnTop);
        Assert.StartsWith("postgres:shop@n1 does not run", brief.Cause, StringComparison.Ordinal);
        Assert.Contains("postgres:shop is bad on n1, n2, n3: PostgreSQL does not start.", brief.Effects);
        Assert.DoesNotContain("Exception", page, StringComparison.Ordinal);
        Assert.Matches("\nip:www .*running, check bad .*check:ready is bad: answers 503", page);
        Assert.StartsWith(
            "postgres:shop has NO PRIMARY: it fails on n2",
            PostgresPage.Of(status, status.Databases),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Page_StateOfTheBackups_SaysOnlyWhatIsKnown()
    {
        static DateTimeOffset Day(int day) => new(new DateTime(2026, 5, day, 2, 0, 0, DateTimeKind.Local));
        var (status, line) = (Status, Status.Databases[0] with { Primary = "n1" });
        string Added(BackupState state) =>
            PostgresPage.Of(status, [line with { Backups = state }])[PostgresPage.Of(status, [line]).Length..];

        Assert.Equal(
            "The last good backup ended at 2026-05-09 02:00:00. "
                + "A restore can go back to 2026-05-01 02:00:00 at most.\n",
            Added(new(Day(9), Day(1), null))
        );
        Assert.Equal("n1 cannot check all backups: repo1: away.\n", Added(new(null, null, "repo1: away")));
        Assert.Contains("NO GOOD BACKUP", Added(new(null, null, null)), StringComparison.Ordinal);
    }

    [Fact]
    public void Forecast_DatabaseStartsNowhere_PromisesNoStart()
    {
        BreakDatabase();
        var forecast = new Forecast(_run.Cluster.State, _run.Cluster.View(), RunTimes.None);

        forecast.Settle();

        Assert.Equal(SlotPhase.Free, forecast.State.Slots.Values.Single(s => s.Id.Resource.Nickname == "worker").Phase);
    }

    /// <summary>The page and <c>drcm simulate</c> have no reports of the nodes.</summary>
    [Fact]
    public void Forecast_FromTheLogWhileTheDatabaseStartsNowhere_PromisesNoStart()
    {
        BreakDatabase();

        var steps = Nodes.SelectMany(node => FromTheLog().After(new WhatIf.NodeLost(_run.Node(node))).Steps);

        Assert.DoesNotContain(steps, s =>
            s is { Kind: StepKind.Start, Fails: false, Slot.Resource.Nickname: "shop" or "worker" }
        );
    }

    [Fact]
    public void PredictedView_CopiesHaveFaultySettings_TheirServersRun()
    {
        Play([.. Nodes.Select(node => $"bad postgres:shop on {node} until then, PostgreSQL does not start again")]);

        var reports = PredictedView.Of(_run.Cluster.State, _run.Cluster.Now).Reports.Values;

        Assert.Equal(
            [ReplicaRole.Primary, ReplicaRole.Standby, ReplicaRole.Standby],
            reports.Select(heard => heard.Report.Databases.Single().Role)
        );
    }

    [Fact]
    public void PostgresStatus_PrimaryDoesNotStart_ExitsWithOne()
    {
        Assert.Equal(0, PostgresStatusCommand.ExitCodeOf(Status, Status.Databases));

        BreakDatabase();

        Assert.Equal(1, PostgresStatusCommand.ExitCodeOf(Status, Status.Databases));
    }

    [Fact]
    public void Rising_FaultThatNoAlertReports_OnlyWhileAnAlertMayCome()
    {
        BreakDatabase();
        var incidents = Health.Of(Status).Incidents;

        _ = _schedule.Due(TimeSpan.Zero, _run.Cluster.Now, _run.Cluster.State, incidents);

        Assert.Contains(Database, _schedule.Rising(TimeSpan.FromSeconds(60)));
        Assert.Empty(_schedule.Rising(TimeSpan.FromMinutes(2)));
    }

    [Fact]
    public void Alerts_EndsWhileNothingIsKnownOfTheResources_DatabaseFirstAndNoneReadsLikeAFault()
    {
        BreakDatabase();
        var raised = Assert.Single(Messages(60)).Items;
        var (cluster, leader, next) = (_run.Cluster, _run.Node("n1"), new AlertSchedule());

        // A new leader, which no longer finds the incidents.
        _ = next.Due(TimeSpan.Zero, cluster.Now, cluster.State, []);
        var due = next.Due(AlertSchedule.RecoverAfter, cluster.Now, cluster.State, []);
        cluster.Ask(new RaiseAlerts(leader, cluster.State.Nodes[leader].Incarnation, due));
        var records = AlertState.Of(cluster.State).Incidents;
        var ends = AlertMessage.Of("mail", [.. due.Select(n => (n.Key, records[n.Key]))], next.Causes).Items;

        Assert.Equal(Database, ends[0].Key);
        Assert.Contains(ends, end => end.What == "the alert about service:worker has ended");
        Assert.Empty(ends.Select(end => end.What).Intersect(raised.Select(item => item.What)));
    }

    [Fact]
    public void Status_ClusterIsStopped_SaysSoFirstAndItsStartRaisesNoAlert()
    {
        Play("command cluster stop");
        BreakChecks();

        var lines = StatusPage.Plain(Status).Split('\n');

        Assert.StartsWith("STOPPED: ", lines[0], StringComparison.Ordinal);
        Assert.StartsWith("* The cluster is stopped", lines[1], StringComparison.Ordinal);
        Assert.Equal(["  - Bad meanwhile: check:ready, check:reader.", ""], lines[2..4]);
        Assert.Empty(Messages(60));
        Play("command cluster start");
        Assert.Empty(Messages(9));
    }

    [Fact]
    public void Alerts_PrimaryIsPutOnStandby_AddressForReadingRaisesNoneBeforeItOverruns()
    {
        Play("command standby n1");
        Play("good check:reader on n1", "bad check:reader on n2 postgres:shop is the primary here");

        Assert.True(Assert.Single(Health.Of(Status).Incidents, i => i.Kind == IncidentKind.NoBackup).IsPlanned);
        Assert.Empty(Messages(60));
    }

    [Fact]
    public void Status_PrimaryIsAtTheHomeOfTheAddressForReading_Healthy()
    {
        MovePrimaryToN3();
        Play("bad unsteady:check:reader on n3 it waits", "bad unsteady:check:reader on n1 it waits");

        Assert.NotEqual("n3", Status.Slots.Single(slot => slot.Nickname == "reports").Owner);
        Assert.DoesNotContain(Health.Of(Status).Findings, f => f.Severity > HealthLevel.Good && f.Code != "moved");
    }

    [Fact]
    public void Alerts_PrimaryDiesAwayFromItsHome_NameTheFailover()
    {
        MovePrimaryToN3();

        Play("later 5", "die n3", "expire n3 by n1 n2", "observe", "later 1");

        Assert.Contains(
            "By now postgres:shop runs on n1",
            Health.Of(Status).Incidents.Single(i => i.Key == "node-down:n3").Why,
            StringComparison.Ordinal
        );
        Assert.Contains("group:shop runs on n1", Briefing.Of(Status)[0].Effects[0], StringComparison.Ordinal);
    }

    [Fact]
    public void Status_PrimaryDiesAtItsHome_NamesTheFailover()
    {
        Play("later 5", "die n1", "leader n2", "expire n1 by n2 n3", "observe", "later 1");

        Assert.Contains(Briefing.Of(Status).SelectMany(brief => brief.Effects), line =>
            line.StartsWith("Since n1 is down, postgres:shop@n1 runs on ", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void Status_ReplicaFailsAgainAndAgainUnderTheSamePrimary_Degraded()
    {
        Play("later 45", "bad unsteady:check:reader on n2 it waits");

        Assert.Equal(HealthLevel.Degraded, Health.Of(Status).Findings.Single(f => f.Code == "check-bad").Severity);
    }

    [Fact]
    public void Status_OnlyBackupOfTheAddressForReadingHasThePrimary_SaysSo()
    {
        Change("node_backup_floating_ip_addrs = n3:reports\n", "");

        Assert.Contains(Health.Of(Status).Findings, f =>
            f.Sentence == "Only n3 can run ip:reports, because n1 has the primary"
        );
    }

    [Fact]
    public void Alerts_WebServerIsStoppedWhileSomethingElseFails_NoSuspect()
    {
        Change("[CM_CHECKS]\n", "[CM_CHECKS]\nnginx, service nginx\n", "=check:ready", "=check:ready check:nginx");
        BreakDatabase();
        BreakChecks();
        Play([.. Nodes.Select(node => $"bad check:nginx on {node} nginx.service is inactive")]);

        Assert.Null(Health.Of(Status).Incidents.Single(i => i.Key == "checks-bad:ip:www@n2").Follows);
        Assert.Contains(Briefing.Of(Status), b => b.Cause.StartsWith("check:nginx is bad", StringComparison.Ordinal));
        Assert.DoesNotContain("Perhaps", StatusPage.Plain(Status), StringComparison.Ordinal);
    }

    [Fact]
    public void Flaps_AddressForReadingMakesWayForPlannedPrimaries_None()
    {
        for (var round = 0; round < 3; round++)
        {
            MovePrimaryToN3();
            Play("command move postgres:shop@n1 n1");
            Play("good check:reader on n3", "bad check:reader on n1 postgres:shop is the primary here");
        }

        var detector = new FlapDetector();
        foreach (var (_, batch, applied) in _run.Cluster.Log)
            detector.Apply(batch, applied.Events, applied.State);

        var events = _run.Cluster.Log.SelectMany(entry => entry.Item3.Events).Select(e => e.Event.Event);
        Assert.True(events.OfType<SlotRevoked>().Count(e => e.Slot.Resource.Nickname == "reports") >= 4);
        Assert.Empty(detector.At(_run.Cluster.Now));
    }

    [Fact]
    public void Alerts_AddressWithBadChecksGetsAnotherHome_TheEndDoesNotRepeatTheFault()
    {
        Play([.. Nodes.Select(node => $"bad check:ready on {node} answers 503")]);
        Assert.NotEmpty(Messages(60));

        Change(
            "node_floating_ip_addrs = www\n",
            "",
            "= n2:www, n3",
            "= n3:www, n3",
            "node_backup_floating_ip_addrs = n2:www\n",
            "",
            "addrs = reports",
            "addrs = reports, www"
        );

        Assert.Contains(Messages(120).SelectMany(m => m.Items), item =>
            item.What == "n2 is no longer a home node of ip:www"
        );
    }

    /// <param name="pairs">Texts of the site's file, each followed by its replacement.</param>
    private void Change(params string[] pairs)
    {
        var text = pairs
            .Chunk(2)
            .Aggregate(StoryRun.Text("three-postgres-site"), (all, p) =>
                all.Replace(p[0], p[1], StringComparison.Ordinal)
            );
        var canonical = CanonicalText.Render(CmConfigReader.Read(text).Definition!);
        _run.Cluster.Ask(new Configure(canonical) { Reports = _run.Cluster.View().Reports });
        Play();
    }

    private Forecast FromTheLog() =>
        new(_run.Cluster.State, PredictedView.Of(_run.Cluster.State, _run.Cluster.Now), RunTimes.None);

    private void MovePrimaryToN3()
    {
        Play("command move postgres:shop@n1 n3");
        Play("good check:reader on n1", "bad check:reader on n3 postgres:shop is the primary here");
    }

    private void BreakChecks() =>
        Play([
            .. Nodes.Select(node => $"bad check:ready on {node} answers 503"),
            .. Nodes.Select(node => $"bad check:reader on {node} postgres:shop does not run here"),
        ]);

    private void BreakDatabase() =>
        Play([
            "unstartable postgres:shop@n1 on n1",
            "unstartable postgres:shop@n1 on n2",
            "command move ip:shop@n1 n2",
            "observe",
            "react",
            "observe",
            "react",
            "observe",
            "stall shop on n1 n2 n3",
            "bad promotion:shop on n2 Exception while writing to stream",
            "start-fails shop on n1 n2 n3",
            .. Nodes.Select(node => $"bad postgres:shop on {node} PostgreSQL does not start"),
        ]);

    /// <summary>What the leader raises in that time, as a recipient gets it.</summary>
    private List<AlertMessage> Messages(int seconds)
    {
        var (messages, incidents) = (new List<AlertMessage>(), Health.Of(Status).Incidents);
        var (cluster, leader) = (_run.Cluster, _run.Node("n1"));
        for (var end = _now + seconds; _now < end; _now++)
        {
            var due = _schedule.Due(TimeSpan.FromSeconds(_now), cluster.Now, cluster.State, incidents);
            if (due.IsEmpty)
                continue;
            cluster.Ask(new RaiseAlerts(leader, cluster.State.Nodes[leader].Incarnation, due));
            var raised = AlertState.Of(cluster.State).Incidents;
            messages.Add(AlertMessage.Of("mail", [.. due.Select(n => (n.Key, raised[n.Key]))], _schedule.Causes));
        }

        return messages;
    }

    private void Play(params string[] lines)
    {
        foreach (var line in lines.Append("quietly run"))
            Verbs.Run(_run, line);
    }
}
