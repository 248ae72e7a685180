using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Configuration.Reading.Places;

namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>Reads the lists of the nodes: the resources whose home each node is, and those that it backs up.</summary>
internal sealed class NodeReader(
    ImmutableArray<NodeSection> nodes,
    ImmutableSortedDictionary<ResourceId, ResourceDefinition> resources,
    ResourceRows rows,
    GroupLists groups,
    RowPlaces places,
    DiagnosticBag bag
)
{
    /// <summary>The resources outside of groups whose rows name their nodes.</summary>
    private readonly ImmutableArray<(string Name, SlotId Slot)> _placed =
    [
        .. from row in rows.Rows
        where row.Nodes is not null && groups.Of(row.Id) is null
        let home = places.HomeOf(row.Id.ToString())
        where home is not null
        select (row.Id.ToString(), new SlotId(row.Id, home.Value)),
    ];

    private readonly SortedDictionary<ResourceId, (NodeId Node, SourcePosition At)> _exclusiveHomes = [];

    public ImmutableArray<NodeDefinition> Read()
    {
        var voters = VoterRule.Voters(nodes, bag);
        var homes = nodes.ToImmutableSortedDictionary(n => n.Id, Homes);
        var slots = homes.SelectMany(h => h.Value.Select(r => new SlotId(r, h.Key))).ToImmutableSortedSet();
        ReportHomeless(slots);
        ReportPlacedMembers();
        return
        [
            .. nodes.Select(n =>
                NodeKeys.All.Read(
                    n.Values,
                    new NodeDefinition
                    {
                        Id = n.Id,
                        Hostname = n.Hostname,
                        KeepAliveAddresses = n.KeepAliveAddresses,
                        IsActive = n.IsActive,
                        IsWitness = n.IsWitness,
                        IsVoter = voters.Contains(n.Id),
                        Site = n.Site,
                        IsBehindNat = n.Values.Bool("behind_nat", false),
                        Fence = FenceReader.Read(n.Values),
                        HomeResources = homes[n.Id],
                        Backups = Backups(n, homes.Keys.ToImmutableSortedSet(), slots),
                    }
                )
            ),
        ];
    }

    /// <inheritdoc cref="ClusterDefinition.Rankings"/>
    public ImmutableSortedDictionary<ResourceId, ImmutableArray<NodeId>> Rankings() =>
        resources
            .Keys.Select(id => KeyValuePair.Create(id, places.RankingOf(groups.Of(id)?.Name ?? id.ToString())))
            .Where(ranking => !ranking.Value.IsEmpty)
            .ToImmutableSortedDictionary();

    private ImmutableArray<ResourceId> Homes(NodeSection node)
    {
        var homes = ImmutableArray.CreateBuilder<ResourceId>();
        var seen = new SortedSet<ResourceId>();
        foreach (var kind in KindLayout.All)
        {
            foreach (var token in node.Values.List(kind.HomeKey))
            {
                var id = new ResourceId(kind.Kind, token.Text);
                if (WitnessMayNot(node, token, kind.HomeKey) || HasOtherNodes(kind.HomeKey, token, id))
                    continue;
                if (!resources.TryGetValue(id, out var resource))
                    rows.ReportUnlisted(id, token, $"{kind.HomeKey} of {node.Id}");
                else if (!seen.Add(id))
                    Twice(kind.HomeKey, token);
                else if (!resource.IsExclusive || FirstHome(node, id, token))
                    homes.Add(id);
            }
        }
        homes.AddRange(_placed.Where(p => p.Slot.Home == node.Id).Select(p => p.Slot.Resource));
        return [.. homes.Concat(groups.At(node.Id)).OrderBy(r => r.Kind)];
    }

    private bool FirstHome(NodeSection node, ResourceId id, CmToken token)
    {
        if (_exclusiveHomes.TryAdd(id, (node.Id, token.At)))
            return true;
        var (first, at) = _exclusiveHomes[id];
        bag.Error(
            token.At,
            $"{id} is exclusive and has its home on {first} already (line {at.Line})",
            $"list it on one node and as {first}:{id.Nickname} in {KindLayout.Of(id.Kind).BackupKey} here; "
                + "it is left out"
        );
        return false;
    }

    private ImmutableArray<SlotId> Backups(
        NodeSection node,
        ImmutableSortedSet<NodeId> known,
        ImmutableSortedSet<SlotId> slots
    )
    {
        var backups = ImmutableArray.CreateBuilder<SlotId>();
        var seen = new SortedSet<SlotId>();
        foreach (var kind in KindLayout.All)
        {
            foreach (var token in node.Values.List(kind.BackupKey))
            {
                if (WitnessMayNot(node, token, kind.BackupKey))
                    continue;
                if (Backup(node, kind, token, known, slots) is not { } slot)
                    continue;
                if (seen.Add(slot))
                    backups.Add(slot);
                else
                    Twice(kind.BackupKey, token);
            }
        }
        backups.AddRange(_placed.Where(p => places.IsBackup(node.Id, p.Name)).Select(p => p.Slot));
        backups.AddRange(groups.BackedUpBy(node.Id));
        foreach (var token in node.Values.List(NodeKeys.BackupGroups))
        {
            if (WitnessMayNot(node, token, NodeKeys.BackupGroups))
                continue;
            if (HomeIn(node, NodeKeys.BackupGroups, "group", token, known) is not var (home, nickname))
                continue;
            foreach (var slot in groups.Backup(node, token, home, nickname).Where(seen.Add))
                backups.Add(slot);
        }
        return [.. backups.OrderBy(b => b.Resource.Kind)];
    }

    private SlotId? Backup(
        NodeSection node,
        KindLayout kind,
        CmToken token,
        ImmutableSortedSet<NodeId> known,
        ImmutableSortedSet<SlotId> slots
    )
    {
        if (HomeIn(node, kind.BackupKey, kind.Word, token, known) is not var (home, nickname))
            return null;
        var id = new ResourceId(kind.Kind, nickname);
        if (HasOtherNodes(kind.BackupKey, token, id))
            return null;
        if (!resources.ContainsKey(id))
        {
            rows.ReportUnlisted(id, token, $"{kind.BackupKey} of {node.Id}");
            return null;
        }
        var slot = new SlotId(id, home);
        if (slots.Contains(slot))
            return slot;
        bag.Warn(
            token.At,
            $"{home} does not have {id} in its {kind.HomeKey}, so there is nothing to back up",
            $"list {id.Nickname} there or remove it here; it is left out"
        );
        return null;
    }

    /// <summary>The parts of <c>nodename:nickname</c>; null after a finding.</summary>
    private (NodeId Home, string Nickname)? HomeIn(
        NodeSection node,
        string key,
        string kind,
        CmToken token,
        ImmutableSortedSet<NodeId> known
    )
    {
        var colon = token.Text.IndexOf(':', StringComparison.Ordinal);
        if (colon <= 0 || colon == token.Text.Length - 1)
        {
            bag.Error(
                token.At,
                $"{key} holds {Diagnostic.Shown(token.Text)}, which names no home node",
                "write nodename:nickname; it is left out"
            );
            return null;
        }
        var (home, nickname) = (new NodeId(token.Text[..colon].TrimEnd()), token.Text[(colon + 1)..].TrimStart());
        if (!known.Contains(home))
        {
            var similar = known.FirstOrDefault(n => n.Value.Equals(home.Value, StringComparison.OrdinalIgnoreCase));
            bag.Error(
                token.At,
                $"{key} of {node.Id} names the unknown node {Diagnostic.Shown(home.Value)}",
                $"write {similar.Value ?? "the nodename of a [CM_NODE]"}; it is left out"
            );
        }
        else if (home == node.Id)
            bag.Error(
                token.At,
                $"{node.Id} is listed as its own backup for {kind}:{nickname}",
                "remove it, or name another home node"
            );
        else
            return (home, nickname);
        return null;
    }

    /// <summary>Reports an entry for a resource that gets its nodes from its group, or from its own row.</summary>
    private bool HasOtherNodes(string key, CmToken token, ResourceId id)
    {
        if (groups.Of(id) is not { } group)
            return places.IsBothWays(id.ToString(), key, token);
        if (places.IsBothWays(group.Name, key, token))
            return true;
        bag.Warn(
            token.At,
            $"{key} names {id}, a member of {group.Name}: the nodes of the group count",
            "remove it here"
        );
        return true;
    }

    /// <summary>Reports exclusive resources that a node was meant to keep. They are never kept (O15).</summary>
    public void ReportKept(ClusterDefinition definition)
    {
        var exclusive = definition.Resources.Where(r => r.IsExclusive).Select(r => r.Id).ToImmutableSortedSet();
        foreach (var (node, section) in definition.Nodes.Zip(nodes))
        {
            foreach (var id in node.HomeResources.Where(r => node.Keeps(r.Kind) && exclusive.Contains(r)))
            {
                bag.Warn(
                    section.Values.PositionOf($"keep_{id.Kind.Word()}s"),
                    $"keep_{id.Kind.Word()}s does not keep {id}, which is exclusive: when the daemon of {node.Id} is "
                        + "shut down it is stopped and handed over",
                    $"set keep_{id.Kind.Word()}s = 0 unless that is meant for others of its kind"
                );
            }
        }
    }

    private bool WitnessMayNot(NodeSection node, CmToken token, string key)
    {
        if (node.IsWitness)
            bag.Error(token.At, $"{key}: the witness {node.Id} runs no resources", "remove the entry; it is left out");
        return node.IsWitness;
    }

    private void Twice(string key, CmToken token) =>
        bag.Warn(token.At, $"{key} holds {Diagnostic.Shown(token.Text)} twice", "remove one of them");

    private void ReportHomeless(ImmutableSortedSet<SlotId> slots)
    {
        var housed = slots.Select(s => s.Resource).ToImmutableSortedSet();
        foreach (var row in rows.Rows.Where(r => r.Nodes is null && !housed.Contains(r.Id)))
        {
            bag.Warn(
                row.At,
                $"{row.Id} is at home on no node and will never run",
                groups.LineNaming(row.Id) is { } line
                    ? $"it gets its nodes from the group on line {line}, so correct that first"
                    : $"end its row with nodes=all, list it in {KindLayout.Of(row.Id.Kind).HomeKey} of a node, "
                        + "or remove it"
            );
        }
    }

    private void ReportPlacedMembers()
    {
        foreach (var row in rows.Rows)
        {
            if (row.Nodes is not { At: var at } || groups.Of(row.Id) is not { } group)
                continue;
            bag.Error(
                at,
                $"{row.Id} gets its nodes twice: from nodes= on line {at.Line}, "
                    + $"and from {group.Name} on line {groups.LineOf(group)}",
                "remove nodes= here; the nodes of the group count"
            );
        }
    }
}
