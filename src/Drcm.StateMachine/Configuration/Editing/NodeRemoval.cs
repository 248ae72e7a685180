using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Reading.Places;

namespace Drcm.StateMachine.Configuration.Editing;

/// <summary>Takes a node out of the text of a cm.cfg: its section, and its name wherever the file has it. Its resources
/// get <see cref="NewHomes"/>.</summary>
public sealed class NodeRemoval
{
    private readonly CmConfigFile _file;
    private readonly ClusterDefinition _definition;
    private readonly NodeId _node;
    private readonly ImmutableSortedDictionary<ResourceId, NodeId?> _homes;
    private readonly EditedText _text;
    private readonly List<Diagnostic> _obstacles = [];

    /// <param name="text">A file without errors that has the node.</param>
    /// <param name="owners">The nodes that run the slots now.</param>
    /// <param name="ready">The nodes that can take resources now.</param>
    public NodeRemoval(string text, NodeId node, IReadOnlyDictionary<SlotId, NodeId> owners, IReadOnlySet<NodeId> ready)
    {
        (_file, _node, _text) = (CmConfigReader.Read(text), node, new EditedText(text));
        _definition = _file.Definition ?? throw new ArgumentException("the file has errors", nameof(text));
        _homes = NewHomes.Of(_definition, node, owners, ready);
        ReportStranded();
        var rows = _file.NodesValues.ToDictionary(v => v.Value.At.Line);
        foreach (var section in CmConfigReader.Cut(text))
        {
            var name = section.Name.Text.ToUpperInvariant();
            if (name == "CM_NODE")
                EditNode(section);
            foreach (var line in section.Lines)
            {
                if (rows.TryGetValue(line.At.Line, out var row))
                    EditNodes(line, row.Key, row.Value);
                else if (name == "CM_OPTIONS")
                    EditNames(line, "remote", otherwise: "none");
                else if (name == "CM_ALERTS")
                    EditNames(line, AlertKeys.Only, otherwise: null);
            }
        }
    }

    /// <summary>The file without the node. It counts only if there are no <see cref="Obstacles"/>.</summary>
    public string Text => _text.ToString();

    /// <summary>What a person has to decide first, with its place in the former file.</summary>
    public ImmutableArray<Diagnostic> Obstacles => [.. _obstacles];

    private void ReportStranded()
    {
        ImmutableArray<ResourceId> stranded = [.. _homes.Where(home => home.Value is null).Select(home => home.Key)];
        foreach (var same in stranded.GroupBy(id => Topology.Of(_definition).NameOf(id, stranded)))
        {
            _obstacles.Add(
                Diagnostic.Error(
                    _file.NodesValues.GetValueOrDefault(same.Key)?.At ?? _file.Sources.Of(same.First(), "nickname"),
                    $"{same.Key} has no other node that could be its home",
                    "give it a backup node, or remove it"
                )
            );
        }
    }

    /// <summary>The new home of a resource or group; null if it needs none.</summary>
    private NodeId? HomeOf(string name) =>
        ResourceId.TryParse(name, out var id) ? _homes.GetValueOrDefault(id)
        : _definition.Groups.FirstOrDefault(g => g.Name == name) is { } group
            ? _homes.GetValueOrDefault(group.Members[0])
        : null;

    private void EditNodes(CmLine line, string name, NodesValue value)
    {
        var words = value.Words.Select(w => w.Text).Where(w => w != _node.Value).ToList();
        if (HomeOf(name) is { } home)
        {
            var first = _definition.Nodes.First(n => !n.IsWitness && n.Id != _node).Id;
            var isImplied = words is [NodesValue.All] && home == first;
            if (!isImplied)
                words = [home.Value, .. words.Where(w => w != home.Value)];
        }
        if (words.SequenceEqual(value.Words.Select(w => w.Text), StringComparer.Ordinal))
            return;
        var before = line.Raw[..(value.Words[0].At.Column - line.At.Column)];
        _text.Replace(line, before + Escaped(string.Join(' ', words)));
    }

