using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster.Drbd;

/// <summary>Clusters with one group of a file system on DRBD and its address.</summary>
internal static class DiskCluster
{
    public const string Disk = "r0";

    public static SlotId Slot { get; } = new(new ResourceId(ResourceKind.Filesystem, "data"), new NodeId("n1"));

    public static ResourceId Address { get; } = new(ResourceKind.Ip, "share");

    public static DiskState RecordIn(ClusterState state) => state.Disks.GetValueOrDefault(Disk) ?? new DiskState(Disk);

    public static bool Has(SlotId slot) => slot == Slot || slot.Resource == Address;

    /// <summary>The group is at home on n1, and n2 has the other copy. A third node is a witness.</summary>
    /// <param name="selfFence">With <c>off</c>, only DRBD and the log keep two hosts from writing.</param>
    public static ClusterDefinition Of(int nodes, string selfFence = "off")
    {
        var text = new StringBuilder(
            $"[CM_SERVER]\nudpport = 53897\ntcpport = 53897\ninitdead = 3\nself_fence = {selfFence}\n"
                + "keep_alive_interval_ms = 250\ndead_node_count = 6\n"
        );
        text.Append(
            $"[CM_FILESYSTEMS]\ndata, drbd:{Disk}, /srv/data, /x/nfs.sh --type ext4\n[CM_IPADDRS]\n"
                + "share, 10.0.0.101, 24, eth0, /x/ip.sh\n"
        );
        text.Append("[CM_GROUPS]\nfiles, filesystem:data, ip:share\n[CM_OPTIONS]\nfilesystem:data, stop_timeout=1\n");
        for (var n = 1; n <= nodes; n++)
        {
            text.Append($"[CM_NODE]\nnodename = n{n}\nhostname = h{n}\nkeep_alive_ip = 10.0.0.{n}\n");
            text.Append(
                n switch
                {
                    1 => "node_groups = files\n",
                    2 => "node_backup_groups = n1:files\n",
                    3 => "witness = 1\n",
                    _ => "",
                }
            );
        }
        return WorldCluster.Read(text.ToString());
    }

    public static ClusterDefinition Random(ulong seed, int nodes) => Of(nodes, seed % 3 == 0 ? "watchdog" : "off");

    /// <summary>Adds the group to another cluster.</summary>
    public static ClusterDefinition Beside(ClusterDefinition other)
    {
        var own = Of(other.Nodes.Length);
        return other with
        {
            Resources = other.Resources.AddRange(own.Resources),
            Groups = other.Groups.AddRange(own.Groups),
            Nodes =
            [
                .. other.Nodes.Zip(own.Nodes, (a, b) =>
                    a with
                    {
                        HomeResources = a.HomeResources.AddRange(b.HomeResources),
                        Backups = a.Backups.AddRange(b.Backups),
                    }
                ),
            ],
        };
    }
}
