namespace Drcm.Simulation.Disks;

/// <summary>The protocol without one of its parts: each must be caught, or the simulation proves nothing.</summary>
internal static class DiskBreaks
{
    private const ulong SeedsMax = 5_000;

    /// <summary>The first seed that is known to lose a write, where that is rare. The search begins there.</summary>
    private static readonly Dictionary<string, ulong> KnownSeeds = new(StringComparer.Ordinal)
    {
        ["index"] = 1091,
        ["token"] = 50,
        ["fit"] = 1315,
    };

    public static SortedDictionary<string, DiskRules> All { get; } =
        new(StringComparer.Ordinal)
        {
            ["waits"] = DiskRules.All with { Waits = false },
            ["own"] = DiskRules.All with { Own = false },
            ["index"] = DiskRules.All with { Index = false },
            ["order"] = DiskRules.All with { Order = false },
            ["token"] = DiskRules.All with { Token = false },
            ["fit"] = DiskRules.All with { Fit = false },
            ["former"] = DiskRules.All with { Former = false },
            ["watch"] = DiskRules.All with { Watch = false },
        };

    /// <summary>A seed that loses a write; null: none does.</summary>
    public static (ulong Seed, string How)? FirstLoss(string name)
    {
        for (var seed = KnownSeeds.GetValueOrDefault(name, 1UL); seed <= SeedsMax; seed++)
        {
            if (new DiskRun(seed, All[name]).Run() is { Length: > 0 } loss)
                return (seed, loss);
            if (new PairedDisks(seed, All[name]).Run() is { Length: > 0 } lossOfPair)
                return (seed, lossOfPair);
        }
        return null;
    }
}
