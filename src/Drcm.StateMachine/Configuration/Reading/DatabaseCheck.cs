namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>Reports replicated databases that do not survive their primary, or that clients do not find
/// afterwards.</summary>
internal static class DatabaseCheck
{
    public static void Check(ClusterDefinition definition, ResourceRows rows, OptionRows options, DiagnosticBag bag)
    {
        if (!definition.Resources.Any(r => r is DatabaseDefinition))
            return;
        foreach (var slot in Topology.Of(definition).Databases)
        {
            var (id, database) = (slot.Id.Resource, (DatabaseDefinition)slot.Resource);
            if (rows.Find(id) is not { } row)
                continue;
            var nodes = DatabasePromise.NodesOf(definition, slot);
            if (!database.RemoteNodes.IsEmpty && RemoteFault(definition, slot, nodes) is var (what, remedy))
            {
                bag.Error(options.Of(id)!.PositionOf("remote"), what, remedy);
                continue;
            }
            if (database.SyncCopies > 1 && database.SyncCopies >= nodes.Length)
            {
                bag.Error(
                    options.Of(id)!.PositionOf("sync_copies"),
                    $"sync_copies of {id} is {database.SyncCopies}, and it is on {nodes.Length} nodes",
                    $"list it on at least {database.SyncCopies + 1}, or lower sync_copies"
                );
            }
            if (nodes is [var only] && database.RemoteNodes.IsEmpty)
            {
                bag.Warn(
                    row.At,
                    $"{id} is listed on {only} only, so it has no replica that could take over",
                    "list it, or its group, as a backup of other nodes"
                );
            }
            if (slot.Unit.Members.Any(m => m.Resource.Id.Kind == ResourceKind.Ip))
                continue;
            bag.Warn(
                row.At,
                $"{id} has no floating address, so clients do not find the new primary after a takeover",
                $"add an address to [CM_IPADDRS], and both to [CM_GROUPS]: {id.Nickname}, {id}, ip:{id.Nickname}"
            );
        }
    }

    /// <param name="near">The nodes of the database that are not remote.</param>
    private static (string What, string Remedy)? RemoteFault(
        ClusterDefinition definition,
        SlotTopology slot,
        NodeId[] near
    )
    {
        var (id, database) = (slot.Id.Resource, (DatabaseDefinition)slot.Resource);
        ImmutableArray<string> listed = [.. slot.Candidates.Select(c => definition.Nodes[c].Id.Value)];
        if (database.RemoteNodes.Select(n => n.Value).FirstOrDefault(n => !listed.Contains(n)) is { } other)
        {
            return (
                $"remote names {Diagnostic.Shown(other)}, which has no copy of {id}",
                $"list {id} or its group as a backup there; otherwise, {Nearest.Remedy(other, listed)}"
            );
        }
        if (database.RemoteNodes.Contains(slot.Id.Home))
            return ($"remote names {slot.Id.Home}, the home node of {id}", "make another node its home");
        return database.IsStrict && near.Length <= database.SyncCopies
            ? (
                $"every commit of {id} would wait: sync is {database.Sync.Word()}, and too few of its replicas are "
                    + "not remote",
                "add a node at the site of the primary, or write sync=available"
            )
            : null;
    }
}
