using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Forecasts;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Status;

namespace Drcm.StateMachine.Views.Explanations;

/// <summary>Explains why a slot runs where it does, or does not run.</summary>
internal static class WhySlot
{
    public static Explanation Of(ClusterState state, WhyFacts facts, SlotState slot, ImmutableArray<EventLine> chain)
    {
        var definition = state.Definition!;
        var topology = Topology.Of(definition).Slots.GetValueOrDefault(slot.Id);
        var board = new Board(state, facts.View ?? LeaderView.Blind);
        return new Explanation(
            slot.Id.ToString(),
            [
                .. Now(
                    state,
                    slot,
                    facts.View is { } view
                        ? CurrentReports.OfSlots(state, view.Reports).GetValueOrDefault(slot.Id)
                        : null,
                    facts
                ),
            ],
            topology is null ? [] : [.. new SlotVerdicts(state, facts, board, topology, slot).All()],
            [
                .. Waits(state, facts, slot),
                .. Links(state, slot),
                .. slot.Disturbances.Select(d => $"{d.Key}: {d.Value.Detail}"),
                .. Outside(board, topology, slot),
            ],
            topology is null
                ? ["nothing: it has left the configuration, and goes away when it is stopped"]
                :
                [
                    .. new WhatWouldMove(state, facts.View ?? PredictedView.Of(state, default), board, topology, slot)
                    {
                        Doubts = facts.Status is { } status ? ForecastDoubts.OfLoss(status) : [],
                    }.All(),
                ],
            chain
        )
        {
            Wishes = WishesAbout.Slot(state, slot),
            Checks = topology is null ? [] : [.. WhyChecks.Of(state, board, topology)],
        };
    }

    /// <summary>What a slot without an owner does, as a clause without a subject.</summary>
    public static string Nowhere(ClusterState state, SlotState slot) =>
        OtherOwners(state, slot) is [_, ..] others
            ? $"does not run, but {Words.List(others)} {(others.Length == 1 ? "has" : "have")} another instance"
            : "runs nowhere";

    /// <summary>The nodes on which other slots of the same resource are started, besides this slot's owner.</summary>
    public static ImmutableArray<NodeId> OtherOwners(ClusterState state, SlotState slot) =>
        [
            .. state
                .SlotsOf(slot.Id.Resource)
                .Where(other => other.Phase == SlotPhase.Started && other.Owner != slot.Owner)
                .Select(other => other.Owner!.Value)
                .Distinct(),
        ];

