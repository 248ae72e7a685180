using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;

namespace Drcm.Bench.Clients;

/// <summary>A cluster of drcm whose daemons are started as the package starts them.</summary>
internal sealed class DrcmContender(ClusterOfHosts cluster) : Contender(cluster.Network)
{
    public ClusterOfHosts Cluster => cluster;

    /// <summary>The cm.cfg of three nodes with the address <c>ip:front1</c>.</summary>
    /// <param name="group">Sections that put the address into a group; empty: it is alone.</param>
    public static string Text(ClusterTiming timing, string group = "", bool hasWitness = false) =>
        $"""
            [CM_SERVER]
            {timing.Lines}
            [CM_IPADDRS]
            front1, {Address}{(group.Length == 0 ? ", nodes=all" : "")}
            {group}
            {Node(1)}
            {Node(2)}
            {Node(3)}
            {(hasWitness ? "witness = 1" : "")}

            """;

    /// <param name="text">Null: the address alone.</param>
    /// <param name="site">Shell text that each host runs before the daemons start.</param>
    /// <param name="begin">A setup step that runs once the daemons have started.</param>
    public static async Task<Contender> StartAsync(
        ClusterTiming timing,
        string? text = null,
        bool isPair = false,
        string site = ":",
        Func<ClusterOfHosts, Task>? begin = null
    )
    {
        var none = CancellationToken.None;
        var count = isPair ? 2 : ClusterConfiguration.Nodes;
        var hosts = await ClusterOfHosts.CreateAsync(timing, text ?? Text(timing), count, none, isPair: isPair);
        await hosts.ReadyAsync(async () =>
        {
            foreach (var host in hosts.Network.Hosts)
                await ClusterOfHosts.RunSiteAsync(host, site, none);
            foreach (var daemon in hosts.Daemons)
            {
                // Other programs would compile their code at that priority.
                if (TestPrograms.ArePackaged)
                    daemon.Environment = ["DRCM_PRIORITY=realtime"];
                await daemon.StartAsync(none);
            }
            if (begin is not null)
                await begin(hosts);
            await TakeoverBench.BeHealthyAsync(hosts);
        });
        return new DrcmContender(hosts);
    }

    public override Task MoveAsync() => MoveBench.AskAsync(cluster.Daemons[0], cluster.Daemons[1].Name);

    public override async Task PauseAsync(TimeSpan time)
    {
        cluster.Daemons[0].Freeze();
        await Task.Delay(time);
        cluster.Daemons[0].Thaw();
    }

    public override async Task<string> OwnershipAsync() =>
        await ClusterOfHosts.TryStatusAsync(cluster.Daemons[0], CancellationToken.None) is { } status
            ? string.Join(' ', status.Slots.Select(slot => $"{slot.Token} {slot.Phase}"))
            : "the daemon has ended";

    public override async Task<int> DeathsAsync()
    {
        // Without a majority, the log does not record the end of a daemon.
        var ended = cluster.Daemons.Count(daemon => !daemon.IsRunning);
        await TakeoverBench.BeHealthyAsync(cluster);
        var events = await ClusterOfHosts.EventsAsync(cluster.Daemons[0], CancellationToken.None);
        return Math.Max(ended, events.Count(e => e.Event == "node.down"));
    }

    public override ValueTask DisposeAsync() => cluster.DisposeAsync();

    private static string Node(int number) =>
        $"[CM_NODE]\nnodename = node{number}\nhostname = node{number}\nkeep_alive_ip = 10.88.0.{10 + number}";
}
