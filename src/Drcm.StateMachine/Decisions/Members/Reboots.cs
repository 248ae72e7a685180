using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Members;

/// <summary>Whether the quorum survives a reboot of nodes. A standby announces one, so it is refused otherwise, unless
/// the remaining nodes take the votes over (<see cref="VoteHandovers"/>).</summary>
/// <param name="reports">Empty: only the state is known.</param>
internal sealed class Reboots(ClusterState state, ImmutableSortedDictionary<NodeId, HeardReport> reports)
{
    private const string Option = "--hand-over-votes";

    private ImmutableSortedSet<NodeId> Configured => Topology.Of(state.Definition!).WantedVoters;

    /// <summary>The voters, and the nodes that may still be members of the log, or are about to be.</summary>
    private ImmutableSortedSet<NodeId> Counted =>
        state.Voters.Union(
            Configured.Where(n =>
                state.Nodes[n].Handover is var step
                && (step == VoteHandover.Ordered || (step == VoteHandover.None && IsPresent(n)))
            )
        );

    /// <summary>Null: the quorum survives, or no other node could use it.</summary>
    public Refusal? Refused(SetStandby command)
    {
        var nodes = NamedNodes.Of(state, command.Node.Value);
        if (!IsQuorumAtRisk(nodes))
            return null;
        var (names, left) = (Words.List(nodes), Remaining(nodes));
        if (IsUnderWay(nodes))
            return new(RefusalCode.NotYet, $"the votes are still being handed over, so do not reboot {names} yet");
        // These could not use the votes either.
        if (BrokenLink(left) is var (from, to))
        {
            return new(
                RefusalCode.NotYet,
                $"a reboot of {names} would end the quorum, and exclusive resources would stop on all nodes: {from} "
                    + $"does not hear {to}; mend that link first, drcm ping on {from} shows it"
            );
        }
        if (command.HandsOverVotes && MayHandOver(nodes))
            return null;
        var missing = state.Voters.Union(Configured).Except(nodes).Except(left);
        string[] away = [.. missing.Select(n => $"{n} {WhyAway(n) ?? WhyNoVote(n)}")];
        var cause = away.Length > 0 ? $", because {Words.List(away)}" : "";
        var remedy = away.Length > 0 ? "bring a voter back first" : "add a witness first";
        var further =
            MayHandOver(nodes) ? $", or let {Words.List(Heirs(nodes))} continue without the others: add {Option}"
            : command.HandsOverVotes && Heirs(nodes) is [_, ..] heirs && heirs.All(IsWitness)
                ? ". A witness never votes alone"
            : command.HandsOverVotes && state.Level < FeatureLevel.Sixth
                ? $". {Option} needs a newer release on every node"
            : "";
        return new(
            RefusalCode.NotYet,
            $"a reboot of {names} would end the quorum, and exclusive resources would stop on all nodes: "
                + $"{left.Count} of {state.Voters.Count} voters would be left{cause}; {remedy}{further}"
        );
    }

    /// <summary>A clause if the quorum needs voters that stand by. Scripts may patch several nodes at once.</summary>
    public IEnumerable<string> BesideOthers(ImmutableArray<NodeId> nodes)
    {
        NodeId[] others = [.. Remaining(nodes).Where(n => state.Nodes[n].Standby == StandbyKind.Operator)];
        if (!IsQuorumAtRisk(nodes) && IsQuorumAtRisk([.. nodes, .. others]))
            yield return $"the standby of {Words.List(others)} announces a reboot too, and both would end the quorum";
    }

    /// <summary>The nodes that have to hand their votes over before a reboot: those that are away, and the rebooted
    /// ones if that is not enough. Empty: that is not needed, or not possible.</summary>
    public ImmutableSortedSet<NodeId> Leavers(ImmutableArray<NodeId> nodes)
    {
        if (!IsQuorumAtRisk(nodes) || !MayHandOver(nodes))
            return [];
        var away = Configured.Except(Configured.Where(IsPresent));
        var isEnough = KeepsQuorum(state.Voters.Except(away), nodes) && KeepsQuorum(Counted.Except(away), nodes);
        return isEnough ? away : away.Union(nodes.Where(Configured.Contains));
    }

