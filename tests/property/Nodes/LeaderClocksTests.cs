using Drcm.StateMachine;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

/// <summary>A leader forgets failures if it has seen no new one for ten minutes.</summary>
public sealed class LeaderClocksTests
{
    private static readonly NodeId Node = new("a");
    private static readonly SlotId Slot = new(new ResourceId(ResourceKind.Ip, "front"), Node);
    private static readonly TimeSpan Expiry = TimeSpan.FromMinutes(10);

    [Fact]
    public void Failures_NoNewOneForTenMinutes_Expire()
    {
        var clocks = new LeaderClocks();
        clocks.Follow(TimeSpan.Zero, Failed(2));
        Assert.Empty(clocks.ExpiredFailures(Expiry - TimeSpan.FromTicks(1)));
        Assert.Equal([(Slot, Node)], clocks.ExpiredFailures(Expiry));
    }

    [Fact]
    public void Failures_AnotherOneMeanwhile_CountAnew()
    {
        var clocks = new LeaderClocks();
        clocks.Follow(TimeSpan.Zero, Failed(2));
        clocks.Follow(Expiry / 2, Failed(3));
        Assert.Empty(clocks.ExpiredFailures(Expiry));
        Assert.Equal([(Slot, Node)], clocks.ExpiredFailures(Expiry * 1.5));
    }

    private static ClusterState Failed(int times) =>
        ClusterState.Empty with
        {
            Slots = ImmutableSortedDictionary<SlotId, SlotState>.Empty.Add(
                Slot,
                new SlotState
                {
                    Id = Slot,
                    Phase = SlotPhase.Started,
                    Failures = ImmutableSortedDictionary<NodeId, int>.Empty.Add(Node, times),
                }
            ),
        };
}
