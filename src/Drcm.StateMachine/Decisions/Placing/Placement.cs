using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Steps;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>The one answer to "which node should run this, and why". First comes what a node can run at all
/// (<see cref="Board"/>), then what an operator wants, then the home node, then the backups in their order.
/// <see cref="MoveUnits"/> and <see cref="StartSlots"/> carry the answer out safely; explanations and alerts read
/// it.</summary>
internal readonly record struct Placement(ClusterState State, LeaderView View, Board Board)
{
    public static Placement Of(ClusterState state, LeaderView view) => new(state, view, new Board(state, view));

    /// <summary>Where slots of a unit should be that a node runs.</summary>
    public Placed OfRunning(Running running)
    {
        var (unit, owner) = (running.Unit, running.Owner);
        if (Companions.Wanted(State, unit) is { } wanted)
        {
            if (wanted == owner)
                return new Placed(owner);
            return IsReady(unit, wanted)
                ? new Placed(wanted, Cause: new Cause(CauseCode.Operator, owner, wanted))
                : new Placed(
                    owner,
                    $": {Hindrance(running) ?? NotReady(running, wanted)}"
                        + $"; drcm resource move {ShellWords.Quoted(running.Names[0])} cancels that"
                );
        }
        if (AfterFailedMove(running) is { } back)
            return back;
        if (WhyLeave(unit, owner) is { } cause)
        {
            if (Board.Replicas.LeavesFirst(running) is { } first)
                return new Placed(owner, $" until {first} has left, which stays if its last push fails");
            var other = Refuge(running);
            // These causes leave the unit running, and no operator has asked for the risk.
            var lack =
                other is not null && cause.Code is CauseCode.Trouble or CauseCode.Check
                    ? Readiness.Lack(State, other.Value, unit)?.Finding
                    : null;
            if (other is not null && lack is null)
                return new Placed(other, Cause: cause with { Target = other });
            var why = lack ?? Hindrance(running) ?? WhyNoReplica(running) ?? $"no other node can run {running.All} now";
            return new Placed(owner, $", although {CauseText.Clause(cause)}: {why}");
        }
        if (owner == running.Home || !IsReady(unit, running.Home))
            return new Placed(owner);
        var failback = FailbackVerdict.Of(State, View, Board, running);
        return new Placed(failback.Cause is null ? owner : running.Home, failback.WhyNot(running), failback.Cause);
    }

    /// <summary>A planned move ends where it began as soon as one start fails. Null: none has, or that node cannot
    /// take the unit back.</summary>
    private Placed? AfterFailedMove(Running running)
    {
        if (PlannedMoves.Failed(State, running.Unit) is not { Move: { } move } failed)
            return null;
        var (owner, of) = (running.Owner, running.Unit.IsSingle ? "" : $"{failed.Id}");
        if (owner != move.From)
        {
            var count = failed.Failures.GetValueOrDefault(owner);
            return owner == move.FailedOn && IsReady(running.Unit, move.From)
                ? new Placed(move.From, Cause: new Cause(CauseCode.Failures, owner, move.From, of, count))
                : null;
        }
        return WhyLeave(running.Unit, owner) is null or { Code: CauseCode.Standby } && !Board.IsShuttingDown(owner)
            ? new Placed(owner, $": {Sentences.Returned(failed)}")
            : null;
    }

    private string NotReady(Running running, NodeId wanted) =>
        $"{wanted}, where an operator wants {running.Them}, "
        + (Board.DiskOf(wanted) >= DiskPace.Stalled ? "has a disk that does not answer" : "is not reachable");

    /// <summary>Where a slot should start that runs nowhere.</summary>
    public Placed OfFree(SlotTopology topology, SlotState slot)
    {
        if (slot.ReservedFor is { } former)
        {
            return IsFit(topology, slot, former)
                ? new Placed(former, $"{former} gets {slot.Id} back, which it had to release during the maintenance")
                : new Placed(null, $"{slot.Id} waits for {former}, which had to release it during the maintenance");
        }
        var anchor = Companions.Anchor(State, topology);
        if (anchor is null && Board.RoleOf(topology) is { } role)
            return Following(role, topology, slot);
        if (
            (slot.Stop?.RestartOn ?? Companions.Wanted(State, topology.Unit)) is { } wanted
            && (anchor ?? wanted) == wanted
            && IsFit(topology, slot, wanted)
        )
        {
            return new Placed(
                wanted,
                slot.Stop is null
                    ? $"{slot.Id} goes to {wanted}, where an operator wants it{Lack(topology, wanted)}"
                    : $"{slot.Id} starts on {wanted} again: an operator restarts it"
            );
        }
        if (
            PlannedMoves.Failed(State, topology.Unit) is { Move.From: var source } failed
            && (anchor ?? source) == source
            && IsFit(topology, slot, source)
        )
            return new Placed(source, $"{slot.Id} goes back to {source}: {Sentences.FailedMove(failed)}");
        if (
            anchor is null
            && slot.InterruptedOn is { } last
            && IsReady(topology.Unit, last)
            && Apart.Beside(State, slot.Id, last) is null
        )
            return new Placed(last, $"{slot.Id} starts on {last} again, because its failback is manual");
        if (anchor is not { } there)
            return Choose(topology, slot);
        return IsFit(topology, slot, there)
            ? new Placed(there, Reason(topology, slot, there))
            : new Placed(
                null,
                $"{slot.Id} stays stopped: the resources that it runs with are on {there}; " + WhyNobody(topology, slot)
            );
    }

    private Placed Following(Role role, SlotTopology topology, SlotState slot) =>
        role.Holder is not { } holder ? new Placed(null, $"{slot.Id} waits until {role.Awaited}")
        : IsFit(topology, slot, holder)
            ? new Placed(holder, $"{slot.Id} goes to {holder}, which has the role {role.Name}")
        : new Placed(null, WhyNobody(topology, slot));

    /// <summary>Why a unit should leave its node, even if no other node can take it; null: there is no
    /// reason.</summary>
    public Cause? WhyLeave(Unit unit, NodeId owner)
    {
        foreach (var member in unit.Members)
        {
            var place = Board.CandidateOf(member, owner);
            if (place < 0 || !State.Slots.TryGetValue(member.Id, out var slot))
                continue;
            if (Board.Why(place, member, slot)?.AsCause is { } cause)
                return unit.IsSingle || cause.Of.Length > 0 ? cause : cause with { Of = member.Id.ToString() };
        }
        return null;
    }

    /// <summary>A sentence with the reason why each candidate cannot take the slot.</summary>
    private string WhyNobody(SlotTopology topology, SlotState slot)
    {
        var board = Board;
        var obstacles = topology
            .Candidates.Select(c => (Node: board.Id(c), Why: board.Why(c, topology, slot)))
            .ToArray();
        var isFailing = obstacles.Any(o => o.Why?.Code == Fitness.Failing);
        return $"no node can run {slot.Id} now: "
            + $"{string.Join(", ", obstacles.Select(o => o.Why?.Clause("it") ?? $"{o.Node} can take it"))}"
            + (isFailing ? $"; drcm resource clear {ShellWords.Quoted(slot.Id)} allows another try" : "");
    }

    /// <summary>The first node that can take the slot, and what runs together with it. If no node can take all of it,
    /// the members go where each of them can run.</summary>
    private Placed Choose(SlotTopology topology, SlotState slot)
    {
        var (board, unit) = (Board, topology.Unit);
        var isForAll = !unit.IsSingle && topology.Candidates.Any(c => board.CanTakeAll(c, unit, isReady: false));
        NodeId? first = null;
        foreach (var candidate in Ranked(topology, slot))
        {
            var node = board.Id(candidate);
            if (first is null && board.IsAwaited(candidate))
                return new Placed(null, $"{slot.Id} waits for {node}, which has not come up since the first start");
            if (
                isForAll
                    ? !board.CanTakeAll(candidate, unit, isReady: false)
                    : board.Why(candidate, topology, slot) is not null
            )
                continue;
            if (Apart.Beside(State, slot.Id, node) is null && (first is null || CanStart(topology, node)))
                return new Placed(node, Reason(topology, slot, node));
            first ??= node;
        }
        return first is { } beside
            ? new Placed(beside, Reason(topology, slot, beside))
            : new Placed(null, WhyNobody(topology, slot));
    }

    /// <summary>The candidates in their order, but first by the age of their data, then by whether the start is known
    /// to fail, and then by their disks.</summary>
    private ImmutableArray<int> Ranked(SlotTopology topology, SlotState? slot)
    {
        var (state, board, ranked) = (State, Board, InOrder(topology, slot));
        return ranked.All(c => Handicap(c) == default) ? ranked : [.. ranked.OrderBy(Handicap)];

        (int Newer, bool Fails, DiskPace Disk) Handicap(int node) =>
            (
                board.Replicas.LagOf(topology.Unit, board.Id(node))?.Newer ?? 0,
                Readiness.Lack(state, board.Id(node), topology.Unit) is not null,
                board.DiskOf(board.Id(node))
            );
    }

    /// <summary>The home node, then the backups that <c>nodes=</c> names, then those at the site of the last owner,
    /// then the others. A silent backup at that site comes last: the hosts of a lost site are not all declared down at
    /// the same moment.</summary>
    private ImmutableArray<int> InOrder(SlotTopology topology, SlotState? slot)
    {
        var site = slot?.Owner is { } owner ? Topology.Of(State.Definition!).Sites.Of(owner) : slot?.LastSite;
        if (string.IsNullOrEmpty(site))
            return topology.Candidates;
        var (state, view, nodes) = (State, View, State.Definition!.Nodes);
        return
        [
            .. topology
                .Candidates.OrderBy(c => nodes[c].Id != topology.Id.Home)
                .ThenBy(c => nodes[c].Site == site && IsOverdue(nodes[c].Id))
                .ThenBy(c => topology.RankAt(topology.Candidates.IndexOf(c)))
                .ThenBy(c => nodes[c].Site != site),
        ];

        bool IsOverdue(NodeId id) =>
            state.Nodes.GetValueOrDefault(id)?.Status == NodeStatus.Up
            && view.Reports.GetValueOrDefault(id) is { IsFresh: false };
    }

    /// <summary>Whether nothing delays the start of the slot on the node. A slot is not kept waiting only to be apart
    /// from another one.</summary>
    private bool CanStart(SlotTopology topology, NodeId node) =>
        Board.Outsiders.Against(topology, node) is null
        && Companions.Missing(State, topology, node) is null
        && Companions.Left(State, topology, node) is null;

    private string Reason(SlotTopology topology, SlotState slot, NodeId chosen) =>
        WhyChosen(topology, slot, chosen) + Lack(topology, chosen);

    /// <summary>A sentence about what the node's data lack, to be appended; empty: nothing.</summary>
    private string Lack(SlotTopology topology, NodeId node) =>
        Board.Replicas.LagOf(topology.Unit, node) is { } lag ? $". But {lag.Lack}" : "";

    private string WhyChosen(SlotTopology topology, SlotState slot, NodeId chosen)
    {
        if (chosen == slot.Id.Home)
            return Sentences.GoesHome(slot.Id);
        var (state, board) = (State, Board);
        var ranked = InOrder(topology, slot);
        var passed = ranked
            .TakeWhile(c => board.Id(c) != chosen)
            .Select(c =>
                board.WhyAny(c, topology, slot)?.Clause(slot.Id)
                ?? (
                    Apart.Beside(state, slot.Id, board.Id(c)) is { } other
                        ? $"{board.Id(c)} runs {other}, which it avoids"
                        : Readiness.Lack(state, board.Id(c), topology.Unit)?.Title
                            ?? board.DiskClause(board.Id(c))
                            ?? board.Replicas.LagOf(topology.Unit, board.Id(c))?.Clause
                )
            )
            .ToArray();
        return passed.Contains(null) && Companions.Anchor(state, topology) == chosen
            ? $"{slot.Id} goes to {chosen}: the resources that it runs with are there"
            : $"{slot.Id} goes to {chosen}, its first backup that can run it: "
                + string.Join(", ", passed.Select((why, i) => why ?? $"{board.Id(ranked[i])} can take it"));
    }

    /// <summary>The next node for slots that have to leave theirs.</summary>
    public NodeId? Refuge(Running running)
    {
        var (self, board) = (this, Board);
        var others = Ranked(running.Slots[0], State.Slots.GetValueOrDefault(running.Slots[0].Id))
            .Select(board.Id)
            .Where(c => c != running.Owner && self.IsReady(running.Unit, c));
        var preferred = others.Where(c => !board.Replicas.ComesLast(running.Unit, c));
        return Apart.First(State, running.Slots[0].Id, preferred) ?? Apart.First(State, running.Slots[0].Id, others);
    }

    private bool IsFit(SlotTopology topology, SlotState slot, NodeId node) =>
        Board.CandidateOf(topology, node) is >= 0 and var place && Board.Of(place, topology, slot) == Fitness.Fit;

    /// <summary>Whether the node can take all of the unit at once.</summary>
    public bool IsReady(Unit unit, NodeId node) =>
        Board.CandidateOf(unit.Members[0], node) is >= 0 and var place && Board.CanTakeAll(place, unit, isReady: true);

    /// <summary>Why no other node can take over the databases of the unit; null: there are none.</summary>
    public string? WhyNoReplica(Running running) => running.Unit.Databases.IsEmpty ? null : Obstacles(running);

    /// <summary>Why the unit has no <see cref="Refuge"/>; null: it has no other node.</summary>
    public string? WhyNoOther(Running running) => Hindrance(running) ?? Obstacles(running);

    private string? Obstacles(Running running)
    {
        var (board, slot, known) = (Board, running.Slots[0], State.Slots[running.Slots[0].Id]);
        var others =
            from candidate in slot.Candidates
            let node = board.Id(candidate)
            where node != running.Owner
            select board.WhyAny(candidate, slot, known)?.Clause(slot.Id)
                ?? (board.DiskOf(node) >= DiskPace.Stalled ? board.DiskClause(node) : $"{node} is not reachable");
        return string.Join(", ", others.Distinct()) is { Length: > 0 } why ? why : null;
    }

    /// <summary>What would run twice if the unit moved, because another node has it without drcm; null: nothing
    /// would.</summary>
    private string? Hindrance(Running running)
    {
        foreach (var member in running.Unit.Members)
        {
            if (Board.Outsiders.Against(member, default) is { } outsider)
                return running.Unit.IsSingle ? $"{outsider}" : $"{member.Id.Resource} cannot move because {outsider}";
        }
        return null;
    }
}

/// <param name="Node">The node that should run it; null: none can now.</param>
/// <param name="Why">For a slot that runs nowhere: a sentence. For one that runs: what follows "it stays on n1", or
/// null if there is no reason to leave.</param>
/// <param name="Cause">Why it leaves the node that runs it; null: it stays there, or runs nowhere.</param>
internal readonly record struct Placed(NodeId? Node, string? Why = null, Cause? Cause = null);
