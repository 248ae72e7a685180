using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Members;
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
        var isLeaving = Membership.IsLeaderLeaving(plan.State, view);
        // What the leader stopped now could start elsewhere only after the election, so its successor stops it.
        bool IsForSuccessor(Cause cause) =>
            isLeaving
            && cause.Owner == view.Self
            && cause.Code is CauseCode.Retired or CauseCode.Unlisted or CauseCode.Inactive;

        // A slot that has left the configuration is stopped, and then removed (O14).
        foreach (var slot in plan.State.NotAtRest.Where(s => s is { IsRetired: true, IsPlaced: true }))
        {
            if (Maintenance.Covers(plan.State, slot.Id))
                continue;
            if (plan.IsFull)
                return;
            var cause = new Cause(CauseCode.Retired, slot.Owner!.Value);
            if (IsForSuccessor(cause))
                continue;
            // The resource has another home node now.
            if (HeirOf(plan.State, slot) is { } heir && SwitchesOver(plan, view, plan.BoardOf(view), heir, slot, cause))
                continue;
            if (!StopFormerUsers(plan, slot))
                plan.Revoke(slot, cause);
        }
        var board = plan.BoardOf(view);
        var before = plan.State.Slots;
        foreach (var topology in board.Unsettled())
        {
            if (
                !before.TryGetValue(topology.Id, out var slot)
                || slot is { IsRetired: true } or { IsPlaced: false }
                || Maintenance.Covers(plan.State, slot.Id)
            )
                continue;
            if (plan.IsFull)
                return;
            if (
                Why(plan.State, view, board, topology, slot, slot.Owner!.Value) is { } why
                && !IsForSuccessor(why)
                && !SwitchesOver(plan, view, board, topology, slot, why)
            )
                plan.Revoke(slot, why);
        }
    }

    private static bool SwitchesOver(
        Plan plan,
        LeaderView view,
        Board board,
        SlotTopology topology,
        SlotState slot,
        Cause cause
    ) => board.Replicas.SwitchesOverBeforeStop(plan, new Placement(plan.State, view, board), topology, slot, cause);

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
            if (
                !plan.State.Slots.TryGetValue(id, out var user)
                || user.Owner != filesystem.Owner
                || user.Phase is not (SlotPhase.Assigned or SlotPhase.Started or SlotPhase.Revoked)
            )
                continue;
            isUsed = true;
            plan.Revoke(
                user,
                new Cause(CauseCode.FileSystem, user.Owner!.Value, Of: filesystem.Id.Resource.ToString())
            );
        }
        return isUsed;
    }

    private static Cause? Why(
        ClusterState state,
        LeaderView view,
        Board board,
        SlotTopology topology,
        SlotState slot,
        NodeId owner
    )
    {
        if (Stops.By(state, slot.Id) is { Stop: { } stop } stopped)
            return new(
                stop.RestartOn is null ? CauseCode.Stop : CauseCode.Restart,
                owner,
                Of: stopped.Id == slot.Id ? "" : stopped.Id.ToString()
            );
        if (slot.HeldIdentity != topology.Identity && !topology.Resource.IsCoveredBy(slot.HeldIdentity))
            return new(CauseCode.Redefined, owner);
        var candidate = board.CandidateOf(topology, owner);
        if (candidate < 0)
            return new(CauseCode.Unlisted, owner);
        if (slot.HeldIdentity.Length > 0 && board.Outsiders.Original(topology) is { } original)
            return new(CauseCode.Original, owner, original.Node);
        if (Companions.Missing(state, topology, owner) is { } filesystem)
            return new(
                CauseCode.FileSystem,
                owner,
                Of: filesystem.ToString(),
                Amount: Companions.IsLeaving(state, filesystem, owner) ? 0 : 1
            );
        // A new configuration may combine running slots into a group. Then the first members stay where they are, and
        // the later ones follow them.
        if (
            Assignment.Elsewhere(state, topology, owner) is { } other
            && topology.Group!.IsBefore(other.Id.Resource, slot.Id.Resource)
        )
            return new(CauseCode.Group, owner, other.Owner, topology.Group.Name);
        if (board.Replicas.WhyStop(topology, slot) is { } ofData)
            return ofData;
        if (board.RoleOf(topology) is { } role && !role.Allows(owner, isOwner: true))
            return new(CauseCode.Role, owner, role.Holder, role.Name);
        return board.Of(candidate, topology, slot) switch
        {
            Fitness.Inactive => new(CauseCode.Inactive, owner),
            Fitness.Witness => new(CauseCode.Witness, owner),
            Fitness.Leaving
                when !KeptSlots.IsKept(state, slot)
                    || CurrentReports.Of(view, state.Nodes[owner]) is { Report.IsHostLeaving: true } => new(
                CauseCode.Shutdown,
                owner
            ),
            _ => null,
        };
    }
}
