using Drcm.StateMachine;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

/// <summary>When the times that a leader measures begin again.</summary>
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

    [Fact]
    public void UpFor_RebootBeforeTheNodeIsDeclaredDown_CountsAnew()
    {
        var clocks = new LeaderClocks();
        clocks.Follow(TimeSpan.Zero, Booted("first"));
        clocks.Follow(Expiry, Booted("second"));
        Assert.Equal(Expiry, clocks.UpFor(Expiry * 2)[Node]);
    }

    private static ClusterState Booted(string boot) =>
        ClusterState.Empty.With(
            new NodeState
            {
                Id = Node,
                Status = NodeStatus.Up,
                BootId = boot,
            }
        );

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
