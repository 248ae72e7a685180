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

    public static async Task RunAsync(int events)
    {
        await using var ring = await RingCluster.CreateAsync(ClusterConfiguration.Nodes, Addresses, ClusterTiming.Default);
        await ring.SettleAsync();
        var (asked, away) = (ring.Daemons[0], ring.Daemons[^1].Name);
        int[] processes = [.. ring.Daemons.Select(d => d.ProcessId)];
        Console.WriteLine($"{"events",9}  anonymous memory of the daemons, MiB");
        var done = 0;
        foreach (var look in Enumerable.Range(1, Looks).Select(l => events / Looks * l).Prepend(FirstLook))
        {
            for (; done < look; done += EventsPerRound)
            {
                await TellAsync(ControlProtocol.NodeStandby);
                await ring.UntilAsync(asked, s => ClusterOfHosts.IsWithout(s, away));
                await TellAsync(ControlProtocol.NodeActivate);
                await ring.SettleAsync();
            }
            Console.WriteLine($"{done,9}  {string.Join("  ", processes.Select(p => $"{ProcessCost.MiB(p, "Anonymous"),5:0.0}"))}");
        }
        var nodes = (await asked.Control.StatusAsync(CancellationToken.None)).Nodes;
        Console.WriteLine($"nodes that are up: {nodes.Count(n => n.Status == NodeStatus.Up)}");

        Task TellAsync(string word) =>
            asked.Control.CommandAsync(new ControlRequest(ControlProtocol.Version, word, Node: away), CancellationToken.None);
    }
}
