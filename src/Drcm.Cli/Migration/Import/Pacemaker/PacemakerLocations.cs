using System.Text.RegularExpressions;
using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>What location constraints say about each resource: a score for each node.</summary>
internal sealed class PacemakerLocations
{
    private static readonly TimeSpan PatternMax = TimeSpan.FromSeconds(1);

    private readonly ImmutableArray<PacemakerUnit> _units;
    private readonly ImportedCluster _cluster;
    private readonly ILookup<string, string> _tags;
    private readonly List<(string Id, string Node, long Score)> _scores = [];

    public PacemakerLocations(CibElement configuration, ImmutableArray<PacemakerUnit> units, ImportedCluster cluster)
    {
        (_units, _cluster) = (units, cluster);
        _tags = configuration
            .All("tag")
            .SelectMany(t => t.Children.Select(c => (Tag: t.Id, c.Id)))
            .ToLookup(t => t.Tag, t => t.Id);
        foreach (var constraint in configuration.All("rsc_location"))
            Read(constraint);
    }

    /// <summary>The scores of a node for a resource. Those of a group's members count for the group.</summary>
    /// <returns>Empty: no constraint names both.</returns>
    public IEnumerable<long> Scores(PacemakerUnit unit, string node) =>
        _scores.Where(s => s.Node == node && unit.Has(s.Id)).Select(s => s.Score);

    private void Read(CibElement constraint)
    {
        var (ids, others) = Split(Named(constraint));
        if (ids.Length == 0 || constraint["role"] is not ("" or "Started"))
            return;
        if (constraint.Id.StartsWith("cli-", StringComparison.Ordinal))
        {
            LeaveMove(constraint, ids);
            return;
        }
        (string Node, long Score)[] scores = [.. constraint["node"].Length > 0 ? Plain(constraint) : Rule(constraint)];
        if (scores.Length == 0)
            return;
        _scores.AddRange(ids.SelectMany(id => scores.Select(s => (id, s.Node, s.Score))));
        Settle(constraint);
        if (others.Length > 0)
            _cluster.Leave(
                $"{constraint.Name} {constraint.Id}: counts only for {string.Join(", ", ids)}, not for "
                    + $"{string.Join(", ", others)}"
            );
    }

    /// <summary>A move with a lifetime has its node and score in a rule.</summary>
    private void LeaveMove(CibElement constraint, string[] ids)
    {
        var node = constraint.All("expression").FirstOrDefault()?["value"] ?? constraint["node"];
        var score = constraint.All("rule").FirstOrDefault()?["score"] ?? constraint["score"];
        _cluster.Leave(
            $"{constraint.Id} is the rest of a move (pcs resource move or ban, crm resource move) and is left "
                + $"out: {string.Join(", ", ids)} {(score.StartsWith('-') ? "may run" : "need not stay")} on {node}"
        );
        Settle(constraint);
    }

    /// <summary>The IDs of imported resources, and all others.</summary>
    private (string[] Known, string[] Others) Split(IEnumerable<string> ids)
    {
        var known = ids.ToLookup(id => _units.Any(u => u.Has(id)));
        return ([.. known[true]], [.. known[false]]);
    }

    /// <summary>Marks what a constraint says about nodes.</summary>
    public static void Settle(CibElement constraint)
    {
        constraint.Settle("rsc", "rsc-pattern", "role", "node", "score");
        foreach (var inner in constraint.Children.SelectMany(c => c.All()))
            inner.Settle("score", "boolean-op", "attribute", "operation", "value", "type", "sequential");
    }

    /// <summary>The resources of a constraint: one, those of a tag or a set, or those whose names match. Patterns are
    /// not compared with the members of groups.</summary>
    private IEnumerable<string> Named(CibElement constraint)
    {
        if (constraint["rsc"] is { Length: > 0 } id)
            return _tags.Contains(id) ? _tags[id] : [id];
        var pattern = constraint["rsc-pattern"];
        if (pattern.Length == 0)
            return constraint.All("resource_ref").Select(r => r.Id);
        var isNegated = pattern.StartsWith('!');
        return _units.Select(u => u.Id).Where(u => IsMatch(u, isNegated ? pattern[1..] : pattern) != isNegated);
    }

    private static bool IsMatch(string id, string pattern)
    {
        try
        {
            return Regex.IsMatch(id, pattern, RegexOptions.CultureInvariant, PatternMax);
        }
        catch (Exception e) when (e is ArgumentException or RegexMatchTimeoutException)
        {
            return false;
        }
    }

    /// <summary>A constraint with a rule only counts at times, so it is left out.</summary>
    private IEnumerable<(string Node, long Score)> Plain(CibElement constraint)
    {
        if (constraint.All("rule").Any() || CibScore.Of(constraint["score"]) is not { } score)
            return [];
        return Node(constraint["node"]) is { } node ? [(node, score)] : [];
    }

    /// <summary>A rule that only compares the name of the node, as crmsh writes it.</summary>
    private IEnumerable<(string Node, long Score)> Rule(CibElement constraint)
    {
        if (constraint.Children is not [{ Name: "rule", Children: [{ Name: "expression" } expression] } rule])
            return [];
        var node = expression["attribute"] == "#uname" ? Node(expression["value"]) : null;
        if (node is null || CibScore.Of(rule["score"]) is not { } score)
            return [];
        return expression["operation"] switch
        {
            "eq" => [(node, score)],
            "ne" => _cluster.Nodes.Where(n => n.Name != node).Select(n => (n.Name, score)),
            _ => [],
        };
    }

    private string? Node(string uname) => _cluster.Nodes.Find(n => n.Hostname == uname)?.Name;
}
