using Drcm.Simulation.Cluster.Postgres;
using Drcm.StateMachine;

namespace Drcm.Simulation.Cluster.Drbd;

/// <summary>Random stories of clusters with a DRBD resource: those of <see cref="DatabaseStories"/>, with faults of the
/// disks among their steps.</summary>
internal static class DiskStories
{
    private static readonly (string Verb, int Weight)[] Weights =
    [
        ("detach", 30),
        ("cut-drbd", 20),
        ("stop-drbd", 12),
        ("busy-drbd", 8),
        ("kill-handler", 3),
        ("accept-disk-loss", 15),
        ("reconnect-drbd", 12),
    ];

    /// <summary>These verbs take the rows of the disk's group for those of the database.</summary>
    private static readonly string[] OfAllRows = ["unlist", "remove-node"];

    private static readonly string[] OfDatabase =
    [
        "stop-by-hand",
        "promote-by-hand",
        "restore-by-hand",
        "accept-loss",
        "slow-copy",
        "change-database",
        "rollback",
    ];

    public static ClusterStory Of(ulong seed, ClusterOptions options)
    {
        var (story, random) = (DatabaseStories.Of(seed, options), new SplitMix64(seed ^ 0x9B05688C));
        var steps = new List<FaultStep>();
        if (random.Chance(0.3))
            steps.Add(Step(0, "own-cable", 1, 1));
        var isLost = false;
        foreach (var step in story.Steps)
        {
            isLost |= step.Verb == "lose";
            var isReplaced = OfAllRows.Contains(step.Verb) || (!options.HasDatabase && OfDatabase.Contains(step.Verb));
            steps.Add(isReplaced ? Next(random) with { After = step.After } : step);
            if (random.Chance(0.15))
                steps.Add(Next(random));
        }
        if (random.Chance(0.5))
            steps.InsertRange(isLost ? 0 : random.Below((steps.Count / 2) + 1), OldCopyFirst(random));
        var isPair = story.Shape == ClusterStory.DatabasePair;
        return story with
        {
            Steps = steps,
            Shape =
                options.HasDatabase ? $"{story.Shape}{ClusterStory.AndDisk}"
                : isPair ? ClusterStory.DiskPair
                : ClusterStory.Disk,
        };
    }

    private static FaultStep Next(SplitMix64 random)
    {
        var at = random.Below(Weights.Sum(v => v.Weight));
        return Step(0, Weights.First(v => (at -= v.Weight) < 0).Verb, 1 + random.Below(2), 1 + random.Below(8000));
    }

    /// <summary>One copy misses writes, the host of the other copy loses power, and the old copy is back before it.
    /// Single faults rarely do that.</summary>
    private static List<FaultStep> OldCopyFirst(SplitMix64 random)
    {
        var (old, missed) = (1 + random.Below(2), random.Between(200, 5000));
        List<FaultStep> steps =
        [
            Step(
                random.Between(1000, 4000),
                random.Below(4) switch
                {
                    0 => "cut-drbd",
                    1 => "stop-drbd",
                    _ => "detach",
                },
                old,
                missed + 200
            ),
            Step(missed, "power-off", 3 - old, random.Between(5000, 9000)),
        ];
        if (random.Chance(0.5))
            steps.Add(Step(0, "reboot", old, 500));
        steps.Add(Step(4000, random.Chance(0.3) ? "accept-disk-loss" : "wait", old, 1));
        return steps;
    }

    private static FaultStep Step(int after, string verb, int node, int number) =>
        new(TimeSpan.FromMilliseconds(after), verb, new NodeId($"n{node}"), [], number);
}
