using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster;

/// <summary>Most hosts are lost for good, and an operator continues the cluster with the rest. Then lost hosts return
/// with their old spools: together or one by one, before or after the auth key was rotated.</summary>
internal static class LostMajority
{
    /// <summary>How often the operator tries to recover the cluster.</summary>
    private const int Tries = 6;

    /// <summary>Faults of hosts that return. The other hosts have no faults then, because a returned majority is
    /// refused only while it reaches one of them.</summary>
    private static readonly (string Verb, int NumberMax)[] OfReturned =
    [
        ("kill-daemon", 1500),
        ("kill-guard", 300),
        ("reboot", 800),
        ("freeze-daemon", 3000),
        ("full-disk", 2000),
        ("slow-disk", 500),
        ("fail-stop", 1500),
    ];

    public static List<FaultStep> Steps(SplitMix64 random, IReadOnlyList<NodeId> names)
    {
        var steps = new List<FaultStep>();
        for (var i = random.Below(6); i > 0; i--)
            steps.Add(FaultVerbs.Random(random, names));
        // Nobody recovers a cluster whose hosts are merely cut off.
        steps.Add(Step(1500 + random.Below(1500), "mend", names[0], 1));
        var order = names.OrderBy(_ => random.Below(1000)).ToArray();
        var lost = order[..((names.Count / 2) + 1 + random.Below((names.Count - 1) / 2))];
        steps.AddRange(lost.Select(l => Step(random.Below(200), "lose", l, 1)));
        for (var i = 0; i < Tries; i++)
            steps.Add(Step(1000 + random.Below(1500), "recover", order[^1], 1));
        if (random.Below(100) < 60)
            steps.Add(Step(random.Below(3000), "rotate-key", names[0], 1));
        if (random.Below(100) < 30)
            steps.Add(Step(0, "loss", names[0], 1 + random.Below(20)));
        foreach (var one in lost.OrderBy(_ => random.Below(1000)).Take(1 + random.Below(lost.Length)))
        {
            steps.Add(
                Step(
                    random.Below(random.Below(100) < 50 ? 50 : 3000),
                    random.Below(100) < 85 ? "return" : "erase",
                    one,
                    1
                )
            );
            if (random.Below(100) >= 40)
                continue;
            var (verb, most) = OfReturned[random.Below(OfReturned.Length)];
            steps.Add(
                new FaultStep(TimeSpan.FromMilliseconds(random.Below(2500)), verb, one, names, 1 + random.Below(most))
            );
        }
        steps.Add(Step(6000, "wait", names[0], 1));
        return steps;
    }

    /// <summary>An operator recovers the cluster, but only if he has seen that every host that would be left behind is
    /// off. He uses the host with the newest log.</summary>
    public static void Recover(World world, WorldHost host, FaultStep step)
    {
        if (
            world
                .Hosts.Values.Where(h => h.Log == world.Log && h.Outlook is { Refusal: null })
                .OrderByDescending(h => h.Applied)
                .ThenByDescending(h => h == host)
                .FirstOrDefault()
            is not { } best
        )
            return;
        var lost = best.Outlook!.Lost;
        if (lost.Any(l => world.Hosts[l.Node].IsOn && !l.HasNewSpool))
            return;
        best.Recover(
            new RecoveryOrder([.. lost.Select(l => l.Node)], "operator test", DateTimeOffset.UnixEpoch + world.Now)
        );
    }

    /// <summary>Lets a lost host return with an empty spool, or with its old one if the cluster was not recovered.
    /// Before a recovery no node can join, so an erased spool would be one more loss.</summary>
    public static void Replace(World world, WorldHost host, FaultStep step)
    {
        if (world.Truth.Recovery is null)
            host.Return();
        else
            host.Erase();
    }

    private static FaultStep Step(int after, string verb, NodeId node, int number) =>
        new(TimeSpan.FromMilliseconds(after), verb, node, [], number);
}
