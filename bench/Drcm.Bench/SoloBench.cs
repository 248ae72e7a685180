using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;

namespace Drcm.Bench;

/// <summary>Measures how long a floating address does not answer after one of two nodes is lost and the survivor
/// continues alone.</summary>
internal static class SoloBench
{
    public const int RunsDefault = 20;

    /// <summary>Number of silences (D) to wait before the fault. By then each node has probed the addresses of the
    /// other node (T1).</summary>
    private const int ProofSilences = 2;

    public static async Task RunAsync(ClusterTiming timing, int runs)
    {
        var none = CancellationToken.None;
        await using var cluster = await ClusterOfHosts.StartAsync(
            timing,
            Text(timing),
            _ => { },
            none,
            hosts: 2,
            isPair: true
        );
        using var observer = cluster.Observe();
        var answers = new List<double>();
        var silences = new List<double>();
        for (var run = 1; run <= runs; run++)
        {
            await TakeoverBench.BeHealthyAsync(cluster);
            await UntilEitherMayGoAloneAsync(cluster);
            var victim = cluster.Daemons[run % 2];
            using var asker = cluster.Network.Client.Ask(ClusterConfiguration.AddressOf(victim.Host.Number));
            await cluster.WithinTimeoutAsync(
                "the owner answers",
                ct => asker.FirstAsync(h => h == victim.Name, TimeSpan.Zero, ct),
                none
            );
            var gone = cluster.Network.Now;
            await victim.PowerOffAsync(none);
            var first = await cluster.WithinTimeoutAsync(
                "the other node answers",
                ct => asker.FirstAsync(h => h != victim.Name, gone, ct),
                none
            );
            answers.Add((first.ReceivedAt - gone).TotalMilliseconds);
            silences.Add(
                (first.ReceivedAt - asker.Answers.Last(a => a.Host == victim.Name).ReceivedAt).TotalMilliseconds
            );
            Console.WriteLine($"run {run, 3}: {answers[^1], 7:0} ms, client silent for {silences[^1]:0} ms");
        }
        Console.WriteLine();
        Console.WriteLine($"{"", -32}{"min", 9}{"median", 9}{"max", 9}");
        TakeoverBench.Row("host gone to first answer, ms", answers);
        TakeoverBench.Row("silence as the client saw it, ms", silences);
        Console.WriteLine(
            $"two nodes; D = {timing.DeadAfter.TotalMilliseconds:0} ms ({timing.DeadCount} x {timing.IntervalMs} ms); "
                + $"samples with two holders: {observer.DoubleSamples} of {observer.Samples}"
        );
    }

    internal static async Task UntilEitherMayGoAloneAsync(ClusterOfHosts cluster)
    {
        await cluster.UntilAllAsync(
            "either may go on alone",
            s => s.Cluster.Pair is { MayGoAlone: true, IsAlone: false },
            CancellationToken.None
        );
        await Task.Delay(ProofSilences * cluster.Timing.DeadAfter);
    }

    internal static string Text(ClusterTiming timing) =>
        $"""
            [CM_SERVER]
            http_port = 0
            keep_alive_interval_ms = {timing.IntervalMs}
            dead_node_count = {timing.DeadCount}
            election_timeout_ms = {timing.ElectionMs}
            initdead = 60
            logfile = drcm.log
            arbitration_ip = {TestNetwork.GatewayAddress}
            [CM_IPADDRS]
            front1, {ClusterConfiguration.AddressOf(1)}, 24, eth0, /etc/drcm/resources/ipv4addr.sh
            front2, {ClusterConfiguration.AddressOf(2)}, 24, eth0, /etc/drcm/resources/ipv4addr.sh
            {Node(1, 2)}
            {Node(2, 1)}
            """;

    private static string Node(int node, int other) =>
        $"""
            [CM_NODE]
            nodename = node{node}
            hostname = node{node}
            keep_alive_ip = {TestNetwork.KeepAliveAddress(node)}, 10.88.0.{10 + node}
            node_floating_ip_addrs = front{node}
            node_backup_floating_ip_addrs = node{other}:front{other}
            """;
}