    /// <param name="reported">What the owner reports about a slot that does not run as it should; null:
    /// nothing.</param>
    private static IEnumerable<string> Now(ClusterState state, SlotState slot, SlotReport? reported, WhyFacts facts)
    {
        yield return slot.Phase switch
        {
            SlotPhase.Free when slot.StopNote is { IsOfCluster: true } =>
                $"{slot.Id} runs nowhere: the cluster is stopped",
            SlotPhase.Free => $"{slot.Id} {Nowhere(state, slot)}",
            SlotPhase.Assigned or SlotPhase.Started when KeptSlots.IsLeft(state, slot) =>
                $"{slot.Id} was running on {slot.Owner} when drcm was stopped there, and continues without drcm",
            SlotPhase.Assigned or SlotPhase.Started when reported is { IsFailing: true } =>
                $"{slot.Id} does not run: it failed on {slot.Owner}, which tries to start it again",
            SlotPhase.Assigned or SlotPhase.Started when reported?.Halt is { } halt =>
                $"{slot.Id} does not run on {slot.Owner}: {halt.Detail}"
                    + (
                        halt.Cause == HaltCause.ByHand
                            ? ""
                            : $"; drcm resource restart {ShellWords.Quoted(slot.Id)} starts it again"
                    ),
            SlotPhase.Assigned or SlotPhase.Started when reported?.WaitsFor is { } first =>
                $"{slot.Id} does not run: it starts on {slot.Owner} when {first} runs there",
            SlotPhase.Assigned => $"{slot.Id} is assigned to {slot.Owner}, which has not reported yet that it runs",
            SlotPhase.Started when !facts.HasQuorum =>
                $"{slot.Id} ran on {slot.Owner} when this node last had a quorum",
            SlotPhase.Started when facts.Doubts(slot) => $"{slot.Id} was started on {slot.Owner}, but is unconfirmed: "
                + (facts.LineOf(slot.Owner)?.Doubt ?? $"{slot.Owner} does not report that it runs"),
            SlotPhase.Started when reported?.Degraded is { } why =>
                $"{slot.Id} runs on {slot.Owner}, and its agent reports it as "
                    + $"degraded{(why.Length > 0 ? $": {why}" : "")}",
            SlotPhase.Started when reported is not null => $"{slot.Id} is being started again on {slot.Owner}",
            SlotPhase.Started when WhyCause.HasBadCheck(state, slot) =>
                $"{slot.Id} runs on {slot.Owner}, but a check of it is bad there",
            SlotPhase.Started => $"{slot.Id} runs on {slot.Owner}",
            SlotPhase.Revoked => $"{slot.Id} is being stopped on {slot.Owner}",
            SlotPhase.Unknown when slot.IsOccupied => $"{slot.Id} is mounted on {slot.Owner}, not by drcm",
            SlotPhase.Unknown => $"it is unknown whether {slot.Id} still runs on {slot.Owner}",
            SlotPhase.Releasing => $"{slot.Owner} went down with {slot.Id} and still has time to release it",
        };
        if (WhyCause.Of(state, slot) is { } cause)
            yield return cause;
        if (slot.IsRetired)
            yield return "it has left the configuration";
        if (slot.Phase == SlotPhase.Started && slot.Reason == Sentences.GoesHome(slot.Id))
            yield return $"{slot.Id.Home} is its home node";
        else if (slot.Reason.Length > 0)
            yield return slot.Reason;
        if (slot.OpenFailure.Length > 0 && !slot.Reason.Contains(slot.OpenFailure, StringComparison.Ordinal))
            yield return $"last failure: {slot.OpenFailure}";
        if (
            Topology.Of(state.Definition!).Slots.GetValueOrDefault(slot.Id) is { } topology
            && Companions.Wanted(state, topology.Unit) is { } target
        )
            yield return $"an operator wants it on {target}; "
                + $"drcm resource move {ShellWords.Quoted(slot.Id)} cancels that";
    }

    /// <summary>Sentences about faulty links that keep clients from the slot, while no other node has a better
    /// link.</summary>
    private static IEnumerable<string> Links(ClusterState state, SlotState slot) =>
        LinkTrouble
            .Of(state)
            .Where(t => t.Served.Contains(slot.Id))
            .Select(t => $"{t.What}, and no other node that can run it has a working link; {t.Remedy}");

    /// <summary>Other nodes that run the slot without drcm. That prevents a move if it is exclusive.</summary>
    private static IEnumerable<string> Outside(Board board, SlotTopology? topology, SlotState slot)
    {
        if (topology is null || !slot.IsPlaced)
            return [];
        if (topology.Identity.Length == 0)
            return board
                .Outsiders.Services(slot)
                .Select(o => $"{o.Node} runs it as well, and drcm has not started it there; {o.Remedy}");
        return board.Outsiders.Against(topology, default) is { IsSeen: true } outsider
            ? [$"it does not move: {outsider}"]
            : [];
    }

    /// <summary>What the leader would report about the slot now: an event that it is about to propose, or its
    /// refusal.</summary>
    private static IEnumerable<string> Waits(ClusterState state, WhyFacts facts, SlotState slot)
    {
        if (!facts.HasQuorum)
            yield return "no majority of the voters is connected: nothing is started or moved until one is";
        if (facts.View is not { } view)
            yield break;
        var decision = Decider.Decide(state, new Observe(view));
        var own = decision.Events.Where(e =>
            facts.IsLeading
            && e.Event.Type.About(e.Event, default).Slot == slot.Id
            && e.Event is SlotAssigned or SlotRevoked or SlotReleased or SlotCutOff or SlotOccupied
        );
        foreach (var next in own)
            yield return $"next: {next.Reason}";
        // An unknown slot waits for the fencing of its owner, so refusals about the owner apply to it as well.
        var about = decision.Refusals.Where(r =>
            r.Slots.Contains(slot.Id) || (slot.Phase == SlotPhase.Unknown && r.Node == slot.Owner)
        );
        foreach (var refusal in about)
            yield return refusal.Sentence;
        if (Maintenance.Covers(state, slot.Id))
            yield return $"{Maintenance.Why(state, slot.Id)}: nothing is started, moved or stopped";
    }
}
