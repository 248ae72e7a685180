using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;

namespace Drcm.Bench;

/// <summary>Nodes in a ring. Each is the home of some addresses, and backs up those of the
/// node before it.</summary>
internal static class RingConfiguration
{
    /// <summary>So many nodes share further addresses. They and their backups are voters.</summary>
    private const int FurtherNodes = 4;

    /// <param name="addresses">On each node.</param>
    /// <param name="further">Further addresses, for the first nodes in turn.</param>
    public static string Text(int nodes, int addresses, ClusterTiming timing, int further = 0)
    {
        var rows = Enumerable
            .Range(0, (nodes * addresses) + further)
            .Select(a => $"v{a}, {TestNetwork.ManyAddress(a)}, 32, eth0, /etc/drcm/resources/ipv4addr.sh");
        return $"""
            [CM_SERVER]
            keep_alive_interval_ms = {timing.IntervalMs}
            dead_node_count = {timing.DeadCount}
            initdead = 600
            logfile = drcm.log
            [CM_IPADDRS]
            {string.Join('\n', rows)}
            {string.Join('\n', Enumerable.Range(1, nodes).Select(n => Node(n, n == 1 ? nodes : n - 1)))}
            """;

        string Node(int node, int before) =>
            $"""
                [CM_NODE]
                nodename = node{node}
                hostname = node{node}
                keep_alive_ip = 10.88.0.{10 + node}
                node_floating_ip_addrs = {string.Join(", ", AtHomeOn(node))}
                node_backup_floating_ip_addrs = {string.Join(", ", AtHomeOn(before).Select(a => $"node{before}:{a}"))}
                """;

        IEnumerable<string> AtHomeOn(int node) =>
            Enumerable
                .Range((node - 1) * addresses, addresses)
                .Concat(
                    Enumerable
                        .Range(0, further)
                        .Where(a => a % FurtherNodes == node - 1)
                        .Select(a => (nodes * addresses) + a)
                )
                .Select(a => $"v{a}");
    }
}
