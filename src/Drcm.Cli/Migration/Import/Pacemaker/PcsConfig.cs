using System.Text.RegularExpressions;
using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>Reads what <c>pcs config</c> of pcs 0.9 to 0.12 prints, and returns it as the cluster information base that
/// it describes. A line that has another form becomes an element that nothing uses, so it is listed.</summary>
internal static partial class PcsConfig
{
    /// <summary>Name of the elements for lines that are not understood.</summary>
    public const string Unread = "line";

    /// <summary>Attribute with words of pcs that have no attribute of their own.</summary>
    public const string Text = "text";

    /// <summary>Attribute of a set whose members pcs may have sorted by name.</summary>
    public const string MaybeSorted = "sorted";

    private const string Id = "id";
    private const string Level = "OCF_CHECK_LEVEL";

    public static bool IsIn(string text) =>
        text.Split('\n').Any(l => l.TrimEnd() is "Corosync Nodes:" or "Pacemaker Nodes:" or "Resources:");

    /// <exception cref="FormatException">Lines are nested too deep, or were cut.</exception>
    public static CibElement Read(string text)
    {
        var sections = IndentedLine.Read(PcsWrapping.Undo(text)).Below;
        // Corosync's nodes are those of the host on which pcs ran, which may have read a file of another cluster.
        var nodes = sections.Where(s => s.Text is "Pacemaker Nodes:").SelectMany(Words).ToArray();
        if (nodes.Length == 0)
            nodes = [.. sections.Where(s => s.Text is "Corosync Nodes:").SelectMany(Words)];
        return Element(
            "cib",
            [],
            Element(
                "configuration",
                [],
                [
                    Element("nodes", [], [.. nodes.Select(n => Element("node", [("uname", n)]))]),
                    .. sections.Select(Section).OfType<CibElement>(),
                ]
            )
        );
    }

