using System.Diagnostics;
using Drcm.Cli.Shell.Connection;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Bench;

/// <summary>Measures monitoring: a scrape of the metrics of a cluster with many resources, and the time until an event
/// reaches the clients that follow events.</summary>
internal static class SightBench
{
    public const int ResourcesDefault = 1000;

    private const int HttpPort = 53898;
    private const int Scrapes = 50;
    private const int Events = 100;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    public static async Task RunAsync(int resources)
    {
        using var cluster = new LoopbackCluster { HttpPort = HttpPort, Timing = new ClusterTiming(200, 50, 5000) };
        var text = cluster.Text([1, 2, 3], witness: 3);
        foreach (var node in (int[])[1, 2, 3])
            cluster.Start(node, text);
        await cluster.UntilAtHomeAsync(1, [1, 2, 3], CancellationToken.None);
        await FollowAsync(cluster);
        // Under maintenance, the resources exist but need not run. Only monitoring is measured here.
        await cluster.Control(1).CommandAsync(new MaintenanceOnRequest(), CancellationToken.None);
        await cluster.ApplyAsync(1, Crowded(text, resources), CancellationToken.None);
        await cluster.UntilAsync(1, "all there", s => s.Slots.Length == resources, CancellationToken.None);
        await ScrapeAsync(cluster, resources);
    }

    /// <summary>Returns a configuration with many resources, half of them on each of the two nodes that run
    /// resources.</summary>
    private static string Crowded(string text, int resources)
    {
        var names = Enumerable.Range(1, resources - 2).Select(i => $"x{i}").ToArray();
        var halves = names.Chunk((names.Length + 1) / 2).Select(h => string.Join(", ", h)).ToArray();
        return text.Replace(
                "[CM_APPLICATIONS]\n",
                $"[CM_APPLICATIONS]\n{string.Concat(names.Select(n => $"{n}, root:root, true, true, true\n"))}"
            )
            .Replace("node_applications = app1\n", $"node_applications = app1, {halves[0]}\n")
            .Replace("node_applications = app2\n", $"node_applications = app2, {halves[1]}\n");
    }

    private static async Task ScrapeAsync(LoopbackCluster cluster, int resources)
    {
        using var client = new HttpClient();
        var place = new Uri($"http://{cluster.Address(1)}:{HttpPort}/metrics");
        var times = new List<double>();
        var bytes = 0;
        for (var i = 0; i < Scrapes; i++)
        {
            var started = Stopwatch.GetTimestamp();
            bytes = (await client.GetByteArrayAsync(place)).Length;
            times.Add(Stopwatch.GetElapsedTime(started).TotalMilliseconds);
            await Task.Delay(Pause);
        }
        Row($"/metrics with {resources} resources, {bytes / 1024} KiB: first, ms", times[0]);
        Rows("  the others, ms", times[1..]);
    }

    private static async Task FollowAsync(LoopbackCluster cluster)
    {
        using var ended = new CancellationTokenSource();
        var followers = new (string Name, Follower Seen)[]
        {
            ("control socket of n1", new Follower(SocketAsync(cluster.Control(1), ended.Token))),
            ("control socket of n2", new Follower(SocketAsync(cluster.Control(2), ended.Token))),
            (
                "server-sent events of n2",
                new Follower(StreamAsync(new Uri($"http://{cluster.Address(2)}:{HttpPort}/api/v1/events"), ended.Token))
            ),
        };
        await Task.Delay(Pause * 10);
        var answered = new List<double>();
        var seen = followers.Select(_ => new List<double>()).ToArray();
        for (var i = 0; i < Events; i++)
        {
            var waits = followers.Select(f => f.Seen.NextAsync()).ToArray();
            var started = Stopwatch.GetTimestamp();
            await cluster
                .Control(1)
                .CommandAsync(
                    i % 2 == 0 ? new MaintenanceOnRequest() : new MaintenanceOffRequest(),
                    CancellationToken.None
                );
            answered.Add(Stopwatch.GetElapsedTime(started).TotalMilliseconds);
            for (var f = 0; f < waits.Length; f++)
                seen[f].Add(Stopwatch.GetElapsedTime(started, await waits[f]).TotalMilliseconds);
            await Task.Delay(Pause);
        }
        Rows("a command, from its sending to the answer that it is committed, ms", answered);
        for (var f = 0; f < followers.Length; f++)
            Rows($"  from its sending to the event on the {followers[f].Name}, ms", seen[f]);
        await ended.CancelAsync();
    }

    private static async IAsyncEnumerable<string> SocketAsync(
        ControlClient client,
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        await foreach (var line in client.EventsAsync(new EventsRequest(Follow: true, Last: 0), cancellationToken))
            yield return line.Event;
    }

    private static async IAsyncEnumerable<string> StreamAsync(
        Uri place,
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        using var client = new HttpClient();
        await using var stream = await client.GetStreamAsync(place, cancellationToken);
        using var reader = new StreamReader(stream, Encoding.UTF8);
        while (await reader.ReadLineAsync(cancellationToken) is { } line)
        {
            if (line.StartsWith("data: ", StringComparison.Ordinal))
                yield return line;
        }
    }

    private static void Rows(string what, List<double> values)
    {
        values.Sort();
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{what, -82}median {values[values.Count / 2], 7:0.0}, 95 % {values[values.Count * 95 / 100], 7:0.0}, "
                    + $"most {values[^1], 7:0.0}"
            )
        );
    }

    private static void Row(string what, double value) =>
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{what, -82}{value, 7:0.0}"));

    /// <summary>Records when the next line about maintenance arrives.</summary>
    private sealed class Follower
    {
        private TaskCompletionSource<long> _next = New();

        public Follower(IAsyncEnumerable<string> lines) => _ = ReadAsync(lines);

        public Task<long> NextAsync()
        {
            Interlocked.Exchange(ref _next, New());
            return _next.Task;
        }

        private async Task ReadAsync(IAsyncEnumerable<string> lines)
        {
            try
            {
                await foreach (var line in lines)
                {
                    if (line.Contains("maintenance.", StringComparison.Ordinal))
                        _next.TrySetResult(Stopwatch.GetTimestamp());
                }
            }
            catch (OperationCanceledException)
            {
                // The benchmark is over.
            }
        }

        private static TaskCompletionSource<long> New() => new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
