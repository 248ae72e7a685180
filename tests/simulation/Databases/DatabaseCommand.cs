namespace Drcm.Simulation.Databases;

/// <summary>The command line of the simulation of replicated databases.</summary>
internal static class DatabaseCommand
{
    public const string Verb = "databases";

    private const string Usage = """
        Usage: Drcm.Simulation databases --seeds A..B [--break NAME]
               Drcm.Simulation databases --break NAME|all|list

        Runs a replicated PostgreSQL on two to four nodes, and on two nodes without a witness, for each seed: the real
        decisions and replica agent on a model of PostgreSQL, under crashes, frozen and cut-off nodes, late reports and
        restored backups. It checks that every later primary has every acknowledged row.
        --break NAME leaves a part of a rule out (--break list prints the names), and must be caught; --break all does
        this for each.
        Exit code 0: no violation, or each caught; 1: a violation, or one was not; 2: usage.
        """;

    public static int Run(string[] args)
    {
        switch (args)
        {
            case ["--break", "list"]:
                Console.WriteLine(string.Join('\n', DatabaseBreaks.All.Keys));
                return 0;
            case ["--break", "all"]:
                return Array.TrueForAll([.. DatabaseBreaks.All.Keys.Select(Catch)], isCaught => isCaught) ? 0 : 1;
            case ["--break", var name] when DatabaseBreaks.All.ContainsKey(name):
                return Catch(name) ? 0 : 1;
            case ["--seeds", var seeds] when TryRead(seeds, out var first, out var last):
                return Check(first, last, DatabaseRules.All);
            case ["--seeds", var seeds, "--break", var name]
                when TryRead(seeds, out var first, out var last)
                    && DatabaseBreaks.All.TryGetValue(name, out var broken):
                return Check(first, last, broken.Rules);
            default:
                Console.Error.WriteLine(Usage);
                return 2;
        }
    }

    private static bool Catch(string name)
    {
        var loss = DatabaseBreaks.FirstLoss(name);
        Console.WriteLine(
            loss is { } l ? $"databases: {name}: caught by seed {l.Seed}: {l.How}" : $"databases: {name}: NOT CAUGHT"
        );
        return loss is not null;
    }

    private static int Check(ulong first, ulong last, DatabaseRules rules)
    {
        var (rows, promotions, early) = (0L, 0L, 0L);
        for (var seed = first; seed <= last; seed++)
        {
            var (run, pair) = (new DatabaseRun(seed, rules), new PairedRun(seed, rules));
            if (run.Run() is { Length: > 0 } loss)
                return Tell(seed, loss, run.World.Story);
            if (pair.Run() is { Length: > 0 } lossOfPair)
                return Tell(seed, lossOfPair, pair.Story);
            rows += run.World.Acknowledged.Length + pair.Rows;
            promotions += run.World.Promotions + pair.Promotions;
            early += run.World.Leader.EarlyTakeovers;
        }
        Console.WriteLine(
            $"databases: seeds {first} to {last}: {rows} rows acknowledged, {promotions} promotions "
                + $"({early} by early successors), no row lost"
        );
        return 0;
    }

    private static int Tell(ulong seed, string loss, IEnumerable<string> story)
    {
        Console.WriteLine($"seed {seed}: {loss}\n  {string.Join("\n  ", story)}");
        return 1;
    }

    private static bool TryRead(string seeds, out ulong first, out ulong last)
    {
        last = 0;
        return ulong.TryParse(seeds.Split("..")[0], NumberStyles.None, CultureInfo.InvariantCulture, out first)
            && ulong.TryParse(seeds.Split("..")[^1], NumberStyles.None, CultureInfo.InvariantCulture, out last)
            && first <= last;
    }
}
