using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>The rules for the list of data that each node has set aside.</summary>
internal static class SetAsideRecords
{
    public static ImmutableSortedDictionary<string, SetAsideData> None { get; } =
        ImmutableSortedDictionary.Create<string, SetAsideData>(StringComparer.Ordinal);

    public static Outcome Added(ClusterState state, DataSetAside e)
    {
        if (!state.Nodes.TryGetValue(e.Node, out var node))
            return $"{e.Node} is not a node of this cluster";
        var known = node.SetAside.GetValueOrDefault(e.Data.Path);
        if (known == e.Data)
            return $"it is known that {e.Node} keeps {e.Data.Path}";
        return known is null && node.SetAside.Count >= SetAsideData.PerNodeMax
            ? $"{SetAsideData.PerNodeMax} paths of {e.Node} are listed already"
            : state.With(node with { SetAside = node.SetAside.SetItem(e.Data.Path, e.Data) });
    }

    public static Outcome Removed(ClusterState state, DataRemoved e) =>
        state.Nodes.TryGetValue(e.Node, out var node) && node.SetAside.ContainsKey(e.Path)
            ? state.With(node with { SetAside = node.SetAside.Remove(e.Path) })
            : $"{e.Node} has nothing set aside in {e.Path}";
}
