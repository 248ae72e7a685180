using System.Text.RegularExpressions;
using Drcm.Cli.Migration.Import.Common;
using static Drcm.Cli.Migration.Import.Pacemaker.PcsConfig;

namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>Reads the constraints in the output of <c>pcs config</c>. pcs 0.12 and late releases of 0.11 print them as
/// sentences.</summary>
internal static partial class PcsConstraints
{
    private const string Id = "id";
    private const string Location = "rsc_location";
    private const string Colocation = "rsc_colocation";
    private const string Order = "rsc_order";
    private const string Ticket = "rsc_ticket";

    /// <param name="kind">First word of the heading above the line.</param>
    public static IEnumerable<CibElement> Read(string kind, IndentedLine line)
    {
        var name = kind switch
        {
            "Location" => Location,
            "Colocation" => Colocation,
            "Ticket" => Ticket,
            _ => Order,
        };
        if (line.Text is "Resource Sets:")
            return line.Below.Select(l => OldSets(name, l));
        if (line.Text.StartsWith("Set Constraint:", StringComparison.Ordinal))
            return [Sets(name, line)];
        return name switch
        {
            Location when line.Text.StartsWith("Resource", StringComparison.Ordinal) => OldLocations(line),
            Location => [NewLocation(line)],
            Colocation => [Pair(line, name, ColocationLine(), ("rsc", "with-rsc"), "role")],
            Order => [Pair(line, name, OrderLine(), ("first", "then"), "action")],
            _ => [Other(line, name)],
        };
    }

    /// <summary>A constraint that keeps its words. Nothing converts it, so it is listed.</summary>
    private static CibElement Other(IndentedLine line, string name) =>
        Element(
            name,
            [
                (Id, Details(line).FirstOrDefault(d => d.Name == Id).Value ?? ""),
                (Text, string.Join(' ', line.All().Select(l => l.Text))),
            ]
        );

    /// <summary><c>(score:INFINITY) (id:ID)</c> on the line, and <c>score=INFINITY</c> on the line or below
    /// it.</summary>
    private static IEnumerable<(string Name, string Value)> Details(IndentedLine line)
    {
        foreach (Match detail in DetailInLine().Matches(line.Text))
            yield return (detail.Groups["name"].Value, detail.Groups["value"].Value);
        if (line.Text.Contains("(non-symmetrical)", StringComparison.Ordinal))
            yield return ("symmetrical", "false");
        var options = line.All().Where(l => !IsRule(l)).SelectMany(l => Pairs(l.Text.Replace(')', ' ')));
        foreach (var option in options)
            yield return option;
    }

    /// <summary><c>web with pg</c>, or <c>start resource 'pg' then start resource 'web'</c>. A role or an action may
    /// come before each of the two.</summary>
    /// <param name="attributes">The names of the two.</param>
    /// <param name="how">The word that the attributes for role or action end in.</param>
    private static CibElement Pair(
        IndentedLine line,
        string name,
        Regex form,
        (string One, string Other) attributes,
        string how
    )
    {
        if (form.Match(line.Text) is not { Success: true } match)
            return Other(line, name);
        (string Name, string Value)[] words =
        [
            (attributes.One, match.Groups["one"].Value),
            (attributes.Other, match.Groups["other"].Value),
            ($"{attributes.One}-{how}", match.Groups["how"].Value),
            ($"{attributes.Other}-{how}", match.Groups["how2"].Value),
        ];
        return Element(name, [.. words.Where(w => w.Value.Length > 0), .. Details(line)]);
    }

    /// <summary><c>set a b sequential=true (id:ID) set c setoptions score=INFINITY (id:ID)</c></summary>
    private static CibElement OldSets(string name, IndentedLine line)
    {
        var parts = line.Text.Split(" setoptions ", 2);
        var id = DetailInLine().Matches(line.Text).LastOrDefault()?.Groups["value"].Value ?? "";
        var sets = parts[0].Split("set ", StringSplitOptions.RemoveEmptyEntries);
        return Element(name, [(Id, id), .. parts.Length > 1 ? Pairs(parts[1]) : []], [.. sets.Select(OldSet)]);
    }

    private static CibElement OldSet(string text)
    {
        var members = text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .TakeWhile(w => !w.Contains('=') && !w.StartsWith('('));
        return Element("resource_set", Pairs(text), [.. members.Select(Reference)]);
    }

    /// <summary><c>Set Constraint: ID</c>, with its options and sets below it.</summary>
    private static CibElement Sets(string name, IndentedLine line)
    {
        var sets = line.Below.Where(l => l.Text.StartsWith("Resource Set:", StringComparison.Ordinal)).ToArray();
        var own = line.Below.Except(sets).SelectMany(l => Pairs(l.Text));
        return Element(
            name,
            [(Id, line.Text.Split(' ')[^1]), .. own],
            [.. sets.Select(s => Set(s, isOrder: name == Order))]
        );
    }

