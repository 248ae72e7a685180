using Drcm.Chaos;
using Drcm.Chaos.Broken;
using Drcm.Chaos.Databases;
using Drcm.Chaos.Disks;
using Drcm.Chaos.Pairs;
using Drcm.TestHosts;

const string usage = """
    Usage: Drcm.Chaos [--minutes M] [--hosts 3|5] [--seed N] [--fast | --longer-lease] [--json] [--break NAME]
           Drcm.Chaos two-nodes [--only PART]... [--fast] [--write FILE]
           Drcm.Chaos disks [--minutes M] [--hosts 2|3|5] [--seed N]
           Drcm.Chaos database [--moves N] [--mount-seconds S]
           Drcm.Chaos postgres [--minutes M] [--seed N] [--only KIND]...

    Real daemons on hosts in network namespaces, random faults on them, and an observer who looks at every host each
    5 ms. Needs root.

      --minutes M     how long faults are injected (default 10; 0.5 is half a minute)
      --hosts 3|5     default 3
      --seed N        of the faults (default: another one each time; it is printed)
      --fast          keep-alives every 20 ms and D = 200 ms; else the defaults, D = 1500 ms
      --longer-lease  rows with which the nodes often have the longer lease; needs DRCM_PROGRAMS
      --json          the report as JSON; the steps go to stderr
      --break NAME    a product that is broken on purpose, with the one fault that shows it; --break list names them

    Half of the steps bring another cm.cfg into force meanwhile: rows with other values, names and sections, rows and
    nodes that leave and return.

    Exit code: 0 nobody owned twice, everything came back, nothing else was left running, no event was lost; 1 not so
    (a broken variant: it was caught); 2 usage, or no root.
    """;

if (args is [IdleGuard.Verb, var runDir])
{
    return IdleGuard.Run(runDir);
}

// Native daemons get their priority as from the package.
if (Environment.GetEnvironmentVariable("DRCM_PRIORITY") is null)
    Environment.SetEnvironmentVariable("DRCM_PRIORITY", "realtime");

// After Ctrl-C, everything on the hosts is ended before this program ends.
using var end = new CancellationTokenSource();
Console.CancelKeyPress += (_, pressed) =>
{
    pressed.Cancel = true;
    end.Cancel();
};

switch (args)
{
    case [PairProgram.Verb, .. var rest]:
        return await PairProgram.RunAsync(rest, end.Token);
    case [DiskProgram.Verb, .. var rest]:
        return await DiskProgram.RunAsync(rest, end.Token);
    case [DatabaseProgram.Verb, .. var rest]:
        return await DatabaseProgram.RunAsync(rest, end.Token);
    case [CopiesProgram.Verb, .. var rest]:
        return await CopiesProgram.RunAsync(rest, end.Token);
}

var options = new ChaosOptions(TimeSpan.FromMinutes(10), 3, Environment.TickCount & 0xffffff)
{
    ChecksStatements = true,
};
var json = false;
for (var i = 0; i < args.Length; i++)
{
    switch (args[i])
    {
        case "--minutes"
            when ++i < args.Length
                && double.TryParse(args[i], NumberStyles.Float, CultureInfo.InvariantCulture, out var minutes)
                && minutes is > 0 and <= 24 * 60:
            options = options with { Time = TimeSpan.FromMinutes(minutes) };
            break;
        case "--hosts" when ++i < args.Length && args[i] is "3" or "5":
            options = options with { Hosts = args[i][0] - '0' };
            break;
        case "--seed"
            when ++i < args.Length
                && int.TryParse(args[i], NumberStyles.None, CultureInfo.InvariantCulture, out var seed):
            options = options with { Seed = seed };
            break;
        case "--break" when ++i < args.Length && BrokenVariants.All.ContainsKey(args[i]):
            options = options with { Broken = args[i] };
            break;
        case "--break" when i < args.Length && args[i] == "list":
            foreach (var (name, variant) in BrokenVariants.All)
                Console.WriteLine($"{name, -12} {variant.What}");
            return 0;
        case "--fast":
            options = options with { IsFast = true };
            break;
        case "--longer-lease":
            options = options with { HasLongerLease = true };
            break;
        case "--json":
            json = true;
            break;
        default:
            Console.Error.WriteLine(usage);
            return 2;
    }
}

if (!TestNetwork.IsAvailable)
{
    Console.Error.WriteLine(TestNetwork.WhyUnavailable);
    return 2;
}

await using var run = await TestRun.BeginAsync(CancellationToken.None);
Console.Error.WriteLine($"seed {options.Seed}");
var report = await ChaosRun.RunAsync(options with { Progress = Console.Error.WriteLine }, end.Token);
Console.WriteLine(json ? report.Json() : report.ToString());
return report.IsGood ? 0 : 1;
