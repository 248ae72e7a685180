using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>What becomes of a unit on a node that stands by.</summary>
/// <param name="Target">Its next node; null: it stays.</param>
/// <param name="Staying">A clause about why it stays; null: it moves.</param>
internal sealed record Departure(Running Running, NodeId? Target, string? Staying)
{
    /// <summary>cm.cfg has no other node for it, so that it always ends with its host.</summary>
    public bool IsTied => Running.Slots[0].Candidates.Length == 1;

    public bool IsMaintained { get; private init; }

    /// <summary>Leaves out what each node runs for itself.</summary>
    /// <param name="placement">The node stands by in its state.</param>
    public static IEnumerable<Departure> From(Placement placement, NodeId node) =>
        from slot in placement.State.Slots.Values
        where slot.IsPlacedOn(node) && Stops.By(placement.State, slot.Id) is null
        let topology = placement.Board.SlotOf(slot.Id)
        where topology is not null && Running.IsFirst(placement.State, topology)
        let departure = Of(placement, Running.With(placement.State, topology, slot))
        where !departure.IsTied || !departure.Running.Slots.All(own => RunsElsewhere(placement.State, own.Id, node))
        select departure;

    private static bool RunsElsewhere(ClusterState state, SlotId slot, NodeId node) =>
        state.SlotsOf(slot.Resource).Any(other => other.Phase == SlotPhase.Started && other.Owner != node);

    private static Departure Of(Placement placement, Running running)
    {
        var (state, unit, first) = (placement.State, running.Unit, running.Slots[0].Id);
        if (Maintenance.Covers(state, first))
            return Stays(Maintenance.Why(state, first)!) with { IsMaintained = true };
        if (Companions.Wanted(state, unit) is { } wanted && wanted != running.Owner && placement.IsReady(unit, wanted))
            return new(running, wanted, null);
        if (PlannedMoves.Failed(state, unit) is { } failed && failed.Move!.From == running.Owner)
            return Stays(Sentences.Returned(failed));
        return placement.Refuge(running) is { } target
            ? new(running, target, null)
            : Stays(placement.WhyNoOther(running) ?? "cm.cfg has no other node for it");

        Departure Stays(string why) => new(running, null, $"{running.Stay} on {running.Owner}: {why}");
    }
}
