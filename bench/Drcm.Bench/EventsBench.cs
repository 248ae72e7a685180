using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Cluster;
using Drcm.StateMachine.Control;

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

    /// <summary>A daemon returns spare memory once a minute.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(65);

    public static async Task RunAsync(int events)
    {
        await using var ring = await RingCluster.CreateAsync(ClusterConfiguration.Nodes, Addresses, ClusterTiming.Default);
        await ring.SettleAsync();
        var (asked, away) = (ring.Daemons[0], ring.Daemons[^1].Name);
        int[] processes = [.. ring.Daemons.Select(d => d.ProcessId)];
        Console.WriteLine($"{"events",9}  anonymous memory of the daemons, MiB; least time left of a lease, ms");
        var (done, least) = (0, double.MaxValue);
        foreach (var look in Enumerable.Range(1, Looks).Select(l => events / Looks * l).Prepend(FirstLook))
        {
            for (; done < look; done += EventsPerRound)
            {
                await TellAsync(ControlProtocol.NodeStandby);
                await ring.UntilAsync(asked, s => ClusterOfHosts.IsWithout(s, away));
                await TellAsync(ControlProtocol.NodeActivate);
                await ring.SettleAsync();
                if (done / EventsPerRound % RoundsPerScrape == 0) least = Math.Min(least, await LeastLeaseAsync(ring));
            }
            Show($"{done}");
            if (look != FirstLook && done < events) continue;
            await Task.Delay(Rest);
            Show("at rest");
        }
        var nodes = (await asked.Control.StatusAsync(CancellationToken.None)).Nodes;
        Console.WriteLine($"nodes that are up: {nodes.Count(n => n.Status == NodeStatus.Up)}");

        void Show(string when) => Console.WriteLine(
            $"{when,9}  {string.Join("  ", processes.Select(p => $"{ProcessCost.MiB(p, "Anonymous"),5:0.0}"))}  {least * 1000,5:0}");

        Task TellAsync(string word) =>
            asked.Control.CommandAsync(new ControlRequest(ControlProtocol.Version, word, Node: away), CancellationToken.None);
    }

    /// <summary>In seconds. Each pause of the garbage collector shortens it.</summary>
    private static async Task<double> LeastLeaseAsync(RingCluster ring)
    {
        var scrapes = await Task.WhenAll(ring.Daemons.Select(d =>
            d.Host.RunAsync(["curl", "--silent", $"http://{d.Host.Address}:{HttpPort}/metrics"], CancellationToken.None)));
        return scrapes.SelectMany(s => s.Output.Split('\n')).Where(l => l.StartsWith("drcm_lease_remaining_min_seconds"))
            .Select(l => double.Parse(l.Split(' ')[1])).DefaultIfEmpty(double.MaxValue).Min();
    }
}
