using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Requests;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Steps;

/// <summary>What follows from the expiries of the voters: the death of a node, or the end of its suspicion.</summary>
internal static class Suspicions
{
    /// <summary>A node is declared dead when a majority of the voters has expired it in its current round (O3). A node
    /// that has not come up since the first start gets more time.</summary>
    public static void Declare(Plan plan, LeaderView view)
    {
        var topology = Topology.Of(plan.State.Definition!);
        foreach (var node in plan.State.Nodes.Values)
        {
            if (node.Status == NodeStatus.Down)
                continue;
            if (
                node.Status == NodeStatus.Pending
                && (
                    view.LeadingFor < topology.Definition.Timing.InitDead
                    || CurrentReports.IsFresh(view, node)
                    || node.OriginalSince is not null
                    || Originals.IsOne(view, node)
                )
            )
                continue;
            var suspicion = Suspicion.Of(plan.State, view, node);
            if (suspicion.By.Length < plan.State.Majority)
                continue;
            var delay = EventDelays.OfDeath(plan.State, view, node);
            plan.Emit(
                new NodeDown(node.Id, node.Round, suspicion.By) { Delay = delay },
                $"node {node.Id} is down: {suspicion.By.Length} of {plan.State.Voters.Count} voters "
                    + $"({Words.List(suspicion.By)}) "
                    + $"{WhyExpired(view, node, topology.Definition.Timing.DeadAfter + delay)}; "
                    + (
                        node.IsStranded
                            ? "that counts as a shutdown, because the majority was shut down before it; "
                            : ""
                    )
                    + Sentences.Unless(plan.State, node.Id, MaintenanceCommands.AfterDeath(plan.State, node.Id))
                    + Kept(plan.State, node.Id)
            );
        }
    }

    /// <summary>A node that cannot write its log is expired although its keep-alives arrive (O7).</summary>
    private static string WhyExpired(LeaderView view, NodeState node, TimeSpan time) =>
        CurrentReports.Of(view, node) is { IsFresh: true, Report: var report } && report.AnyTrouble is { } trouble
            ? $"did not acknowledge it for {Words.Seconds(time)}, and it reports trouble ({Words.Clip(trouble)})"
            : $"lost contact with it for {Words.Seconds(time)}";

    /// <summary>End of the sentence: the resources that the node keeps.</summary>
    private static string Kept(ClusterState state, NodeId node)
    {
        var kept = state
            .Slots.Values.Where(s => s.Owner == node && KeptSlots.Outlasts(state, s))
            .Select(s => s.Id.ToString())
            .ToArray();
        return kept.Length == 0 ? "" : $", except {Words.List(kept)}, which drcm has left running there";
    }

    /// <summary>A suspicion that did not end in death is closed when all voters that had expired the node receive its
    /// keep-alives again (O5). So is that of former voters, who could otherwise never acknowledge the node
    /// again.</summary>
    public static void Close(Plan plan, LeaderView view)
    {
        var formerVoters = view
            .Reports.Where(heard => !heard.Value.Report.Expiries.IsEmpty && !plan.State.Voters.Contains(heard.Key))
            .Select(heard => heard.Key)
            .ToImmutableSortedSet();
        foreach (var node in plan.State.Nodes.Values)
        {
            if (node.Status != NodeStatus.Up || !CurrentReports.IsFresh(view, node))
                continue;
            var suspicion = Suspicion.Of(plan.State, view, node);
            if (suspicion.By.IsEmpty)
                suspicion = Suspicion.Among(formerVoters, plan.State, view, node);
            if (suspicion.By.IsEmpty || !suspicion.AllHearAgain)
                continue;
            plan.Emit(
                new SuspicionClosed(node.Id),
                $"the suspicion of {node.Id} by {Words.List(suspicion.By)} in round {node.Round} is over, "
                    + "all living nodes receive its keep-alives again: "
                    + "a new round begins"
            );
        }
    }
}

/// <summary>Which voters have expired a node in its current round, as their current incarnations report it (O2). A
/// report need not be fresh: an expiry is a promise on disk, and only a new round ends it.</summary>
/// <param name="By">These voters, sorted.</param>
/// <param name="AllHearAgain">All of these voters that are up receive the node's keep-alives again.</param>
internal readonly record struct Suspicion(ImmutableArray<NodeId> By, bool AllHearAgain)
{
    public static Suspicion Of(ClusterState state, LeaderView view, NodeState suspect) =>
        Among(state.Voters, state, view, suspect);

    public static Suspicion Among(
        ImmutableSortedSet<NodeId> voters,
        ClusterState state,
        LeaderView view,
        NodeState suspect
    )
    {
        var by = ImmutableArray.CreateBuilder<NodeId>();
        var allHear = true;
        foreach (var voter in voters)
        {
            if (!state.Nodes.TryGetValue(voter, out var node) || CurrentReports.Of(view, node) is not { } heard)
                continue;
            foreach (var expiry in heard.Report.Expiries)
            {
                if (expiry.Node != suspect.Id || expiry.Round != suspect.Round)
                    continue;
                by.Add(voter);
                allHear &= node.Status == NodeStatus.Down || (heard.IsFresh && expiry.IsHeard);
                break;
            }
        }
        return new Suspicion(by.ToImmutable(), allHear);
    }
}
