using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>Builds the first state of a recovered cluster, and knows the spools that this cluster refuses.</summary>
internal static class Recovering
{
    /// <summary>Indexes left to the lost log, which may be longer than this node's. Fencing tokens, copies of
    /// directories and the history still know its indexes, so the new log must not use them again.</summary>
    private const long LostEntriesMax = 1_000_000;

    /// <summary>Keeps the state in the log of <paramref name="generation"/>'s owner, except for the lost hosts: they
    /// are down, own nothing and do not vote. At first, the owner is the only voter. The remaining nodes become voters
    /// one by one (O11).</summary>
    public static ClusterState Begin(ClusterState state, Generation generation, RecoveryOrder order)
    {
        var first = new LogIndex(state.Version.Value + LostEntriesMax);
        var context = new EventContext(first, order.At, $"its host is lost for good, confirmed by {order.By}");
        var freed = state
            .Slots.Values.Where(s => s.Owner is { } owner && order.Lost.Contains(owner))
            .Select(s => SlotChanges.Freed(s, context))
            .ToArray();
        state = Configuring.AtLevel(SlotChanges.Put(state, freed), Math.Max(state.Level, FeatureLevel.Second));
        return Configuring.Prune(
            state with
            {
                Version = first,
                Voters = [generation.Owner],
                VotersAt = first,
                Pair = null,
                Databases = DatabaseRecords.Recovered(state),
                Disks = DiskRecords.Recovered(state, first),
                Nodes = state
                    .Nodes.SetItems(
                        order
                            .Lost.Where(state.Nodes.ContainsKey)
                            .Select(id => KeyValuePair.Create(id, Down(state.Nodes[id], context)))
                    )
                    .SetItem(generation.Owner, state.Nodes[generation.Owner] with { IsReplaced = false }),
                Recovery = new RecoveryState(generation, order.At, order.By, IsTold: false, Discarded(state, order)),
            }
        );
    }

    public static Outcome Told(ClusterState state, ClusterRecovered e) =>
        state.Recovery is { IsTold: false } recovery && recovery.Generation.Owner == e.Node
            ? state with
            {
                Recovery = recovery with { IsTold = true },
            }
            : $"{e.Node} has not just recovered the cluster";

    /// <summary>True if the cluster continued without this spool.</summary>
    public static bool IsDiscarded(ClusterState state, NodeId node, string identity) =>
        state.Recovery is { } recovery && recovery.Discarded.Contains(new DiscardedSpool(node, identity));

    private static NodeState Down(NodeState node, EventContext context) =>
        node with
        {
            Status = NodeStatus.Down,
            Round = context.Index,
            DownAt = context.Index,
            Since = node.Status == NodeStatus.Down ? node.Since : context.At,
            Reason = context.Reason,
        };

    /// <summary>Spools of the lost hosts. A node that never came up has no known spool.</summary>
    private static ImmutableArray<DiscardedSpool> Discarded(ClusterState state, RecoveryOrder order)
    {
        var lost = state
            .Nodes.Values.Where(n => order.Lost.Contains(n.Id) && n.Incarnation != default)
            .Select(n => new DiscardedSpool(n.Id, n.Identity));
        return [.. (state.Recovery?.Discarded ?? []).Union(lost).TakeLast(RecoveryState.DiscardedMax)];
    }
}
