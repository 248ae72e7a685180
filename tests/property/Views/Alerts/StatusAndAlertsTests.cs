using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Views.Alerts;

/// <summary>An operator who gets an alert and looks at the status has to see the same.</summary>
public sealed class StatusAndAlertsTests
{
    [Theory]
    [MemberData(nameof(ScenarioTests.Stories), MemberType = typeof(ScenarioTests))]
    public void Of_AfterEachPartOfAStory_BothOrNeitherAreCritical(string story)
    {
        var run = new StoryRun();
        foreach (var input in Story.Parse(File.ReadAllText(Path.Combine(Story.Folder(), story))).Inputs)
        {
            foreach (var line in input)
                Verbs.Run(run, line);
            if (run.Cluster.State.Definition is null)
                continue;
            var seen = LeaderSight.Of(run);

            var health = Health.Of(LeaderSight.Status(run, seen));
            var critical = LeaderSight
                .IncidentsOf(seen)
                .Where(i => i.Severity == AlertSeverity.Critical)
                .Select(i => i.What)
                .ToArray();

            Assert.True(
                (health.Level == HealthLevel.Critical) == critical.Length > 0,
                $"after '{input[^1]}', the status is {health.Level}:\n{string.Join('\n', health.Sentences)}\n"
                    + $"critical alerts:\n{string.Join('\n', critical)}"
            );
            // A failure that has healed is worth an alert, and only a note in the status.
            var lasting = health.Incidents.Where(i => i.Kind != IncidentKind.Failing);
            Assert.True(health.Level > HealthLevel.Good || !lasting.Any(), $"after '{input[^1]}'");
        }
    }

    [Fact]
    public void Of_EveryNodeFailedToStartIt_AlertSaysThatItRunsNowhere()
    {
        var run = Play(
            "unstartable ip:web1@n1 on n1",
            "unstartable ip:web1@n1 on n2",
            "unstartable ip:web1@n1 on n3",
            "quietly run"
        );

        var incident = Assert.Single(LeaderSight.IncidentsOf(LeaderSight.Of(run)), i =>
            i.Kind == IncidentKind.NotRunning
        );

        Assert.Equal("ip:web1 runs nowhere", incident.What);
        Assert.Equal("It failed on n3, which tries to start it again. exit status 1.", incident.Why);
    }

    [Fact]
    public void Of_NodeIsDown_WhatFollowsNamesThatAsItsCause()
    {
        var run = Play("die n1", "expire n1 by n2 n3", "quietly run");

        var findings = Health.Of(LeaderSight.Status(run, LeaderSight.Of(run))).Findings;

        Assert.Null(findings.Single(f => f.Code == "node-down").CausedBy);
        Assert.All((string[])["away", "no-spare-voter"], code =>
            Assert.Equal("node-down", findings.Single(f => f.Code == code).CausedBy)
        );
    }

    [Fact]
    public void Of_RunsElsewhereAfterFailures_StatusAndAlertSaySo()
    {
        var run = Play("unstartable ip:web1@n1 on n1", "quietly run");

        var health = Health.Of(LeaderSight.Status(run, LeaderSight.Of(run)));

        Assert.Equal(HealthLevel.Degraded, health.Findings.Single(f => f.Code == "failing").Severity);
        Assert.Contains(health.Incidents, i => i.Key == "failing:ip:web1@n1");
    }

    [Fact]
    public void Of_InactiveNodeSwitchedOff_NobodyMissesIt()
    {
        var run = Play("config three-n1-inactive", "quietly run", "die n1", "expire n1 by n2 n3", "quietly run");
        Assert.Equal(NodeStatus.Down, run.Cluster.State.Nodes[new NodeId("n1")].Status);

        Assert.Empty(LeaderSight.IncidentsOf(LeaderSight.Of(run)));
    }

    [Fact]
    public void Of_HostLostForGood_NobodyIsToldToStartIt()
    {
        var run = Play("die n3", "expire n3 by n1 n2", "quietly run");
        var (lost, state) = (new NodeId("n3"), run.Cluster.State);
        Assert.Contains(LeaderSight.IncidentsOf(state), i => i.Kind == IncidentKind.NodeDown);

        var order = new RecoveryOrder([lost], "operator ann", run.Cluster.Now);
        var after = Recovering.Begin(state, new Generation(1, new NodeId("n1"), new Incarnation(1)), order);

        Assert.DoesNotContain(LeaderSight.IncidentsOf(after), i => i.Kind == IncidentKind.NodeDown);
        var record = new IncidentRecord(
            AlertStep.Opened,
            1,
            AlertSeverity.Warning,
            order.At,
            "n3 is down",
            "",
            default,
            order.At,
            new("n1"),
            default,
            [],
            []
        );
        Assert.Equal("the cluster does without n3", Recoveries.Of(after, "node-down:n3", record).What);
    }

    /// <summary>There was no failed stop, so nothing could be cleared.</summary>
    [Fact]
    public void Help_DiskMountedByHand_IsToUnmountItAsInTheStatus()
    {
        Assert.StartsWith(
            "If somebody has mounted it by hand, unmount it",
            AlertHelp.Of(IncidentKind.Unknown, "filesystem:disk@n1", ClusterState.Empty).Do,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(
            "mount",
            AlertHelp.Of(IncidentKind.Unknown, "service:web@n1", ClusterState.Empty).Do,
            StringComparison.Ordinal
        );
    }

    private static StoryRun Play(params string[] lines)
    {
        var run = new StoryRun();
        foreach (var line in (string[])["config three", "boot n1 n2 n3", "quietly run", .. lines])
            Verbs.Run(run, line);
        return run;
    }
}
