using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Decisions.Steps;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;

namespace Drcm.StateMachine.Views.Explanations;

/// <summary>Explains the state of a node.</summary>
internal static class WhyNode
{
    public static Explanation Of(ClusterState state, WhyFacts facts, NodeState node, ImmutableArray<EventLine> chain) =>
        new(
            node.Id.Value,
            [.. Now(state, facts, node)],
            [],
            [.. Waits(state, facts, node)],
            [.. Changes(state, node)],
            chain
        )
        {
            Wishes = WishesAbout.Node(state, node),
        };

    private static IEnumerable<string> Now(ClusterState state, WhyFacts facts, NodeState node)
    {
        var defined = state.Definition!.Nodes.FirstOrDefault(n => n.Id == node.Id);
        yield return (node.Status, node.Standby) switch
        {
            _ when defined is null => $"{node.Id} has left the configuration",
            _ when node.OriginalSince is not null => $"{node.Id} still runs the DataReel Cluster Manager",
            _ when !defined.IsActive => $"{node.Id} is inactive: cm.cfg has node_is_active = 0 for it",
            (NodeStatus.Pending, _) => $"{node.Id} has not come up since the cluster was first configured",
            (NodeStatus.Down, _) => $"{node.Id} is down",
            _ when facts.LineOf(node.Id) is { SilentMs: not null } silent =>
                $"{silent.Doubt}, but is not declared down",
            (_, StandbyKind.Operator) => $"{node.Id} is up and on standby, as an operator requested",
            (_, StandbyKind.Shutdown) => $"{node.Id} is up and shutting down",
            (_, StandbyKind.Trouble) => $"{node.Id} is up and has trouble of its own",
            _ => $"{node.Id} is up",
        };
        if (state.Maintained.ContainsKey(node.Id.Value))
            yield return "it is in maintenance: drcm starts, stops and moves nothing there";
        if (node.DelaysFailback)
            yield return $"it {Deaths.Often}: failback to it waits, takeovers by it do not";
        if (node.Reason.Length > 0)
            yield return node.Reason;
        if (defined is { IsWitness: true })
            yield return "it is a witness: it votes, and runs no resources";
        else if (state.Voters.Contains(node.Id))
            yield return "it votes";
        var owned = state.Slots.Values.Where(s => s.Owner == node.Id).ToArray();
        var reported = facts.View is { } view
            ? CurrentReports.OfSlots(state, view.Reports)
            : ImmutableSortedDictionary<SlotId, SlotReport>.Empty;
        foreach (var slot in owned)
        {
            var isDown =
                slot.Phase == SlotPhase.Started && reported.GetValueOrDefault(slot.Id) is { Phase: RunPhase.Starting };
            var word =
                isDown ? "not running"
                : slot.Phase == SlotPhase.Started && facts.Doubts(slot) ? "unconfirmed"
                : Words.Of(slot.Phase);
            yield return $"has {slot.Id} ({word}): {slot.Reason}";
        }
        foreach (var slot in state.Slots.Values.Where(s => s.Id.Home == node.Id && s.Owner != node.Id))
            yield return slot.Owner is { } other
                ? $"its {slot.Id.Resource} is on {other}: {slot.Reason}"
                : $"its {slot.Id.Resource} {WhySlot.Nowhere(state, slot)}: {slot.Reason}";
        if (owned.Length == 0 && node.Status == NodeStatus.Up && defined is { IsWitness: false })
            yield return "it has nothing to run";
    }

    /// <summary>What the leader would report about the node now.</summary>
    private static IEnumerable<string> Waits(ClusterState state, WhyFacts facts, NodeState node)
    {
        if (facts.View is not { } view)
            yield break;
        var heard = CurrentReports.Of(view, node);
        if (node.Id != view.Self)
        {
            if (heard is null)
                yield return $"{Asked(view)} has received nothing from its present daemon";
            else if (!heard.IsFresh)
                yield return $"{Asked(view)} receives no keep-alives from it";
        }
        if (heard?.Report.Trouble is { Length: > 0 } trouble)
            yield return $"it reports trouble: {trouble}";
        if (node.Status != NodeStatus.Down && Suspicion.Of(state, view, node) is { By.Length: > 0 } suspicion)
            yield return $"{Words.List(suspicion.By)} did not acknowledge it for D; "
                + $"{state.Majority} of {state.Voters.Count} voters together declare it down";
        var decision = Decider.Decide(state, new Observe(view));
        var own = decision.Events.Where(e =>
            facts.IsLeading
            && e.Event.Type.About(e.Event, default) is { Slot: null, Node: { } about }
            && about == node.Id
        );
        foreach (var next in own)
            yield return $"next: {next.Reason}";
        foreach (var refusal in decision.Refusals.Where(r => r.Node == node.Id))
            yield return refusal.Sentence;
    }

    private static string Asked(LeaderView view) => view.Self == default ? "the node that was asked" : view.Self.Value;

    private static IEnumerable<string> Changes(ClusterState state, NodeState node)
    {
        if (node.OriginalSince is not null)
        {
            yield return $"its host is upgraded to drcm: the resources that {node.Id} is listed for start at once";
            yield return $"drcm node confirm-down {ShellWords.Quoted(node.Id)}, once that program and its "
                + $"resources are stopped there: other nodes may start the resources that {node.Id} is listed for";
            yield break;
        }
        if (state.Definition!.Nodes.FirstOrDefault(n => n.Id == node.Id) is not { IsActive: true })
        {
            yield return "node_is_active = 1 for it in cm.cfg, then drcm config apply";
            yield break;
        }
        var again = Sentences.Unless(state, node.Id, "it may run resources again");
        if (state.Maintained.ContainsKey(node.Id.Value))
            yield return $"drcm maintenance off {ShellWords.Quoted(node.Id)}: it may run resources again";
        if (node.DelaysFailback)
        {
            var at = node.FailbackWaitsUntil is { } until ? $" (at {WishEnd.TimeOf(until)})" : "";
            yield return $"it {Deaths.Quiet}{at}, or {Deaths.EndingCommand(node.Id.Value)}: failback waits no longer";
        }
        switch (node.Status, node.Standby)
        {
            case (NodeStatus.Pending, _):
                yield return "its daemon is started, reaches the others, and has read the log: it comes up by itself";
                break;
            case (NodeStatus.Down, _):
                yield return $"its daemon is reachable again, knows that it was declared dead, and holds nothing "
                    + "exclusive: it comes up by itself";
                if (state.Slots.Values.Any(s => s.Owner == node.Id))
                    yield return $"drcm node confirm-down {ShellWords.Quoted(node.Id)}, once it is switched off: "
                        + "frees the resources that it may still run";
                break;
            case (_, StandbyKind.Operator):
                yield return $"drcm node activate {ShellWords.Quoted(node.Id)}: {again}";
                break;
            case (_, StandbyKind.Shutdown):
                yield return $"its daemon is started again: {again}";
                break;
            case (_, StandbyKind.Trouble):
                yield return $"its trouble has been over for some time: {again}";
                break;
            default:
                if (!state.Definition.Nodes.Any(n => n.Id == node.Id && n.IsWitness))
                    yield return $"drcm node standby {ShellWords.Quoted(node.Id)}: its resources move to other nodes";
                yield return $"{state.Majority} of {state.Voters.Count} voters do not acknowledge it for "
                    + $"{Words.Seconds(state.Definition.Timing.DeadAfter)}: it is down";
                break;
        }
    }
}
