using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Views.Alerts;

/// <summary>Kinds of incidents, the time of their alerts, and the recipients.</summary>
public sealed class AlertScheduleTests
{
    private static readonly NodeId N1 = new("n1");

    private readonly AlertWorld _world = new();

    [Fact]
    public void Healthy_ForHours_NobodyIsTold()
    {
        _world.Pace = TimeSpan.FromMinutes(1);
        _world.Seconds(60);

        Assert.Empty(_world.Told);
        Assert.Null(_world.State.Alerts);
    }

    [Fact]
    public void NodeDown_TakenOver_ToldAfterTenSecondsWithWhatIsAboutToGoWrong()
    {
        _world.Die(AlertWorld.N3);
        TakeOver();
        _world.Seconds(10);
        Assert.Empty(_world.Told);

        _world.Seconds(1);

        Assert.Equal(["no-spare-voter:voters", "node-down:n3"], _world.Told.Select(t => t.Key));
        Assert.All(_world.Told, t => Assert.Equal("mail:root", t.Row));
        var down = AlertState.Of(_world.State).Incidents["node-down:n3"];
        Assert.Equal("n3 is down", down.What);
        Assert.EndsWith("By now service:web runs on n1.", down.Why, StringComparison.Ordinal);
    }

    [Fact]
    public void DiskMountedTwice_OneCriticalIncidentNamesBothNodes()
    {
        var slot = new SlotState
        {
            Id = new SlotId(new ResourceId(ResourceKind.Filesystem, "disk"), N1),
            Phase = SlotPhase.Started,
            Owner = N1,
            HeldIdentity = "filesystem:/dev/sdb1 /srv/disk",
        };
        var state = _world.State with { Slots = _world.State.Slots.Add(slot.Id, slot) };

        var incident = Assert.Single(Mounted(state, (N1, "/srv/copy"), (AlertWorld.N3, "/mnt")));

        Assert.Equal("filesystem:disk is mounted twice, on n1 and n3", incident.What);
        Assert.Contains("n3 on /mnt without", incident.Why, StringComparison.Ordinal);
        Assert.Empty(Mounted(state, (N1, "/srv/copy")));
    }

    [Fact]
    public void NobodyTakesOver_CriticalRowsAreToldAsWell()
    {
        _world.Die(AlertWorld.N3);
        _world.Seconds(40);

        Assert.Contains(_world.Told, t => t is { Row: "exec:/bin/page", Key: "not-running:service:web@n3" });
    }

    [Fact]
    public void NotRunning_WhileAnotherNodeTriesAStart_CountsFromTheBeginningOfTheOutage()
    {
        var began = _world.Wall;
        _world.Die(AlertWorld.N3);
        _world.Seconds(20);
        var slot = _world.State.Slots.Values.Single().Id;
        _world.Append(new SlotAssigned(slot, N1));
        _world.Seconds(5);
        _world.Append(new ResourceStopped(slot, _world.State.Slots[slot].Token, new Incarnation(1)));
        _world.Seconds(6);

        var told = Assert.Single(_world.Told, t => t is { Row: "exec:/bin/page", Key: "not-running:service:web@n3" });
        Assert.InRange(told.Since, began, began + _world.Pace);
    }

    [Fact]
    public void OwnerTriesAgain_ForHalfAMinute_CriticalRowsAreToldSinceWhen()
    {
        var slot = _world.State.Slots.Values.Single();
        var failing = new SlotReport(slot.Id, slot.Token, RunPhase.Starting, 3, "exit status 1");
        var seen = LeaderSight.Of(_world.State);
        var shown = LeaderSight.Status(seen with { Reported = seen.Reported.Add(slot.Id, failing) }, N1);
        _world.Seconds(3600);
        var began = _world.Wall + _world.Pace;

        for (var i = 0; i < 30; i++)
            _world.Second(shown: shown);
        Assert.Empty(_world.Told);
        _world.Second(shown: shown);

        Assert.Contains(("exec:/bin/page", "not-running:service:web@n3", AlertStep.Opened, began), _world.Told);
    }

    [Fact]
    public void NodeDown_ForNineHours_ToldEveryFourAndWhenItIsOver()
    {
        _world.Die(AlertWorld.N3);
        TakeOver();
        _world.Pace = TimeSpan.FromMinutes(1);
        _world.Seconds(9 * 60);
        _world.Return(AlertWorld.N3);
        _world.Seconds(3);

        Assert.Equal(
            [AlertStep.Opened, AlertStep.Repeated, AlertStep.Repeated, AlertStep.Recovered],
            _world.Told.Where(t => t.Key == "node-down:n3").Select(t => t.Step)
        );
        Assert.Null(_world.State.Alerts);
    }

