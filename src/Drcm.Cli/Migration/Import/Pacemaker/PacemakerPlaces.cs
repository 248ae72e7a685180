using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>Finds home and backup nodes. Resources that run together have the same ones, because a resource starts only
/// where all its nodes allow it.</summary>
/// <param name="isOptIn">True if a resource runs only where a constraint allows it.</param>
internal sealed class PacemakerPlaces(
    ImportedCluster cluster,
    PacemakerLocations locations,
    PacemakerDefaults defaults,
    ImmutableArray<PacemakerUnit> units,
    bool isOptIn
)
{
    private readonly Dictionary<string, string> _homes = [];
    private ImmutableArray<PacemakerUnit[]> _sets = [];

    /// <param name="together">Names of resources that run on one node.</param>
    /// <param name="apart">Names of resources that avoid each other.</param>
    public void Place(
        ImmutableArray<(string One, string Other)> together,
        ImmutableArray<(string One, string Other)> apart
    )
    {
        _sets = [.. Sets(together)];
        foreach (var set in _sets)
        {
            var nodes = Allowed(set);
            if (nodes.Length == 0)
            {
                cluster.Leave(
                    $"{Names(set)}: the location constraints allow no node; write them into the lists of "
                        + "a [CM_NODE]"
                );
                continue;
            }
            var avoided = apart
                .Concat(apart.Select(p => (One: p.Other, Other: p.One)))
                .Where(p => Array.Exists(set, u => u.Name == p.One))
                .Select(p => _homes.GetValueOrDefault(p.Other))
                .ToHashSet();
            var home = nodes.OrderBy(n => avoided.Contains(n.Name)).ThenByDescending(n => n.Score).First();
            Place(set, home, [.. nodes.Where(n => n != home).OrderByDescending(n => n.Score)]);
        }
    }

    /// <summary>The nodes that may run all of these, each with its score.</summary>
    public (string Name, long Score)[] Allowed(params PacemakerUnit[] set) =>
        [.. cluster.Nodes.Select(n => (n.Name, Score: Score(set, n.Name))).Where(n => n.Score >= 0)];

    /// <summary>True if two resources or groups run on one node, directly or because of others.</summary>
    public bool AreTogether(string one, string other) =>
        _sets.Any(s => Array.Exists(s, u => u.Name == one) && Array.Exists(s, u => u.Name == other));

    /// <summary>True if a floating address runs with the resource of this ID.</summary>
    public bool HaveAddress(string id) =>
        _sets
            .Where(s => Array.Exists(s, u => u.Has(id)))
            .SelectMany(s => s)
            .Any(u => u.Members.Any(m => m.Resource.Kind == ResourceKind.Ip));

    private static string Names(PacemakerUnit[] set) => string.Join(", ", set.Select(u => u.Name));

    private void Place(PacemakerUnit[] set, (string Name, long Score) home, (string Name, long Score)[] backups)
    {
        ImmutableArray<string> byScore = [.. backups.Select(b => b.Name)];
        foreach (var unit in set)
        {
            _homes[unit.Name] = home.Name;
            cluster.Change(unit.Name, listing => listing with { Home = home.Name, Backups = byScore });
        }
        Returns(set, home.Score, backups.Length == 0 ? 0 : backups.Max(b => b.Score));
    }

    /// <summary>A resource returns if it prefers its home by more than its stickiness.</summary>
    private void Returns(PacemakerUnit[] set, long home, long other)
    {
        var stickiness = CibScore.Sum(set.Select(u => u.Stickiness(defaults)));
        var failback = stickiness <= 0 || home > CibScore.Sum([other, stickiness]) ? "auto" : "manual";
        // The agents of PostgreSQL give the present primary the highest score, and drcm leaves it there too.
        if (failback == defaults.Failback || set.Any(u => u.Members[0].Resource.Kind == ResourceKind.Postgres))
            return;
        foreach (var unit in set)
            cluster.Change(unit.Name, listing =>
                listing with
                {
                    Options = listing.Options.Add($"failback={failback}"),
                }
            );
    }

    private long Score(PacemakerUnit[] set, string node) =>
        CibScore.Sum(
            set.SelectMany(unit =>
            {
                long[] scores = [.. locations.Scores(unit, node)];
                return isOptIn && scores.Length == 0 ? [-CibScore.Infinity] : scores;
            })
        );

    /// <summary>The resources that run on one node, directly or because of others; one that stands alone is a set of
    /// its own.</summary>
    private IEnumerable<PacemakerUnit[]> Sets(ImmutableArray<(string One, string Other)> together)
    {
        var sets = units.ToDictionary(u => u.Name, u => new HashSet<string> { u.Name });
        foreach (var (one, other) in together)
        {
            var all = sets[one];
            all.UnionWith(sets[other]);
            foreach (var name in all)
                sets[name] = all;
        }
        return sets.Values.Distinct().Select(names => units.Where(u => names.Contains(u.Name)).ToArray()).ToArray();
    }
}
