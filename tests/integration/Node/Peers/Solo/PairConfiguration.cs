using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Node.Peers.Solo;

/// <summary>Role of the third host in the configuration of a pair.</summary>
internal enum ThirdNode
{
    None,

    /// <summary>The third host only votes.</summary>
    Witness,

    /// <summary>The third host has an address of its own and backs up the others.</summary>
    Worker,
}

/// <summary>Two nodes, each with an address and a crontab of its own and backing up the other. The client's host is the
/// router, which is their arbitrator.</summary>
internal static class PairConfiguration
{
    public const string Router = "10.88.0.2";

    public static IPAddress AddressOf(int node) => TestNetwork.FloatingAddress(node);

    public static string Text(ClusterTiming timing, ThirdNode third) =>
        $"""
            [CM_SERVER]
            http_port = 0
            keep_alive_interval_ms = {timing.IntervalMs}
            dead_node_count = {timing.DeadCount}
            election_timeout_ms = {timing.ElectionMs}
            initdead = 5
            announce_interval = 1
            arbitration_ip = {Router}
            logfile = drcm.log

            [CM_CRONTABS]
            jobs1, /etc/drcm/crontabs/jobs1, /etc/cron.d, /etc/drcm/resources/crontab.sh
            jobs2, /etc/drcm/crontabs/jobs2, /etc/cron.d, /etc/drcm/resources/crontab.sh

            [CM_IPADDRS]
            front1, {AddressOf(1)}, 255.255.255.0, eth0:1, /etc/drcm/resources/ipv4addr.sh
            front2, {AddressOf(2)}, 255.255.255.0, eth0:2, /etc/drcm/resources/ipv4addr.sh
            {(
                third == ThirdNode.Worker
                    ? $"front3, {AddressOf(3)}, 255.255.255.0, eth0:3, /etc/drcm/resources/ipv4addr.sh"
                    : ""
            )}

            [CM_SERVICES]
            web1, web1, /etc/drcm/resources/init.sh

            {Node(1, 2)}
            node_services = web1
            {Node(2, 1)}
            node_backup_services = node1:web1
            {Third(third)}
            """;

    private static string Third(ThirdNode third) =>
        third == ThirdNode.None
            ? ""
            : $"""

                [CM_NODE]
                nodename = node3
                hostname = node3
                keep_alive_ip = 10.88.0.13
                {(
                    third == ThirdNode.Witness
                        ? "witness = 1"
                        : "node_floating_ip_addrs = front3\nnode_backup_floating_ip_addrs = node1:front1, node2:front2"
                )}
                """;

    private static string Node(int node, int other) =>
        $"""

            [CM_NODE]
            nodename = node{node}
            hostname = node{node}
            keep_alive_ip = 10.88.0.{10 + node}
            ipaddrs_check = 1
            crontabs_check = 1
            node_floating_ip_addrs = front{node}
            node_backup_floating_ip_addrs = node{other}:front{other}
            node_crontabs = jobs{node}
            node_backup_crontabs = node{other}:jobs{other}
            """;
}
