namespace Drcm.Simulation.Databases;

/// <summary>Databases without one part of a rule: each must be caught, or the simulation proves nothing.</summary>
internal static class DatabaseBreaks
{
    private const ulong SeedsMax = 20_000;

    public static SortedDictionary<string, DatabaseBreak> All { get; } =
        new(StringComparer.Ordinal)
        {
            ["entry"] = new(DatabaseRules.All with { Entry = false }, 61),
            ["cover"] = new(DatabaseRules.All with { Cover = false }),
            ["force"] = new(DatabaseRules.All with { Force = false }, 1735),
            ["flush"] = new(DatabaseRules.All with { Flush = false }, 91),
            ["newest"] = new(DatabaseRules.All with { Newest = false }, 308),
            ["ended"] = new(DatabaseRules.All with { Ended = false }, 477),
            ["kept"] = new(DatabaseRules.All with { Kept = false }, 6601),
            ["fresh"] = new(DatabaseRules.All with { Fresh = false }, 2802),
            ["flushed"] = new(DatabaseRules.All with { Flushed = false }, 9989),
            ["whole"] = new(DatabaseRules.All with { Whole = false }),
            ["enough"] = new(DatabaseRules.All with { Enough = false }, 29),
            ["ahead"] = new(DatabaseRules.All with { Ahead = false }),
            ["timeline"] = new(DatabaseRules.All with { Timeline = false }, 3401),
            ["last"] = new(DatabaseRules.All with { Last = false }),
            ["remote"] = new(DatabaseRules.All with { Remote = false }, DatabaseRun.FirstWithSites),
            ["restore"] = new(DatabaseRules.All with { Restore = false }, DatabaseRun.FirstWithSites),
            ["upgrade"] = new(DatabaseRules.All with { Upgrade = false }, DatabaseRun.FirstWithSites),
            ["target"] = new(DatabaseRules.All with { Target = false }, 732),
            ["empty"] = new(DatabaseRules.All with { Empty = false }),
            ["closed"] = new(DatabaseRules.All with { Closed = false }, 200_084),
            ["early"] = new(DatabaseRules.All with { Early = false }, 200_037),
            ["past"] = new(DatabaseRules.All with { Past = false }, DatabaseRun.FirstWithEarlySuccessors),
            ["shown"] = new(DatabaseRules.All with { Shown = false }, 201_350),
            ["copies"] = new(DatabaseRules.All with { Copies = false }),
            ["history"] = new(DatabaseRules.All with { History = false }, 1602),
            ["slots"] = new(DatabaseRules.All with { Slots = false }, 138),
            ["newer"] = new(DatabaseRules.All with { Newer = false }, 1090),
            ["watch"] = new(DatabaseRules.All with { Watch = false }),
            ["doubt"] = new(DatabaseRules.All with { Doubt = false }),
            ["lineage"] = new(DatabaseRules.All with { Lineage = false }, 190),
            ["begins"] = new(DatabaseRules.All with { Begins = false }, DatabaseRun.FirstWithMishaps),
            ["closes"] = new(DatabaseRules.All with { Closes = false }, DatabaseRun.FirstWithMishaps),
            ["streams"] = new(DatabaseRules.All with { Streams = false }, 100_169),
            ["remembers"] = new(DatabaseRules.All with { Remembers = false }, DatabaseRun.FirstWithMishaps),
            ["set-back"] = new(DatabaseRules.All with { SetBack = false }, DatabaseRun.FirstWithMishaps),
            ["waits"] = new(DatabaseRules.All with { Waits = false }, DatabaseRun.FirstWithMishaps),
            ["late"] = new(DatabaseRules.All with { Late = false }, DatabaseRun.FirstWithMishaps),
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
