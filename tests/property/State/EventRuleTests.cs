using Drcm.Property.Tests.Events;
using Drcm.StateMachine;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.State;

public sealed class EventRuleTests
{
    [Fact]
    public void Apply_EveryEvent_HasARule()
    {
        var applied = Transition.Apply(ClusterState.Empty, new LogIndex(1), EventSamples.Batch(EventSamples.All));

        Assert.Equal(EventSamples.All, applied.Events.Select(e => e.Event.Event));
    }
}
