using Drcm.StateMachine.Commands;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Members;

/// <summary>Reasons why a step has to wait: a node has not read the previous step yet (O11), or no majority would be
/// alive afterwards.</summary>
internal static class MembershipRules
{
    /// <summary>Why the step has to wait; null: it is possible now.</summary>
    public static string? WhyNotNow(ClusterState state, LeaderView view, MembershipStep step) =>
        step.Kind switch
        {
            MembershipStepKind.AddToLog => WhyNotReady(state, view, step.Node)
                ?? WhyNoMajority(state, view, view.LogMembers!.Add(step.Node)),
            MembershipStepKind.AddVoter => WhyUnread(state, view)
                ?? WhyMissed(state, view, step.Node)
                ?? WhyNoMajority(state, view, state.Voters.Add(step.Node)),
            MembershipStepKind.RemoveVoter => WhyUnread(state, view)
                ?? WhyNoMajority(state, view, state.Voters.Remove(step.Node)),
            MembershipStepKind.RemoveFromLog => VoteHandovers.WhyStillReading(state, view, step.Node)
                ?? WhyNoMajority(state, view, view.LogMembers!.Remove(step.Node)),
            MembershipStepKind.GiveUpLeadership => WhyKeepLeading(state, view, step.Node),
            MembershipStepKind.Rejoin => null,
        };

    private static string? WhyNotReady(ClusterState state, LeaderView view, NodeId id)
    {
        var node = state.Nodes[id];
        if (node.Status != NodeStatus.Up)
            return node.Status == NodeStatus.Pending ? $"{id} has not come up yet" : $"{id} is {Words.Of(node.Status)}";
        if (CurrentReports.Of(view, node) is not { IsFresh: true } heard)
            return $"{id} is not heard";
        if (heard.Report.IsLeaving)
            return $"{id} is shutting down";
        return heard.Report.Applied.Value + Membership.LagMax >= state.Version.Value
            ? null
            : $"{id} has read {heard.Report.Applied} of {state.Version} entries";
    }

    private static string? WhyUnread(ClusterState state, LeaderView view)
    {
        var reported = Membership.ReportedBy(state, view, state.VotersAt);
        var missing = state
            .Nodes.Values.Where(n => n.Status == NodeStatus.Up && !reported.Contains(n.Id))
            .Select(n => n.Id)
            .ToImmutableArray();
        return missing.IsEmpty
            ? null
            : $"{Words.List(missing)} {(missing.Length == 1 ? "has" : "have")} not reported the voters of "
                + $"index {state.VotersAt}";
    }

    /// <summary>The lease of a single voter needs the second vote as soon as the new voter counts; without it, the node
    /// would release everything exclusive. A witness has nothing to release. A leader that is about to become a voter
    /// acknowledges all nodes that it receives keep-alives from. Older releases acknowledge nothing before they
    /// count.</summary>
    private static string? WhyMissed(ClusterState state, LeaderView view, NodeId id) =>
        id != view.Self
        && state.Voters.Count == 1
        && !(Topology.Of(state.Definition!).Nodes.GetValueOrDefault(state.Voters[0])?.IsWitness ?? false)
        && state.Pair is not { IsSolo: true }
        && view.Acknowledging?.Contains(id) == false
        && CurrentReports.Of(view, state.Nodes[id]) is { Report.Level: >= FeatureLevel.Second }
            ? $"{id} does not acknowledge keep-alives yet"
            : null;

    /// <summary>A leader that has left the configuration receives no keep-alives any more. It cannot know which nodes
    /// are alive, so it must not stay leader. Handing the leadership over removes no member.</summary>
    private static string? WhyKeepLeading(ClusterState state, LeaderView view, NodeId leader) =>
        VoteHandovers.ResignsFirst(state, view) ? null
        : state.Voters.Contains(leader) ? WhyNoMajority(state, view, state.Voters.Remove(leader))
        : Topology.Of(state.Definition!).Nodes.ContainsKey(leader)
            ? WhyNoMajority(state, view, view.LogMembers!.Remove(leader))
        : null;

    /// <summary>A step must leave a living majority, because without one it could not be undone.</summary>
    private static string? WhyNoMajority(ClusterState state, LeaderView view, ImmutableSortedSet<NodeId> after)
    {
        var living = after
            .Where(id =>
                state.Nodes.TryGetValue(id, out var node)
                && !node.IsReplaced
                && node.Status == NodeStatus.Up
                && CurrentReports.IsFresh(view, node)
            )
            .ToImmutableArray();
        return living.Length * 2 > after.Count
            ? null
            : $"only {living.Length} of {after.Count} would be alive ({Words.List([.. after])})";
    }
}
