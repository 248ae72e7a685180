using Drcm.StateMachine.State;

namespace Drcm.Cli.Migration.Original;

/// <summary>A cluster as the original showed it: nodes that are up or down, and the resources that run on each node
/// that is up.</summary>
/// <param name="Nodes">All nodes of the file, in its order. The original also lists those with <c>node_is_active =
/// 0</c>.</param>
/// <param name="Loaded">Running resources, one for each slot; only those on nodes that are up.</param>
/// <param name="Resources">All resources that have a home node, running or not.</param>
internal sealed record ClusterView(
    DateTimeOffset At,
    ImmutableArray<ViewedNode> Nodes,
    ImmutableArray<LoadedResource> Loaded,
    ImmutableArray<ResourceId> Resources
)
{
    /// <summary>The view of one daemon. Without a quorum, its log may be old, and exclusive resources do not
    /// run.</summary>
    public static ClusterView Of(ClusterStatus status)
    {
        ImmutableArray<ViewedNode> nodes =
        [
            .. status.Nodes.Select(n => new ViewedNode(n.Name, n.Hostname, n.Address, IsUp(status, n), n.IsActive)),
        ];
        var up = nodes.Where(n => n.IsUp).Select(n => n.Name).ToImmutableSortedSet(StringComparer.Ordinal);
        return new ClusterView(
            status.At,
            nodes,
            [
                .. status
                    .Slots.Where(s =>
                        s.Phase == SlotPhase.Started
                        && s.Owner is { } owner
                        && up.Contains(owner)
                        && (status.Cluster.HasQuorum || !s.IsExclusive)
                    )
                    .Select(s => new LoadedResource(
                        Id(s),
                        s.Owner!,
                        s.Owner != s.Home,
                        s.Description,
                        s.Since ?? status.At
                    )),
            ],
            [.. status.Slots.Where(s => !s.IsRetired).Select(Id).Distinct()]
        );
    }

    /// <summary>The view if no daemon answers: the nodes and resources of the configuration, all down.</summary>
    public static ClusterView AllDown(DateTimeOffset at, ClusterDefinition definition) =>
        new(
            at,
            [
                .. definition.Nodes.Select(n => new ViewedNode(
                    n.Id.Value,
                    n.Hostname,
                    n.KeepAliveAddresses[0],
                    IsUp: false,
                    n.IsActive
                )),
            ],
            [],
            [.. definition.Resources.Select(r => r.Id)]
        );

    /// <summary>The same view, but with exactly these nodes up, because they answered themselves.</summary>
    public ClusterView WithUp(IReadOnlySet<string> answered) =>
        this with
        {
            Nodes = [.. Nodes.Select(n => n with { IsUp = answered.Contains(n.Name) })],
            Loaded = [.. Loaded.Where(l => answered.Contains(l.Owner))],
        };

    private static bool IsUp(ClusterStatus status, NodeLine node)
    {
        if (node.Name == status.Cluster.Node)
            return true;
        // The log does not record whether the daemon of an inactive node runs.
        if (node.Status != NodeStatus.Up && node.IsActive)
            return false;
        // In a large cluster, nodes do not receive keep-alives from every other node. The log's status is used instead.
        return node.HeardMs is { } heard
            ? heard <= status.Cluster.DeadAfterMs
            : status.Cluster.HasQuorum && node.IsActive;
    }

    private static ResourceId Id(SlotLine slot) => new(Kind(slot.Kind), slot.Nickname);

    private static ResourceKind Kind(string word) => Enum.GetValues<ResourceKind>().First(k => k.Word() == word);
}

/// <param name="IsActive">False: <c>node_is_active = 0</c>. Nobody expects the daemon of such a node to run.</param>
internal sealed record ViewedNode(string Name, string Hostname, string Address, bool IsUp, bool IsActive)
{
    /// <summary>Whether a name means this node: nodename, address or hostname. <c>localhost</c> and its addresses mean
    /// the node of this host.</summary>
    public bool IsCalled(string name, string hostname) =>
        name == Name
        || name == Address
        || name.Equals(Hostname, StringComparison.OrdinalIgnoreCase)
        || (
            name is "localhost" or "127.0.0.1" or "::1" && hostname.Equals(Hostname, StringComparison.OrdinalIgnoreCase)
        );
}

/// <param name="IsBackup">Its owner runs it for another node.</param>
internal sealed record LoadedResource(
    ResourceId Id,
    string Owner,
    bool IsBackup,
    string Description,
    DateTimeOffset Since
);
