using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Requests;

/// <summary>An operator's request to move a slot. A group moves as a whole, whichever member is named, and the log
/// stores the request at its first member. Slots that run together follow one request, so a new one replaces that of
/// any other slot among them.</summary>
internal static class MoveCommand
{
    public static void Run(Plan plan, RequestMove command)
    {
        var state = plan.State;
        if (state.Definition is null || !state.Slots.TryGetValue(command.Slot, out var slot))
            plan.Refuse(RefusalCode.NotFound, Sentences.NoResource(command.Slot));
        else if (slot.IsRetired)
            plan.Refuse(RefusalCode.NotFound, $"{slot.Id} has left the configuration and is being stopped");
        else
            Run(plan, command, slot);
    }

    private static void Run(Plan plan, RequestMove command, SlotState slot)
    {
        var state = plan.State;
        var (all, name) = Together(state, slot);
        var requested = Requested(state, slot);
        if (command.Target is not { } target)
            Clear(plan, requested, name);
        else if (Maintenance.Covers(state, slot.Id))
            plan.Refuse(RefusalCode.Maintenance, MaintenanceCommands.WhyRefused(state, slot.Id));
        else if (IsRequested(requested, target, command.End?.Until))
            plan.Refuse(RefusalCode.Unchanged, $"the move of {name} to {target} is requested already");
        else if (Refused(command, state, all, requested, target, name) is { } refusal)
            plan.Refuse(refusal);
        else if (RisksOf(state, command, slot) is var risks && MoveRisks.Refused(risks, command) is { } risky)
            plan.Refuse(risky);
        else
        {
            Request(plan, all[0], requested, target, command.End?.Until, name);
            MoveRisks.Warn(risks, plan);
        }
    }

    private static MoveRisks[] RisksOf(ClusterState state, RequestMove command, SlotState slot)
    {
        var replicas = ReplicaRules.Of(state, LeaderView.Blind with { Reports = command.Reports });
        var (unit, target) = (Topology.Of(state.Definition!).Slots[slot.Id].Unit, command.Target!.Value);
        var typed = $"drcm resource move {ShellWords.Quoted(Together(state, slot).Name)} {ShellWords.Quoted(target)}";
        var ofHost = slot.IsPlacedOn(target) ? [] : Readiness.RisksOfMove(state, unit, target, typed);
        return [.. ofHost, .. replicas.RisksOfMove(unit, target)];
    }

    private static bool IsRequested(ImmutableArray<SlotState> requested, NodeId target, DateTimeOffset? until) =>
        !requested.IsEmpty && requested.All(r => r.MoveTarget == target && r.MoveNote?.Until == until);

    private static void Request(
        Plan plan,
        SlotState slot,
        ImmutableArray<SlotState> requested,
        NodeId target,
        DateTimeOffset? until,
        string name
    )
    {
        foreach (var other in requested.Where(r => r.Id != slot.Id))
            plan.EmitAndAnswer(
                new MoveExpired(other.Id),
                $"the move of {Together(plan.State, other).Name} to {other.MoveTarget} is cancelled, "
                    + $"because an operator wants {name} on {target} and all run together"
            );
        if (IsRequested([slot], target, until))
            return;
        plan.EmitAndAnswer(
            new MoveRequested(slot.Id, target) { Until = until },
            $"an operator wants {name} on {target}{WishEnd.Clause(until)}"
        );
        if (until is not null && Topology.Of(plan.State.Definition!).Slots[slot.Id].Unit.StaysAway)
            plan.Note($"afterwards it stays on {target}, because its failback is manual");
    }

    private static void Clear(Plan plan, ImmutableArray<SlotState> requested, string name)
    {
        if (requested.IsEmpty)
            plan.Refuse(RefusalCode.Unchanged, $"no move of {name} is requested");
        foreach (var slot in requested)
        {
            var moved = Together(plan.State, slot).Name;
            var what =
                slot.Owner == slot.MoveTarget
                    ? $"no longer keeps {moved} on {slot.Owner}"
                    : $"cancelled the move of {moved} to {slot.MoveTarget}";
            plan.EmitAndAnswer(new MoveExpired(slot.Id), $"an operator {what}: the cluster places it again");
        }
    }

    /// <summary>The slots with a requested move, out of the slot and those that run together with it.</summary>
    private static ImmutableArray<SlotState> Requested(ClusterState state, SlotState slot) =>
        [
            .. Topology
                .Of(state.Definition!)
                .Slots[slot.Id]
                .Unit.Members.Select(m => state.Slots.GetValueOrDefault(m.Id))
                .OfType<SlotState>()
                .Where(s => s.MoveTarget is not null),
        ];

    /// <summary>The slot alone, or all slots of its group.</summary>
    private static (ImmutableArray<SlotState> All, string Name) Together(ClusterState state, SlotState slot) =>
        Topology.Of(state.Definition!).Slots[slot.Id].Group is { } group
            ? ([.. group.Members.Select(m => state.Slots[new SlotId(m, slot.Id.Home)])], group.Name)
            : ([slot], slot.Id.ToString());

    private static Refusal? Refused(
        RequestMove command,
        ClusterState state,
        ImmutableArray<SlotState> all,
        ImmutableArray<SlotState> requested,
        NodeId target,
        string name
    )
    {
        if (all.All(s => s.Owner == target) && requested.IsEmpty && target == all[0].Id.Home)
            return new(RefusalCode.Unchanged, $"{name} is on {target} already");
        var board = new Board(state, LeaderView.Blind with { Reports = command.Reports });
        return all.OrderBy(s => s.Id).Select(s => Refused(state, board, s, target)).FirstOrDefault(r => r is not null);
    }

    private static Refusal? Refused(ClusterState state, Board board, SlotState slot, NodeId target)
    {
        var topology = Topology.Of(state.Definition!).Slots[slot.Id];
        var candidate = board.CandidateOf(topology, target);
        if (candidate < 0)
        {
            var listed = topology.Candidates.Select(board.Id);
            var isWitness = state.Definition!.Nodes.Any(n => n.Id == target && n.IsWitness);
            var relation = isWitness ? "is a witness, and cannot run" : "is not listed for";
            return new(
                RefusalCode.CannotRun,
                $"{target} {relation} {slot.Id}; it may run on {Words.List([.. listed])}"
            );
        }
        if (slot.IsOccupied)
            return new(RefusalCode.MayStillRun, $"{slot.Id} cannot move: {slot.LastFailure}");
        if (slot.Phase == SlotPhase.Unknown && slot.HeldIdentity.Length > 0)
        {
            return new(
                RefusalCode.MayStillRun,
                $"{slot.Id} is unknown: {slot.Owner} may still run it; fence or reboot {slot.Owner} first"
            );
        }
        if (slot.Phase == SlotPhase.Releasing)
        {
            return new(
                RefusalCode.MayStillRun,
                $"{slot.Id} is not free yet: {slot.Owner} went down with it and still has time to release it"
            );
        }
        if (board.DiskOf(target) == DiskPace.Hanging)
            return new(RefusalCode.CannotRun, $"{slot.Id} cannot move to {target}: {board.DiskClause(target)}");
        return board.Why(candidate, topology, slot) is { Data: not { IsAcceptable: true } } obstacle
            ? new(
                RefusalCode.CannotRun,
                $"{slot.Id} cannot move to {target}: {obstacle.Clause(slot.Id)}"
                    + (obstacle.Role is null ? "" : $"; {Role.ChangeFirst}")
            )
            : null;
    }
}
