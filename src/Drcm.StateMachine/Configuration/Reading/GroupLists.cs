using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Configuration.Reading.Places;

namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>The groups in the lists of the nodes. Each group has one home node, and its members have the same home and
/// backup nodes as the group.</summary>
internal sealed class GroupLists
{
    private readonly GroupRows _groups;
    private readonly RowPlaces _places;
    private readonly DiagnosticBag _bag;
    private readonly SortedDictionary<string, (NodeId Node, SourcePosition At)> _homes = new(StringComparer.Ordinal);

    /// <param name="resources">The resources whose rows were accepted.</param>
    public GroupLists(
        ImmutableArray<NodeSection> nodes,
        ImmutableSortedDictionary<ResourceId, ResourceDefinition> resources,
        ResourceRows rows,
        GroupRows groups,
        RowPlaces places,
        DiagnosticBag bag
    )
    {
        (_groups, _places, _bag) = (groups, places, bag);
        foreach (var (group, at) in groups.Rows)
        {
            if (places.HomeOf(group.Name) is { } home)
                _homes.Add(group.Nickname, (home, at));
        }
        foreach (var node in nodes)
        {
            foreach (var token in node.Values.List(NodeKeys.Groups))
                AddHome(node, token, resources, rows);
        }
        foreach (var (group, at) in groups.Rows)
        {
            if (_homes.ContainsKey(group.Nickname) || places.PositionOf(group.Name) is not null)
                continue;
            bag.Warn(
                at,
                $"{group.Name} is at home on no node, so that its members are no group",
                $"end its row with nodes=all, or list it in {NodeKeys.Groups} of a node"
            );
        }
    }

    /// <summary>The groups that have a home node.</summary>
    public ImmutableArray<GroupDefinition> Housed =>
        [.. _groups.Rows.Select(r => r.Group).Where(g => _homes.ContainsKey(g.Nickname))];

    /// <summary>The group whose nodes apply to the resource; null if the resource has its own nodes.</summary>
    public GroupDefinition? Of(ResourceId member) =>
        _groups.Of(member) is { } group && _homes.ContainsKey(group.Nickname) ? group : null;

    /// <summary>The line that gives the group its home node.</summary>
    public int LineOf(GroupDefinition group) => _homes[group.Nickname].At.Line;

    /// <inheritdoc cref="GroupRows.LineNaming"/>
    public int? LineNaming(ResourceId id) => _groups.LineNaming(id);

    public IEnumerable<ResourceId> At(NodeId home) =>
        Housed.Where(g => _homes[g.Nickname].Node == home).SelectMany(g => g.Members);

    /// <summary>The slots of the groups whose rows name the node as a backup.</summary>
    public IEnumerable<SlotId> BackedUpBy(NodeId node) =>
        from housed in Housed
        where _places.IsBackup(node, housed.Name)
        from member in housed.Members
        select new SlotId(member, _homes[housed.Nickname].Node);

    /// <param name="home">The home node, with which the entry begins.</param>
    /// <param name="nickname">The rest of the entry.</param>
    public IEnumerable<SlotId> Backup(NodeSection node, CmToken token, NodeId home, string nickname)
    {
        if (_groups.Find(nickname) is not { } group)
            _groups.ReportUnlisted(token, nickname, $"{NodeKeys.BackupGroups} of {node.Id}");
        else if (_places.IsBothWays(group.Name, NodeKeys.BackupGroups, token))
            return [];
        else if (_homes.TryGetValue(nickname, out var listed) && listed.Node == home)
            return group.Members.Select(m => new SlotId(m, home));
        else
            _bag.Warn(
                token.At,
                $"{home} does not have {group.Name} in its {NodeKeys.Groups}, so there is nothing to back up",
                $"list {nickname} there or remove it here; it is left out"
            );
        return [];
    }

    private void AddHome(
        NodeSection node,
        CmToken token,
        ImmutableSortedDictionary<ResourceId, ResourceDefinition> resources,
        ResourceRows rows
    )
    {
        if (node.IsWitness)
            _bag.Error(
                token.At,
                $"{NodeKeys.Groups}: the witness {node.Id} runs no resources",
                "remove the entry; it is left out"
            );
        else if (_groups.Find(token.Text) is not { } group)
            _groups.ReportUnlisted(token, token.Text, $"{NodeKeys.Groups} of {node.Id}");
        else if (_places.IsBothWays(group.Name, NodeKeys.Groups, token))
            return;
        else if (group.Members.FirstOrDefault(m => !resources.ContainsKey(m)) is { Nickname: not null } missing)
            rows.ReportUnlisted(missing, token, group.Name);
        else if (!_homes.TryAdd(token.Text, (node.Id, token.At)))
            _bag.Error(
                token.At,
                $"{group.Name} has its home on {_homes[token.Text].Node} already (line {_homes[token.Text].At.Line})",
                $"list it on one node, and as {_homes[token.Text].Node}:{token.Text} in {NodeKeys.BackupGroups} here; "
                    + "it is left out"
            );
    }
}
