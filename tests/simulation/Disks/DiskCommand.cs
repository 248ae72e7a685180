namespace Drcm.Simulation.Disks;

/// <summary>The command line of the simulation of replicated disks.</summary>
internal static class DiskCommand
{
    public const string Verb = "disks";

    private const string Usage = """
        Usage: Drcm.Simulation disks --seeds A..B
               Drcm.Simulation disks --break NAME|all|list

        Runs a DRBD resource on two nodes with a witness, and on two nodes without one, for each seed: the real
        decisions and a model of DRBD, under losses of power, cut links, late messages, and nodes that are declared
        down while they write. It checks that every later primary has every acknowledged write.
        --break NAME leaves a part of the protocol out, and must be caught.
        Exit code 0: no violation, or each caught; 1: a violation, or one was not; 2: usage.
        """;

    public static int Run(string[] args)
    {
        switch (args)
        {
            case ["--break", "list"]:
                Console.WriteLine(string.Join('\n', DiskBreaks.All.Keys));
                return 0;
            case ["--break", "all"]:
                return Array.TrueForAll([.. DiskBreaks.All.Keys.Select(Catch)], isCaught => isCaught) ? 0 : 1;
            case ["--break", var name] when DiskBreaks.All.ContainsKey(name):
                return Catch(name) ? 0 : 1;
            case ["--seeds", var seeds]
                when seeds.Split("..") is [var a, var b]
                    && ulong.TryParse(a, CultureInfo.InvariantCulture, out var first)
                    && ulong.TryParse(b, CultureInfo.InvariantCulture, out var last):
                return Check(first, last);
            default:
                Console.Error.WriteLine(Usage);
                return 2;
        }
    }

    private static bool Catch(string name)
    {
        var loss = DiskBreaks.FirstLoss(name);
        Console.WriteLine(
            loss is { } l ? $"disks: {name}: caught by seed {l.Seed}: {l.How}" : $"disks: {name}: NOT CAUGHT"
        );
        return loss is not null;
    }

    private static int Check(ulong first, ulong last)
    {
        var (writes, promotions) = (0L, 0L);
        for (var seed = first; seed <= last; seed++)
        {
            var (run, pair) = (new DiskRun(seed, DiskRules.All), new PairedDisks(seed, DiskRules.All));
            if (run.Run() is { Length: > 0 } loss)
                return Tell(seed, loss, run.World.Story);
            if (pair.Run() is { Length: > 0 } lossOfPair)
                return Tell(seed, lossOfPair, pair.Story);
            writes += run.World.Writes + pair.Writes;
            promotions += run.World.Promotions;
        }
        Console.WriteLine(
            $"disks: seeds {first} to {last}: {writes} writes acknowledged, {promotions} promotions, no write lost"
        );
        return 0;
    }

    private static int Tell(ulong seed, string loss, IEnumerable<string> story)
    {
        Console.WriteLine($"seed {seed}: {loss}\n  {string.Join("\n  ", story)}");
        return 1;
    }
}
