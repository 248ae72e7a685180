using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>The slots of a unit that run, all on one node.</summary>
internal sealed record Running(Unit Unit, ImmutableArray<SlotTopology> Slots, NodeId Owner)
{
    public NodeId Home => Slots[0].Id.Home;

    /// <summary>A single slot with its home; a group by its name; others by their nicknames, because all have the same
    /// home.</summary>
    public ImmutableArray<string> Names =>
        Unit.IsSingle
            ? [Slots[0].Id.ToString()]
            : [.. Slots.Select(m => m.Group?.Name ?? m.Id.Resource.ToString()).Distinct()];

    public string Them => Names.Length == 1 ? "it" : "them";

    /// <summary>In a sentence about a node that has to take everything.</summary>
    public string All => Unit.IsSingle ? "it" : $"all of {Them}";

    public string Stay => $"{Words.List(Names)} {(Names.Length == 1 ? "stays" : "stay")}";

    /// <summary>The running slots of the unit.</summary>
    /// <param name="slot">A running member.</param>
    public static Running With(ClusterState state, SlotTopology topology, SlotState slot) =>
        new(
            topology.Unit,
            topology.Unit.IsSingle ? [topology] : [.. topology.Unit.Members.Where(m => IsPlaced(state, m))],
            slot.Owner!.Value
        );

    /// <summary>Whether no member before this one runs. A decision about the unit is made once.</summary>
    public static bool IsFirst(ClusterState state, SlotTopology topology)
    {
        foreach (var member in topology.Unit.Members)
        {
            if (member.Id == topology.Id)
                return true;
            if (IsPlaced(state, member))
                return false;
        }
        return true;
    }

    private static bool IsPlaced(ClusterState state, SlotTopology member) =>
        state.Slots.GetValueOrDefault(member.Id) is { IsPlaced: true };
}
