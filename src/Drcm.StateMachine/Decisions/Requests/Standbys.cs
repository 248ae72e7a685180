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
        var reboots = new Reboots(plan.State, command.Reports);
        if (!command.IsForced && reboots.Refused(command) is { } noQuorum)
        {
            plan.Refuse(noQuorum);
            return;
        }
        if (nodes is [])
            return;
        // The risks depend on where resources go when all these nodes stand by.
        var trial = new Plan(plan.State);
        var changed = nodes.Where(node => TrySet(trial, node, until, [])).ToArray();
        var placement = Placement.Of(trial.State, LeaderView.Blind with { Reports = command.Reports });
        if (changed is [])
        {
            if (!VoteHandovers.Order(plan, command))
                RefuseRepeated(plan, placement, reboots, nodes);
            return;
        }
        var departures = changed.SelectMany(node => Departure.From(placement, node.Id)).ToArray();
        var typed = $"drcm node standby {ShellWords.Quoted(command.Node)}";
        MoveRisks[] risks =
        [
            .. departures.SelectMany(departure => RisksOf(placement, departure, typed)),
            .. changed.SelectMany(node => placement.Board.Replicas.RisksOfStandby(placement, node.Id)),
            new(null, [.. reboots.BesideOthers([.. nodes.Select(node => node.Id)])]),
        ];
        if (MoveRisks.Refused(risks, command) is { } risky)
        {
            plan.Refuse(risky);
            return;
        }
        foreach (var node in nodes)
            _ = TrySet(plan, node, until, [.. departures.Where(departure => departure.Running.Owner == node.Id)]);
        _ = VoteHandovers.Order(plan, command);
        plan.NoteRefusals();
        MoveRisks.Warn(risks, plan);
    }

    /// <returns>False: the node has this standby already.</returns>
    private static bool TrySet(Plan plan, NodeState node, DateTimeOffset? until, Departure[] departures)
    {
        if (node.Standby == StandbyKind.Operator && node.StandbyNote?.Until == until)
        {
            plan.Refuse(RefusalCode.Unchanged, Already(node));
            return false;
        }
        var effect =
            departures.All(one => one.Target is not null || one.IsMaintained)
                ? MaintenanceCommands.AfterStandby(plan.State, node.Id)
            : departures.Any(one => one.Target is not null) ? "only some of its resources can move"
            : "none of its resources can move";
        plan.EmitAndAnswer(
            new NodeStandby(node.Id, StandbyKind.Operator) { Until = until },
            $"an operator put {node.Id} on standby{WishEnd.Clause(until)}: "
                + Sentences.Unless(plan.State, node.Id, effect)
        );
        return true;
    }

    private static string Already(NodeState node) => $"{node.Id} stands by already";

    /// <summary>The code tells a script whether it may reboot the nodes.</summary>
    private static void RefuseRepeated(Plan plan, Placement placement, Reboots reboots, NodeState[] nodes)
    {
        ImmutableArray<NodeId> all = [.. nodes.Select(node => node.Id)];
        string[] left =
        [
            .. all.SelectMany(node => Left(placement, node)),
            .. placement.Board.Replicas.WhyNeeded(all),
            .. reboots.BesideOthers(all),
        ];
        foreach (var why in left)
            plan.Refuse(RefusalCode.NotEmpty, $"a reboot of {Words.List(all)} is not safe: {why}");
        foreach (var node in left is [] ? nodes : [])
            plan.Refuse(RefusalCode.Unchanged, Already(node));
    }

    /// <summary>A clause for each unit that still needs the node: it runs there, or may have to go back.</summary>
    private static IEnumerable<string> Left(Placement placement, NodeId node)
    {
        var state = placement.State;
        var placed =
            from departure in Departure.From(placement, node)
            where !departure.IsTied
            select departure.Staying
                ?? $"{Words.List(departure.Running.Names)} has not left for {departure.Target} yet";
        var others =
            from slot in state.NotAtRest
            let topology = placement.Board.SlotOf(slot.Id)
            where topology?.Candidates.Length > 1 && !slot.IsPlacedOn(node) && slot.Phase != SlotPhase.Started
            where slot.Owner == node || PlannedMoves.Open(state, topology!.Unit)?.From == node
            select slot.Owner == node ? $"{slot.Id} has not stopped there" : $"{slot.Id} does not run elsewhere yet";
        return placed.Concat(others);
    }

    private static IEnumerable<MoveRisks> RisksOf(Placement placement, Departure departure, string typed) =>
        departure switch
        {
            { Target: { } target } =>
            [
                .. Readiness.RisksOfMove(placement.State, departure.Running.Unit, target, typed),
                new(null, [.. WorseChecks(placement.Board, departure.Running, target)]),
            ],
            { IsMaintained: true } => [],
            { Running: var running } when placement.Board.RoleOf(running.Slots[0]) is { } role =>
            [
                new(null, [departure.Staying!])
                {
                    Unforced = new(
                        RefusalCode.CannotRun,
                        $"{running.Owner} has the role {role.Name}, so {Words.List(running.Names)} cannot move; "
                            + $"{Role.ChangeFirst}. To stand by all the same: {typed} --force"
                    ),
                },
            ],
            _ => [new(null, [departure.Staying!])],
        };

    /// <summary>A clause for each check that is good on the owner, and not on the target.</summary>
    private static IEnumerable<string> WorseChecks(Board board, Running running, NodeId target)
    {
        var first = running.Slots[0];
        var known = board.ChecksOf(board.CandidateOf(first, running.Owner), first).Select(check => check.Name);
        return from check in board.ChecksOf(board.CandidateOf(first, target), first).ExceptBy(known, c => c.Name)
            select $"clients of {Words.List(running.Names)} may get no answer, because {check.On(target)}";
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
