namespace Drcm.Chaos.Disks;

/// <summary>What happens to the disks in one step.</summary>
internal enum DiskFault
{
    /// <summary>The disk of one host is slow.</summary>
    Slow,

    /// <summary>All disks are slow, and the owner of an address loses its power.</summary>
    SlowFailover,

    PauseOfOne,
    PauseOfAll,

    /// <summary>The disk of one host pauses until the cluster has reacted.</summary>
    Hang,

    /// <summary>The disk of one host returns errors until the cluster has reacted.</summary>
    Errors,

    /// <summary>All hosts lose their power, one after the other, while the others write about that.</summary>
    PowerCuts,
}

/// <param name="Hosts">Numbers of all hosts, in random order. A fault of one host hits the first.</param>
/// <param name="Flush">Time for a flush of a slow disk.</param>
/// <param name="Hold">Duration of a fault that does not wait for the cluster.</param>
internal sealed record DiskStep(DiskFault Fault, int[] Hosts, TimeSpan Flush, TimeSpan Hold)
{
    public int Host => Hosts[0];

    public override string ToString()
    {
        var flush = FormattableString.Invariant($"a flush takes {Flush.TotalMilliseconds:0} ms");
        var hold = FormattableString.Invariant($"{Hold.TotalSeconds:0.0} s");
        return Fault switch
        {
            DiskFault.Slow => $"{flush} on node{Host}, for {hold}",
            DiskFault.SlowFailover => $"{flush} on all hosts, and an owner loses its power",
            DiskFault.PauseOfOne => $"the disk of node{Host} pauses for {hold}",
            DiskFault.PauseOfAll => $"all disks pause for {hold}",
            DiskFault.Hang => $"the disk of node{Host} hangs",
            DiskFault.Errors => $"the disk of node{Host} returns errors",
            DiskFault.PowerCuts => $"hosts {string.Join(", ", Hosts)} lose their power within {hold}",
        };
    }
}

/// <summary>Chooses steps from a seed alone, in rounds. A round has every fault once, and a failover for each time
/// of a flush.</summary>
internal sealed class DiskSchedule(int seed, int hosts)
{
    private const double HoldSecondsLeast = 1;

    /// <summary>Some pauses last long enough for a daemon to report that its disk hangs.</summary>
    private const double HoldSecondsMost = 12;

    private static readonly int[] FlushesMs = [80, 500, 2000];

#pragma warning disable CA5394 // The schedule must be repeatable, not secret.
    private readonly Random _random = new(seed);

    public DiskStep[] NextRound()
    {
        DiskStep[] steps =
        [
            .. FlushesMs.Select(ms => Make(DiskFault.SlowFailover, ms)),
            .. Enum.GetValues<DiskFault>()
                .Where(fault => fault != DiskFault.SlowFailover)
                .Select(fault => Make(fault, _random.Next(FlushesMs[0], FlushesMs[^1]))),
        ];
        _random.Shuffle(steps);
        return steps;
    }

    private DiskStep Make(DiskFault fault, int flushMs)
    {
        int[] order = [.. Enumerable.Range(1, hosts)];
        _random.Shuffle(order);
        var hold = HoldSecondsLeast + (_random.NextDouble() * (HoldSecondsMost - HoldSecondsLeast));
        return new DiskStep(fault, order, TimeSpan.FromMilliseconds(flushMs), TimeSpan.FromSeconds(hold));
    }
#pragma warning restore CA5394
}
