using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Decisions.Members;

/// <summary>Lets the remaining nodes take the votes over, so that a node can reboot while other voters are away. This
/// only says who is to vote; <see cref="Membership"/> gets there by the steps of O11. Only an operator orders it,
/// because the others cannot continue without the remaining nodes afterwards.</summary>
internal static class VoteHandovers
{
    /// <returns>False: there is nothing new to order.</returns>
    public static bool Order(Plan plan, SetStandby command)
    {
        var nodes = NamedNodes.Of(plan.State, command.Node.Value);
        var reboots = new Reboots(plan.State, command.Reports);
        var leavers = command.HandsOverVotes ? reboots.Leavers(nodes) : [];
        if (leavers.All(n => plan.State.Nodes[n].Handover != VoteHandover.None))
            return false;
        var left = reboots.Heirs(nodes);
        var names = Words.List(left);
        foreach (var node in leavers.Where(n => plan.State.Nodes[n].Handover == VoteHandover.None))
        {
            var until = nodes.Contains(node) ? "it is activated" : "it returns";
            plan.EmitAndAnswer(
                new VoteHandoverChanged(node, VoteHandover.Ordered),
                $"{node} {reboots.WhyAway(node) ?? "stands by"}: an operator let it hand its vote over to {names} "
                    + $"until {until}"
            );
        }
        var needed = left.Count == 1 ? names : $"{(left.Count == 2 ? "both" : "most")} of {names}";
        plan.Warn(
            $"until the votes are back, nothing fails over without {needed}, and the other nodes have to wait. "
                + "If a voter dies, start it again. If it is lost for good, run drcm cluster recover on another node, "
                + "and activate that one"
        );
        return true;
    }

    /// <summary>Records that a node has left, and ends the handover of a node that is back.</summary>
    public static void Follow(Plan plan, LeaderView view)
    {
        if (view.LogMembers is not { } members)
            return;
        foreach (var node in plan.State.Nodes.Values.Where(n => n.Handover != VoteHandover.None))
        {
            var (id, voters) = (node.Id, plan.State.Voters);
            if (IsBack(plan.State, view, node))
                plan.Emit(new VoteHandoverChanged(id, VoteHandover.None), $"{id} is back: it may vote again");
            else if (node.Handover == VoteHandover.Ordered && !view.IsChangingMembers && !Counts(id))
                plan.Emit(
                    new VoteHandoverChanged(id, VoteHandover.Done),
                    $"{id} has handed its vote over: the voters are {Words.List(voters)}"
                );
        }

        bool Counts(NodeId id) => members.Contains(id) || plan.State.Voters.Contains(id);
    }

    /// <summary>The nodes that are to vote now. Those that are away leave first: until then, a majority needs the
    /// others. The votes never stay with witnesses alone, whatever has happened since the order.</summary>
    public static ImmutableSortedSet<NodeId> Wanted(ClusterState state, LeaderView view)
    {
        var configured = Topology.Of(state.Definition!).WantedVoters;
        var leavers = state.Nodes.Values.Where(n => n.Handover != VoteHandover.None).Select(n => n.Id).ToArray();
        if (leavers.Length == 0 || Pairs.IsWanted(state))
            return configured;
        var reboots = new Reboots(state, view.Reports);
        var rest = configured.Except(leavers);
        if (rest.Intersect(state.Voters).All(n => reboots.IsWitness(n) || state.Nodes[n].IsReplaced))
            return configured;
        var voting = leavers.Where(n => state.Voters.Contains(n) || view.LogMembers!.Contains(n)).ToArray();
        return voting.All(reboots.IsPresent)
            ? rest
            : rest.Union(voting.Where(n => reboots.IsPresent(n) && state.Voters.Contains(n) && configured.Contains(n)));
    }

    /// <summary>A leader that hands its vote over resigns before its resources move, so that no election interrupts a
    /// move.</summary>
    public static bool ResignsFirst(ClusterState state, LeaderView view) =>
        state.Nodes.GetValueOrDefault(view.Self)?.Handover == VoteHandover.Ordered
        && new Reboots(state, view.Reports) is var reboots
        && reboots.Remaining([view.Self]).Any(n => !reboots.IsWitness(n) && view.LogMembers!.Contains(n));

    /// <summary>The only voter hands its vote over, and the node that takes it does not vote yet.</summary>
    public static bool AwaitsHeir(ClusterState state, LeaderView view) =>
        state.Voters is [var only]
        && state.Nodes.GetValueOrDefault(only)?.Handover == VoteHandover.Ordered
        && new Reboots(state, view.Reports) is var reboots
        && !reboots.Heirs([only]).All(reboots.IsWitness);

    /// <summary>A node that leaves the log gets no entries for a moment, which would interrupt a move.</summary>
    public static string? WhyStillReading(ClusterState state, LeaderView view, NodeId id) =>
        state.Nodes.GetValueOrDefault(id)?.Handover == VoteHandover.Ordered
        && new Reboots(state, view.Reports).IsPresent(id)
        && (
            state.NotAtRest.Any(slot => slot.Owner == id && slot.Phase == SlotPhase.Revoked)
            || state.Databases.Values.Any(database => database.Move is not null && database.Last.Node == id)
        )
            ? $"{id} still hands its resources over"
            : null;

    /// <summary>A node on standby may reboot again, so it gets no vote that the quorum would need.</summary>
    private static bool IsBack(ClusterState state, LeaderView view, NodeState node)
    {
        var reboots = new Reboots(state, view.Reports);
        if (!reboots.IsPresent(node.Id))
            return false;
        return node.Standby == StandbyKind.Operator
            ? new[] { state.Voters, view.LogMembers! }.All(set => reboots.KeepsQuorum(set.Add(node.Id), [node.Id]))
            : !VoterChanges.WaitsForThird(state, node.Id, reboots.IsPresent);
    }
}
