using Drcm.StateMachine;

namespace Drcm.Simulation.Cluster.Statements;

/// <summary>Random stories in which one fault lasts, and then one or several hosts fail at the same moment.</summary>
internal static class LastingStories
{
    /// <summary>Longer than any story, in milliseconds.</summary>
    private const int Lasting = 600_000;

    /// <summary>A slot that has changed within so many milliseconds may still be on its way.</summary>
    private const int MoveTime = 2_000;

    /// <summary>The remainder of the seeds whose fault ends, so that its outages can be measured.</summary>
    private const int OutageTurn = 4;

    /// <summary>The remainder of those among them in which daemons die, and their hosts stay on.</summary>
    private const int DaemonTurn = 14;

    /// <summary>The remainder of those among them in which resources are stopped in order.</summary>
    private const int StopTurn = 24;

    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Noticed = TimeSpan.FromSeconds(10);

    private static readonly string[] Faults = ["wait", "full-disk", "cut", "cut-out", "delay", "power-off"];
    private static readonly string[] Wishes = ["standby", "move", "stop", "maintenance", "maintain"];

    /// <summary>The cluster of that story, with other steps.</summary>
    /// <param name="isOfDisks">The fault that lasts is one of <see cref="SickDisks"/>.</param>
    public static ClusterStory Of(ClusterStory story, bool isOfDisks = false)
    {
        var random = new SplitMix64(story.Seed ^ 0x1F83D9AB);
        var nodes = Shuffled();
        if (story.Seed % 5 == OutageTurn && !isOfDisks)
            return story with { Steps = Outage(random, nodes, story.Seed % 25) };
        var isWish = random.Chance(0.3) && !isOfDisks;
        var verb = isWish ? Wishes[random.Below(Wishes.Length)] : Faults[random.Below(Faults.Length)];
        var number = isWish || verb == "delay" ? random.Between(20, 150) : Lasting;
        List<FaultStep> steps =
        [
            isOfDisks ? SickDisks.Fault(random, story.Nodes, Lasting) : new(Calm, verb, nodes[0], [nodes[1]], number),
            new(isOfDisks ? Noticed * 2 : Noticed, "check-causes", nodes[0], [], MoveTime),
        ];
        if (isWish && random.Chance(0.6))
            steps.Add(new(TimeSpan.Zero, "try-remedies", nodes[1], [], 1));
        var lost = Shuffled()[..(story.Nodes > 2 && random.Chance(0.35) ? 2 : 1)];
        steps.Add(new(TimeSpan.Zero, "try-loss", lost[0], lost, 1));
        steps.Add(new(TimeSpan.Zero, "check-causes", nodes[0], [], MoveTime));
        return story with { Steps = steps };

        NodeId[] Shuffled() =>
            [.. Enumerable.Range(1, story.Nodes).OrderBy(_ => random.Below(1000)).Select(n => new NodeId($"n{n}"))];
    }

    /// <summary>Some hosts are cut off, lose their power, or stop resources. One keeps its power: nothing records when
    /// the last one failed.</summary>
    private static FaultStep[] Outage(SplitMix64 random, NodeId[] nodes, ulong turn)
    {
        var (verb, time) = (random.Chance(0.5) ? "cut" : "power-off", random.Between(3000, 12_000));
        if (turn == DaemonTurn)
            verb = "kill-daemon";
        var count = 1 + random.Below(nodes.Length - 1);
        // If most daemons are shut down, a resource that cannot move may stop and start without any event.
        if (turn == StopTurn)
            verb = count * 2 < nodes.Length && random.Chance(0.7) ? "shutdown" : "standby";
        return
        [
            new(Calm, "wait", nodes[0], [], 1),
            .. nodes.Take(count).Select(n => new FaultStep(default, verb, n, nodes, time)),
            new(TimeSpan.Zero, "check-outages", nodes[0], [], time + (int)Noticed.TotalMilliseconds),
        ];
    }
}
