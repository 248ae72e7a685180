using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Members;

/// <summary>Whether the quorum survives a reboot of nodes. A standby announces one, so it is refused otherwise.
/// </summary>
/// <param name="reports">Empty: only the state is known.</param>
internal sealed class Reboots(ClusterState state, ImmutableSortedDictionary<NodeId, HeardReport> reports)
{
    /// <summary>Null: the quorum survives, or no other node could use it.</summary>
    public Refusal? Refused(ImmutableArray<NodeId> nodes)
    {
        if (state.Definition is not { } definition || !definition.Nodes.Any(n => MayRun(n) && !nodes.Contains(n.Id)))
            return null;
        if (KeepsQuorum(state.Voters, nodes))
            return null;
        var wanted = Topology.Of(definition).WantedVoters;
        var missing = state.Voters.Union(wanted).Except(nodes).Where(n => !IsPresent(n) || !state.Voters.Contains(n));
        string[] away = [.. missing.Select(n => $"{n} {WhyAway(n) ?? "does not vote yet"}")];
        var left = state.Voters.Except(nodes).Count(IsPresent);
        var cause = away.Length > 0 ? $", because {Words.List(away)}" : "";
        var remedy = away.Length > 0 ? "wait until drcm status shows all voters as up" : "add a witness first";
        return new(
            RefusalCode.NotYet,
            $"a reboot of {Words.List(nodes)} would end the quorum, and exclusive resources would stop on all nodes: "
                + $"{left} of {state.Voters.Count} voters would be left{cause}; {remedy}"
        );
    }

    private static bool MayRun(NodeDefinition node) => node is { IsActive: true, IsWitness: false };

    /// <summary>One node of a pair continues alone after the shutdown of the other (T4).</summary>
    private bool KeepsQuorum(ImmutableSortedSet<NodeId> voters, ImmutableArray<NodeId> nodes) =>
        !nodes.Any(n => voters.Contains(n) && IsPresent(n))
        || voters.Except(nodes).Count(IsPresent) * 2 > voters.Count - (Pairs.IsWanted(state) ? 1 : 0);

    private bool IsPresent(NodeId id) => WhyAway(id) is null;

    /// <summary>Why the quorum cannot rely on the node; null: it can.</summary>
    private string? WhyAway(NodeId id)
    {
        var node = state.Nodes[id];
        var heard = CurrentReports.Of(reports, node);
        return node.Status == NodeStatus.Pending ? "has not come up yet"
            : node.Status == NodeStatus.Down ? "is down"
            : node.Standby == StandbyKind.Shutdown || heard is { Report.IsLeaving: true } ? "is shutting down"
            : node.IsReplaced ? "has a new spool"
            : !reports.IsEmpty && heard is not { IsFresh: true } ? "is silent"
            : heard?.Report is { Trouble.Length: > 0 } or { Flushes.Pace: >= DiskPace.Stalled }
                ? "has trouble of its own"
            : null;
    }
}
