using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>A move that an operator has asked for, by a standby or by naming a node.</summary>
/// <param name="From">The node on which the slot ran.</param>
/// <param name="Incarnation">Of that node. The way back ends with its daemon.</param>
/// <param name="FailedOn">The node on which the slot has not started; null: no start has failed.</param>
public sealed record PlannedMove(NodeId From, Incarnation Incarnation, NodeId? FailedOn = null);

/// <summary>Follows planned moves, so that a unit can go back to where it ran. A move is open from the first stop until
/// all of the unit runs again. Only then may a node that stands by be assigned a slot.</summary>
internal static class PlannedMoves
{
    /// <returns>Null: the unit is not on its way.</returns>
    public static PlannedMove? Open(ClusterState state, Unit unit) =>
        Moving(state, unit).Any(slot => slot.Phase != SlotPhase.Started && Stops.By(state, slot.Id) is null)
            ? Moving(state, unit).MaxBy(slot => slot.Move!.FailedOn is not null)!.Move
            : null;

    /// <summary>The slot for whose failed start the unit goes back, or stays on a node that stands by; null: there is
    /// none.</summary>
    public static SlotState? Failed(ClusterState state, Unit unit) =>
        Moving(state, unit).FirstOrDefault(slot => slot.Move!.FailedOn is not null) is { } failed
        && (HasReturned(state, failed) || Open(state, unit) is not null)
            ? failed
            : null;

    /// <summary>The standby is still in force, so only this record keeps the slot from moving again.</summary>
    public static bool HasReturned(ClusterState state, SlotState slot) =>
        slot.Move is { FailedOn: not null } move
        && IsValid(state, move)
        && slot.IsPlacedOn(move.From)
        && state.Nodes[move.From].Standby == StandbyKind.Operator;

    /// <summary>Whether the slot is about to start, and returns to the node that it has left if that fails.</summary>
    public static bool MayGoBack(ClusterState state, SlotState slot) =>
        slot is { Phase: SlotPhase.Assigned, Move: { } move } && move.From != slot.Owner && IsValid(state, move);

    /// <summary>The move of a slot that its owner is told to stop.</summary>
    public static PlannedMove? AtStop(ClusterState state, SlotState slot)
    {
        if (state.Level < FeatureLevel.Sixth || UnitOf(state, slot) is not { } unit)
            return null;
        var owner = state.Nodes[slot.Owner!.Value];
        if (Open(state, unit) is { } open && open.From != owner.Id)
            return slot.Move;
        var isPlanned =
            owner.Standby == StandbyKind.Operator
            || unit.Members.Any(m => state.Slots.GetValueOrDefault(m.Id)?.MoveTarget is { } to && to != owner.Id);
        var hasServed = slot is { Phase: SlotPhase.Started, IsInRepair: false } && Stops.By(state, slot.Id) is null;
        return isPlanned && hasServed ? new(owner.Id, owner.Incarnation) : null;
    }

    /// <summary>The move of a slot that has failed. After a failure where it has returned, it may try other nodes
    /// again.</summary>
    public static PlannedMove? AtFailure(ClusterState state, SlotState slot) =>
        UnitOf(state, slot) is not { } unit || Open(state, unit) is not { } open ? null
        : slot.Phase == SlotPhase.Assigned && slot.Owner != open.From ? open with { FailedOn = slot.Owner }
        : slot.Move;

    /// <summary>Ends the move of a unit whose last slot has started.</summary>
    public static ClusterState AfterStart(ClusterState state, SlotState started) =>
        state.Level < FeatureLevel.Sixth || UnitOf(state, started) is not { } unit || Open(state, unit) is not null
            ? state
            : SlotChanges.Put(
                state,
                [
                    .. from slot in Members(state, unit)
                    where slot.Move is not null && !HasReturned(state, slot)
                    select slot with
                    {
                        Move = null,
                    },
                ]
            );

    private static IEnumerable<SlotState> Moving(ClusterState state, Unit unit) =>
        Members(state, unit).Where(slot => slot.Move is { } move && IsValid(state, move));

    private static IEnumerable<SlotState> Members(ClusterState state, Unit unit) =>
        unit.Members.Select(member => state.Slots.GetValueOrDefault(member.Id)).OfType<SlotState>();

    private static bool IsValid(ClusterState state, PlannedMove move) =>
        state.Nodes.GetValueOrDefault(move.From) is { Status: NodeStatus.Up } node
        && node.Incarnation == move.Incarnation;

    private static Unit? UnitOf(ClusterState state, SlotState slot) =>
        Topology.Of(state.Definition!).SlotOf(slot.Id)?.Unit;
}
