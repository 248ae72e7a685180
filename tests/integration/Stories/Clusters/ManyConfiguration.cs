namespace Drcm.Integration.Tests.Stories.Clusters;

/// <summary>Many addresses at home on node1, with node2 as their backup and a witness.</summary>
internal static class ManyConfiguration
{
    public static string Text(ClusterTiming timing, IReadOnlyList<IPAddress> addresses) =>
        $"""
            [CM_SERVER]
            http_port = 0
            keep_alive_interval_ms = {timing.IntervalMs}
            dead_node_count = {timing.DeadCount}
            election_timeout_ms = {timing.ElectionMs}
            initdead = 60
            logfile = drcm.log
            [CM_IPADDRS]
            {string.Join('\n', addresses.Select((a, i) => $"v{i}, {a}, 32, eth0, /etc/drcm/resources/ipv4addr.sh"))}
            [CM_NODE]
            nodename = node1
            hostname = node1
            keep_alive_ip = 10.88.0.11
            node_floating_ip_addrs = {string.Join(", ", addresses.Select((_, i) => $"v{i}"))}
            [CM_NODE]
            nodename = node2
            hostname = node2
            keep_alive_ip = 10.88.0.12
            node_backup_floating_ip_addrs = {string.Join(", ", addresses.Select((_, i) => $"node1:v{i}"))}
            [CM_NODE]
            nodename = node3
            hostname = node3
            keep_alive_ip = 10.88.0.13
            witness = 1
            """;
}
