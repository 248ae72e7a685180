using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using Xunit;

namespace Drcm.Property.Tests.Views.Alerts;

/// <summary>Planned work raises no alert, unless it fails or takes too long.</summary>
public sealed class PlannedWorkTests
{
    private static readonly NodeId N1 = new("n1"),
        N2 = new("n2");
    private readonly AlertWorld _world = new();

    [Theory]
    [InlineData(StandbyKind.Operator)]
    [InlineData(StandbyKind.Shutdown)]
    public void Due_NodeIsOffOnPurpose_ToldOnlyWhenItOverruns(StandbyKind kind)
    {
        _world.Append(new NodeStandby(N2, kind));
        _world.Die(N2);

        _world.Seconds((int)AlertSchedule.PlannedMax.TotalSeconds);
        Assert.Empty(_world.Told);
        _world.Second();

        Assert.Equal(["no-spare-voter:voters", "node-down:n2"], _world.Told.Select(t => t.Key));
    }

    /// <summary>The start of its daemon ends the shutdown, a moment before the node is up.</summary>
    [Fact]
    public void Due_NodeReturnsFromAReboot_NobodyIsTold()
    {
        _world.Append(new NodeStandby(N2, StandbyKind.Shutdown));
        _world.Die(N2);
        _world.Seconds(120);
        _world.Restart(N2);
        _world.Seconds(5);
        _world.Return(N2);
        _world.Seconds(60);

        Assert.Empty(_world.Told);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Due_LastNodeIsMissingAfterTheOthersWereShutDown_ToldOnlyIfItWasHeardSince(bool wasHeard)
    {
        _world.Append(new FeaturesEnabled(FeatureLevel.Fourth));
        _world.Append(new NodeStandby(N1, StandbyKind.Shutdown), new NodeStandby(AlertWorld.N3, StandbyKind.Shutdown));
        _world.Restart(N1);
        _world.Restart(AlertWorld.N3);
        if (wasHeard)
            _world.Append(new NodeRemained(N2));
        _world.Die(N2);
        _world.Seconds(60);

        Assert.Equal(wasHeard, _world.Told.Count > 0);
        Assert.Equal(wasHeard, _world.State.Nodes[N2].Deaths is not null);
    }

    [Fact]
    public void Due_AnotherNodeDiesMeanwhile_ToldAsUsual()
    {
        _world.Append(new NodeStandby(N1, StandbyKind.Operator));
        _world.Seconds(60);
        _world.Die(N2);
        _world.Seconds(11);

        Assert.Equal(["no-backup:n3", "no-spare-voter:voters", "node-down:n2"], _world.Told.Select(t => t.Key));
    }

    [Fact]
    public void Flaps_AllHostsAreShutDownAgainAndAgain_None() =>
        Assert.Empty(
            Flaps("three", "leader n2", "leave n3", "leave n2", "die n1", "boot n2 n3", "expire n1 by n2 n3", "boot n1")
        );

    [Fact]
    public void Flaps_StandbyAndRebootAgainAndAgain_None() =>
        Assert.Empty(
            Flaps("three", "command standby n1", "die n1", "expire n1 by n2 n3", "boot n1", "command activate n1")
        );

    [Fact]
    public void Flaps_CheckFailsAgainAndAgain_ItsAddressComesAndGoes() =>
        Assert.Contains(
            "ip:web@n1",
            Flaps("three-checks", "bad check:ready on n1 answers 503", "good check:ready on n1")
        );

    private static string[] Flaps(string config, params string[] round)
    {
        var (run, detector) = (new StoryRun(), new FlapDetector());
        foreach (var line in (string[])["upgrade n1 n2 n3", $"config {config}", "quietly run"])
            Verbs.Run(run, line);
        foreach (var line in (string[])[.. round, .. round, .. round])
        {
            Verbs.Run(run, line);
            Verbs.Run(run, "quietly run");
        }

        foreach (var (_, batch, applied) in run.Cluster.Log)
            detector.Apply(batch, applied.Events, applied.State);
        Assert.True(run.Cluster.Log.Sum(e => e.Item3.Events.Count(a => a.Event.Event is SlotRevoked)) >= 4);
        return [.. detector.At(run.Cluster.Now).Select(flap => flap.Subject)];
    }
}
