using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.History;
using FsCheck.Xunit;
using Xunit;

namespace Drcm.Property.Tests.State;

/// <summary>After an entry, a node looks only at the slots that have changed. It must find what a look at all slots
/// finds.</summary>
public sealed class SlotTrailProperties
{
    [Property(MaxTest = 50, EndSize = 450)]
    public void OwnSlots_AskedAfterSomeEntries_AreThoseOfTheState(int seed, byte[] script)
    {
        var history = new History(seed).Play(script).Cluster;
        var nodes = history.State.Nodes.Keys.Select(n => (Id: n, Slots: new OwnSlots(n))).ToArray();
        var state = ClusterState.Empty;
        foreach (var (index, batch, _) in history.Log)
        {
            state = Transition.Apply(state, index, batch).State;
            var (node, own) = nodes[index.Value % nodes.Length];

            Assert.Equal(state.Slots.Values.Where(s => s.Owner == node), own.In(state));
        }
    }

    [Property(MaxTest = 50, EndSize = 450)]
    public void Outages_OneSecondAfterEachEntry_AreTheSecondsWithoutAnAnswer(int seed, byte[] script)
    {
        var (state, timer, now) = (ClusterState.Empty, new OutageTimer(), TimeSpan.Zero);
        foreach (var (index, batch, _) in new History(seed).Play(script).Cluster.Log)
        {
            var applied = Transition.Apply(state, index, batch);
            state = applied.State;
            timer.Applied(now, state, applied.Events, _ => null);
            var before = timer.Read(now);
            now += TimeSpan.FromSeconds(1);

            Assert.Equal(
                Availability.Unavailable(state, new Dictionary<SlotId, SlotReport>()).Order(StringComparer.Ordinal),
                timer
                    .Read(now)
                    .Where(s => s.Value > before.GetValueOrDefault(s.Key))
                    .Select(s => s.Key)
                    .Order(StringComparer.Ordinal)
            );
        }
    }

    [Fact]
    public void ChangedSince_MoreChangesThanATrailHolds_NamesAllSlots()
    {
        SlotState[] slots =
        [
            .. Enumerable
                .Range(0, 3)
                .Select(i => new SlotState
                {
                    Id = new SlotId(new ResourceId(ResourceKind.Ip, $"v{i}"), new NodeId("a")),
                    Phase = SlotPhase.Free,
                }),
        ];
        var first = SlotChanges.Put(ClusterState.Empty, slots);
        var state = SlotChanges.Put(first, slots[0]);
        Assert.Equal([slots[0].Id], state.Table.ChangedSince(first.Table));

        for (var i = 0; i < 2 * SlotTrail.SlotsMax; i++)
            state = SlotChanges.Put(state, slots[1]);

        Assert.Equal(slots.Select(s => s.Id), state.Table.ChangedSince(first.Table));
    }
}
