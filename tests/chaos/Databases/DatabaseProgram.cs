using Drcm.TestHosts;

namespace Drcm.Chaos.Databases;

/// <summary>The verb <c>database</c>.</summary>
internal static class DatabaseProgram
{
    public const string Verb = "database";

    /// <summary>Exit code of a program that SIGINT has ended, as a shell reports it.</summary>
    private const int Interrupted = 130;

    private const int MovesMax = 10_000;
    private const int MountSecondsMax = 600;

    private const string Usage = """
        Usage: Drcm.Chaos database [--moves N] [--mount-seconds S]

        PostgreSQL on a shared disk and a floating address, on three hosts. It moves by command, because its daemon is
        killed, because the network of its host is cut, and because its host dies, in turn; fence agents switch hosts
        off. A client commits numbered rows all the time. Needs root and PostgreSQL.

          --moves N            default 50
          --mount-seconds S    how long the disk takes to be mounted (default 20)

        Exit code: 0 every acknowledged row is there, and the database ran on one host at a time and only on its disk;
        1 not so; 2 usage, no root or no PostgreSQL.
        """;

    public static async Task<int> RunAsync(ReadOnlyMemory<string> args, CancellationToken cancellationToken)
    {
        var options = new DatabaseOptions(50, TimeSpan.FromSeconds(20), Console.Error.WriteLine);
        for (var i = 0; i < args.Length; i++)
        {
            switch (args.Span[i])
            {
                case "--moves"
                    when ++i < args.Length
                        && int.TryParse(args.Span[i], NumberStyles.None, CultureInfo.InvariantCulture, out var moves)
                        && moves is > 0 and <= MovesMax:
                    options = options with { Moves = moves };
                    break;
                case "--mount-seconds"
                    when ++i < args.Length
                        && int.TryParse(args.Span[i], NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
                        && seconds <= MountSecondsMax:
                    options = options with { Mount = TimeSpan.FromSeconds(seconds) };
                    break;
                default:
                    await Console.Error.WriteLineAsync(Usage.AsMemory(), cancellationToken);
                    return 2;
            }
        }
        if (TestNetwork.WhyUnavailable + PostgresProgram.WhyUnavailable is { Length: > 0 } why)
        {
            await Console.Error.WriteLineAsync(why.AsMemory(), cancellationToken);
            return 2;
        }
        await using var run = await TestRun.BeginAsync(cancellationToken);
        try
        {
            var report = await DatabaseRun.RunAsync(options, cancellationToken);
            await Console.Out.WriteLineAsync(report.ToString().AsMemory(), cancellationToken);
            return report.IsGood ? 0 : 1;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return Interrupted;
        }
    }
}
