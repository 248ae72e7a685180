namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>Reports replicated databases that do not survive their primary, or that clients do not find afterwards.</summary>
internal static class DatabaseCheck
{
    public static void Check(ClusterDefinition definition, ResourceRows rows, OptionRows options, DiagnosticBag bag)
    {
        if (!definition.Resources.Any(r => r is DatabaseDefinition)) return;
        foreach (var slot in Topology.Of(definition).Databases)
        {
            var (id, database) = (slot.Id.Resource, (DatabaseDefinition)slot.Resource);
            if (rows.Rows.FirstOrDefault(r => r.Id == id) is not { } row) continue;
            var nodes = DatabasePromise.NodesOf(definition, slot);
            if (database.SyncCopies > 1 && database.SyncCopies >= nodes.Length)
            {
                bag.Error(options.Of(id)!.PositionOf("sync_copies"), $"sync_copies of {id} is {database.SyncCopies}, and it is on {nodes.Length} nodes",
                    $"list it on at least {database.SyncCopies + 1}, or lower sync_copies");
            }
            if (nodes is [var only])
            {
                bag.Warn(row.At, $"{id} is listed on {only} only, so it has no standby that could take over",
                    "list it, or its group, as a backup of other nodes");
            }
            if (slot.Unit.Members.Any(m => m.Resource.Id.Kind == ResourceKind.Ip)) continue;
            bag.Warn(row.At, $"{id} has no floating address, so clients do not find the new primary after a takeover",
                $"add an address to [CM_IPADDRS], and both to [CM_GROUPS]: {id.Nickname}, {id}, ip:{id.Nickname}");
        }
    }
}
