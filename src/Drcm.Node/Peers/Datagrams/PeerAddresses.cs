using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;

namespace Drcm.Node.Peers.Datagrams;

/// <summary>The addresses of the other nodes: from this node's own cm.cfg until the log can be read, then from the
/// configuration in force. A node that leaves the cluster keeps its addresses here until the log no longer contains
/// it.</summary>
internal sealed class PeerAddresses
{
    private readonly NodeId _self;
    private readonly (LogIndex After, ClusterDefinition Definition)? _edited;
    private readonly Action<IReadOnlyDictionary<NodeId, NodeAddresses>> _changed;
    private Dictionary<NodeId, NodeAddresses> _known;
    private bool _isOfCluster;

    /// <param name="isOfCluster">True: as far as this node knows, the cluster uses these places. False: they come only
    /// from its own cm.cfg.</param>
    /// <param name="edited">This node's cm.cfg, if it was edited after the configuration of that index; null: it was
    /// not.</param>
    /// <param name="changed">Receives all addresses except those of this node.</param>
    public PeerAddresses(
        NodeId self,
        ClusterDefinition places,
        bool isOfCluster,
        (LogIndex After, ClusterDefinition Definition)? edited,
        Action<IReadOnlyDictionary<NodeId, NodeAddresses>> changed
    )
    {
        (_self, _changed, _known, _isOfCluster, _edited, Places) = (
            self,
            changed,
            Of(places, self),
            isOfCluster,
            edited,
            places
        );
        changed(_known);
    }

    /// <summary>The definition whose ports and addresses are in use. Any thread.</summary>
    public ClusterDefinition Places { get; private set; }

    /// <summary>Finds a node that had left the configuration before this daemon started; null: it is unknown.</summary>
    public Func<NodeId, NodeDefinition?> Former { get; init; } = _ => null;

    /// <summary>Applies the definition of a new state. Call on the loop's thread.</summary>
    /// <returns>False: ports or addresses have changed. The new ones count from the next start, so that the other nodes
    /// can still learn of them over the former ones.</returns>
    public bool Follow(ClusterState state)
    {
        if (_isOfCluster && !NodePlaces.AreSame(Places, state.Definition!))
            return false;
        (_isOfCluster, Places) = (
            true,
            _edited is var (after, edited) && after == state.ConfiguredAt
                ? NodePlaces.Joined(state.Definition!, edited)
                : state.Definition!
        );
        var next = Of(Places, _self);
        foreach (var node in state.Nodes.Keys.Where(id => id != _self && !next.ContainsKey(id)))
        {
            if (_known.TryGetValue(node, out var addresses))
                next[node] = addresses;
            else if (Former(node) is { } former)
                next[node] = NodeAddresses.Of(former, Places);
        }
        _known = next;
        _changed(next);
        return true;
    }

    private static Dictionary<NodeId, NodeAddresses> Of(ClusterDefinition definition, NodeId self) =>
        definition.Nodes.Where(n => n.Id != self).ToDictionary(n => n.Id, n => NodeAddresses.Of(n, definition));
}

/// <param name="KeepAlive">UDP addresses: all of this node.</param>
/// <param name="Log">TCP port of the log at the node's main address, by which the log identifies the node.</param>
internal sealed record NodeAddresses(IPEndPoint[] KeepAlive, IPEndPoint Log)
{
    /// <summary>The log's port at the node's further addresses.</summary>
    public ImmutableArray<IPEndPoint> FurtherLog =>
        [.. KeepAlive.Skip(1).Select(k => new IPEndPoint(k.Address, Log.Port))];

    public static NodeAddresses Of(NodeDefinition node, ClusterDefinition definition) =>
        new(
            [.. node.KeepAliveAddresses.Select(a => new IPEndPoint(IPAddress.Parse(a), definition.UdpPort))],
            new IPEndPoint(IPAddress.Parse(node.KeepAliveAddresses[0]), definition.TcpPort)
        );
}
