using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Nodes;

/// <summary>The reconciler leaves out steps while nothing happens on its node, and misses nothing because of
/// that.</summary>
public sealed class ReconcilerQuietTests : IReconcilerEffects
{
    private const string Text = """
        [CM_SERVER]
        [CM_IPADDRS]
        front, 192.0.2.9, 24, eth0, /etc/drcm/resources/ipv4addr.sh
        [CM_NODE]
        nodename = a
        hostname = a
        keep_alive_ip = 192.0.2.1
        node_floating_ip_addrs = front
        """;

    private static readonly NodeId Self = new("a");
    private static readonly SlotId Slot = new(new ResourceId(ResourceKind.Ip, "front"), Self);

    private readonly Reconciler _reconciler = new(Self, new Incarnation(1), RunTable.Empty);
    private readonly List<ActionRequest> _asked = [];

    [Fact]
    public void Step_LeaseEndsSoonerAfterALongQuiet_StopsAtThatEnd()
    {
        var state = Owning();
        var now = BeQuiet(state, TimeSpan.FromSeconds(10));

        var end = now + TimeSpan.FromMilliseconds(50);
        _reconciler.Step(new ReconcilerInput(now, state, end, true, false), this);
        Assert.True(_reconciler.NextWake <= end);
        _reconciler.Step(new ReconcilerInput(end, state, end, true, false), this);

        Assert.Equal(ActionKind.Stop, Assert.Single(_asked).Kind);
    }

    /// <summary>The reconciler does not wake at the end of a former lease, because nothing is due then.</summary>
    [Fact]
    public void Step_LeaseRenewedInAQuiet_WakesAtItsNewEnd()
    {
        var state = Owning();
        var now = BeQuiet(state, TimeSpan.FromMilliseconds(100));

        _reconciler.Step(new ReconcilerInput(now, state, now + TimeSpan.FromMilliseconds(100), true, false), this);

        Assert.Equal(now + TimeSpan.FromMilliseconds(100), _reconciler.NextWake);
    }

    /// <summary>Passes a second in which every action succeeds and the lease is renewed every 20 ms.</summary>
    /// <returns>The time after that second.</returns>
    private TimeSpan BeQuiet(ClusterState state, TimeSpan lease)
    {
        var now = TimeSpan.FromHours(1);
        for (var i = 0; i < 50; i++, now += TimeSpan.FromMilliseconds(20))
        {
            _reconciler.Step(new ReconcilerInput(now, state, now + lease, true, false), this);
            while (_asked.Find(a => a.Kind != ActionKind.Stop) is { } action)
            {
                _asked.Remove(action);
                _reconciler.Finish(now, new ActionResult(action.Id, ActionOutcome.Succeeded, ""), this);
            }
        }
        Assert.Empty(_asked);
        return now;
    }

    void IReconcilerEffects.Run(ActionRequest request) => _asked.Add(request);

    void IReconcilerEffects.Kill(long actionId) => Assert.Fail("nothing is at work");

    void IReconcilerEffects.SaveRunTable(RunTable table) { }

    void IReconcilerEffects.Note(string text) { }

    private static ClusterState Owning() =>
        ClusterState.Empty with
        {
            Version = new LogIndex(5),
            Definition = CmConfigReader.Read(Text).Definition,
            ConfiguredAt = new LogIndex(1),
            Nodes = ImmutableSortedDictionary<NodeId, NodeState>.Empty.Add(
                Self,
                new NodeState
                {
                    Id = Self,
                    Status = NodeStatus.Up,
                    Incarnation = new Incarnation(1),
                }
            ),
            Slots = ImmutableSortedDictionary<SlotId, SlotState>.Empty.Add(
                Slot,
                new SlotState
                {
                    Id = Slot,
                    Phase = SlotPhase.Started,
                    Owner = Self,
                    Token = new LogIndex(4),
                }
            ),
        };
}
