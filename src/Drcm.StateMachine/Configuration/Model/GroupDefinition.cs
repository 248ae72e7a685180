namespace Drcm.StateMachine.Configuration.Model;

/// <summary>A row of <c>[CM_GROUPS]</c>: resources that one node runs together, and that move together. All of them
/// have the home and the backups of the group.</summary>
/// <param name="Members">In start order.</param>
public sealed record GroupDefinition(string Nickname, ImmutableArray<ResourceId> Members)
{
    public const string Section = "CM_GROUPS";

    /// <summary>Columns of a row.</summary>
    public const string Form = "nickname, members in start order (filesystem:data, ip:web, …)";

    internal const string Prefix = "group:";

    /// <summary>The name in commands and messages.</summary>
    public string Name => Prefix + Nickname;

    /// <summary>Columns of its row.</summary>
    public IEnumerable<string> Values => Members.Select(m => m.ToString()).Prepend(Nickname);

    public static ImmutableSortedDictionary<ResourceId, GroupDefinition> ByMember(
        ImmutableArray<GroupDefinition> groups
    ) => groups.SelectMany(g => g.Members.Select(m => KeyValuePair.Create(m, g))).ToImmutableSortedDictionary();

    public bool IsBefore(ResourceId member, ResourceId other) =>
        Members.IndexOf(member) is >= 0 and var place && place < Members.IndexOf(other);

    /// <summary>The members that come before this one. It starts after them.</summary>
    public IEnumerable<ResourceId> Before(ResourceId member) => Members.TakeWhile(m => m != member);

    /// <summary>The nickname in <c>group:NICKNAME</c>; null if the text has another form.</summary>
    public static string? NicknameIn(string text) =>
        text.StartsWith(Prefix, StringComparison.Ordinal) && text.Length > Prefix.Length ? text[Prefix.Length..] : null;

    public bool Equals(GroupDefinition? other) =>
        other is not null && Nickname == other.Nickname && Members.SequenceEqual(other.Members);

    public override int GetHashCode() => Nickname.GetHashCode(StringComparison.Ordinal);
}

/// <summary>The lists of the nodes as people write them: with groups in place of their members.</summary>
internal static class GroupListing
{
    public static ClusterDefinition Of(ClusterDefinition definition)
    {
        if (definition.Groups.IsEmpty)
            return definition;
        var groupOf = definition
            .Groups.SelectMany(g => g.Members.Select(m => (m, g.Nickname)))
            .ToImmutableSortedDictionary(m => m.m, m => m.Nickname);
        return definition with
        {
            Nodes =
            [
                .. definition.Nodes.Select(n =>
                    n with
                    {
                        HomeResources = [.. n.HomeResources.Where(r => !groupOf.ContainsKey(r))],
                        HomeGroups =
                        [
                            .. n
                                .HomeResources.Where(groupOf.ContainsKey)
                                .Select(r => groupOf[r])
                                .Distinct()
                                .Order(StringComparer.Ordinal),
                        ],
                        Backups = [.. n.Backups.Where(b => !groupOf.ContainsKey(b.Resource))],
                        BackupGroups =
                        [
                            .. n
                                .Backups.Where(b => groupOf.ContainsKey(b.Resource))
                                .Select(b => $"{b.Home}:{groupOf[b.Resource]}")
                                .Distinct()
                                .Order(StringComparer.Ordinal),
                        ],
                    }
                ),
            ],
        };
    }
}
