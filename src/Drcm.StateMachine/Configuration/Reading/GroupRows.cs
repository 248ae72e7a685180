using Drcm.StateMachine.Configuration.Reading.Places;

namespace Drcm.StateMachine.Configuration.Reading;

/// <summary><c>[CM_GROUPS]</c>: rows <c>nickname, kind:nickname, …</c>. A row with an error is left out as a whole,
/// because a group without one of its members would be another group.</summary>
internal sealed class GroupRows(ResourceRows resources, DiagnosticBag bag)
{
    private const int MembersMax = 100;

    private readonly SortedDictionary<string, (GroupDefinition Group, SourcePosition At)> _rows = new(
        StringComparer.Ordinal
    );
    private readonly SortedDictionary<ResourceId, GroupDefinition> _groupOf = [];
    private readonly SortedDictionary<string, SourcePosition> _refused = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _mentions = new(StringComparer.Ordinal);

    /// <summary>Of the groups that say where they run, by their names.</summary>
    public Dictionary<string, NodesValue> Nodes { get; } = new(StringComparer.Ordinal);

    /// <summary>In file order.</summary>
    public IEnumerable<(GroupDefinition Group, SourcePosition At)> Rows => _rows.Values.OrderBy(r => r.At.Line);

    public GroupDefinition? Of(ResourceId member) => _groupOf.GetValueOrDefault(member);

    public GroupDefinition? Find(string nickname) => _rows.GetValueOrDefault(nickname).Group;

    /// <summary>The line of the first row that names the resource, even of a refused one; null: none does.</summary>
    public int? LineNaming(ResourceId id) => _mentions.TryGetValue(id.ToString(), out var line) ? line : null;

    public void Add(CmLine line)
    {
        var nodes = NodesValue.Of(line);
        line = nodes?.Before(line) ?? line;
        var values = line.Values();
        foreach (var value in values.Skip(1))
            _mentions.TryAdd(ResourceRows.NameIn(value.Text), line.At.Line);
        if (NodesValue.IsIn(line))
        {
            bag.Error(line.At, $"values follow {NodesValue.Key}=, so the group is left out", NodesValue.Misplaced);
            _refused.TryAdd(values[0].Text, values[0].At);
            return;
        }
        if (values.Length < 2)
        {
            bag.Error(line.At, "a group needs a nickname and members", $"write {GroupDefinition.Form}");
            return;
        }
        var members = values.Skip(1).Select(Member).ToArray();
        if (members.GroupBy(m => m).FirstOrDefault(m => m.Key is not null && m.Count() > 1) is { Key: { } twice })
            bag.Warn(
                line.At,
                $"{twice} is a member of group:{values[0].Text} twice",
                "remove one of them; the first one counts"
            );
        var nickname = values[0];
        if (ResourceRows.NameFault(nickname.Text) is { } fault)
            bag.Error(nickname.At, fault.What, fault.Remedy);
        else if (_rows.TryGetValue(nickname.Text, out var first))
            bag.Error(
                nickname.At,
                $"group:{nickname.Text} is listed twice (line {first.At.Line})",
                "give one of them another nickname; the first one counts"
            );
        else if (values.Length > MembersMax + 1)
            bag.Error(
                nickname.At,
                $"group:{nickname.Text} has more than {MembersMax} members",
                "split it; the group is left out"
            );
        else if (members.All(m => m is not null))
        {
            var group = new GroupDefinition(nickname.Text, [.. members.Select(m => m!.Value).Distinct()]);
            _rows.Add(nickname.Text, (group, nickname.At));
            if (nodes is not null)
                Nodes.Add(group.Name, nodes);
            foreach (var member in group.Members)
                _groupOf[member] = group;
            return;
        }
        _refused.TryAdd(nickname.Text, nickname.At);
    }

    /// <summary>Reports a group that has no accepted row.</summary>
    public void ReportUnlisted(CmToken at, string nickname, string by)
    {
        if (_refused.TryGetValue(nickname, out var row))
            bag.Error(
                at.At,
                $"{by} names group:{nickname}, whose row on line {row.Line} is refused",
                "correct that row; until then the entry is left out"
            );
        else
            bag.Error(
                at.At,
                $"{by} names {Diagnostic.Shown(nickname)}, which [{GroupDefinition.Section}] does not list",
                $"{Nearest.Remedy(nickname, _rows.Keys)}; it is left out"
            );
    }

    /// <summary>Null after a finding.</summary>
    private ResourceId? Member(CmToken value)
    {
        if (!ResourceId.TryParse(ResourceRows.NameIn(value.Text), out var id))
            bag.Error(
                value.At,
                $"{Diagnostic.Shown(value.Text)} is no kind:nickname",
                "name members as in filesystem:data, ip:web, service:db; the group is left out"
            );
        else if (!resources.IsKnown(id))
            resources.ReportUnlisted(id, value, $"[{GroupDefinition.Section}]");
        else if (_groupOf.TryGetValue(id, out var other))
            bag.Error(
                value.At,
                $"{id} is a member of {other.Name} already (line {_rows[other.Nickname].At.Line})",
                "a resource has one group; this one is left out"
            );
        else
            return id;
        return null;
    }
}
