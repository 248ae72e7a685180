namespace Drcm.Simulation.Databases;

/// <summary>Databases without one part of a rule: each must be caught, or the simulation proves nothing.</summary>
internal static class DatabaseBreaks
{
    private const ulong SeedsMax = 20_000;

    public static SortedDictionary<string, DatabaseBreak> All { get; } =
        new(StringComparer.Ordinal)
        {
            ["entry"] = new(DatabaseRules.All with { Entry = false }, 118),
            ["cover"] = new(DatabaseRules.All with { Cover = false }),
            ["force"] = new(DatabaseRules.All with { Force = false }, 1835),
            ["flush"] = new(DatabaseRules.All with { Flush = false }, 104),
            ["newest"] = new(DatabaseRules.All with { Newest = false }, 385),
            ["ended"] = new(DatabaseRules.All with { Ended = false }, 1702),
            ["kept"] = new(DatabaseRules.All with { Kept = false }, 7433),
            ["fresh"] = new(DatabaseRules.All with { Fresh = false }, 3599),
            ["flushed"] = new(DatabaseRules.All with { Flushed = false }, 9991),
            ["whole"] = new(DatabaseRules.All with { Whole = false }, 6),
            ["enough"] = new(DatabaseRules.All with { Enough = false }, 53),
            ["ahead"] = new(DatabaseRules.All with { Ahead = false }),
            ["timeline"] = new(DatabaseRules.All with { Timeline = false }, 3422),
            ["keeps"] = new(DatabaseRules.All with { Keeps = false }, 36),
            ["last"] = new(DatabaseRules.All with { Last = false }),
            ["remote"] = new(DatabaseRules.All with { Remote = false }, 30_009),
            ["restore"] = new(DatabaseRules.All with { Restore = false }, 30_001),
            ["upgrade"] = new(DatabaseRules.All with { Upgrade = false }, 30_008),
            ["target"] = new(DatabaseRules.All with { Target = false }, 924),
            ["empty"] = new(DatabaseRules.All with { Empty = false }, 2),
            ["closed"] = new(DatabaseRules.All with { Closed = false }, 200_087),
            ["early"] = new(DatabaseRules.All with { Early = false }, 200_058),
            ["past"] = new(DatabaseRules.All with { Past = false }, 200_017),
            ["shown"] = new(DatabaseRules.All with { Shown = false }, 201_434),
            ["copies"] = new(DatabaseRules.All with { Copies = false }, 5),
            ["history"] = new(DatabaseRules.All with { History = false }, 1652),
            ["slots"] = new(DatabaseRules.All with { Slots = false }, 138),
            ["newer"] = new(DatabaseRules.All with { Newer = false }, 2746),
            ["watch"] = new(DatabaseRules.All with { Watch = false }),
            ["doubt"] = new(DatabaseRules.All with { Doubt = false }),
            ["lineage"] = new(DatabaseRules.All with { Lineage = false }, 224),
            ["begins"] = new(DatabaseRules.All with { Begins = false }, 100_003),
            ["closes"] = new(DatabaseRules.All with { Closes = false }, 100_002),
            ["streams"] = new(DatabaseRules.All with { Streams = false }, 100_244),
            ["remembers"] = new(DatabaseRules.All with { Remembers = false }, 100_003),
            ["set-back"] = new(DatabaseRules.All with { SetBack = false }, 100_007),
            ["waits"] = new(DatabaseRules.All with { Waits = false }, 100_125),
            ["late"] = new(DatabaseRules.All with { Late = false }, 100_003),
        };

    /// <summary>The first seed that loses a row; null: none does.</summary>
    public static (ulong Seed, string How)? FirstLoss(string name)
    {
        var (rules, first) = All[name];
        for (var seed = first; seed < first + SeedsMax; seed++)
        {
            if (new DatabaseRun(seed, rules).Run() is { Length: > 0 } loss)
                return (seed, loss);
            if (new PairedRun(seed, rules).Run() is { Length: > 0 } lossOfPair)
                return (seed, lossOfPair);
        }
        return null;
    }
}

/// <param name="Rules">All rules with a part of one of them left out.</param>
/// <param name="Seed">Tried first, because it is known to lose a row.</param>
internal sealed record DatabaseBreak(DatabaseRules Rules, ulong Seed = 1);
