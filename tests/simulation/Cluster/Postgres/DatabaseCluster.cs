using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster.Postgres;

/// <summary>Clusters with one group of a replicated database and its address, and changes of their
/// configuration.</summary>
internal static class DatabaseCluster
{
    public static ResourceId Id { get; } = new(ResourceKind.Postgres, "shop");

    public static DatabaseState? RecordIn(ClusterState state) => state.Databases.GetValueOrDefault(Id.Nickname);

    public static PostgresDefinition Row(World world) => world.InForce.Resources.OfType<PostgresDefinition>().Single();

    /// <summary>The group is at home on n1, and all other nodes but a witness have a copy.</summary>
    /// <param name="hasWitness">The last node is one.</param>
    public static ClusterDefinition Of(int nodes, bool hasWitness, string options = "sync=available")
    {
        var text = new StringBuilder(
            "[CM_SERVER]\nudpport = 53897\ntcpport = 53897\ninitdead = 3\nself_fence = watchdog\n"
                + "keep_alive_interval_ms = 250\ndead_node_count = 6\n"
        );
        text.Append(
            "[CM_POSTGRES]\nshop, 17/main\n[CM_IPADDRS]\nfront, 10.0.0.100, 24, eth0, /x/ip.sh\n[CM_GROUPS]\n"
                + "shop, postgres:shop, ip:front\n"
        );
        text.Append($"[CM_OPTIONS]\npostgres:shop, {options}\n");
        for (var n = 1; n <= nodes; n++)
        {
            text.Append($"[CM_NODE]\nnodename = n{n}\nhostname = h{n}\nkeep_alive_ip = 10.0.0.{n}\n");
            text.Append(
                n == 1 ? "node_groups = shop\n"
                : hasWitness && n == nodes ? "witness = 1\n"
                : "node_backup_groups = n1:shop\n"
            );
        }
        return WorldCluster.Read(text.ToString());
    }

    public static ClusterDefinition Random(SplitMix64 random, int nodes)
    {
        var hasWitness = nodes > 2 && random.Chance(0.4);
        var copies = nodes - (hasWitness ? 1 : 0) > 2 && random.Chance(0.3) ? 2 : 1;
        return Of(nodes, hasWitness, $"sync={(random.Chance(0.25) ? "always" : "available")}, sync_copies={copies}");
    }

    /// <param name="number">Selects the change. A typing error in the cluster of the row must be refused.</param>
    public static ClusterDefinition Changed(ClusterDefinition definition, int number)
    {
        var row = definition.Resources.OfType<PostgresDefinition>().Single();
        var changed = (number % 3) switch
        {
            0 => row with { Sync = row.Sync == SyncMode.Always ? SyncMode.Available : SyncMode.Always },
            1 => row with { SyncCopies = 3 - row.SyncCopies },
            _ => row with { Cluster = "17/mian" },
        };
        return definition with { Resources = definition.Resources.Replace(row, changed) };
    }

    /// <summary>The node stays in the cluster without a copy. If it was the home of the group, the next node becomes
    /// that. Two copies always remain.</summary>
    public static ClusterDefinition Unlisted(ClusterDefinition definition, NodeId node)
    {
        var rest = definition
            .Nodes.Where(n => n.Id != node && !(n.HomeResources.IsEmpty && n.Backups.IsEmpty))
            .OrderBy(n => n.HomeResources.IsEmpty)
            .Select(n => n.Id)
            .ToArray();
        if (rest.Length < 2)
            return definition;
        ImmutableArray<ResourceId> members = [.. definition.Resources.Select(r => r.Id)];
        return definition with
        {
            Nodes =
            [
                .. definition.Nodes.Select(n =>
                    n with
                    {
                        HomeResources = n.Id == rest[0] ? members : [],
                        Backups = rest.Skip(1).Contains(n.Id) ? [.. members.Select(m => new SlotId(m, rest[0]))] : [],
                    }
                ),
            ],
        };
    }

    /// <summary>The node leaves the cluster, unless its copy is one of the last two.</summary>
    public static ClusterDefinition Without(ClusterDefinition definition, NodeId node)
    {
        var unlisted = Unlisted(definition, node);
        return unlisted with
        {
            Nodes = unlisted.Nodes.RemoveAll(n => n.Id == node && n.HomeResources.IsEmpty && n.Backups.IsEmpty),
        };
    }
}
