using Drcm.StateMachine.Commands;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Members;

/// <summary>Changes the members of the log and the voters of leases to what the definition asks for: one node in one of
/// the two sets at a time, additions before removals (O11). A replaced spool is removed first, because it counts as a
/// voter but cannot answer (O12).</summary>
internal static class Membership
{
    /// <summary>A node that is at most this many entries behind the leader counts as caught up, because those entries
    /// are already on their way to it.</summary>
    public const int LagMax = 64;

    /// <summary>The next step, if one is possible now, and what the steps before it wait for.</summary>
    public static (MembershipStep? Step, ImmutableArray<(NodeId Node, string Sentence)> Waiting) Next(
        ClusterState state,
        LeaderView view
    )
    {
        if (state.Definition is null || view.LogMembers is null)
            return (null, []);
        var waiting = ImmutableArray.CreateBuilder<(NodeId Node, string Sentence)>();
        foreach (var step in Wanted(state, view))
        {
            if (MembershipRules.WhyNotNow(state, view, step) is not { } why)
                return (step, waiting.ToImmutable());
            waiting.Add((step.Node, $"{step.Wish}; not yet: {why}"));
            // If the node is about to join the log, later steps wait for it. A node that is not reachable delays
            // nothing.
            if (step.Kind == MembershipStepKind.AddToLog && IsComing(state, view, step.Node))
                break;
        }
        return (null, waiting.ToImmutable());
    }

    /// <summary>The leader resigns now, or as soon as another node votes. An election follows, during which nothing can
    /// start.</summary>
    public static bool IsLeaderLeaving(ClusterState state, LeaderView view) =>
        view.LogMembers is not null
        && (
            VoteHandovers.AwaitsHeir(state, view)
            || (
                (VoteHandovers.ResignsFirst(state, view) || !VoteHandovers.Wanted(state, view).Contains(view.Self))
                && Next(state, view).Step is { Kind: MembershipStepKind.GiveUpLeadership }
            )
        );

    /// <summary>Nodes that are up and have applied the log up to an index. The event in the log names them as
    /// evidence.</summary>
    public static ImmutableArray<NodeId> ReportedBy(ClusterState state, LeaderView view, LogIndex index) =>
        [
            .. state
                .Nodes.Values.Where(n =>
                    n.Status == NodeStatus.Up
                    && CurrentReports.Of(view, n) is { } heard
                    && heard.Report.Applied >= index
                )
                .Select(n => n.Id),
        ];

    private static bool IsComing(ClusterState state, LeaderView view, NodeId id) =>
        state.Nodes.TryGetValue(id, out var node) && node.Status == NodeStatus.Up && CurrentReports.IsFresh(view, node);

    private static IEnumerable<MembershipStep> Wanted(ClusterState state, LeaderView view)
    {
        var wanted = VoteHandovers.Wanted(state, view);
        var members = view.LogMembers!;
        if (VoteHandovers.ResignsFirst(state, view))
            yield return Removal(view, view.Self);
        foreach (var node in state.Nodes.Values.Where(n => n.IsReplaced))
            yield return Renewal(state, members, node.Id);
        var known = wanted.Where(n => state.Nodes.TryGetValue(n, out var node) && !node.IsReplaced).ToArray();
        foreach (var node in known.Where(n => !members.Contains(n)))
            yield return new(
                MembershipStepKind.AddToLog,
                node,
                $"{node} is to vote",
                " and has caught up: it becomes a member of the log"
            );
        foreach (var node in known.Where(n => members.Contains(n) && !state.Voters.Contains(n)))
            yield return new(
                MembershipStepKind.AddVoter,
                node,
                $"{node} is to vote",
                " and is a member of the log: it counts for leases from here on"
            );
        foreach (var node in state.Voters.Except(wanted).Remove(view.Self))
            yield return new(
                MembershipStepKind.RemoveVoter,
                node,
                $"{node} is no longer to vote",
                ": it does not count for leases from here on"
            );
        // Its successor removes it. A leader that did so itself would stop to acknowledge before the others have read
        // of that, and the other node of two would lose its lease during the election.
        if (state.Voters.Contains(view.Self) && !wanted.Contains(view.Self))
            yield return Removal(view, view.Self);
        foreach (var node in members.Except(wanted).Except(state.Voters))
            yield return Removal(view, node);
    }

    /// <summary>The next step for a node whose spool was lost: it leaves the voters, then the log, and then joins like
    /// a new node.</summary>
    private static MembershipStep Renewal(ClusterState state, ImmutableSortedSet<NodeId> members, NodeId node) =>
        state.Voters.Contains(node)
            ? new(
                MembershipStepKind.RemoveVoter,
                node,
                $"the spool of {node} was replaced, its promises are lost",
                ": it does not count for leases until it has joined again"
            )
        : members.Contains(node)
            ? new(
                MembershipStepKind.RemoveFromLog,
                node,
                $"the spool of {node} was replaced, its votes are lost",
                ": its former identity leaves the members of the log"
            )
        : new(
            MembershipStepKind.Rejoin,
            node,
            $"the former spool of {node} is no longer in use",
            ": it may join with its new identity"
        );

    private static MembershipStep Removal(LeaderView view, NodeId node) =>
        node == view.Self
            ? new(
                MembershipStepKind.GiveUpLeadership,
                node,
                $"{node} leads and has to leave the log",
                ": another node leads first"
            )
            : new(
                MembershipStepKind.RemoveFromLog,
                node,
                $"{node} is no longer to vote",
                " and does not count for leases: it leaves the members of the log"
            );
}
