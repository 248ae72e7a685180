using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;

namespace Drcm.Chaos.Pairs;

/// <summary>The verb <c>two-nodes</c>: creates the table of docs/internals/two-nodes.md with real daemons.</summary>
internal static class PairProgram
{
    public const string Verb = "two-nodes";

    private const string Begin = "<!-- table of cases: begin -->";
    private const string End = "<!-- table of cases: end -->";

    private const string Usage = """
        Usage: Drcm.Chaos two-nodes [--only PART]... [--fast] [--write FILE]

        Two real daemons on hosts with a keep-alive link, a service network and a gateway, cut in every combination;
        prints who owns what. Needs root.

          --only PART    cases whose name contains it; several: any of them
          --fast         keep-alives every 20 ms and D = 200 ms; else the defaults, D = 1500 ms
          --write FILE   puts the table between the markers of that file

        Exit code: 0 nobody owned twice and everything came back, 1 not so, 2 usage or no root.
        """;

    public static async Task<int> RunAsync(ReadOnlyMemory<string> args, CancellationToken cancellationToken)
    {
        var only = new List<string>();
        var timing = ClusterTiming.Default;
        string? file = null;
        for (var i = 0; i < args.Length; i++)
        {
            switch (args.Span[i])
            {
                case "--only" when ++i < args.Length:
                    only.Add(args.Span[i]);
                    break;
                case "--fast":
                    timing = ClusterTiming.Fast;
                    break;
                case "--write" when ++i < args.Length:
                    file = args.Span[i];
                    break;
                default:
                    await Console.Error.WriteLineAsync(Usage.AsMemory(), cancellationToken);
                    return 2;
            }
        }
        if (!TestNetwork.IsAvailable)
        {
            await Console.Error.WriteLineAsync(TestNetwork.WhyUnavailable.AsMemory(), cancellationToken);
            return 2;
        }
        var cases = PairCase.All.Where(c =>
            only.Count == 0 || only.Exists(o => c.Name.Contains(o, StringComparison.Ordinal))
        );
        await using var run = await TestRun.BeginAsync(cancellationToken);
        var lines = await PairTable.RunAsync(timing, cases, Console.Error.WriteLine, cancellationToken);
        var table = PairTable.Markdown(lines);
        await Console.Out.WriteLineAsync(table.AsMemory(), cancellationToken);
        if (file is not null)
            await WriteAsync(file, table, cancellationToken);
        return lines.All(l => l is { IsSettled: true, LongestOverlap.Ticks: 0 }) ? 0 : 1;
    }

    /// <exception cref="InvalidOperationException">The file has no markers.</exception>
    private static async Task WriteAsync(string file, string table, CancellationToken cancellationToken)
    {
        var text = await File.ReadAllTextAsync(file, cancellationToken);
        var (begin, end) = (text.IndexOf(Begin, StringComparison.Ordinal), text.IndexOf(End, StringComparison.Ordinal));
        if (begin < 0 || end < begin)
            throw new InvalidOperationException($"{file} has no lines {Begin} and {End}");
        await File.WriteAllTextAsync(
            file,
            $"{text[..(begin + Begin.Length)]}\n\n{table}\n{text[end..]}",
            cancellationToken
        );
    }
}
