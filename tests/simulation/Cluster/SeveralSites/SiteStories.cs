using Drcm.Simulation.Cluster.Postgres;
using Drcm.Simulation.Cluster.Statements;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Simulation.Cluster.SeveralSites;

/// <summary>Clusters at two sites with a witness at a third place, and random stories of them.</summary>
internal static class SiteStories
{
    /// <summary>The shape with a replicated database.</summary>
    public const string Database = "sites-database";

    /// <summary>The shape in which each node has an address, a crontab and programs.</summary>
    public const string Plain = "sites";

    private const int Lasting = 600_000;

    public static ClusterDefinition WithDatabase(int nodes) => AtSites(DatabaseCluster.Of(nodes, hasWitness: true));

    public static ClusterDefinition WithoutDatabase(int nodes) => AtSites(WorldCluster.Witnessed(nodes));

    /// <summary>By the seed: the loss of a site, a broken link, that link and a host, another lasting fault, or many
    /// short faults.</summary>
    public static ClusterStory Of(ulong seed, ClusterOptions options)
    {
        var random = new SplitMix64(seed ^ 0x5BE0CD19);
        var nodes = options.Nodes ?? (random.Chance(0.3) ? 3 : 5);
        var hasDatabase = random.Chance(0.7);
        var story = new ClusterStory(seed, nodes, random.Below(3) * 40, [], hasDatabase ? Database : Plain);
        FaultStep[] start = [Step(0, "move", 1), Step(random.Below(2000), "lose-leader", 1), Step(4000, "wait", 1)];
        return (seed % 5) switch
        {
            0 => story with { Steps = [.. start, Step(0, "lose-site", 8000), Step(0, "check-causes", 2000)] },
            1 => story with { Steps = [.. start, Step(0, "try-link", 10_000), Step(0, "check-causes", 2000)] },
            2 => story with
            {
                Steps =
                [
                    .. start,
                    Step(0, "cut-sites", Lasting),
                    Step(random.Below(6000), "power-off", Lasting),
                    Step(12_000, "check-causes", 2000),
                ],
            },
            3 => story with { Steps = LastingStories.Of(story with { Seed = seed / 5 }).Steps },
            _ => story with { Steps = [.. Enumerable.Range(0, 24).Select(_ => Short())] },
        };

        FaultStep Short() =>
            random.Chance(0.2)
                ? Step(random.Below(1500), random.Chance(0.6) ? "cut-sites" : "site-off", 1 + random.Below(8000))
            : hasDatabase ? DatabaseStories.Next(random, Names(), isPair: false)
            : FaultVerbs.Random(random, Names());

        NodeId[] Names() => [.. Enumerable.Range(1, nodes).Select(n => new NodeId($"n{n}"))];

        FaultStep Step(int after, string verb, int number) =>
            new(TimeSpan.FromMilliseconds(after), verb, Names()[random.Below(nodes - 1)], [], number);
    }

    /// <summary>The nodes are at east and west in turn, so the order of the sections is not that of the
    /// sites.</summary>
    private static ClusterDefinition AtSites(ClusterDefinition definition) =>
        definition with
        {
            Nodes =
            [
                .. definition.Nodes.Select(
                    (node, i) => node.IsWitness ? node : node with { Site = i % 2 == 0 ? "east" : "west" }
                ),
            ],
        };
}
