using Drcm.Cli.Migration.Import.Common;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Drcm.Cli.Migration.Import.Patroni;

/// <summary>Turns the events of YamlDotNet's parser into paths and values, such as <c>postgresql.data_dir</c>. An
/// element of a list has its number as its key. YamlDotNet's deserializer is not used, because it needs
/// reflection.</summary>
internal sealed class YamlText
{
    private const string Merge = "<<";

    private readonly Parser _parser;
    private readonly Dictionary<string, Node> _anchors = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _found = new(StringComparer.Ordinal);
    private int _read;
    private int _expanded;

    private YamlText(string text) => _parser = new Parser(new StringReader(text));

    /// <summary>Keys without a value are left out.</summary>
    /// <exception cref="FormatException">The text is not valid, or exceeds a limit. The message has the
    /// line.</exception>
    public static IReadOnlyDictionary<string, string> Read(string text)
    {
        var reader = new YamlText(text);
        try
        {
            reader.Document();
        }
        catch (Exception e) when (e is YamlException or InvalidOperationException)
        {
            var line = (e as YamlException)?.Start.Line ?? reader._parser.Current?.End.Line;
            throw new FormatException($"line {line}: it is not valid YAML: {e.Message}", e);
        }
        return reader._found;
    }

    private void Document()
    {
        _parser.Consume<StreamStart>();
        if (!_parser.TryConsume<DocumentStart>(out _))
            return;
        var root = Next(depth: 0);
        _parser.Consume<DocumentEnd>();
        if (_parser.TryConsume<DocumentStart>(out var second))
            throw new FormatException($"line {second.Start.Line}: a second document begins");
        Add("", root, depth: 0);
    }

    /// <summary>An anchor counts only after its node has ended, so no node contains itself.</summary>
    private Node Next(int depth)
    {
        var first = _parser.Consume<ParsingEvent>();
        var line = first.Start.Line;
        SourceLimits.Check(line, depth, 0, ++_read / 2);
        if (first is AnchorAlias alias)
            return _anchors.GetValueOrDefault(alias.Value.Value)
                ?? throw new FormatException($"line {line}: *{alias.Value.Value} has no anchor before it");
        var node = new Node(line, first is Scalar scalar && !IsNull(scalar) ? scalar.Value : null, []);
        while (first is SequenceStart && !_parser.TryConsume<SequenceEnd>(out _))
            node.Below[$"{node.Below.Count}"] = Next(depth + 1);
        while (first is MappingStart && !_parser.TryConsume<MappingEnd>(out _))
        {
            var key = Next(depth + 1);
            node.Below[key.Value ?? throw new FormatException($"line {key.Line}: a key is no text")] = Next(depth + 1);
        }
        if (node.Below.Remove(Merge, out var merged))
            Inherit(node, merged);
        if (first is NodeEvent { Anchor.IsEmpty: false } named)
            _anchors[named.Anchor.Value] = node;
        return node;
    }

    /// <summary><c>&lt;&lt;: *base</c> adds the keys that a mapping lacks. In a list of aliases, the first one
    /// counts.</summary>
    private void Inherit(Node node, Node merged)
    {
        Node[] sources = merged.Below.ContainsKey("0") ? [.. merged.Below.Values] : [merged];
        foreach (var source in sources)
        {
            _expanded += source.Below.Count + 1;
            SourceLimits.Check(node.Line, 0, 0, _expanded);
            foreach (var (key, value) in source.Below)
                node.Below.TryAdd(key, value);
        }
    }

    private void Add(string path, Node node, int depth)
    {
        SourceLimits.Check(node.Line, depth, path.Length, ++_expanded);
        if (node.Value is not null)
            _found[path] = node.Value;
        foreach (var (key, below) in node.Below)
            Add(SourceLimits.Below(path, key), below, depth + 1);
    }

    private static bool IsNull(Scalar scalar) =>
        scalar is { Style: ScalarStyle.Plain, Value: "" or "~" or "null" or "Null" or "NULL" };

    private sealed record Node(long Line, string? Value, OrderedDictionary<string, Node> Below);
}
