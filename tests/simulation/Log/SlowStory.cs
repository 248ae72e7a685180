namespace Drcm.Simulation.Log;

/// <summary>What happens in a <see cref="SlowElection"/>.</summary>
/// <param name="FlushMs">Time for a flush of the slow disks.</param>
/// <param name="HasWitness">The first member by name is a witness.</param>
internal sealed record SlowStory(SlowEvent Event, int Members, int FlushMs = 0, bool HasWitness = false)
{
    /// <summary>The quick ones come first.</summary>
    private static readonly SlowStory[] All =
    [
        .. WithFlushesOf(500),
        .. WithFlushesOf(80),
        new(SlowEvent.DiskOfLeaderHangs, 3),
        new(SlowEvent.DiskOfLeaderHangs, 5),
        .. WithFlushesOf(2000),
        new(SlowEvent.AllDisksPause, 2),
        new(SlowEvent.AllDisksPause, 3),
        new(SlowEvent.AllDisksPause, 5),
    ];

    public TimeSpan Flush => TimeSpan.FromMilliseconds(FlushMs);

    public static SlowStory Of(int seed) => All[(seed + All.Length - 1) % All.Length];

    public override string ToString() =>
        $"{Event}, {Members} members{(HasWitness ? " with a witness" : "")}, flushes of {FlushMs} ms";

    private static SlowStory[] WithFlushesOf(int ms) =>
        [
            new(SlowEvent.AllBecomeSlow, 2, ms),
            new(SlowEvent.AllBecomeSlow, 3, ms),
            new(SlowEvent.AllBecomeSlow, 5, ms),
            new(SlowEvent.FollowersBecomeSlow, 2, ms),
            new(SlowEvent.FollowersBecomeSlow, 5, ms),
            new(SlowEvent.LeaderDies, 2, ms),
            new(SlowEvent.LeaderDies, 3, ms),
            new(SlowEvent.LeaderDies, 3, ms, HasWitness: true),
            new(SlowEvent.LeaderDies, 5, ms),
            new(SlowEvent.LeaderDiesOnUnevenDisks, 3, ms),
            new(SlowEvent.LeaderDiesOnUnevenDisks, 5, ms),
        ];
}

internal enum SlowEvent
{
    /// <summary>The leader has to stay.</summary>
    AllBecomeSlow,

    /// <summary>The leader has to stay. The fast disks, among them its own, are one short of a majority.</summary>
    FollowersBecomeSlow,

    /// <summary>All disks become slow, and the leader loses its power. Of two members, it returns at once.</summary>
    LeaderDies,

    /// <summary>The same, but each disk has its own speed.</summary>
    LeaderDiesOnUnevenDisks,

    /// <summary>The leader has to be replaced.</summary>
    DiskOfLeaderHangs,

    /// <summary>For 30 s. Afterwards, a failover has to be as quick as usual.</summary>
    AllDisksPause,
}