    private static IEnumerable<string> Words(IndentedLine line) =>
        line.Below.SelectMany(l => l.Text.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    /// <summary>Null: the section only names the cluster or its nodes.</summary>
    private static CibElement? Section(IndentedLine section)
    {
        var lines = section.Below.Where(l => !l.Text.StartsWith("No ", StringComparison.Ordinal)).ToArray();
        return Heading(section) switch
        {
            "Cluster Name" or "Corosync Nodes" or "Pacemaker Nodes" => null,
            "Resources" or "Stonith Devices" => Element("resources", [], [.. lines.Select(Part)]),
            "Fencing Levels" => Element("fencing-topology", [], [.. lines.SelectMany(Levels)]),
            var constraints when constraints.EndsWith(" Constraints", StringComparison.Ordinal) => Element(
                "constraints",
                [],
                [.. lines.SelectMany(l => PcsConstraints.Read(constraints.Split(' ')[0], l))]
            ),
            "Alerts" => Element("alerts", [], [.. lines.Select(Alert)]),
            "Resources Defaults" => Defaults("rsc_defaults", lines),
            "Operations Defaults" => Defaults("op_defaults", lines),
            "Cluster Properties" => Element(
                "crm_config",
                [],
                Element("cluster_property_set", [], [.. lines.Select(Property)])
            ),
            "Tags" => Element("tags", [], [.. lines.Select(Tag)]),
            "Quorum" => Quorum(lines),
            _ => Line(section),
        };
    }

    private static CibElement Tag(IndentedLine tag) =>
        Element("tag", [(Id, tag.Text)], [.. tag.Below.Select(r => Element("obj_ref", [(Id, r.Text)]))]);

    /// <summary>The words before the colon, without remarks in parentheses.</summary>
    private static string Heading(IndentedLine line) => line.Text.Split(':')[0].Split(" (")[0];

    /// <summary>A resource, or a line below one.</summary>
    private static CibElement Part(IndentedLine line) =>
        Heading(line) switch
        {
            "Resource" or "Group" or "Clone" or "Master" or "Bundle" => Resource(line),
            "Attributes" => Set("instance_attributes", line),
            "Meta Attrs" or "Meta Attributes" => Set(PacemakerDefaults.Meta, line),
            "Utilization" => Set("utilization", line),
            "Operations" => Element("operations", [], [.. Operations(line)]),
            _ => Line(line),
        };

    /// <summary><c>Resource: vip (class=ocf provider=heartbeat type=IPaddr2)</c>, or <c>Group: web</c> with its
    /// members.</summary>
    private static CibElement Resource(IndentedLine line)
    {
        if (ResourceLine().Match(line.Text) is not { Success: true } match)
            return Line(line);
        var kind = match.Groups["kind"].Value;
        return Element(
            kind == "Resource" ? "primitive" : kind.ToLowerInvariant(),
            [(Id, match.Groups[Id].Value), .. Pairs(match.Groups["agent"].Value)],
            [.. line.Below.Select(Part)]
        );
    }

    /// <summary>Values are on the line of their heading (0.9), or each on a line below it. A rule says when they
    /// count.</summary>
    private static CibElement Set(string name, IndentedLine heading) =>
        Element(
            name,
            [],
            [
                .. heading
                    .All()
                    .SelectMany(l =>
                        l.Text.StartsWith("Rule", StringComparison.Ordinal)
                            ? [Element("rule", [(Id, l.Text)])]
                            : Pairs(l.Text).Select(Value)
                    ),
            ]
        );

    /// <summary><c>start interval=0s timeout=20s (ID)</c> on the line of the heading and below it (0.9), or each as
    /// <c>start: ID</c> with its values below.</summary>
    private static IEnumerable<CibElement> Operations(IndentedLine heading)
    {
        var first = heading with { Text = heading.Text["Operations:".Length..].Trim(), Below = [] };
        foreach (var line in heading.Below.Prepend(first).Where(l => l.Text.Length > 0))
        {
            var pairs = line.All().SelectMany(l => Pairs(l.Text)).ToArray();
            yield return Element(
                "op",
                [("name", line.Text.Split(' ', ':')[0]), .. pairs.Where(p => p.Name != Level)],
                pairs.Where(p => p.Name == Level).Select(p => Element("instance_attributes", [], Value(p))).ToArray()
            );
        }
    }

    /// <summary>The oldest releases print <c>resource-stickiness: 100</c>.</summary>
    private static CibElement Defaults(string name, IndentedLine[] lines) =>
        Element(
            name,
            [],
            [
                .. lines.Select(l =>
                    SettingLine().Match(l.Text) is { Success: true } old
                        ? Element(
                            PacemakerDefaults.Meta,
                            [],
                            Value((old.Groups["name"].Value, old.Groups["value"].Value))
                        )
                        : Set(PacemakerDefaults.Meta, l)
                ),
            ]
        );

    /// <summary><c>no-quorum-policy: stop</c>, or <c>no-quorum-policy=stop</c> (0.12).</summary>
    private static CibElement Property(IndentedLine line) =>
        line.Text.Split([": ", "="], 2, StringSplitOptions.None) is [var name, var value] && line.Below.Count == 0
            ? Value((name, value))
            : Line(line);

    /// <summary><c>Target: alpha</c> with lines such as <c>Level 1 - a,b</c> or <c>Level 1: a b</c> below it.</summary>
    private static IEnumerable<CibElement> Levels(IndentedLine target)
    {
        var of = target.Text.Split(": ", 2) is ["Target" or "Target (node)", var node]
            ? ("target", node)
            : (Text, target.Text);
        return target.Below.Select(l =>
            LevelLine().Match(l.Text) is not { Success: true } match
                ? Line(l)
                : Element(
                    "fencing-level",
                    [
                        of,
                        ("index", match.Groups["index"].Value),
                        ("devices", match.Groups["devices"].Value.Replace(' ', ',')),
                    ]
                )
        );
    }

    private static CibElement Alert(IndentedLine line) =>
        line.Text.Split(' ') is ["Alert:", var id, ..]
            ? Element(
                "alert",
                [(Id, id), .. Pairs(line.Text.TrimEnd(')').Replace("(", "", StringComparison.Ordinal))],
                [.. line.Below.SelectMany(l => l.All()).Where(l => !l.Text.EndsWith(':')).Select(Line)]
            )
            : Line(line);

    /// <summary>Settings of corosync, which the CIB does not have; null: there are none.</summary>
    private static CibElement? Quorum(IndentedLine[] lines)
    {
        CibElement[] settings = [.. lines.SelectMany(l => l.All()).Where(l => !l.Text.EndsWith(':')).Select(Line)];
        return settings.Length == 0 ? null : Element("quorum", [], settings);
    }

    private static CibElement Line(IndentedLine line) =>
        Element(Unread, [(Text, string.Join(' ', line.All().Select(l => l.Text)))]);

    private static CibElement Value((string Name, string Value) pair) =>
        Element(CibElement.Pair, [("name", pair.Name), ("value", pair.Value)]);

    /// <summary><c>ip=192.0.2.1 options="a b"</c>. pcs quotes a value only if it contains a blank or an equals sign;
    /// other quotes belong to the value. Early releases do not escape quotes inside, so a value ends at the quote
    /// before the next setting.</summary>
    internal static IEnumerable<(string Name, string Value)> Pairs(string text) =>
        Pair().Matches(text).Select(m => (m.Groups["name"].Value, Unquoted(m.Groups["value"].Value)));

    private static string Unquoted(string value) =>
        value is ['"' or '\'', .., '"' or '\''] && value.AsSpan().ContainsAny(' ', '=')
            ? value[1..^1].Replace("\\\"", "\"", StringComparison.Ordinal)
            : value;

    internal static CibElement Element(
        string name,
        IEnumerable<(string Name, string Value)> attributes,
        params CibElement[] children
    ) => new(name, [.. attributes.DistinctBy(a => a.Name)], [.. children]);

    [GeneratedRegex(
        @"^(?<kind>Resource|Group|Clone|Master|Bundle): (?<id>\S+)( \((?<agent>.*)\))?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex ResourceLine();

    [GeneratedRegex(
        @"(?<=^|\s)(?<name>[^\s=(]+)=(?<value>""(\\""|[^""])*""(?=\s+[^\s=""]+=|\s+\(|\s*$)|"".*?""(?=\s+[^\s=""]+=|"
            + @"\s+\(|\s*$)|""[^""]*""(?=\s)|'[^']*'(?=\s|$)|\S*)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Pair();

    [GeneratedRegex(
        @"^(?<name>[\w-]+): (?<value>\S+)$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex SettingLine();

    [GeneratedRegex(
        @"^Level (?<index>\d+)( -|:) (?<devices>.+)$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex LevelLine();
}
