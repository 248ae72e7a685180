using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>Whether the other node of a pair could run all that this one would release by giving up (T7). The log
/// cannot be written then, so the reports count too.</summary>
internal static class Takeover
{
    public static bool IsPossible(ClusterState state, LeaderView view, NodeId by)
    {
        if (view.Reports.GetValueOrDefault(by)?.Report is not { } other)
            return false;
        var board = new Board(state, view);
        var lacks = other
            .Unfit.Select(unfit => unfit.What)
            .Except(view.Reports[view.Self].Report.Unfit.Select(unfit => unfit.What))
            .ToHashSet();
        var units = state
            .Slots.Values.Where(slot => slot.IsPlacedOn(view.Self) && slot.HeldIdentity.Length > 0)
            .Select(slot => board.SlotOf(slot.Id)?.Unit)
            .OfType<Unit>();
        return units.All(unit =>
                unit.Members.All(CanRun) && !lacks.Overlaps(unit.Checks.Select(CheckDefinition.NameOf))
            ) && state.Databases.Values.All(database => database.PrimaryNode != view.Self || Succeeds(database, other));

        // A replica whose primary has died may be unfit, and still the successor.
        bool CanRun(SlotTopology slot) =>
            !Maintenance.Covers(state, slot.Id)
            && board.CouldRun(by, slot)
            && (slot.Resource is DatabaseDefinition || !lacks.Contains(slot.Id.Resource.ToString()))
            && !(slot.Resource is IpAddressDefinition ip && other.Links.Any(fault => fault.Link == ip.Link));
    }

    private static bool Succeeds(DatabaseState database, NodeReport other) =>
        other.Databases.Any(copy => copy.Database == database.Name && database.Successors.Members.Contains(copy.Copy));
}
