using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Databases;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Steps;

/// <summary>Slots that their owner has to stop, whether or not another node can take them.</summary>
internal static class StopSlots
{
    public static void Run(Plan plan, LeaderView view)
    {
        // A slot that has left the configuration is stopped, and then removed (O14).
        foreach (var slot in plan.State.NotAtRest.Where(s => s is { IsRetired: true, IsPlaced: true }))
        {
            if (Maintenance.Covers(plan.State, slot.Id)) continue;
            if (plan.IsFull) return;
            // The resource has another home node now.
            if (HeirOf(plan.State, slot) is { Unit.Databases.IsEmpty: false } heir
                && Handovers.ComesFirst(plan, new Placement(plan.State, view, plan.BoardOf(view)), heir, slot, new Cause(CauseCode.Retired, slot.Owner!.Value))) continue;
            if (!StopFormerUsers(plan, slot)) plan.Revoke(slot, new Cause(CauseCode.Retired, slot.Owner!.Value));
        }
        var board = plan.BoardOf(view);
        var before = plan.State.Slots;
        foreach (var topology in board.Unsettled())
        {
            if (!before.TryGetValue(topology.Id, out var slot) || slot is { IsRetired: true } or { IsPlaced: false } || Maintenance.Covers(plan.State, slot.Id)) continue;
            if (plan.IsFull) return;
            if (Why(plan.State, view, board, topology, slot, slot.Owner!.Value) is { } why
                && !Handovers.ComesFirst(plan, new Placement(plan.State, view, board), topology, slot, why)) plan.Revoke(slot, why);
        }
    }

    private static SlotTopology? HeirOf(ClusterState state, SlotState retired)
    {
        var topology = Topology.Of(state.Definition!);
        return topology.SlotsOf(retired.Id.Resource).Select(s => topology.Slots[s]).FirstOrDefault();
    }

    /// <returns>True: somebody still uses the file system, and has to stop first.</returns>
    private static bool StopFormerUsers(Plan plan, SlotState filesystem)
    {
        var isUsed = false;
        foreach (var id in filesystem.FormerUsers)
        {
            if (!plan.State.Slots.TryGetValue(id, out var user) || user.Owner != filesystem.Owner || user.Phase is not (SlotPhase.Assigned or SlotPhase.Started or SlotPhase.Revoked)) continue;
            isUsed = true;
            plan.Revoke(user, new Cause(CauseCode.FileSystem, user.Owner!.Value, Of: filesystem.Id.Resource.ToString()));
        }
        return isUsed;
    }

    /// <summary>The withdrawn database that the slot is, or waits for; null: there is none. What runs may have served clients before the database
    /// began, so it stays.</summary>
    private static ResourceId? Withdrawn(ClusterState state, SlotTopology topology, SlotState slot)
    {
        if (topology.Unit.Databases is not [var first, ..]) return null;
        ResourceId? needed = slot.Id.Resource.Kind == ResourceKind.Postgres ? slot.Id.Resource : slot.Phase == SlotPhase.Assigned ? first : null;
        return needed is { } database && !state.Databases.ContainsKey(database.Nickname) ? database : null;
    }

    private static Cause? Why(
        ClusterState state, LeaderView view, Board board, SlotTopology topology, SlotState slot, NodeId owner)
    {
        if (Stops.By(state, slot.Id) is { Stop: { } stop } stopped) return new(stop.RestartOn is null ? CauseCode.Stop : CauseCode.Restart, owner, Of: stopped.Id == slot.Id ? "" : stopped.Id.ToString());
        if (slot.HeldIdentity != topology.Identity && !topology.Resource.IsCoveredBy(slot.HeldIdentity)) return new(CauseCode.Redefined, owner);
        var candidate = board.CandidateOf(topology, owner);
        if (candidate < 0) return new(CauseCode.Unlisted, owner);
        if (slot.HeldIdentity.Length > 0 && board.Outsiders.Original(topology) is { } original) return new(CauseCode.Original, owner, original.Node);
        if (Companions.Missing(state, topology, owner) is { } filesystem) return new(CauseCode.FileSystem, owner, Of: filesystem.ToString(), Amount: Companions.IsLeaving(state, filesystem, owner) ? 0 : 1);
        // A new configuration may combine running slots into a group. Then the first members stay where they are, and the later ones follow them.
        if (Assignment.Elsewhere(state, topology, owner) is { } other && topology.Group!.IsBefore(other.Id.Resource, slot.Id.Resource)) return new(CauseCode.Group, owner, other.Owner, topology.Group.Name);
        if (Withdrawn(state, topology, slot) is { } withdrawn) return new(CauseCode.Primary, owner, Of: withdrawn.ToString());
        // The primary is on a node that takes no slots. It is handed over when they are free.
        if (board.Primaries.WhyLeave(topology) is { } leaving && leaving.Owner != owner)
            return new(CauseCode.Primary, owner, Of: topology.Unit.Databases[0].ToString());
        return board.Of(candidate, topology, slot) switch
        {
            Fitness.Inactive => new(CauseCode.Inactive, owner),
            Fitness.Witness => new(CauseCode.Witness, owner),
            Fitness.Leaving when !KeptSlots.IsKept(state, slot)
                || CurrentReports.Of(view, state.Nodes[owner]) is { Report.IsHostLeaving: true } =>
                new(CauseCode.Shutdown, owner),
            _ => null,
        };
    }
}
