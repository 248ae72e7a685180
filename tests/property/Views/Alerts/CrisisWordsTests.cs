using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Views.Alerts;

/// <summary>What status and alerts say about a resource that does not run, and which commands they offer.</summary>
public sealed class CrisisWordsTests
{
    [Theory]
    [InlineData("maintenance on", "The cluster", "drcm maintenance off")]
    [InlineData("maintenance on n1", "n1", "drcm maintenance off n1")]
    public void Alert_OwnerHasRebootedInMaintenance_OffersItsEnd(string begin, string part, string command)
    {
        var run = Play(
            "three",
            $"command {begin}",
            "die n1",
            "expire n1 by n2 n3",
            "quietly run",
            "boot n1",
            "quietly run"
        );

        var health = HealthOf(run);

        var incident = health.Incidents.Single(i => i.Key == "not-running:ip:web1@n1");
        Assert.Equal($"{part} is in maintenance, so no node takes it.", incident.Why);
        Assert.Equal<string>(["drcm why ip:web1", command], HelpOf(run, incident));
        Assert.Contains(command, health.Findings[0].Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void Alert_OneOfSeveralSlotsFails_OffersToClearThatSlot()
    {
        var run = Play("three-everywhere", "die n2", "expire n2 by n1 n3", "quietly run");
        var incident = HealthOf(run).Incidents.Single(i => i.Kind == IncidentKind.InstanceDown);
        Assert.DoesNotContain(HelpOf(run, incident), line => line.Contains("clear", StringComparison.Ordinal));

        Play(run, "unstartable service:web@n2 on n2", "boot n2", "quietly run");

        Assert.Contains("drcm resource clear service:web@n2", HelpOf(run, incident));
    }

    [Fact]
    public void Status_ServiceStillRunsOnOtherNodes_IsAWarning()
    {
        var health = HealthOf(Play("three-everywhere", "die n1", "expire n1 by n2 n3", "quietly run"));

        Assert.Equal(HealthLevel.Degraded, health.Level);
        Assert.All(health.Incidents, incident => Assert.Equal(AlertSeverity.Warning, incident.Severity));
        Assert.Contains(health.Incidents, i => i.What == "service:web runs on 2 of 3 nodes, not on n1");
        Assert.Equal("node-down", health.Findings.Single(f => f.Code == "instance-down").CausedBy);
        var headline = Headline.Of(health, Briefing.Of(health.Status)[0]);
        Assert.StartsWith("Clients are served", headline.Clients, StringComparison.Ordinal);
    }

    [Fact]
    public void Alert_NodeOfAnInstanceIsPatched_WaitsAsForPlannedWork()
    {
        var health = HealthOf(
            Play("three-everywhere", "command standby n2", "die n2", "expire n2 by n1 n3", "quietly run")
        );

        Assert.True(health.Incidents.Single(i => i.Kind == IncidentKind.InstanceDown).IsPlanned);
    }

    [Theory]
    [InlineData("n1", HealthLevel.Critical, "service:web does not run on n1")]
    [InlineData("n2", HealthLevel.Degraded, "service:web runs on 2 of 3 nodes, not on n2")]
    public void Status_InstanceFails_IsCriticalOnlyBehindAnAddress(string node, HealthLevel level, string what)
    {
        var status = HealthOf(Play("three-everywhere")).Status;
        var slots = status.Slots.Select(s => s with { IsFailing = s.Slot == $"service:web@{node}" });

        var health = Health.Of(status with { Slots = [.. slots] });

        Assert.Equal((level, what), (health.Level, Assert.Single(health.Incidents).What));
    }

    [Fact]
    public void Alert_EarlierReleaseInTheCluster_HasNoKindThatItDoesNotKnow()
    {
        var status = HealthOf(Play("three-everywhere", "die n1", "expire n1 by n2 n3", "quietly run")).Status;

        var health = Health.Of(status with { Cluster = status.Cluster with { FeatureLevel = FeatureLevel.Fifth } });

        Assert.DoesNotContain(health.Incidents, i => i.Kind is IncidentKind.InstanceDown or IncidentKind.NotRunning);
    }

    private static Health HealthOf(StoryRun run) => Health.Of(LeaderSight.Status(run, LeaderSight.Of(run)));

    private static ImmutableArray<string> HelpOf(StoryRun run, Incident incident) =>
        AlertHelp.Of(incident.Kind, incident.Subject, run.Cluster.State).Type;

    private static StoryRun Play(string config, params string[] lines) =>
        Play(new StoryRun(), ["upgrade n1 n2 n3", $"config {config}", "boot n1 n2 n3", "quietly run", .. lines]);

    private static StoryRun Play(StoryRun run, params string[] lines)
    {
        foreach (var line in lines)
            Verbs.Run(run, line);
        return run;
    }
}
