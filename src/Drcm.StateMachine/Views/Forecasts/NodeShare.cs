using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Forecasts;

/// <summary>The part of a cluster's state that concerns one node: resources for which it is listed, and what these
/// start after. In a large cluster, that is a hundredth of the state.</summary>
internal sealed class NodeShare(NodeId node)
{
    private readonly SortedSet<SlotId> _slots = [];
    private ClusterDefinition? _whole;
    private ClusterDefinition? _part;
    private ClusterState? _state;
    private ClusterState _share = ClusterState.Empty;

    public ClusterState Of(ClusterState state)
    {
        if (ReferenceEquals(state, _state))
            return _share;
        if (!ReferenceEquals(state.Definition, _whole))
            Follow(state);
        if (ReferenceEquals(_part, _whole))
            return state;
        var slots = _slots.Select(s => state.Slots.GetValueOrDefault(s)).OfType<SlotState>();
        _state = state;
        return _share = state with { Definition = _part, Slots = slots.ToImmutableSortedDictionary(s => s.Id, s => s) };
    }

    /// <summary>Slots that have left the configuration stay, because the node may still have to stop them.</summary>
    private void Follow(ClusterState state)
    {
        _whole = state.Definition!;
        var topology = Topology.Of(_whole);
        var mine = new HashSet<ResourceId>();
        if (topology.Nodes.TryGetValue(node, out var listed))
        {
            mine.UnionWith(listed.HomeResources);
            mine.UnionWith(listed.Backups.Select(b => b.Resource));
        }
        mine.UnionWith(state.Slots.Values.Where(s => s.Owner == node).Select(s => s.Id.Resource));
        mine.UnionWith(mine.ToArray().SelectMany(topology.AllBefore));
        // To copy most of the state for each step costs more than it saves.
        _part =
            mine.Count * 2 > _whole.Resources.Length
                ? _whole
                : _whole with
                {
                    Resources = [.. _whole.Resources.Where(r => mine.Contains(r.Id))],
                    Groups = [.. _whole.Groups.Where(g => g.Members.Any(mine.Contains))],
                    Nodes =
                    [
                        .. _whole.Nodes.Select(n =>
                            n with
                            {
                                HomeResources = [.. n.HomeResources.Where(mine.Contains)],
                                Backups = [.. n.Backups.Where(b => mine.Contains(b.Resource))],
                            }
                        ),
                    ],
                };
        _slots.UnionWith(state.Slots.Keys.Where(s => mine.Contains(s.Resource)));
    }
}
