using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Nodes;

/// <summary>Hosts of the cluster that still run the DataReel Cluster Manager, as this node sees them. The leader puts
/// them into the log (O24).</summary>
internal sealed class OriginalHosts(LeaseView view, INodeEffects effects)
{
    /// <summary>Time between two questions to a silent node.</summary>
    private static readonly TimeSpan AskInterval = TimeSpan.FromSeconds(1);

    /// <summary>How long an answer counts: longer than a few lost questions take. After the old program has stopped, an
    /// operator has to wait this long before confirming it.</summary>
    private static readonly TimeSpan Memory = AskInterval * 5;

    private readonly SortedDictionary<NodeId, TimeSpan> _heardAt = [];
    private TimeSpan? _askedAt;

    /// <summary>Hosts that have answered within the last seconds; sorted.</summary>
    public ImmutableArray<NodeId> Seen => [.. _heardAt.Keys];

    public void Hear(TimeSpan now, NodeId node) => _heardAt[node] = now;

    /// <summary>The node sends messages of drcm, so its host does not run the old program.</summary>
    public void Forget(NodeId node) => _heardAt.Remove(node);

    /// <summary>Asks every node that is not up and sends nothing to this one. Keep-alives of the old program reach this
    /// node too, but at times two minutes apart. In a large cluster, only voters ask.</summary>
    public void AskSilentNodes(TimeSpan now, ClusterState state)
    {
        if (now - _askedAt < AskInterval)
            return;
        _askedAt = now;
        foreach (var node in _heardAt.Where(o => now - o.Value >= Memory).Select(o => o.Key).ToArray())
            _heardAt.Remove(node);
        if (view.IsLarge && !view.Definition.Nodes.Any(n => n.Id == view.Node.Self && n.IsVoter))
            return;
        foreach (var node in (state.Definition ?? view.Node.Definition).Nodes)
        {
            if (node.Id == view.Node.Self || state.Nodes.GetValueOrDefault(node.Id)?.Status == NodeStatus.Up)
                continue;
            if (view.VoiceAt(node.Id) is not { } at || now - at >= view.Timing.DeadAfter)
                effects.AskOriginal(node.Id);
        }
    }
}
