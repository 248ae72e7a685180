using Drcm.StateMachine;

namespace Drcm.Simulation.Cluster.Postgres;

/// <summary>Random stories of clusters with a replicated database.</summary>
internal static class DatabaseStories
{
    /// <summary>Percentage of the steps that are chosen from <see cref="Weights"/>.</summary>
    private const int OwnShare = 45;

    /// <summary>Time of the faults before a majority is lost.</summary>
    private static readonly TimeSpan BeforeLoss = TimeSpan.FromSeconds(6);

    private static readonly int[] Sizes = [3, 3, 3, 4, 5];

    private static readonly (string Verb, int Weight)[] Weights =
    [
        ("power-off", 20),
        ("move", 15),
        ("stop-by-hand", 10),
        ("promote-by-hand", 8),
        ("restore-by-hand", 5),
        ("accept-loss", 12),
        ("slow-copy", 10),
        ("fail-steps", 10),
        ("backlog", 3),
        ("hang-disk", 3),
        ("die-slowly", 4),
        ("maintain", 4),
        ("end-maintain", 8),
        ("end-maintenance", 4),
        ("change-database", 6),
        ("unlist", 4),
        ("remove-node", 4),
        ("rollback", 10),
    ];

    /// <summary>These verbs change rows of other kinds, or remove the database.</summary>
    private static readonly string[] OfOtherRows = ["apply", "edit", "change-row"];

    /// <summary>Without a wish in the options, a third of the seeds are pairs. Of the others, a quarter lose their
    /// majority, and an eighth have one fault that lasts.</summary>
    public static ClusterStory Of(ulong seed, ClusterOptions options)
    {
        var isFree = options is { IsPair: false, IsRecovered: false };
        var isPair = options.IsPair || (isFree && (options.Nodes == 2 || (options.Nodes is null && seed % 3 == 2)));
        var isRecovered = !isPair && (options.IsRecovered || seed % 4 == 3);
        var random = new SplitMix64(seed ^ 0x510E527F);
        var size = isPair ? 2 : options.Nodes ?? Sizes[random.Below(Sizes.Length)];
        NodeId[] names = [.. Enumerable.Range(1, size).Select(n => new NodeId($"n{n}"))];
        var steps = new List<FaultStep>();
        if (isFree && !isPair && seed % 8 == 5 && options is { HasDisk: false, IsUpgraded: false, HasSickDisks: false })
            return new ClusterStory(seed, size, 0, OneDatabaseFault.Steps(random, names), ClusterStory.Database);
        for (var at = TimeSpan.Zero; at < (isRecovered ? BeforeLoss : options.Faulty); at += steps[^1].After)
            steps.Add(Next(random, names, isPair));
        if (isPair && random.Chance(0.5))
            steps.InsertRange(random.Below((steps.Count / 2) + 1), AloneInTurn(random, names));
        if (isRecovered)
            steps.AddRange(Recovery(random, names));
        return new ClusterStory(
            seed,
            size,
            random.Below(3) * 40,
            steps,
            isPair ? ClusterStory.DatabasePair : ClusterStory.Database
        );
    }

    /// <summary>Faults are rarer than in other clusters, so that the replicas catch up between some of them.</summary>
    public static FaultStep Next(SplitMix64 random, NodeId[] names, bool isPair)
    {
        var after = TimeSpan.FromMilliseconds(20 + random.Below(random.Chance(0.5) ? 500 : 3000));
        if (random.Below(100) < (isPair ? OwnShare / 2 : OwnShare))
        {
            var at = random.Below(Weights.Sum(v => v.Weight));
            return new FaultStep(
                after,
                Weights.First(v => (at -= v.Weight) < 0).Verb,
                names[random.Below(names.Length)],
                [],
                1 + random.Below(8000)
            );
        }
        var step = FaultVerbs.Random(random, names, isPair);
        // Rule 8 relies on the clocks of a pair, as its leases do.
        return OfOtherRows.Contains(step.Verb) || (isPair && step.Verb == "stop-clock")
            ? Next(random, names, isPair)
            : step with
            {
                After = after,
            };
    }

    /// <summary>One node is cut off, and the other loses power before that ends. Single faults rarely let both continue
    /// alone.</summary>
    private static FaultStep[] AloneInTurn(SplitMix64 random, NodeId[] names)
    {
        var (first, cut) = (random.Below(2), random.Between(4000, 7000));
        return
        [
            new FaultStep(Calm(random), "isolate", names[first], names, cut),
            new FaultStep(
                TimeSpan.FromMilliseconds(cut - random.Below(1000)),
                "power-off",
                names[1 - first],
                [],
                random.Between(4000, 8000)
            ),
            new FaultStep(Calm(random), "wait", names[0], [], 1),
        ];
    }

    /// <summary>Mostly enough for the faults before it to end.</summary>
    private static TimeSpan Calm(SplitMix64 random) => TimeSpan.FromMilliseconds(random.Between(3000, 8000));

    /// <summary>In half of the stories, the host that survives is off before, so that its log and its copy are
    /// old.</summary>
    private static List<FaultStep> Recovery(SplitMix64 random, NodeId[] names)
    {
        var steps = LostMajority.Steps(random, names);
        steps.RemoveAll(s => OfOtherRows.Contains(s.Verb));
        var survivor = steps.First(s => s.Verb == "recover").Node;
        if (random.Chance(0.5))
            steps.Insert(
                steps.FindIndex(s => s.Verb == "lose") - 1,
                new FaultStep(Calm(random), "power-off", survivor, [], 4000)
            );
        return steps;
    }
}
