using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Status;

namespace Drcm.StateMachine.Views.Explanations;

/// <summary>What operators want, as far as it concerns one slot or node, and the log tells who wants it.</summary>
internal static class WishesAbout
{
    /// <summary>Wishes for the slot and what runs with it, its home node and its owner, and maintenance.</summary>
    public static ImmutableArray<WishLine> Slot(ClusterState state, SlotState slot)
    {
        ImmutableArray<SlotId> own = [slot.Id, .. MovesWith(state, slot), .. Stopped(state, slot)];
        return Lines(state, wish =>
            wish.Slots.Any(own.Contains)
            || (
                wish.Kind == WishKind.Standby
                && (wish.Subject == slot.Id.Home.Value || wish.Subject == slot.Owner?.Value)
            )
            || (wish.Kind == WishKind.Maintenance && wish.Subject == Maintenance.PartOf(state, slot.Id))
        );
    }

    public static ImmutableArray<WishLine> Node(ClusterState state, NodeState node) =>
        Lines(state, wish =>
            (wish.Kind is WishKind.Standby or WishKind.Maintenance && wish.Subject == node.Id.Value)
            || wish.Target == node.Id
        );

    private static ImmutableArray<WishLine> Lines(ClusterState state, Func<Wish, bool> concerns) =>
        [
            .. Wishes
                .Of(state)
                .Where(w =>
                    w.Since is not null && ((w.Kind == WishKind.Maintenance && w.Subject.Length == 0) || concerns(w))
                )
                .Select(WishLine.Of),
        ];

    private static IEnumerable<SlotId> MovesWith(ClusterState state, SlotState slot) =>
        Topology.Of(state.Definition!).Slots.GetValueOrDefault(slot.Id)?.Unit.Members.Select(m => m.Id) ?? [];

    private static IEnumerable<SlotId> Stopped(ClusterState state, SlotState slot) =>
        Stops.By(state, slot.Id) is { } stopped ? [stopped.Id] : [];
}