    private static CibElement Set(IndentedLine set, bool isOrder)
    {
        var line = set.Below.Find(l => l.Text.StartsWith("Resources:", StringComparison.Ordinal))?.Text ?? "";
        string[] members = [.. QuotedName().Matches(line).Select(m => m.Groups["name"].Value)];
        var options = set.Below.SelectMany(l => Pairs(l.Text));
        if (isOrder && members.Length > 1 && members.SequenceEqual(members.Order(StringComparer.Ordinal)))
            options = options.Append((MaybeSorted, "by name"));
        return Element("resource_set", options, [.. members.Select(Reference)]);
    }

    private static CibElement Reference(string id) => Element("resource_ref", [(Id, id)]);

    /// <summary><c>Resource: pg</c>, or <c>Resource pattern: vip-.*</c>, with its nodes and rules below it.</summary>
    private static IEnumerable<CibElement> OldLocations(IndentedLine resource)
    {
        var named = resource.Text.Split(':', 2);
        var rsc = (named[0] == "Resource" ? "rsc" : "rsc-pattern", named[1].Trim());
        return resource.Below.SelectMany(l =>
            l switch
            {
                _ when l.Text.StartsWith("Constraint", StringComparison.Ordinal) =>
                [
                    Element(Location, [(Id, l.Text.Split(' ')[^1]), rsc], [.. Rules(l)]),
                ],
                _ when l.Below.Count > 0 => l.Below.Select(n => Node(n, rsc)),
                _ => [Node(l, rsc)],
            }
        );
    }

    /// <summary><c>Node: beta (score:200) (id:ID)</c>, or <c>Enabled on: beta (score:200)</c>.</summary>
    private static CibElement Node(IndentedLine line, (string, string) rsc) =>
        Element(Location, [rsc, ("node", line.Text.Split(": ", 2)[^1].Split(' ')[0]), .. Details(line)]);

    /// <summary><c>resource 'web' prefers node 'alpha' with score 100 (id: ID)</c>, or without a node and with rules
    /// below it.</summary>
    private static CibElement NewLocation(IndentedLine line)
    {
        if (LocationLine().Match(line.Text) is not { Success: true } match)
            return Other(line, Location);
        var sign = match.Groups["verb"].Value == "avoids" ? "-" : "";
        (string Name, string Value)[] words =
        [
            (match.Groups["pattern"].Length > 0 ? "rsc-pattern" : "rsc", match.Groups["rsc"].Value),
            ("role", match.Groups["role"].Value),
            ("node", match.Groups["node"].Value),
            ("score", match.Groups["score"].Length > 0 ? $"{sign}{match.Groups["score"].Value}" : ""),
        ];
        return Element(Location, [.. words.Where(w => w.Value.Length > 0), .. Details(line)], [.. Rules(line)]);
    }

    private static bool IsRule(IndentedLine line) =>
        line.Text.StartsWith("Rule", StringComparison.Ordinal) && line.Text is not "Rules:";

    private static IEnumerable<CibElement> Rules(IndentedLine line) =>
        line.All()
            .Where(IsRule)
            .Select(r => Element("rule", Pairs(r.Text), [.. r.Below.SelectMany(l => l.All()).Select(Expression)]));

    /// <summary><c>Expression: #uname eq alpha</c>, or <c>Expression: not_defined pingd</c>.</summary>
    private static CibElement Expression(IndentedLine line)
    {
        var words = line.Text.Split(" (")[0].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return words switch
        {
            [
                "Expression:",
                var attribute,
                ("eq" or "ne" or "lt" or "gt" or "lte" or "gte")
                and var operation,
                var value,
            ] => Element("expression", [("attribute", attribute), ("operation", operation), ("value", value)]),
            ["Expression:", ("defined" or "not_defined") and var operation, var attribute] => Element(
                "expression",
                [("attribute", attribute), ("operation", operation)]
            ),
            _ => Element("date_expression", [(Text, line.Text)]),
        };
    }

    /// <summary>With a role, as in <c>Promoted resource 'db'</c>.</summary>
    [GeneratedRegex(
        @"^((?<how>[A-Z]\w+) )?(resource )?'?(?<one>[^\s']+)'? with "
            + @"((?<how2>[A-Z]\w+) (?=resource '))?(resource )?'?(?<other>[^\s']+)'?",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex ColocationLine();

    [GeneratedRegex(
        @"^((?<how>start|stop|promote|demote) )?(resource )?'?(?<one>[^\s']+)'? then "
            + @"((?<how2>start|stop|promote|demote) )?(resource )?'?(?<other>[^\s']+)'?",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex OrderLine();

    [GeneratedRegex(
        @"^((?<role>[A-Z]\w+) )?resource (?<pattern>pattern )?'(?<rsc>[^']+)'"
            + @"( (?<verb>prefers|avoids) node '(?<node>[^']+)' with score (?<score>\S+))?",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex LocationLine();

    [GeneratedRegex(
        @"\((?<name>[a-z-]+): ?(?<value>[^)]+)\)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex DetailInLine();

    [GeneratedRegex("'(?<name>[^']+)'", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex QuotedName();
}
