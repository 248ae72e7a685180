namespace Drcm.StateMachine.Configuration.Reading.Places;

/// <summary>The home and backup nodes that rows name with <c>nodes=</c>. A row is known by its name:
/// <c>kind:nickname</c> or <c>group:nickname</c>.</summary>
internal sealed class RowPlaces
{
    private readonly ImmutableArray<NodeSection> _nodes;
    private readonly ImmutableSortedDictionary<string, NodesValue> _values;
    private readonly DiagnosticBag _bag;
    private readonly Dictionary<string, ImmutableArray<NodeId>> _places = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ImmutableArray<NodeId>> _rankings = new(StringComparer.Ordinal);

    public RowPlaces(
        ImmutableArray<NodeSection> nodes,
        ImmutableSortedDictionary<string, NodesValue> values,
        DiagnosticBag bag
    )
    {
        (_nodes, _values, _bag) = (nodes, values, bag);
        foreach (var (name, value) in values)
            _places[name] = Read(name, value);
    }

    /// <summary>Where the row has its value; null if it has none.</summary>
    public SourcePosition? PositionOf(string name) => _values.GetValueOrDefault(name)?.At;

    /// <summary>Null if the row names no usable node.</summary>
    public NodeId? HomeOf(string name) => _places.GetValueOrDefault(name, []) is [var home, ..] ? home : null;

    public bool IsBackup(NodeId node, string name) => _places.GetValueOrDefault(name, []).IndexOf(node) > 0;

    /// <summary>The backup nodes that the row names; empty if their order makes no difference.</summary>
    public ImmutableArray<NodeId> RankingOf(string name) => _rankings.GetValueOrDefault(name, []);

    /// <summary>Reports an entry in the list of a node if the row says itself where it runs.</summary>
    public bool IsBothWays(string name, string key, CmToken entry)
    {
        if (PositionOf(name) is not { } row)
            return false;
        _bag.Error(
            entry.At,
            $"{name} gets its nodes twice: from {NodesValue.Key}= on line {row.Line}, "
                + $"and from {key} on line {entry.At.Line}",
            $"remove one of them; {NodesValue.Key}= counts"
        );
        return true;
    }

    private ImmutableArray<NodeId> Read(string name, NodesValue value)
    {
        if (value.Words.IsEmpty)
            _bag.Error(value.At, $"{NodesValue.Key}= of {name} is empty", "name its nodes, or write nodes=all");
        var named = new List<NodeId>();
        foreach (var word in value.Words.Where(w => w.Text != NodesValue.All))
        {
            if (Node(name, word) is not { } node)
                continue;
            if (named.Contains(node))
                _bag.Warn(word.At, $"{name} names {node} twice", "remove one of them");
            else
                named.Add(node);
        }
        var all = value.Words.Any(w => w.Text == NodesValue.All) ? Everybody(value) : [];
        ImmutableArray<NodeId> nodes = [.. named.Union(all)];
        var isInOrder = _nodes.Select(n => n.Id).Intersect(nodes.Skip(1)).SequenceEqual(nodes.Skip(1));
        if (!isInOrder || (nodes.Length > 2 && _nodes.Any(n => n.Site.Length > 0)))
            _rankings[name] = [.. named.Skip(1)];
        if (named.Count > 1 && nodes.Length > named.Count && value.Words[^1].Text != NodesValue.All)
        {
            _bag.Warn(
                value.At,
                $"{name} prefers the nodes that it names to all others: {Words.List(nodes)}",
                "write all at the end, or name each node"
            );
        }
        return nodes;
    }

    private IEnumerable<NodeId> Everybody(NodesValue value)
    {
        if (_nodes.Any(n => n.Id.Value == NodesValue.All))
        {
            _bag.Error(
                value.At,
                $"a node is called {NodesValue.All}, so this has two meanings",
                "write the lists in the [CM_NODE] sections instead"
            );
        }
        return _nodes.Where(n => !n.IsWitness).Select(n => n.Id);
    }

    /// <summary>Null after a finding.</summary>
    private NodeId? Node(string name, CmToken word)
    {
        var node = _nodes.FirstOrDefault(n => n.Id.Value == word.Text);
        if (node is { IsWitness: false })
            return node.Id;
        if (node is not null)
        {
            _bag.Error(word.At, $"{name}: the witness {node.Id} runs no resources", "remove its name; it is left out");
            return null;
        }
        string[] known = [.. _nodes.Where(n => !n.IsWitness).Select(n => n.Id.Value), NodesValue.All];
        _bag.Error(
            word.At,
            $"{name} names the unknown node {Diagnostic.Shown(word.Text)}",
            Nearest.Remedy(word.Text, known)
        );
        return null;
    }
}
