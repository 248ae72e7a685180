using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Xunit;

namespace Drcm.Property.Tests.Decisions;

/// <summary>A free slot whose home node reports a former copy of it.</summary>
public sealed class LeftoversTests
{
    private static readonly NodeId Home = new("n1");

    private static readonly SlotId Slot = new(new ResourceId(ResourceKind.Service, "web"), Home);

    /// <param name="hasReadItsStart">False: the report shows the slots as they were before the daemon started.</param>
    [Theory]
    [InlineData(RunPhase.Unknown, "stop timed out", true, "n2")]
    [InlineData(RunPhase.Stopping, "stop timed out", true, "n2")]
    [InlineData(RunPhase.Stopping, "", true, "n1")]
    [InlineData(RunPhase.Stopping, "stop timed out", false, "n1")]
    public void Place_HomeReportsACopy_GoesElsewhereOnlyIfItsStopHasFailed(
        RunPhase phase,
        string problem,
        bool hasReadItsStart,
        string expected
    )
    {
        var run = new StoryRun();
        foreach (var line in (string[])["config three", "boot n1 n2 n3", "upgrade n1 n2 n3", "quietly run"])
            Verbs.Run(run, line);
        var (state, view) = (run.Cluster.State, run.Cluster.View());
        var slot = state.Slots[Slot];
        state = SlotChanges.Put(state, SlotChanges.Freed(slot, new EventContext(state.Version, default, "")));
        var report = view.Reports[Home].Report with
        {
            Slots = [new SlotReport(Slot, slot.Token, phase, 0, problem)],
            Applied = hasReadItsStart ? state.Version : new LogIndex(state.Nodes[Home].StartedAt.Value - 1),
        };

        var decision = Decider.Decide(
            state,
            new Observe(view with { Reports = view.Reports.SetItem(Home, new HeardReport(report, IsFresh: true)) })
        );

        Assert.Equal(
            expected,
            Assert.Single(decision.Events.Select(e => e.Event).OfType<SlotAssigned>(), a => a.Slot == Slot).Node.Value
        );
    }
}
