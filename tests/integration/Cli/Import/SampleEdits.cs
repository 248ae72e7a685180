using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Drcm.Integration.Tests.Cli.Import;

/// <summary>Variants of a configuration: with an option that nobody knows, or without one of its parts. The edits do
/// not depend on the importers.</summary>
internal static class SampleEdits
{
    public const string Unknown = "zz-new";

    private const string Pair = "nvpair";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>A line of <c>pcs config</c> with settings of a resource. Values of properties may have blanks, so a new
    /// one cannot follow them.</summary>
    private static readonly Regex Settings = new(
        @"^\s+(?=\S)(?!cluster-|dc-version|last-lrm|Rule|Alert|Recipient|Expression|\S+ then |\S+ with |set )"
            + @"[^:(]*(:? .*)?\b[\w-]+=\S",
        RegexOptions.ExplicitCapture,
        Timeout
    );

    /// <summary>A line of <c>pcs config</c> that only names the lines below it.</summary>
    private static readonly Regex Heading = new(@"^\s*[A-Z][\w ]+:( [^=\s]+)?$", RegexOptions.ExplicitCapture, Timeout);

    /// <summary>The text with a new option in each place that takes options, and that place.</summary>
    public static IEnumerable<(string Text, string Where)> Extended(string file, string text) =>
        file switch
        {
            "haresources" or "authkeys" or "hosts" => [],
            "ha.cf" => [($"{text}\n{Unknown} 1\n", file)],
            _ when file.EndsWith(".xml", StringComparison.Ordinal) => ExtendedXml(text),
            _ when file.EndsWith(".yml", StringComparison.Ordinal) => ExtendedYaml(text),
            _ when ImportSamples.ManagerOf(file) is not null => ExtendedLines(
                text,
                l => l.Contains('='),
                $"\n{Unknown} = 1"
            ),
            _ when ImportSamples.IsKeepalived(file) => ExtendedLines(
                text,
                l => l.TrimEnd().EndsWith('{'),
                $"\n{Unknown} 1"
            ),
            _ when file.EndsWith(".toml", StringComparison.Ordinal) => ExtendedLines(
                text,
                l => l.Contains(" = ") && l[^1] != '[',
                $"\n{Unknown} = 1"
            ),
            _ => ExtendedLines(text, Settings.IsMatch, $" {Unknown}=1"),
        };

    /// <summary>The text without one of its parts, and that part.</summary>
    public static IEnumerable<(string Text, string Part)> Reduced(string file, string text) =>
        file switch
        {
            "authkeys" or "hosts" => [],
            _ when file.EndsWith(".xml", StringComparison.Ordinal) => WithoutElement(text)
                .Concat(WithoutAttribute(text)),
            _ => WithoutLine(text),
        };

    private static IEnumerable<(string Text, string Where)> ExtendedLines(
        string text,
        Func<string, bool> takesOptions,
        string option
    )
    {
        var lines = text.Split('\n');
        foreach (var (at, line) in lines.Index().Where(l => takesOptions(l.Item)))
            yield return (string.Join('\n', [.. lines[..at], $"{line}{option}", .. lines[(at + 1)..]]), line);
    }

    /// <summary>A new key before each key.</summary>
    private static IEnumerable<(string Text, string Where)> ExtendedYaml(string text)
    {
        var lines = text.Split('\n');
        foreach (
            var (at, line) in lines
                .Index()
                .Where(l => l.Item.Contains(':') && char.IsAsciiLetter(l.Item.TrimStart()[0]))
        )
            yield return (
                string.Join('\n', [.. lines[..at], $"{line[..^line.TrimStart().Length]}{Unknown}: 1", .. lines[at..]]),
                line
            );
    }

    /// <summary>A new pair in each set of pairs, and a new attribute in each other element.</summary>
    private static IEnumerable<(string Text, string Where)> ExtendedXml(string text)
    {
        var document = XDocument.Parse(text);
        var elements = Elements(document)
            .Where(e => e.Name != Pair && e.Name != "cluster_property_set" && e.HasAttributes);
        foreach (var element in elements.ToArray())
        {
            XObject added = element.Elements(Pair).Any()
                ? new XElement(Pair, new XAttribute("name", Unknown), new XAttribute("value", "1"))
                : new XAttribute(Unknown, "1");
            element.Add(added);
            yield return (document.ToString(), Shown(element));
            if (added is XElement pair)
                pair.Remove();
            else
                ((XAttribute)added).Remove();
        }
    }

    private static IEnumerable<(string Text, string Part)> WithoutElement(string text)
    {
        var document = XDocument.Parse(text);
        foreach (var element in Elements(document).Where(e => e.Attributes().Any(a => a.Name != "id")).ToArray())
        {
            var (parent, next) = (element.Parent!, element.NextNode);
            element.Remove();
            yield return (document.ToString(), Shown(element));
            if (next is null)
                parent.Add(element);
            else
                next.AddBeforeSelf(element);
        }
    }

    private static IEnumerable<(string Text, string Part)> WithoutAttribute(string text)
    {
        var document = XDocument.Parse(text);
        foreach (
            var attribute in Elements(document)
                .Where(e => e.Name != Pair)
                .Attributes()
                .Where(a => a.Name != "id")
                .ToArray()
        )
        {
            var element = attribute.Parent!;
            attribute.Remove();
            yield return (document.ToString(), $"{Shown(element)} {attribute}");
            element.Add(attribute);
        }
    }

    /// <summary>Without one line that is no comment, no heading, and not only a brace.</summary>
    private static IEnumerable<(string Text, string Part)> WithoutLine(string text)
    {
        var lines = text.Split('\n');
        foreach (var (at, line) in lines.Index())
        {
            var part = line.Trim();
            if (part.Trim('{', '}').Length > 0 && part[0] is not ('#' or '!') && !Heading.IsMatch(line))
                yield return (string.Join('\n', [.. lines[..at], "", .. lines[(at + 1)..]]), part);
        }
    }

    private static IEnumerable<XElement> Elements(XDocument document) =>
        document.Descendants("configuration").Descendants();

    /// <summary><c>name=value</c>, or the element with its attributes in alphabetical order.</summary>
    private static string Shown(XElement element)
    {
        if (element.Name == Pair)
            return $"{element.Attribute("name")?.Value}={element.Attribute("value")?.Value}";
        var attributes = element
            .Attributes()
            .Where(a => a.Name != "id")
            .Select(a => $" {a}")
            .Order(StringComparer.Ordinal);
        return $"<{element.Name}{string.Concat(attributes)}>";
    }
}
