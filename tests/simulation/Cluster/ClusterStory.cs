using Drcm.Simulation.Cluster.Directories;
using Drcm.Simulation.Cluster.Drbd;
using Drcm.Simulation.Cluster.Hosts;
using Drcm.Simulation.Cluster.Postgres;
using Drcm.Simulation.Cluster.Roles;
using Drcm.Simulation.Cluster.SeveralSites;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Simulation.Cluster;

/// <summary>A whole run as text: the cluster, its seed, and the faults. The same text always gives the same
/// run.</summary>
/// <param name="Seed">For the cluster, its clocks, and all random behaviour of a calm network and calm scripts.</param>
/// <param name="Nodes">Number of nodes.</param>
/// <param name="Snapshots">Percentage of starts and of lagging reads that get a snapshot.</param>
/// <param name="IsUpgraded">Every node begins with an earlier release, and each is upgraded at some time.</param>
/// <param name="Shape">Name of a fixed cluster, one of <see cref="Shapes"/>. Empty: the seed determines the cluster.
/// "pair": the same, for two nodes that may continue alone.</param>
internal sealed record ClusterStory(
    ulong Seed,
    int Nodes,
    int Snapshots,
    IReadOnlyList<FaultStep> Steps,
    string Shape = "",
    bool IsUpgraded = false
)
{
    /// <summary>The story has a majority that is lost for good.</summary>
    public bool LosesMajority => Steps.Any(s => s.Verb == "lose");

    private static readonly SortedDictionary<string, Func<int, ClusterDefinition>> Shapes = new(StringComparer.Ordinal)
    {
        ["plain"] = WorldCluster.Of,
        [WorldRole.Shape] = WorldRole.Cluster,
        ["fenced"] = WorldCluster.Fenced,
        ["plain-witness"] = n => WorldCluster.WithArbitrator(WorldCluster.Witnessed(n)),
        ["plain-pair"] = n => WorldCluster.WithArbitrator(WorldCluster.Of(n)),
        [Balancers] = WorldCluster.Balancers,
        ["fenced-pair"] = n => WorldCluster.Fenced(n) with { GoesAlone = false },
        ["cable-pair"] = n => WorldCluster.WithCable(WorldCluster.WithArbitrator(WorldCluster.Of(n))),
        ["plain-database-witness"] = n => DatabaseCluster.Of(n, hasWitness: true),
        ["plain-database-pair"] = n => WorldCluster.WithArbitrator(DatabaseCluster.Of(n, hasWitness: false)),
        [SiteStories.Plain] = SiteStories.WithoutDatabase,
        [SiteStories.Database] = SiteStories.WithDatabase,
        ["plain-disk-witness"] = n => DiskCluster.Of(n),
        ["plain-disk-pair"] = n => WorldCluster.WithArbitrator(DiskCluster.Of(n)),
    };

    /// <summary>Two nodes with <c>boot_alone</c>.</summary>
    public const string Balancers = "balancer-pair";

    /// <summary>A cluster with a replicated database. The seed determines everything else.</summary>
    public const string Database = "database";

    /// <summary>The same, on two nodes that may continue alone.</summary>
    public const string DatabasePair = "database-pair";

    /// <summary>The same two with a DRBD resource in place of the database.</summary>
    public const string Disk = "disk";

    public const string DiskPair = "disk-pair";

    /// <summary>The same two with a replicated directory.</summary>
    public const string Directory = "directory";

    public const string DirectoryPair = "directory-pair";

    /// <summary>After the shape of a cluster with a database: it has a DRBD resource as well.</summary>
    public const string AndDisk = "+disk";

    /// <summary>Two nodes that may continue alone. The seed determines everything else.</summary>
    private const string Pair = "pair";

    private const string Upgraded = "upgraded";

    /// <summary>Before <see cref="EarlierLevel"/>, at the end of the first line.</summary>
    private const string From = "from=";

    private const string Migrated = "migrated";

    /// <summary>Every host begins with the DataReel Cluster Manager, and the steps upgrade one after the
    /// other.</summary>
    public bool IsMigrated { get; init; }

    /// <summary>Feature level of the earlier release: hosts are upgraded from it, and downgraded to it.</summary>
    public int EarlierLevel { get; init; } = FeatureLevel.First;

    /// <summary>Feature level of the release that every host begins with.</summary>
    public int FirstLevel =>
        IsMigrated ? WorldHost.BeforeDrcm
        : IsUpgraded ? EarlierLevel
        : FeatureLevel.Newest;

    /// <summary>The remainder of the seeds whose addresses have a check.</summary>
    private const int ChecksTurn = 2;

    /// <summary>Creates the story of a seed.</summary>
    /// <param name="nodes">Null: the seed determines the number.</param>
    /// <param name="faulty">How long faults are injected.</param>
    /// <param name="isPair">Two nodes without a witness, of which one may continue alone.</param>
    /// <param name="isUpgraded">See <see cref="IsUpgraded"/>. Nodes are upgraded in random order between the faults,
    /// and sometimes downgraded.</param>
    public static ClusterStory Of(ulong seed, int? nodes, TimeSpan faulty, bool isPair = false, bool isUpgraded = false)
    {
        if (isPair)
            nodes = 2;
        var random = new SplitMix64(seed ^ 0x5DEECE66D);
        var size = nodes ?? Sizes[random.Below(Sizes.Length)];
        var names = Enumerable.Range(1, size).Select(n => new NodeId($"n{n}")).ToArray();
        var snapshots = random.Below(3) * 40;
        var steps = new List<FaultStep>();
        for (var at = TimeSpan.Zero; at < faulty; at += steps[^1].After)
            steps.Add(FaultVerbs.Random(random, names, isPair));
        if (seed % 8 == 5)
            AddFaults(steps, names, "unplug", new SplitMix64(seed ^ 0x6C078965));
        if (seed % 8 == ChecksTurn)
            AddFaults(steps, names, "ail", new SplitMix64(seed ^ 0x1B873593));
        if (isUpgraded)
            AddUpgrades(steps, names, new SplitMix64(seed ^ 0x2545F491));
        return new ClusterStory(seed, size, snapshots, steps, isPair ? Pair : "", isUpgraded);
    }

    /// <summary>Creates the story of a seed in which a majority is lost for good.</summary>
    /// <param name="nodes">Null: the seed determines the number.</param>
    public static ClusterStory OfLostMajority(ulong seed, int? nodes)
    {
        var random = new SplitMix64(seed ^ 0x3C6EF372);
        var size = nodes ?? Sizes[random.Below(Sizes.Length)];
        return new ClusterStory(
            seed,
            size,
            random.Below(3) * 40,
            LostMajority.Steps(random, [.. Enumerable.Range(1, size).Select(n => new NodeId($"n{n}"))])
        );
    }

    /// <summary>Faults that only every eighth story has: pulled service cables, or bad checks. They use random numbers
    /// of their own, so that all other stories stay as they were.</summary>
    private static void AddFaults(List<FaultStep> steps, NodeId[] names, string verb, SplitMix64 random)
    {
        for (var i = 1 + random.Below(4); i > 0; i--)
            steps.Insert(
                random.Below(steps.Count + 1),
                new FaultStep(
                    TimeSpan.FromMilliseconds(random.Below(800)),
                    verb,
                    names[random.Below(names.Length)],
                    [],
                    1 + random.Below(20_000)
                )
            );
    }

    /// <summary>The same story in a cluster that begins with the release before this one.</summary>
    public ClusterStory FromPreviousRelease()
    {
        var steps = Steps.ToList();
        NodeId[] names = [.. Enumerable.Range(1, Nodes).Select(n => new NodeId($"n{n}"))];
        if (!IsUpgraded)
            AddUpgrades(steps, names, new SplitMix64(Seed ^ 0x2545F491));
        return this with { Steps = steps, IsUpgraded = true, EarlierLevel = FeatureLevel.Newest - 1 };
    }

    private static void AddUpgrades(List<FaultStep> steps, NodeId[] names, SplitMix64 random)
    {
        foreach (var name in names)
        {
            if (random.Below(100) < 30)
                steps.Insert(random.Below(steps.Count + 1), new FaultStep(TimeSpan.Zero, "downgrade", name, [], 1));
            steps.Insert(random.Below(steps.Count + 1), new FaultStep(TimeSpan.Zero, "upgrade", name, [], 1));
        }
    }

    /// <summary>Mostly small clusters: they are the most common, and more faults hit the same owner.</summary>
    private static readonly int[] Sizes = [3, 3, 3, 3, 4, 4, 5, 5, 5, 6, 7, 9];

    /// <summary>The configuration that the cluster begins with. The release that every host begins with knows all of
    /// it.</summary>
    public ClusterDefinition Definition => Of(IsUpgraded ? EarlierLevel : FeatureLevel.Newest);

    /// <summary>The same configuration with the features of the newest release. An operator applies it after the
    /// upgrade.</summary>
    public ClusterDefinition DefinitionAfterUpgrade => Of(FeatureLevel.Newest);

    public override string ToString()
    {
        var text = new StringBuilder(
            $"cluster seed={Seed} nodes={Nodes} snapshots={Snapshots}{(Shape.Length > 0 ? $" {Shape}" : "")}"
                + $"{(IsUpgraded ? $" {Upgraded}" : "")}{(IsMigrated ? $" {Migrated}" : "")}\n"
        );
        if (EarlierLevel != FeatureLevel.First)
            text.Insert(text.Length - 1, $" {From}{EarlierLevel}");
        foreach (var step in Steps)
            text.Append(step).Append('\n');
        return text.ToString();
    }

    /// <summary>Reads a story. Lines that begin with # are comments.</summary>
    /// <exception cref="FormatException">A line is invalid; the message contains it.</exception>
    public static ClusterStory Parse(string text)
    {
        var lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Where(l => l[0] != '#')
            .ToArray();
        if (lines.Length > 0 && Value(lines[0].Split(' ')[^1], From) is { } level and < FeatureLevel.Newest)
        {
            lines[0] = lines[0][..lines[0].LastIndexOf(' ')];
            return Parse(string.Join('\n', lines)) with { EarlierLevel = (int)level };
        }
        var isMigrated = lines.Length > 0 && lines[0].EndsWith($" {Migrated}", StringComparison.Ordinal);
        if (isMigrated)
            lines[0] = lines[0][..^(Migrated.Length + 1)];
        var isUpgraded = lines.Length > 0 && lines[0].EndsWith($" {Upgraded}", StringComparison.Ordinal);
        if (isUpgraded)
            lines[0] = lines[0][..^(Upgraded.Length + 1)];
        if (
            lines.Length > 0
            && lines[0].Split(' ') is ["cluster", var seed, var nodes, var snapshots, .. var shape]
            && (
                shape is [] or [Directory or DirectoryPair]
                || (
                    shape is [var only]
                    && (
                        only
                            is Pair
                                or Database
                                or DatabasePair
                                or Disk
                                or DiskPair
                                or Database + AndDisk
                                or DatabasePair + AndDisk
                        || Shapes.ContainsKey(only)
                    )
                )
            )
            && Value(seed, "seed=") is { } first
            && Value(nodes, "nodes=") is { } size and >= 2 and <= 9
            && Value(snapshots, "snapshots=") is { } share
        )
            return new ClusterStory(
                first,
                (int)size,
                (int)share,
                [.. lines.Skip(1).Select(FaultStep.Parse)],
                string.Concat(shape),
                isUpgraded
            )
            {
                IsMigrated = isMigrated,
            };
        throw new FormatException("a story begins with a line like 'cluster seed=7 nodes=3 snapshots=0'");
    }

    /// <summary>Shorter versions of this story, the shortest first. When a step is removed, the next step keeps its
    /// time.</summary>
    public IEnumerable<ClusterStory> Smaller()
    {
        for (var size = Steps.Count / 2; size > 0; size /= 2)
        {
            for (var from = 0; from + size <= Steps.Count; from += (size + 1) / 2)
                yield return Without(from, size);
        }
        if (Snapshots > 0)
            yield return this with
            {
                Snapshots = 0,
            };
    }

    private ClusterDefinition Of(int level) =>
        Shape switch
        {
            Pair => AsPair(Random(level), Seed),
            Database => DatabaseCluster.Random(new SplitMix64(Seed + 17), Nodes),
            DatabasePair => AsPair(DatabaseCluster.Random(new SplitMix64(Seed + 17), Nodes), Seed / 4),
            Directory => DirectoryCluster.Of(Seed, Nodes),
            DirectoryPair => AsPair(DirectoryCluster.Of(Seed, Nodes), Seed / 4),
            Disk => DiskCluster.Random(Seed, Nodes),
            DiskPair => AsPair(DiskCluster.Random(Seed, Nodes), Seed / 4),
            Database + AndDisk or DatabasePair + AndDisk => DiskCluster.Beside(
                (this with { Shape = Shape[..^AndDisk.Length] }).Of(level)
            ),
            _ => Shapes.TryGetValue(Shape, out var of) ? of(Nodes) : Random(level),
        };

    /// <summary>In one of four clusters, keep-alives use only the direct cable.</summary>
    private static ClusterDefinition AsPair(ClusterDefinition cluster, ulong turn) =>
        (turn % 4) switch
        {
            0 => WorldCluster.WithCable(WorldCluster.WithArbitrator(cluster)),
            1 => WorldCluster.WithAgents(cluster) with { GoesAlone = false },
            _ => WorldCluster.WithArbitrator(cluster),
        };

    private ClusterDefinition Random(int level)
    {
        var cluster = RandomCluster.Of(new SplitMix64(Seed + 17), Nodes, level);
        return level >= FeatureLevel.Third && Seed % 8 == ChecksTurn ? WorldCluster.WithCheck(cluster) : cluster;
    }

    private ClusterStory Without(int from, int count)
    {
        var steps = Steps.ToList();
        var time = steps.Skip(from).Take(count).Aggregate(TimeSpan.Zero, (sum, s) => sum + s.After);
        steps.RemoveRange(from, count);
        if (from < steps.Count)
            steps[from] = steps[from] with { After = steps[from].After + time };
        return this with { Steps = steps };
    }

    private static ulong? Value(string text, string key) =>
        text.StartsWith(key, StringComparison.Ordinal)
        && ulong.TryParse(text[key.Length..], NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            ? value
            : null;
}
