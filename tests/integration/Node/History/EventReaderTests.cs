using Drcm.Consensus;
using Drcm.Node.History.Observation;
using Drcm.StateMachine;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;
using Xunit;

namespace Drcm.Integration.Tests.Node.History;

public sealed class EventReaderTests
{
    [Fact]
    public async Task Read_LearnerWithoutALeader_NamesTheGapAndAsksNoVoter()
    {
        await using var log = new GrowingLog { Role = LogRole.Learner };
        var history = new EventHistory();
        history.Restored(ClusterState.Empty with { Version = new LogIndex(7) });

        var reading = new EventReader(history, log)
            .ReadAsync(0, follow: false, TestContext.Current.CancellationToken)
            .ToListAsync(TestContext.Current.CancellationToken);

        Assert.Equal(0, log.Readings);
        var gap = Assert.Single(await reading);
        Assert.Equal((EventLines.GapName, 7), (gap.Event, gap.Index));
    }
}
