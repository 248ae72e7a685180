namespace Drcm.Simulation.Cluster;

/// <summary>The command line of the whole-cluster simulation.</summary>
internal static class ClusterCommand
{
    public const string Verb = "cluster";

    private const string Usage = """
        Usage: Drcm.Simulation cluster --seeds A..B [--nodes 2..16 | --pair] [--upgraded | --recovered] [--databases]
                                       [--disks] [--minutes M] [--parallel P] [--brief] [--json] [--break NAME]
               Drcm.Simulation cluster --seeds A..B --directories [--nodes 2..16 | --pair] [--break NAME] ...
               Drcm.Simulation cluster --story FILE [--break NAME]
               Drcm.Simulation cluster --break NAME|all|list

        Runs whole clusters of the real node cores and guards under virtual time, one for each seed, under crashes,
        freezes, cuts, loss, skewed clocks, failing scripts, full disks and operators' commands, and checks that
        nothing exclusive is ever active twice; then everything is healed, and every slot must be owned within its
        time budget. The status of random nodes is compared with the world all the time, and must be HEALTHY in the end.
        --minutes: how long faults go on. --brief: a line for each violation, and no stop at the first.
        --pair: two nodes without a witness that may go on alone: three in four ask a gateway, the fourth has fence
        agents.
        --boot-alone: such a pair with nothing but addresses, and with boot_alone = 1.
        --upgraded: every node begins with an earlier release, and is upgraded in the midst of the faults: with the
        previous one for odd seeds, databases and disks, otherwise with the first one.
        --recovered: a majority is lost for good, an operator has the rest continue, and the lost hosts return with
        their old spools.
        --databases: a replicated PostgreSQL with clients and an operator who works by hand; no acknowledged row may
        be lost unless the log announces it. Without --pair and --recovered, a quarter of the seeds are of each of
        these kinds.
        --disks: the same for a DRBD resource whose disks and link fail; no acknowledged write may be lost. With
        --databases, each cluster has both.
        --directories: a replicated directory; no push may destroy a write without setting it aside. Not with
        --upgraded, --recovered, --databases or --disks.
        --sites: two sites and a witness, up to 30 ms apart; sites and their link fail. Not with another kind.
        --roles: an address follows a role that moves, vanishes and doubles. Not with another kind.
        --planned: standbys and moves while a node is away or cannot start anything. All that ran has to run again.
        --lasting: other faults: one lasts, then hosts fail together. Also tries margins, forecasts and remedies.
        Not with --upgraded or --recovered.
        --sick-disks: the disks of the spools are slow, pause or give errors, on one host or on all. With any kind.
        --words: has no effect. The status is always checked, except with --break.
        --digests: prints for each seed a hash of all decisions, to compare two programs with diff.
        --break NAME switches a rule off (--break list prints the names). Without --seeds and --story, the variant
        must be caught by its own story, and --break all does this for every variant.
        Exit code 0: no violation, or each caught; 1: a violation, or one was not; 2: usage.
        """;

    public static int Run(string[] args)
    {
        var options = new ClusterOptions();
        string? story = null;
        var printsDigests = false;
        for (var i = 0; i < args.Length; i++)
        {
            switch (args[i])
            {
                case "--pair":
                    options = options with { IsPair = true };
                    break;
                case "--upgraded":
                    options = options with { IsUpgraded = true };
                    break;
                case "--recovered":
                    options = options with { IsRecovered = true };
                    break;
                case "--databases":
                    options = options with { HasDatabase = true };
                    break;
                case "--disks":
                    options = options with { HasDisk = true };
                    break;
                case "--sites":
                    options = options with { HasSites = true };
                    break;
                case "--directories":
                    options = options with { HasDirectory = true };
                    break;
                case "--roles":
                    options = options with { HasRole = true };
                    break;
                case "--planned":
                    options = options with { IsPlanned = true };
                    break;
                case "--lasting":
                    options = options with { IsLasting = true };
                    break;
                case "--sick-disks":
                    options = options with { HasSickDisks = true };
                    break;
                case "--boot-alone":
                    options = options with { BootsAlone = true };
                    break;
                case "--words":
                    break;
                case "--digests":
                    printsDigests = true;
                    break;
                case "--json":
                    options = options with { Json = true };
                    break;
                case "--brief":
                    options = options with { IsBrief = true };
                    break;
                case "--seeds"
                    when ++i < args.Length
                        && args[i].Split("..") is [var a, var b]
                        && TryRead(a, out var first)
                        && TryRead(b, out var last)
                        && first <= last:
                    options = options with { First = first, Last = last };
                    break;
                case "--nodes" when ++i < args.Length && TryRead(args[i], out var nodes) && nodes is >= 2 and <= 16:
                    options = options with { Nodes = (int)nodes };
                    break;
                case "--minutes"
                    when ++i < args.Length
                        && double.TryParse(
                            args[i],
                            NumberStyles.AllowDecimalPoint,
                            CultureInfo.InvariantCulture,
                            out var minutes
                        )
                        && minutes is > 0 and <= 1000:
                    options = options with { Faulty = TimeSpan.FromMinutes(minutes) };
                    break;
                case "--parallel"
                    when ++i < args.Length && TryRead(args[i], out var parallel) && parallel is > 0 and <= 256:
                    options = options with { Parallel = (int)parallel };
                    break;
                case "--story" when ++i < args.Length && File.Exists(args[i]):
                    story = args[i];
                    break;
                case "--break"
                    when ++i < args.Length && (args[i] is "list" or "all" || ClusterBreaks.All.ContainsKey(args[i])):
                    options = options with { Break = args[i] };
                    break;
                default:
                    return Refuse();
            }
        }
        if (
            options
            is { HasDirectory: true }
                and not { IsUpgraded: false, IsRecovered: false, HasDatabase: false, HasDisk: false }
        )
            return Refuse();
        if (options is { IsLasting: true } and not { IsUpgraded: false, IsRecovered: false })
            return Refuse();
        if (options.Break == "list")
        {
            Console.WriteLine(string.Join('\n', ClusterBreaks.All.Keys));
            return 0;
        }
        if (options.Break == "all" || (options is { Break: not null, Last: 0 } && story is null))
            return ClusterBreaks.CatchAll(options);
        if (options.Break is { } name)
            options = options with { Rules = ClusterBreaks.All[name].Rules };
        if (story is not null)
            return Replay(story, options);
        if (options.Last == 0)
            return Refuse();
        return printsDigests ? DecisionDigests.Run(options) : new ClusterSimulation(options).Run();
    }

    private static int Replay(string file, ClusterOptions options)
    {
        var run = new ClusterRun(ClusterStory.Parse(File.ReadAllText(file)), options.Rules).Run(options.MustSettle);
        Console.WriteLine(run.World.Story);
        Console.WriteLine(run.Violation.Length == 0 ? "no violation" : run.Violation);
        return run.Violation.Length == 0 ? 0 : 1;
    }

    private static bool TryRead(string text, out ulong number) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);

    private static int Refuse()
    {
        Console.Error.WriteLine(Usage);
        return 2;
    }
}
