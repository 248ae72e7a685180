namespace Drcm.StateMachine.Configuration.HostChecks;

/// <summary>Where the nodes are reached: the ports, and the first <c>keep_alive_ip</c> of each node. The log identifies
/// a node by that address.</summary>
public static class NodePlaces
{
    /// <summary>True if the ports are the same, and every node that is in both definitions has the same first
    /// address.</summary>
    public static bool AreSame(ClusterDefinition one, ClusterDefinition other) =>
        (one.UdpPort, one.TcpPort) == (other.UdpPort, other.TcpPort)
        && other.Nodes.All(n =>
            one.Nodes.FirstOrDefault(o => o.Id == n.Id) is not { } same
            || same.KeepAliveAddresses[0] == n.KeepAliveAddresses[0]
        );

    /// <summary>The definition in use, in which each node is also reached at its addresses in an edited cm.cfg. So a
    /// host that has lost its former address can report that it has read the file.</summary>
    public static ClusterDefinition Joined(ClusterDefinition used, ClusterDefinition edited)
    {
        var taken = used.Nodes.SelectMany(n => n.KeepAliveAddresses).ToHashSet(StringComparer.Ordinal);
        return used with
        {
            Nodes =
            [
                .. used.Nodes.Select(n =>
                    edited.Nodes.FirstOrDefault(e => e.Id == n.Id) is { } next
                        ? n with
                        {
                            KeepAliveAddresses =
                            [
                                .. n.KeepAliveAddresses,
                                .. next.KeepAliveAddresses.Where(a => !taken.Contains(a)),
                            ],
                        }
                        : n
                ),
            ],
        };
    }

    /// <summary>A node that takes over the address of another node, and would receive messages for that node in the
    /// meantime. Null if there is none.</summary>
    public static NodeDefinition? Exchanged(ClusterDefinition from, ClusterDefinition to) =>
        to.Nodes.FirstOrDefault(n =>
            from.Nodes.Any(o => o.Id != n.Id && o.KeepAliveAddresses.Intersect(n.KeepAliveAddresses).Any())
        );
}
