using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Replicas.Directories;

/// <summary>Decides which node may copy (push) a replicated directory to which node. Sender and receiver both check it,
/// so that a former owner cannot overwrite the new one's files. <c>side</c> is the owner according to the cluster log,
/// with its fencing token. The lease is the node's time-limited permission to act as an owner.</summary>
public static class PushRule
{
    /// <summary>Why this node may not push now.</summary>
    /// <param name="lease">Time that is left of the node's lease.</param>
    /// <returns>Null: it may, under the token of <paramref name="side"/>.</returns>
    public static string? WhyNotPush(ActiveSide side, NodeId self, TimeSpan lease)
    {
        ArgumentNullException.ThrowIfNull(side);
        if (side.Node is not { } active)
            return side.WhyNobody;
        if (active != self)
            return $"{active} owns it, and pushes it";
        return lease > TimeSpan.Zero ? null : $"{self} has no lease: it cannot know who owns it";
    }

    /// <summary>Why this node may not receive a push from the given node under the given token; null: it may.</summary>
    public static string? WhyNotReceive(ActiveSide side, NodeId self, NodeId from, LogIndex token)
    {
        ArgumentNullException.ThrowIfNull(side);
        if (side.Node is not { } active)
            return side.WhyNobody;
        if (active == self)
            return $"{self} owns it itself";
        if (active != from)
            return $"{active} owns it, not {from}";
        return side.Token == token ? null : $"{from} and {self} disagree about the last change of owner";
    }

    /// <summary>What a push to the node has to do about the changes that only that node has.</summary>
    public static CopyClaim ClaimOf(ClusterState state, string row, NodeId to)
    {
        ArgumentNullException.ThrowIfNull(state);
        return state.Directories.GetValueOrDefault(row)?.On(to).Claim ?? CopyClaim.None;
    }

    /// <summary>An index that grows whenever the log needs news about a node's copy. A push is then due at once, and
    /// its result is reported.</summary>
    public static LogIndex EpochOf(ClusterState state, string row, NodeId to)
    {
        ArgumentNullException.ThrowIfNull(state);
        var node = state.Nodes[to];
        return state.Directories.GetValueOrDefault(row) is { } known
            ? new LogIndex(Math.Max(known.KnownAt.Value, Math.Max(node.Epoch.Value, node.StartedAt.Value)))
            : node.Epoch;
    }

    /// <summary>The nodes that may own the resource, in the order of cm.cfg.</summary>
    public static IEnumerable<NodeId> Holders(ClusterDefinition definition, ResourceId resource) =>
        from node in definition.Nodes
        where node is { IsActive: true, IsWitness: false }
        where node.HomeResources.Contains(resource) || node.Backups.Any(b => b.Resource == resource)
        select node.Id;

    /// <summary>The other nodes that are meant to have a copy, and are up.</summary>
    public static ImmutableArray<NodeId> Targets(ClusterState state, ReplicatedFiles files, NodeId self) =>
        [
            .. Holders(state.Definition!, files.Slot.Id.Resource)
                .Where(node => node != self && files.IsFor(node))
                .Where(node => state.Nodes.GetValueOrDefault(node)?.Status == NodeStatus.Up),
        ];
}
