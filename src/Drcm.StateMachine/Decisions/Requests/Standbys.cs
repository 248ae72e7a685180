using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Members;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Requests;

/// <summary>Nodes that give their slots away: because an operator wants it, at a shutdown, or in trouble.</summary>
internal static class Standbys
{
    public static void Set(Plan plan, SetStandby command)
    {
        var until = command.End?.Until;
        var nodes = Find(plan, command.Node);
        if (new Reboots(plan.State, command.Reports).Refused([.. nodes.Select(node => node.Id)]) is { } noQuorum)
        {
            plan.Refuse(noQuorum);
            return;
        }
        // The risks depend on where resources go when all these nodes stand by.
        var trial = new Plan(plan.State);
        var changed = nodes.Where(node => TrySet(trial, node, until)).ToArray();
        var view = LeaderView.Blind with { Reports = command.Reports };
        var risks = changed.SelectMany(node => RisksOf(Placement.Of(trial.State, view), node.Id)).ToArray();
        if (MoveRisks.Refused(risks, command) is { } risky)
        {
            plan.Refuse(risky);
            return;
        }
        foreach (var node in nodes)
            _ = TrySet(plan, node, until);
        plan.NoteRefusals();
        MoveRisks.Warn(risks, plan);
        foreach (var clause in changed.SelectMany(node => WorseChecks(plan.State, view, node.Id)))
            plan.Warn(clause);
    }

    /// <returns>False: the node has this standby already.</returns>
    private static bool TrySet(Plan plan, NodeState node, DateTimeOffset? until)
    {
        if (node.Standby == StandbyKind.Operator && node.StandbyNote?.Until == until)
        {
            plan.Refuse(RefusalCode.Unchanged, $"{node.Id} stands by already");
            return false;
        }
        plan.EmitAndAnswer(
            new NodeStandby(node.Id, StandbyKind.Operator) { Until = until },
            $"an operator put {node.Id} on standby{WishEnd.Clause(until)}: "
                + Sentences.Unless(plan.State, node.Id, MaintenanceCommands.AfterStandby(plan.State, node.Id))
        );
        return true;
    }

    private static IEnumerable<MoveRisks> RisksOf(Placement placement, NodeId node) =>
        placement.Board.Replicas.RisksOfStandby(placement, node);

    /// <summary>A clause for each unit that goes to a node where a check is not good, as it is on this one.</summary>
    /// <param name="state">The node stands by in it.</param>
    private static IEnumerable<string> WorseChecks(ClusterState state, LeaderView view, NodeId node)
    {
        var placement = Placement.Of(state, view);
        var board = placement.Board;
        foreach (var slot in state.Slots.Values.Where(s => s.IsPlaced && s.Owner == node))
        {
            if (board.SlotOf(slot.Id) is not { Unit.Checks.IsEmpty: false } topology)
                continue;
            if (Maintenance.Covers(state, slot.Id) || !Running.IsFirst(state, topology))
                continue;
            var running = Running.With(state, topology, slot);
            if (placement.Refuge(running) is not { } target)
                continue;
            var known = board.ChecksOf(board.CandidateOf(topology, node), topology).Select(c => c.Name).ToArray();
            var worse = board.ChecksOf(board.CandidateOf(topology, target), topology).ExceptBy(known, c => c.Name);
            foreach (var check in worse)
                yield return $"clients of {Words.List(running.Names)} may get no answer, because {check.On(target)}";
        }
    }

    public static void Activate(Plan plan, Activate command)
    {
        foreach (var node in Find(plan, command.Node))
            ActivateOne(plan, node);
        plan.NoteRefusals();
    }

    private static void ActivateOne(Plan plan, NodeState node)
    {
        switch (node.Standby)
        {
            case StandbyKind.None when node.DelaysFailback:
                AllowFailback(plan, node.Id);
                break;
            case StandbyKind.None:
                plan.Refuse(RefusalCode.Unchanged, $"{node.Id} is active already");
                break;
            case StandbyKind.Shutdown:
                plan.Refuse($"{node.Id} is shutting down; it is active again when its daemon starts");
                break;
            case StandbyKind.Trouble:
                plan.Refuse($"{node.Id} has trouble of its own; it is active again some time after that has ended");
                break;
            case StandbyKind.Operator:
                var again = Sentences.Unless(plan.State, node.Id, "it may run resources again");
                plan.EmitAndAnswer(new NodeActivated(node.Id), $"an operator activated {node.Id}: {again}");
                if (node.DelaysFailback)
                    AllowFailback(plan, node.Id);
                break;
        }
    }

    private static void AllowFailback(Plan plan, NodeId node) =>
        plan.EmitAndAnswer(
            new NodeActivated(node),
            $"an operator activated {node}, which {Deaths.Often}: failback to it waits no longer"
        );

    /// <summary>A daemon that is shutting down hands its slots over first.</summary>
    public static void AtShutdown(Plan plan, LeaderView view)
    {
        foreach (var node in plan.State.Nodes.Values)
        {
            if (node.Standby is not (StandbyKind.None or StandbyKind.Trouble))
                continue;
            if (CurrentReports.Of(view, node) is not { IsFresh: true, Report.IsLeaving: true })
                continue;
            plan.Emit(
                new NodeStandby(node.Id, StandbyKind.Shutdown),
                $"{node.Id} is shutting down; "
                    + Sentences.Unless(
                        plan.State,
                        node.Id,
                        "its resources move to other nodes until its daemon starts again"
                    )
            );
        }
    }

    /// <summary>The majority is back, and a node that had lost it is still there.</summary>
    public static void AfterShutdowns(Plan plan, LeaderView view)
    {
        foreach (var node in plan.State.Nodes.Values.Where(n => n is { IsStranded: true, Status: NodeStatus.Up }))
        {
            if (!CurrentReports.IsFresh(view, node) || !Stranding.KeepsMajority(plan.State))
                continue;
            plan.Emit(new NodeRemained(node.Id), $"{node.Id} has kept running while the majority was shut down");
        }
    }

    /// <summary>A node that reports trouble of its own (a full or read-only disk) hands its slots over in order, as
    /// long as it is reachable. It takes slots again when it reports no more trouble.</summary>
    public static void InTrouble(Plan plan, LeaderView view)
    {
        foreach (var node in plan.State.Nodes.Values)
        {
            if (CurrentReports.Of(view, node) is not { IsFresh: true } heard)
                continue;
            var trouble = heard.Report.Trouble;
            if (trouble.Length > 0 && node.Standby == StandbyKind.None)
            {
                plan.Emit(
                    new NodeStandby(node.Id, StandbyKind.Trouble),
                    $"{node.Id} has trouble of its own ({Words.Clip(trouble)}): "
                        + Sentences.Unless(plan.State, node.Id, "its resources move to other nodes until that is over")
                );
            }
            else if (trouble.Length == 0 && node.Standby == StandbyKind.Trouble)
            {
                var again = Sentences.Unless(plan.State, node.Id, "it may run resources again");
                plan.Emit(new NodeActivated(node.Id), $"{node.Id} has had no trouble for some time: {again}");
            }
        }
    }

    /// <returns>The node, or those of a site; none: the command is refused.</returns>
    private static NodeState[] Find(Plan plan, NodeId name)
    {
        var nodes = NamedNodes.Of(plan.State, name.Value);
        if (nodes.IsEmpty)
            plan.Refuse(NamedNodes.NotFound(plan.State, name.Value));
        return [.. nodes.Select(node => plan.State.Nodes[node])];
    }
}
