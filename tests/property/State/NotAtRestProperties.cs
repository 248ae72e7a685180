using Drcm.StateMachine.State;
using FsCheck.Xunit;
using Xunit;

namespace Drcm.Property.Tests.State;

/// <summary>Decisions look only at the slots that are not at rest, so that list must never lag behind the
/// state.</summary>
public sealed class NotAtRestProperties
{
    [Property(MaxTest = 50, EndSize = 450)]
    public void NotAtRest_AfterEachEntry_IsWhatALookAtAllSlotsFinds(int seed, byte[] script)
    {
        var state = ClusterState.Empty;
        foreach (var (index, batch, _) in new History(seed).Play(script).Cluster.Log)
        {
            state = Transition.Apply(state, index, batch).State;

            Assert.Equal((state with { Slots = state.Slots }).NotAtRest, state.NotAtRest);
            Assert.All(state.Slots.Values.Except(state.NotAtRest), slot =>
                Assert.Equal(
                    (SlotPhase.Started, slot.Id.Home, null, null, 0),
                    (slot.Phase, slot.Owner!.Value, slot.MoveTarget, slot.Stop, slot.Failures.Count)
                )
            );
        }
    }
}