    [Fact]
    public void TwoNodesBesidesTheOwner_Gone_OneMoreFailureAndWebHasNoHome()
    {
        _world.Append(
            new NodeStandby(new NodeId("n2"), StandbyKind.Operator),
            new NodeStandby(N1, StandbyKind.Trouble)
        );
        _world.Seconds(11);

        Assert.Equal(
            "if n3 fails as well, service:web has no node left",
            AlertState.Of(_world.State).Incidents["no-backup:n3"].What
        );
    }

    [Fact]
    public void Silenced_NobodyIsToldUntilItEnds()
    {
        Ask(new SilenceAlerts("n3", _world.Wall + TimeSpan.FromHours(1), "operator ada"));
        _world.Die(AlertWorld.N3);
        TakeOver();
        _world.Seconds(1800);
        Assert.DoesNotContain(_world.Told, t => t.Key == "node-down:n3");

        _world.Seconds(1900);

        Assert.Contains(_world.Told, t => t is { Key: "node-down:n3", Step: AlertStep.Opened });
    }

    [Theory]
    [InlineData("n3", true)]
    [InlineData("n1", false)]
    public void Silenced_ResourceFailsOnItsBackup_OnlyThatNodeSilencesIt(string silenced, bool isTold)
    {
        Ask(new SilenceAlerts(silenced, _world.Wall + TimeSpan.FromHours(1), "operator ada"));
        _world.Die(AlertWorld.N3);
        TakeOver();
        var status = _world.Status;
        var shown = status with { Slots = [status.Slots.Single() with { IsFailing = true }] };

        for (var i = 0; i < 40; i++)
            _world.Second(shown: shown);

        Assert.Equal(isTold, _world.Told.Any(t => t.Key == "not-running:service:web@n3"));
    }

    [Fact]
    public void Silence_OfAUnit_IsForItsService()
    {
        Ask(new SilenceAlerts("web.service", _world.Wall + TimeSpan.FromHours(1), "operator ada"));

        Assert.Equal("service:web", Assert.Single(AlertState.Of(_world.State).Silences).Key);
    }

    [Fact]
    public void Silence_OfNobody_IsRefused() =>
        Assert.Equal(
            "n9 is neither a node nor a resource of this cluster, nor 'all'; 'drcm status' lists them",
            Assert
                .Single(Decider.Decide(_world.State, new SilenceAlerts("n9", DateTimeOffset.MaxValue, "ada")).Refusals)
                .Sentence
        );

    [Fact]
    public void Maintenance_WarningsWait()
    {
        _world.Append(new MaintenanceEntered());
        _world.Die(AlertWorld.N3);
        TakeOver();
        _world.Seconds(60);
        Assert.Empty(_world.Told);

        _world.Append(new MaintenanceLeft());
        _world.Seconds(2);

        Assert.Contains(_world.Told, t => t.Key == "node-down:n3");
    }

    [Fact]
    public void StopOfTheCluster_ANodeThatIsOffIsNoNewsUntilTheStart()
    {
        _world.Append(new FeaturesEnabled(FeatureLevel.Newest));
        _world.Append(new ClusterStopRequested());
        _world.Die(AlertWorld.N3);
        _world.Seconds(600);
        Assert.Empty(_world.Told);

        _world.Append(new ClusterStartRequested());
        _world.Seconds(11);

        Assert.Contains(_world.Told, t => t.Key == "node-down:n3");
    }

    /// <summary>Only warnings about what is in maintenance wait.</summary>
    [Theory]
    [InlineData("n3", false)]
    [InlineData("n2", true)]
    public void MaintenanceOfANode_WarningsAboutItWait(string maintained, bool isTold)
    {
        _world.Append(new FeaturesEnabled(FeatureLevel.Newest));
        _world.Append(new PartMaintenanceEntered(maintained));
        _world.Die(AlertWorld.N3);
        TakeOver();
        _world.Seconds(60);
        Assert.Equal(isTold, _world.Told.Any(t => t.Key == "node-down:n3"));

        _world.Append(new PartMaintenanceLeft(maintained));
        _world.Seconds(2);
        Assert.Contains(_world.Told, t => t.Key == "node-down:n3");
    }

    [Fact]
    public void RowFails_OthersAreToldAndItsEndAsWell()
    {
        _world.Append(new AlertFailed("exec:/bin/page", LogIndex.None, N1, "exit 1", IsFinal: false));
        _world.Seconds(2);
        Assert.Equal(("mail:root", "undelivered:exec:/bin/page"), (_world.Told.Single().Row, _world.Told.Single().Key));

        _world.Append(new AlertSent("n3 is down", "exec:/bin/page", LogIndex.None, N1));
        _world.Seconds(40);

        Assert.Equal(AlertStep.Recovered, _world.Told[^1].Step);
    }

