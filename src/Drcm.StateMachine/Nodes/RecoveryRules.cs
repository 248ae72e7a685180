using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Leases.Solo;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Nodes;

/// <summary>Whether an operator may let the remaining nodes continue without a majority that is lost for good
/// (docs/internals/adr/0011-recovery.md).</summary>
internal sealed class RecoveryRules(
    NodeCoreOptions options,
    LeaseCore lease,
    PairCore pair,
    GenerationChange generations,
    TimeSpan beganAt,
    Func<bool> isLeading
)
{
    /// <summary>Lost and remaining nodes, and whether an operator may let the rest continue.</summary>
    /// <param name="isRemoved">The state may still name this node, but the cluster does not.</param>
    public RecoveryOutlook OutlookAt(TimeSpan now, ClusterState state, bool isRemoved)
    {
        var heard = lease.HeardReports(now);
        var silence = lease.View.Timing.DeadAfter;
        bool IsHeard(NodeId id) => now - lease.View.HeardAt(id) < silence;
        bool HasNewSpool(NodeId id) =>
            IsHeard(id)
            && heard[id].Report.Identity is { Length: > 0 } spool
            && state.Nodes[id].Identity is { Length: > 0 } known
            && spool != known;
        var others = state.Nodes.Keys.Where(n => n != options.Self).ToArray();
        var lost = others
            .Where(n => !IsHeard(n) || HasNewSpool(n))
            .Select(n => new LostNode(
                n,
                now - lease.View.VoiceAt(n),
                state.Nodes[n] is { Status: NodeStatus.Down, Since: var since } ? since : null,
                HasNewSpool(n)
            ))
            .ToImmutableArray();
        ImmutableArray<NodeId> remaining = [.. others.Except(lost.Select(l => l.Node)).Append(options.Self).Order()];
        var refusal = isRemoved
            ? ("this node was removed from the cluster", "recover the cluster on one of its nodes")
            : WhyNot(now, state, heard, lost, remaining);
        return new RecoveryOutlook(lost, remaining, StartsOn(state, remaining)) { Refusal = refusal };
    }

    /// <returns>Why the order is refused; null: it is accepted.</returns>
    public static string? Refuse(RecoveryOutlook outlook, RecoveryOrder order)
    {
        if (outlook.Refusal is var (whyNot, remedy))
            return $"{whyNot}; {remedy}";
        return order.Lost.SetEquals(outlook.Lost.Select(l => l.Node))
            ? null
            : $"you confirmed {Words.List([.. order.Lost])}, but {Words.List([.. outlook.Lost.Select(l => l.Node)])} "
                + "would be left behind now; check again: drcm cluster recover --dry-run";
    }

    private (string WhyNot, string Remedy)? WhyNot(
        TimeSpan now,
        ClusterState state,
        ImmutableSortedDictionary<NodeId, HeardReport> heard,
        ImmutableArray<LostNode> lost,
        ImmutableArray<NodeId> remaining
    )
    {
        if (lease.View.Histories.IsDiscarded)
            return (
                "the cluster was recovered without this host",
                "erase its spool, so that it joins as a new node; drcm status has the steps"
            );
        if (lease.View.Histories.Newer is { } newer)
            return ($"{newer.Owner} has begun a newer history of the cluster", "wait: this node joins it by itself");
        if (generations.IsUnderWay)
            return ("this node is about to change histories", "ask again in a moment");
        if (state.Definition is null || !state.Nodes.TryGetValue(options.Self, out var self))
            return (
                "this node has no log of a cluster that names it",
                "recover the cluster on another node, or start a new one"
            );
        if (self.Identity.Length > 0 && options.Identity.Length > 0 && self.Identity != options.Identity)
            return (
                "the spool of this node is new, and the cluster does not know it yet",
                "recover the cluster on another node"
            );
        if (pair.Source != LeaseSource.Majority && pair.Peer is { } peer)
            return (
                $"{options.Self} and {peer} are two nodes of which either may continue alone",
                $"once you have seen that {peer} is off: drcm node confirm-down {ShellWords.Quoted(peer)}"
            );
        var connected = state.Voters.Where(remaining.Contains).ToArray();
        if (connected.Length * 2 > state.Voters.Count && !LacksSecondMember(state, lost))
        {
            return RecoveryState.StillLost(state).ToArray() is { Length: > 0 } gone
                ? (
                    $"the cluster was recovered already, without {Words.List([.. gone])}",
                    "drcm status says what is left to do"
                )
                : (
                    $"{connected.Length} of {state.Voters.Count} voters are reachable, which is a majority",
                    "the cluster continues without a recovery; if it has no leader, drcm status says why"
                );
        }
        if (now - beganAt < lease.View.Timing.DeadAfter)
            return (
                "this daemon has just started, and may not have received the keep-alives of others yet",
                $"ask again in {Words.Seconds(lease.View.Timing.DeadAfter)}"
            );
        return Voices(state, heard, lost, remaining);
    }

    /// <summary>A node becomes a member of the log before it votes, and stays one a moment longer. If the second member
    /// is lost just then, the only voter is never elected again.</summary>
    private bool LacksSecondMember(ClusterState state, ImmutableArray<LostNode> lost) =>
        state.Voters.Count == 1
        && !isLeading()
        && lease.LeaderHint is null
        && !lost.Select(l => l.Node).All(RecoveryState.StillLost(state).Contains);

    /// <summary>A node from which any node still receives messages may still act, so recovery is refused.</summary>
    private (string WhyNot, string Remedy)? Voices(
        ClusterState state,
        ImmutableSortedDictionary<NodeId, HeardReport> heard,
        ImmutableArray<LostNode> lost,
        ImmutableArray<NodeId> remaining
    )
    {
        foreach (var one in lost)
        {
            if (one.HasNewSpool && heard[one.Node].Report.HoldsExclusive)
                return (
                    $"{one.Node} has a new spool and still holds something exclusive",
                    $"stop it there, or switch {one.Node} off"
                );
            if (!one.HasNewSpool && one.SilentFor < lease.View.Timing.DeadAfter)
                return (
                    $"a message from {one.Node} arrived {Words.Seconds(one.SilentFor.Value)} ago: it may still act",
                    $"switch {one.Node} off, or bring it back into the cluster"
                );
        }
        foreach (var id in remaining.Where(r => r != options.Self))
        {
            var report = heard[id].Report;
            if (report.Level < FeatureLevel.Second)
                return (
                    $"{id} runs drcm {report.Release}, which does not know recoveries",
                    $"upgrade drcm on {id}, or switch it off"
                );
            if (!state.Voters.Contains(id))
                continue;
            foreach (var one in lost.Where(l => !l.HasNewSpool && MayOwn(state, l.Node)))
            {
                var expiry = report.Expiries.FirstOrDefault(e => e.Node == one.Node);
                if (expiry.Node != one.Node)
                    return (
                        $"{id} does not count {one.Node} as dead yet",
                        $"ask again in {Words.Seconds(lease.View.Timing.DeadAfter)}; if that does not change, "
                            + $"{id} reaches {one.Node}: repair the network instead"
                    );
                if (expiry.IsHeard)
                    return (
                        $"{one.Node} is reachable from {id}: it may still act",
                        "repair the network between them instead"
                    );
            }
        }
        return null;
    }

    /// <summary>Whether the node may own slots: a node that the configuration makes inactive may not.</summary>
    private static bool MayOwn(ClusterState state, NodeId id) =>
        state.Definition!.Nodes.Any(n => n.Id == id && n.IsActive);

    private ImmutableArray<SlotId> StartsOn(ClusterState state, ImmutableArray<NodeId> remaining)
    {
        if (state.Definition is not { } definition)
            return [];
        var topology = Topology.Of(definition);
        return
        [
            .. state
                .Slots.Values.Where(s =>
                    !s.IsRetired
                    && topology.Slots.TryGetValue(s.Id, out var known)
                    && known.Candidates.Any(c =>
                        remaining.Contains(definition.Nodes[c].Id)
                        && definition.Nodes[c] is { IsActive: true, IsWitness: false }
                    )
                    && (s.HeldIdentity.Length > 0 || s.Owner is not { } owner || !remaining.Contains(owner))
                )
                .Select(s => s.Id),
        ];
    }
}
