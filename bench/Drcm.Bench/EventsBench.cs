using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Bench;

/// <summary>Measures whether real daemons grow with the number of events. A node with many addresses stands by and
/// returns, again and again.</summary>
internal static class EventsBench
{
    public const int EventsDefault = 1_000_000;

    private const int Addresses = 300;

    /// <summary>Each address is revoked, stopped, assigned and started, there and back.</summary>
    private const int EventsPerRound = 8 * Addresses;

    private const int FirstLook = 10_000;
    private const int Looks = 5;
    private const int HttpPort = 53898;

    /// <summary>The metric covers at least 30 s, and a round takes about one.</summary>
    private const int RoundsPerScrape = 10;

    /// <summary>A daemon returns spare memory once a minute, when the load of its host has fallen.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(95);

    public static async Task RunAsync(int events)
    {
        await using var ring = await RingCluster.CreateAsync(
            ClusterConfiguration.Nodes,
            Addresses,
            ClusterTiming.Default
        );
        await ring.SettleAsync();
        var (asked, away) = (ring.Daemons[0], ring.Daemons[^1].Name);
        Console.WriteLine(
            $"{"events", 9}  anonymous memory of the daemons, MiB; least time left of a lease and "
                + "longest collection, ms"
        );
        var (done, least, longest) = (0, double.MaxValue, 0.0);
        foreach (var look in Enumerable.Range(1, Looks).Select(l => events / Looks * l).Prepend(FirstLook))
        {
            for (; done < look; done += EventsPerRound)
            {
                await TellAsync(new NodeStandbyRequest(away));
                await ring.UntilAsync(asked, s => ClusterOfHosts.IsWithout(s, away));
                await TellAsync(new NodeActivateRequest(away));
                await ring.SettleAsync();
                if (done / EventsPerRound % RoundsPerScrape == 0)
                    await ScrapeAsync();
            }
            Show($"{done}");
            if (look != FirstLook && done < events)
                continue;
            await Task.Delay(Rest);
            await ScrapeAsync();
            Show("at rest");
        }
        var nodes = (await asked.Control.StatusAsync(CancellationToken.None)).Nodes;
        Console.WriteLine($"nodes that are up: {nodes.Count(n => n.Status == NodeStatus.Up)}");

        void Show(string when)
        {
            var memory = ring.Daemons.Select(d => $"{ProcessCost.MiB(d.ProcessId, "Anonymous"), 5:0.0}");
            Console.WriteLine($"{when, 9}  {string.Join("  ", memory)}  {least * 1000, 5:0}  {longest * 1000, 5:0}");
        }

        async Task ScrapeAsync()
        {
            var lines = await MetricsAsync(ring);
            least = Values(lines, "drcm_lease_remaining_min_seconds").Append(least).Min();
            longest = Values(lines, "drcm_gc_pause_max_seconds").Append(longest).Max();
        }

        Task TellAsync(ControlRequest request) => asked.Control.CommandAsync(request, CancellationToken.None);
    }

    private static async Task<string[]> MetricsAsync(RingCluster ring)
    {
        var scrapes = await Task.WhenAll(
            ring.Daemons.Select(d =>
                d.Host.RunAsync(
                    ["curl", "--silent", $"http://{d.Host.Address}:{HttpPort}/metrics"],
                    CancellationToken.None
                )
            )
        );
        return [.. scrapes.SelectMany(s => s.Output.Split('\n'))];
    }

    private static IEnumerable<double> Values(string[] lines, string metric) =>
        lines.Where(l => l.StartsWith(metric)).Select(l => double.Parse(l.Split(' ')[1]));
}
