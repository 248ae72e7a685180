using System.Xml;

namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>An element of Pacemaker's cluster information base, as <c>cibadmin --query</c> prints it. It remembers
/// which of its values the import has used. <see cref="CibRest"/> lists all others.</summary>
internal sealed class CibElement(
    string name,
    ImmutableArray<(string Name, string Value)> attributes,
    ImmutableArray<CibElement> children
)
{
    public const string Pair = "nvpair";

    /// <summary>Most levels of nested elements. Pacemaker itself uses ten.</summary>
    private const int DepthMax = 64;

    private readonly HashSet<string> _used = [];
    private bool _isDone;

    public string Name => name;

    public ImmutableArray<(string Name, string Value)> Attributes => attributes;

    public ImmutableArray<CibElement> Children => children;

    public string Id => this["id"];

    /// <summary>True if the import has used something of this element, or of an element in it.</summary>
    public bool IsTouched => _isDone || _used.Count > 0 || children.Any(c => c.IsTouched);

    /// <summary>Attributes that nothing has used. An ID only connects elements.</summary>
    public IEnumerable<(string Name, string Value)> Unused =>
        _isDone ? [] : attributes.Where(a => a.Name != "id" && !_used.Contains(a.Name));

    /// <summary>The value of an attribute; empty if it is missing. This does not count as using it.</summary>
    public string this[string attribute] => attributes.FirstOrDefault(a => a.Name == attribute).Value ?? "";

    /// <exception cref="FormatException">The text is not valid XML. The message contains the place.</exception>
    public static CibElement Read(string text)
    {
        var settings = new XmlReaderSettings
        {
            DtdProcessing = DtdProcessing.Prohibit,
            IgnoreComments = true,
            IgnoreWhitespace = true,
            XmlResolver = null,
        };
        try
        {
            using var reader = XmlReader.Create(new StringReader(text), settings);
            reader.MoveToContent();
            return Element(reader, depth: 0);
        }
        catch (XmlException e)
        {
            throw new FormatException($"line {e.LineNumber}: {e.Message}", e);
        }
    }

    /// <summary>The value of an attribute that the import converts; empty if it is missing.</summary>
    public string Use(string attribute)
    {
        _used.Add(attribute);
        return this[attribute];
    }

    /// <summary>Attributes that the import converts, or that say what drcm does anyway. Others remain in the
    /// list.</summary>
    public void Settle(params ReadOnlySpan<string> attributes)
    {
        _used.Add("id");
        foreach (var attribute in attributes)
            _used.Add(attribute);
    }

    /// <summary>Everything in this element was converted, or is listed in words of its own.</summary>
    public void Done()
    {
        _isDone = true;
        foreach (var child in children)
            child.Done();
    }

    /// <summary>This element and all elements below it.</summary>
    public IEnumerable<CibElement> All() => children.SelectMany(c => c.All()).Prepend(this);

    public IEnumerable<CibElement> All(params ReadOnlySpan<string> names)
    {
        var wanted = names.ToImmutableArray();
        return All().Where(e => wanted.Contains(e.Name));
    }

    /// <summary>The pairs in this element's <c>instance_attributes</c> or <c>meta_attributes</c>. Pacemaker uses the
    /// first pair of a name, in the set with the highest score. Sets with a rule only count at times, so they are left
    /// out.</summary>
    public IEnumerable<CibElement> Pairs(string set) =>
        children
            .Where(c => c.Name == set && c.Children.All(p => p.Name != "rule"))
            .OrderByDescending(s => CibScore.Of(s["score"]) ?? 0)
            .SelectMany(s => s.Children)
            .Where(p => p.Name == Pair)
            .DistinctBy(p => p["name"]);

    /// <summary>The value of a pair; null if it is missing. This does not count as using it.</summary>
    public string? Peek(string set, string pair) => Find(set, pair)?["value"];

    /// <summary>The value of a pair that the import converts; null if it is missing.</summary>
    public string? Take(string set, string pair)
    {
        var found = Find(set, pair);
        found?.Done();
        return found?["value"];
    }

    private CibElement? Find(string set, string pair) => Pairs(set).FirstOrDefault(p => p["name"] == pair);

    private static CibElement Element(XmlReader reader, int depth)
    {
        if (depth > DepthMax)
            throw new FormatException($"elements are nested more than {DepthMax} deep");
        var (name, isEmpty) = (reader.LocalName, reader.IsEmptyElement);
        var attributes = ImmutableArray.CreateBuilder<(string, string)>();
        while (reader.MoveToNextAttribute())
            attributes.Add((reader.LocalName, reader.Value));
        var children = ImmutableArray.CreateBuilder<CibElement>();
        while (!isEmpty && reader.Read() && reader.NodeType != XmlNodeType.EndElement)
        {
            if (reader.NodeType == XmlNodeType.Element)
                children.Add(Element(reader, depth + 1));
        }
        return new CibElement(name, attributes.ToImmutable(), children.ToImmutable());
    }
}
