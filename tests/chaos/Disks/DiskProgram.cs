using Drcm.TestHosts;

namespace Drcm.Chaos.Disks;

/// <summary>The verb <c>disks</c>.</summary>
internal static class DiskProgram
{
    public const string Verb = "disks";

    private const int MinutesMax = 24 * 60;

    private const string Usage = """
        Usage: Drcm.Chaos disks [--minutes M] [--hosts 2|3|5] [--seed N]

        Real daemons whose spools are on disks that are slow, pause, return errors, and lose unflushed writes in a
        power cut. Needs root, FUSE, loop devices and python3.

          --minutes M     default 10; the run lasts until each fault has occurred once
          --hosts 2|3|5   default 3; two hosts have a router
          --seed N        of the faults (default: another one each time; it is printed)

        The run checks that an address fails over on slow disks, that a slow disk or a pause of all disks moves and
        interrupts nothing, and that a disk that hangs or fails is reported. Of two nodes, the other one then serves.

        Exit code: 0 all that holds, nobody owned twice, everything came back, and no event was lost; 1 not so;
        2 usage, or something that the run needs is missing.
        """;

    public static async Task<int> RunAsync(ReadOnlyMemory<string> args, CancellationToken cancellationToken)
    {
        var (minutes, hosts, seed) = (10.0, 3, Environment.TickCount & 0xffffff);
        for (var i = 0; i < args.Length; i += 2)
        {
            var value = i + 1 < args.Length ? args.Span[i + 1] : "";
            var isValid = args.Span[i] switch
            {
                "--minutes" => double.TryParse(value, CultureInfo.InvariantCulture, out minutes)
                    && minutes is > 0 and <= MinutesMax,
                "--hosts" => int.TryParse(value, CultureInfo.InvariantCulture, out hosts) && hosts is 2 or 3 or 5,
                "--seed" => int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out seed),
                _ => false,
            };
            if (!isValid)
                return await RefuseAsync(Usage);
        }
        if (Array.Find([TestNetwork.WhyUnavailable, SpoolDisk.WhyUnavailable], why => why.Length > 0) is { } obstacle)
            return await RefuseAsync(obstacle);
        await using var run = await TestRun.BeginAsync(cancellationToken);
        await Console.Error.WriteLineAsync($"seed {seed}", CancellationToken.None);
        var problems = await DiskRun.RunAsync(
            TimeSpan.FromMinutes(minutes),
            hosts,
            seed,
            Console.Error.WriteLine,
            cancellationToken
        );
        var options = FormattableString.Invariant($"--minutes {minutes} --hosts {hosts} --seed {seed}");
        Console.WriteLine(
            problems.Count == 0
                ? "every promise was kept, nobody owned twice, nothing was lost"
                : $"what is wrong:\n  {string.Join("\n  ", problems)}\n"
                    + $"again: dotnet run -c Release --project tests/chaos -- {Verb} {options}"
        );
        return problems.Count == 0 ? 0 : 1;
    }

    private static async Task<int> RefuseAsync(string why)
    {
        await Console.Error.WriteLineAsync(why);
        return 2;
    }
}