    [Fact]
    public void RowLeavesTheConfiguration_ItIsOwedNothing()
    {
        _world.Die(AlertWorld.N3);
        for (var i = 0; i < 20; i++)
            _world.Second(isTellingLost: true);
        Assert.NotNull(_world.State.Alerts);

        _world.Append(
            new ClusterConfigured(
                CanonicalText.Render(
                    CmConfigReader
                        .Read(AlertWorld.Text[..AlertWorld.Text.IndexOf("[CM_ALERTS]", StringComparison.Ordinal)])
                        .Definition!
                )
            )
        );

        Assert.Null(_world.State.Alerts);
    }

    [Fact]
    public void Flapping_ThreeDeathsWithinAnHour_IsOne()
    {
        var detector = new FlapDetector();
        for (var i = 0; i < 3; i++)
        {
            var death = new ReasonedEvent(new NodeDown(N1, LogIndex.None, []), "");
            detector.Apply(
                new EventBatch(_world.Wall + TimeSpan.FromMinutes(i), "node:n2", [death]),
                [new AppliedEvent(death, WhyNot: null)],
                _world.State
            );
        }

        var flap = Assert.Single(detector.At(_world.Wall + TimeSpan.FromMinutes(5)));
        Assert.Equal(("n1", 3, _world.Wall), (flap.Subject, flap.Count, flap.Since));
        Assert.Empty(detector.At(_world.Wall + TimeSpan.FromMinutes(61)));
    }

    [Fact]
    public void FencingFailed_IsCritical()
    {
        var failed = new FailedFenceLine(2, _world.Wall, "exit 1 after 30 ms: Unable to connect/login to device");
        var shown = _world.Status with { Fencing = [new FenceLine("n3", "fence_x", "", "", "") { Failed = failed }] };
        for (var i = 0; i < 7; i++)
            _world.Second(shown: shown);

        Assert.Equal(["exec:/bin/page", "mail:root"], _world.Told.Select(t => t.Row).Order(StringComparer.Ordinal));
        Assert.Contains(
            "2 attempts failed, the last one: \"exit 1 after 30 ms: Unable to connect",
            Assert.Single(Health.Of(shown).Incidents).Why,
            StringComparison.Ordinal
        );
    }

    /// <summary>The alert is sent at once. The incident lasts an hour, although the two nodes are one cluster again
    /// within seconds.</summary>
    [Fact]
    public void BothHadGoneOnAlone_ToldAtOnceAndForAnHour()
    {
        var lost = new Generation(1, N1, new Incarnation(1));
        var conflict = new ReasonedEvent(new QuorumConflict(lost.Owner, lost.Number, lost.By), "");
        var detector = new FlapDetector();
        detector.Apply(
            new EventBatch(_world.Wall, "node:n3", [conflict]),
            [new AppliedEvent(conflict, WhyNot: null)],
            _world.State
        );

        var incident = Assert.Single(After(TimeSpan.FromMinutes(59)));
        Assert.Equal(
            ("conflict:n1", AlertSeverity.Critical, TimeSpan.Zero),
            (incident.Key, incident.Severity, Incident.HoldOf(incident.Kind))
        );
        Assert.Equal("n3 and n1 both continued alone", incident.What);
        Assert.Empty(After(TimeSpan.FromMinutes(61)));

        ImmutableArray<Incident> After(TimeSpan time)
        {
            var pair = new PairLine(1, "n3", IsAlone: false, MayGoAlone: true, "", "n1");
            var cluster = _world.Status.Cluster with
            {
                Pair = pair with { ConflictAt = detector.ConflictAt(_world.Wall + time) },
            };
            return Health.Of(_world.Status with { Cluster = cluster }).Incidents;
        }
    }

    /// <summary>Each of the nodes reports that it has the disk mounted, not by drcm.</summary>
    private static ImmutableArray<Incident> Mounted(ClusterState state, params (NodeId Node, string Point)[] mounts)
    {
        var reports = mounts.ToImmutableSortedDictionary(
            m => m.Node,
            m => new HeardReport(
                new NodeReport
                {
                    Node = m.Node,
                    Incarnation = state.Nodes[m.Node].Incarnation,
                    BootId = "boot",
                    Applied = state.Version,
                    Epoch = default,
                    ConfigDigest = "",
                    Mounts = [new MountReport("disk", m.Point)],
                },
                IsFresh: true
            )
        );
        var outsiders = new Outsiders(state, LeaderView.Blind with { Reports = reports });
        return LeaderSight.IncidentsOf(LeaderSight.Of(state) with { Outsiders = outsiders });
    }

    private void TakeOver()
    {
        var slot = _world.State.Slots.Values.Single();
        if (slot.Phase != SlotPhase.Free)
            return;
        _world.Append(new SlotAssigned(slot.Id, N1));
        _world.Append(new ResourceStarted(slot.Id, _world.State.Slots[slot.Id].Token, new Incarnation(1)));
    }

    private void Ask(Command command) => _world.Append(Decider.Decide(_world.State, command).Events);
}
