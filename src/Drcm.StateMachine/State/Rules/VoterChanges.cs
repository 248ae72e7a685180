using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>Voters change one at a time, and only after every node that may hold a lease has read of the previous
/// change (O11). So two sets of voters that are in use at the same time differ by one voter, and their majorities share
/// a voter.</summary>
internal static class VoterChanges
{
    public static Outcome Added(ClusterState state, EventContext context, VoterAdded e)
    {
        if (!state.Nodes.TryGetValue(e.Node, out var node))
            return $"{e.Node} is not a node of this cluster";
        if (state.Voters.Contains(e.Node))
            return $"{e.Node} is a voter already";
        if (node.IsReplaced)
            return $"{e.Node} is not yet known by its new identity";
        if (WhyTooEarly(state, context, e.After, e.ReportedBy) is { } why)
            return why;
        return state with { Voters = state.Voters.Add(e.Node), VotersAt = context.Index };
    }

    public static Outcome Removed(ClusterState state, EventContext context, VoterRemoved e)
    {
        if (!state.Voters.Contains(e.Node))
            return $"{e.Node} is no voter";
        if (state.Voters.Count == 1)
            return $"{e.Node} is the only voter";
        if (WhyTooEarly(state, context, e.After, e.ReportedBy) is { } why)
            return why;
        return state with { Voters = state.Voters.Remove(e.Node), VotersAt = context.Index };
    }

    /// <summary>Changes no voter, only which nodes are to vote.</summary>
    public static Outcome HandedOver(ClusterState state, VoteHandoverChanged e)
    {
        if (!state.Nodes.TryGetValue(e.Node, out var node))
            return $"{e.Node} is not a node of this cluster";
        if (e.Step == VoteHandover.Done && (node.Handover != VoteHandover.Ordered || state.Voters.Contains(e.Node)))
            return $"{e.Node} has not just handed its vote over";
        if (node.Handover == e.Step)
            return $"the handover of the vote of {e.Node} is at this step already";
        return state.With(node with { Handover = e.Step });
    }

    /// <summary>Accepts the node with its new spool. The promises in the old spool no longer count.</summary>
    public static Outcome Joined(ClusterState state, NodeJoined e)
    {
        if (!state.Nodes.TryGetValue(e.Node, out var node))
            return $"{e.Node} is not a node of this cluster";
        if (!node.IsReplaced)
            return $"{e.Node} is known by its identity";
        if (state.Voters.Contains(e.Node))
            return $"{e.Node} is still a voter by its former identity";
        return state.With(node with { IsReplaced = false });
    }

    private static string? WhyTooEarly(
        ClusterState state,
        EventContext context,
        LogIndex after,
        ImmutableArray<NodeId> reportedBy
    )
    {
        if (after != state.VotersAt)
            return $"it follows the voters of index {after}; those of index {state.VotersAt} are in force";
        if (context.Index <= state.VotersAt)
            return "one voter at a time";
        if (Pairs.IsArmed(state))
            return "either of the two nodes may go solo by the voters of now; that is taken back first";
        return Unread(state, reportedBy) is { } node
            ? $"{node} has not reported the voters of index {state.VotersAt}"
            : null;
    }

    /// <summary>Whether the node is about to become the second voter, after a solo generation or a handover.</summary>
    public static bool IsSecondToCome(ClusterState state, NodeId node) =>
        !state.Voters.Contains(node)
        && (
            (state.Pair is { IsSolo: true } && Pairs.IsWanted(state))
            || (
                state is { Level: >= FeatureLevel.Sixth, Voters.Count: 1 }
                && Topology.Of(state.Definition!).WantedVoters.Contains(node)
                && !WaitsForThird(state, node, third => state.Nodes[third].Status == NodeStatus.Up)
            )
        );

    /// <summary>Two voters survive no failure that one does not, and either of them may fail. So a vote that was handed
    /// over to the only voter returns together with a third, or when that voter hands its own vote over.</summary>
    public static bool WaitsForThird(ClusterState state, NodeId node, Func<NodeId, bool> isPresent) =>
        state.Voters is [var only]
        && state.Nodes[node].Handover != VoteHandover.None
        && Topology.Of(state.Definition!) is var topology
        && (
            state.Nodes.GetValueOrDefault(only)?.Handover == VoteHandover.None
            || topology.Nodes.GetValueOrDefault(node)?.IsWitness == true
        )
        && topology.WantedVoters.Except([only, node]) is { IsEmpty: false } thirds
        && !thirds.Any(isPresent);

    /// <summary>A node that is up and has not reported what a change waits for; null: every node has.</summary>
    public static NodeId? Unread(ClusterState state, ImmutableArray<NodeId> reportedBy) =>
        state
            .Nodes.Values.FirstOrDefault(n =>
                n.Status == NodeStatus.Up && (reportedBy.IsDefault || !reportedBy.Contains(n.Id))
            )
            ?.Id;
}
