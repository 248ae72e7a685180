using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;

namespace Drcm.Simulation.Cluster;

/// <summary>Disks of spools that are slow, pause or give errors, and random stories with them.</summary>
internal static class SickDisks
{
    /// <summary>A slow disk stays so until the faults end, or for this long.</summary>
    private static readonly TimeSpan SlowTime = TimeSpan.FromSeconds(40);

    private static readonly string[] Verbs = ["pause-disks", "pause-disks", "fail-disks", "slow-flushes"];
    private static readonly int[] FlushTimes = [20, 80, 80, 500, 2000];

    /// <summary>The disks of the step's other nodes pause with that of its node, and up to a second longer.</summary>
    public static void Pause(World world, WorldHost host, FaultStep step)
    {
        foreach (var (place, disk) in Of(world, host, step).Index())
            disk.Pause(world.Now + step.Duration + TimeSpan.FromMilliseconds(place * step.Number % 1000));
    }

    public static void Fail(World world, WorldHost host, FaultStep step)
    {
        foreach (var disk in Of(world, host, step))
            disk.Fail(world.Now + step.Duration);
    }

    public static void Slow(World world, WorldHost host, FaultStep step)
    {
        foreach (var disk in Of(world, host, step))
            disk.Slow(world.Now + SlowTime, step.Duration);
    }

    /// <summary>The cluster of that story. Three times, disks become sick, and some of its faults follow: at once, or
    /// when the nodes have noticed the disks.</summary>
    public static ClusterStory Among(ClusterStory story)
    {
        const int Turns = 3;
        var random = new SplitMix64(story.Seed ^ 0x428A2F98);
        var (faults, steps) = (new Queue<FaultStep>(story.Steps), new List<FaultStep>());
        for (var turn = 0; turn < Turns; turn++)
        {
            var fault = Fault(random, story.Nodes, random.Between(500, 25_000));
            steps.Add(fault with { After = TimeSpan.FromMilliseconds(random.Below(turn == 0 ? 6000 : 3000)) });
            steps.Add(new(TimeSpan.FromMilliseconds(random.Below(12_000)), "wait", fault.Node, [], 1));
            for (var count = random.Below(8); count > 0 && faults.TryDequeue(out var next); count--)
                steps.Add(next);
        }
        // A recovery and an upgrade need all their steps.
        if (story.LosesMajority || story.IsUpgraded)
            steps.AddRange(faults);
        return story with { Steps = steps };
    }

    /// <summary>A fault of one disk, or of all.</summary>
    public static FaultStep Fault(SplitMix64 random, int nodes, int milliseconds)
    {
        NodeId[] all = [.. Enumerable.Range(1, nodes).Select(n => new NodeId($"n{n}"))];
        var verb = Verbs[random.Below(Verbs.Length)];
        var number = verb == "slow-flushes" ? FlushTimes[random.Below(FlushTimes.Length)] : milliseconds;
        return new(TimeSpan.Zero, verb, all[random.Below(nodes)], random.Chance(0.3) ? all : [], number);
    }

    private static IEnumerable<WorldDisk> Of(World world, WorldHost host, FaultStep step) =>
        step.Others.Prepend(host.Id).Distinct().Select(node => world.Hosts[node].Disk);
}
