using Drcm.TestHosts;

namespace Drcm.Chaos.Databases;

/// <summary>The verb <c>postgres</c>.</summary>
internal static class CopiesProgram
{
    public const string Verb = "postgres";

    private const int MinutesMax = 24 * 60;

    private const string Usage = """
        Usage: Drcm.Chaos postgres [--minutes M] [--seed N] [--pair] [--only KIND]...
               Drcm.Chaos postgres --cuts N

        PostgreSQL with a copy on each of three hosts, without a shared disk. Random faults hit one host after the
        other: power, cable, frozen and killed processes, full disks; half of them during a command.
        Clients commit numbered rows all the time: one through the floating address, and one on each host as soon
        as it lets them. Needs root and PostgreSQL.

        An administrator makes mistakes, too: promotes, stops, starts and restores servers by hand, and leaves wrong
        settings. After half of the mistakes, the primary loses its power. The report counts each kind.

          --minutes M   default 10
          --seed N      of the faults (default: another one each time; it is printed)
          --pair        two hosts and a router, and no mistakes
          --only KIND   only this fault or mistake; --only list names them
          --cuts N      no random faults: the primary loses its power N times

        Exit code: 0 every acknowledged row is there, and the administrator's folders are intact; 1 not so, a copy did
        not return, or a kind of mistake could never be made; 2 usage, no root or no PostgreSQL.
        """;

    public static async Task<int> RunAsync(ReadOnlyMemory<string> args, CancellationToken cancellationToken)
    {
        var (time, seed) = (TimeSpan.FromMinutes(10), Environment.TickCount & 0xffffff);
        var (cuts, isPair, only) = (0, false, new List<string>());
        if (args.Span is ["--only", "list"])
        {
            Console.WriteLine(string.Join('\n', FaultsRun.Kinds));
            return 0;
        }
        for (var i = 0; i < args.Length; i++)
        {
            if (
                args.Span[i] == "--minutes"
                && ++i < args.Length
                && double.TryParse(args.Span[i], CultureInfo.InvariantCulture, out var minutes)
                && minutes is > 0 and <= MinutesMax
            )
                time = TimeSpan.FromMinutes(minutes);
            else if (
                args.Span[i] == "--seed"
                && ++i < args.Length
                && int.TryParse(args.Span[i], NumberStyles.None, CultureInfo.InvariantCulture, out var given)
            )
                seed = given;
            else if (
                args.Span[i] == "--cuts"
                && ++i < args.Length
                && int.TryParse(args.Span[i], NumberStyles.None, CultureInfo.InvariantCulture, out var many)
                && many > 0
            )
                cuts = many;
            else if (args.Span[i] == "--pair")
                isPair = true;
            else if (args.Span[i] == "--only" && ++i < args.Length && FaultsRun.Kinds.Contains(args.Span[i]))
                only.Add(args.Span[i]);
            else
                return await RefuseAsync(Usage);
        }
        if (TestNetwork.WhyUnavailable + PostgresProgram.WhyUnavailable is { Length: > 0 } why)
            return await RefuseAsync(why);
        await using var run = await TestRun.BeginAsync(cancellationToken);
        if (cuts == 0)
            await Console.Error.WriteLineAsync($"seed {seed}", CancellationToken.None);
        try
        {
            if (cuts > 0)
                return await CutAsync(cuts, cancellationToken);
            string[] kinds =
            [
                .. (isPair ? CopyFaults.All : FaultsRun.Kinds).Where(k => only.Count == 0 || only.Contains(k)),
            ];
            var report = await FaultsRun.RunAsync(
                time,
                kinds,
                isPair,
                new Random(seed),
                Console.Error.WriteLine,
                cancellationToken
            );
            Console.WriteLine(report);
            return report.IsGood ? 0 : 1;
        }
        catch (TimeoutException e)
        {
            await Console.Error.WriteLineAsync(e.Message, CancellationToken.None);
            return 1;
        }
    }

    private static async Task<int> CutAsync(int cuts, CancellationToken cancellationToken)
    {
        var report = await CopiesRun.RunAsync(cuts, moves: 0, cancellationToken);
        Console.WriteLine($"{report.Acknowledged} rows acknowledged, {report.Lost.Count} of them lost");
        return report.Lost.Count == 0 ? 0 : 1;
    }

    private static async Task<int> RefuseAsync(string why)
    {
        await Console.Error.WriteLineAsync(why);
        return 2;
    }
}
