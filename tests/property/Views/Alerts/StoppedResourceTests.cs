using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using Xunit;

namespace Drcm.Property.Tests.Views.Alerts;

/// <summary>A resource that an operator has stopped causes no alert.</summary>
public sealed class StoppedResourceTests
{
    [Fact]
    public void Of_StoppedByAnOperator_IsNoIncidentAndSurvivesASnapshot()
    {
        var run = new StoryRun();
        foreach (
            var line in (string[])
                [
                    "upgrade n1 n2 n3",
                    "config three-needs",
                    "boot n1 n2 n3",
                    "quietly run",
                    "command stop service:db@n1",
                    "quietly run",
                ]
        )
            Verbs.Run(run, line);
        var state = StateSnapshot.Decode(StateSnapshot.Encode(run.Cluster.State));

        Assert.Equal(3, state.Slots.Values.Count(s => s.Phase == SlotPhase.Free));
        Assert.DoesNotContain(LeaderSight.IncidentsOf(state), i => i.Kind == IncidentKind.NotRunning);
        Assert.Equal(StateDigest.Of(run.Cluster.State), StateDigest.Of(state));
    }
}