    private void EditNode(CmSection section)
    {
        var self = new NodeId(LineOf(section, "nodename")!.Value.KeyAndValue()!.Value.Value.Text);
        if (self == _node)
        {
            _text.Remove(section);
            return;
        }
        foreach (var kind in KindLayout.All)
            EditLists(section, self, kind.Word, kind.HomeKey, kind.BackupKey);
        EditLists(section, self, "group", NodeKeys.Groups, NodeKeys.BackupGroups);
    }

    private void EditLists(CmSection section, NodeId self, string kind, string homeKey, string backupKey)
    {
        if (LineOf(section, backupKey) is not { } line)
            return;
        var entries = line.ListValues().Select(v => v.Text.Split(':', 2, StringSplitOptions.TrimEntries)).ToArray();
        if (!entries.Any(entry => entry[0] == _node.Value))
            return;
        var (backups, inherited) = (new List<string>(), new List<string>());
        foreach (var entry in entries)
        {
            var home = entry[0] == _node.Value ? HomeOf($"{kind}:{entry[1]}")?.Value : entry[0];
            if (home == self.Value)
                inherited.Add(entry[1]);
            else if (home is not null)
                backups.Add($"{home}:{entry[1]}");
        }
        var parts = new List<string>();
        if (inherited.Count > 0 && LineOf(section, homeKey) is { } homes)
            _text.Replace(homes, List(homes, homes.ListValues().Select(v => v.Text).Concat(inherited)));
        else if (inherited.Count > 0)
            parts.Add($"{homeKey} = {Escaped(QuotedValue.Join(inherited))}");
        // If the key is given twice, the earlier line would count without this one.
        if (backups.Count > 0 || LinesOf(section, backupKey).Skip(1).Any())
            parts.Add(List(line, backups));
        _text.Replace(line, [.. parts]);
    }

    /// <summary>Removes the node from a value <c>key=NAME NAME</c> of a row.</summary>
    /// <param name="otherwise">The value that means no node; null if there is none.</param>
    private void EditNames(CmLine line, string key, string? otherwise)
    {
        var values = line.Values();
        foreach (var (i, value) in values.Index())
        {
            if (value.Text.Split('=', 2, StringSplitOptions.TrimEntries) is not [var name, var list])
                continue;
            var words = list.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries).ToList();
            if (!name.Equals(key, StringComparison.OrdinalIgnoreCase) || words.RemoveAll(w => w == _node.Value) == 0)
                continue;
            if ((words.Count > 0 ? string.Join(' ', words) : otherwise) is not { } rest)
            {
                _obstacles.Add(
                    Diagnostic.Error(
                        value.At,
                        $"this row is only about {_node}",
                        "remove the row, or name another node"
                    )
                );
                return;
            }
            var after = i + 1 < values.Length ? $", {line.Raw[(values[i + 1].At.Column - line.At.Column)..]}" : "";
            _text.Replace(line, $"{line.Raw[..(value.At.Column - line.At.Column)]}{name}={Escaped(rest)}{after}");
            return;
        }
    }

    /// <summary>The line of a key that counts: the last one.</summary>
    private static CmLine? LineOf(CmSection section, string key) =>
        LinesOf(section, key).Cast<CmLine?>().LastOrDefault();

    private static IEnumerable<CmLine> LinesOf(CmSection section, string key) =>
        section.Lines.Where(line => KeyTable.Node.Find(line.KeyAndValue()?.Key.Text ?? "")?.Name == key);

    /// <summary>The key of a line as it is written, with other values.</summary>
    private static string List(CmLine line, IEnumerable<string> values) =>
        $"{line.Raw.Split('=')[0]}= {Escaped(QuotedValue.Join(values))}".TrimEnd();

    private static string Escaped(string text) => text.Replace("#", "\\#", StringComparison.Ordinal);
}