    /// <summary>The voters that stay while these nodes reboot.</summary>
    public ImmutableSortedSet<NodeId> Remaining(ImmutableArray<NodeId> nodes) =>
        [.. state.Voters.Except(nodes).Where(n => IsPresent(n) && state.Nodes[n].Handover == VoteHandover.None)];

    /// <summary>The nodes that would have the votes after a handover: the remaining voters, or the active nodes that
    /// have left their votes with the only voter.</summary>
    public ImmutableSortedSet<NodeId> Heirs(ImmutableArray<NodeId> nodes) =>
        state.Voters is [var only]
        && nodes.Contains(only)
        && state.Nodes.Values.Any(n => n.Handover != VoteHandover.None)
            ? [.. Configured.Except(nodes).Where(n => IsPresent(n) && state.Nodes[n].Standby != StandbyKind.Operator)]
            : Remaining(nodes);

    /// <summary>One node of a pair continues alone after the shutdown of the other (T4).</summary>
    public bool KeepsQuorum(ImmutableSortedSet<NodeId> voters, ImmutableArray<NodeId> nodes) =>
        !nodes.Any(n => voters.Contains(n) && IsPresent(n))
        || Connected([.. voters.Except(nodes).Where(IsPresent)]) * 2 > voters.Count - (Pairs.IsWanted(state) ? 1 : 0);

    public bool IsPresent(NodeId id) => WhyAway(id) is null;

    public bool IsWitness(NodeId id) => Topology.Of(state.Definition!).Nodes.GetValueOrDefault(id)?.IsWitness == true;

    /// <summary>Why the quorum cannot rely on the node; null: it can.</summary>
    public string? WhyAway(NodeId id)
    {
        if (!state.Nodes.TryGetValue(id, out var node))
            return "has left the cluster";
        var heard = CurrentReports.Of(reports, node);
        return node.Status == NodeStatus.Pending ? "has not come up yet"
            : node.Status == NodeStatus.Down ? "is down"
            : node.Standby == StandbyKind.Shutdown || heard is { Report.IsLeaving: true } ? "is shutting down"
            : node.IsReplaced ? "has a new spool"
            : !reports.IsEmpty && heard is not { IsFresh: true } ? "is silent"
            : heard?.Report is { Trouble.Length: > 0 } ? "has trouble of its own"
            : heard?.Report is { Flushes.Pace: >= DiskPace.Stalled } ? "waits for its disk"
            : null;
    }

    /// <summary>The most voters among these that can follow one of them.</summary>
    private int Connected(ImmutableArray<NodeId> voters) =>
        voters.Select(one => voters.Count(other => Hears(one, other) && Hears(other, one))).DefaultIfEmpty().Max();

    private (NodeId From, NodeId To)? BrokenLink(ImmutableSortedSet<NodeId> voters) =>
        (
            from one in voters
            from other in voters
            where !Hears(one, other)
            select ((NodeId, NodeId)?)(one, other)
        ).FirstOrDefault();

    /// <summary>A voter expires a node whose keep-alives it does not get.</summary>
    private bool Hears(NodeId voter, NodeId node) =>
        CurrentReports
            .Of(reports, state.Nodes[voter])
            ?.Report.Expiries.Any(expiry =>
                expiry.Node == node && !expiry.IsHeard && expiry.Round >= state.Nodes[node].Round
            ) != true;

    private bool IsQuorumAtRisk(ImmutableArray<NodeId> nodes) =>
        state.Definition is { } definition
        && definition.Nodes.Any(n => n is { IsActive: true, IsWitness: false } && !nodes.Contains(n.Id))
        && !(KeepsQuorum(state.Voters, nodes) && KeepsQuorum(Counted, nodes));

    private bool IsUnderWay(ImmutableArray<NodeId> nodes) =>
        Leavers(nodes) is { IsEmpty: false } leavers && leavers.All(n => state.Nodes[n].Handover != VoteHandover.None);

    private bool MayHandOver(ImmutableArray<NodeId> nodes) =>
        state.Level >= FeatureLevel.Sixth
        && !Pairs.IsWanted(state)
        && !Heirs(nodes).Intersect(Configured).All(IsWitness);

    private string WhyNoVote(NodeId id) =>
        state.Nodes[id] switch
        {
            { Handover: VoteHandover.None } => "does not vote yet",
            { Standby: StandbyKind.Operator } => "has no vote while it stands by",
            _ => "has no vote without a third voter",
        };
}
