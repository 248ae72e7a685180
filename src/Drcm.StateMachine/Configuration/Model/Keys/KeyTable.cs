namespace Drcm.StateMachine.Configuration.Model.Keys;

/// <summary>The keys of one section of cm.cfg.</summary>
public sealed class KeyTable
{
    private readonly ImmutableSortedDictionary<string, ConfigKey> _keys;

    private KeyTable(string name, string form, IEnumerable<ConfigKey> rows, params string[] reserved)
    {
        Name = $"[{name}]";
        Form = form;
        Rows = [.. rows];
        Keys = Rows.Select(r => r.Name).ToImmutableSortedSet(StringComparer.Ordinal);
        Reserved = reserved.ToImmutableSortedSet(StringComparer.Ordinal);
        Spellings = Rows.SelectMany(r => r.Spellings.Select(s => KeyValuePair.Create(s, r.Name)))
            .ToImmutableSortedDictionary(StringComparer.Ordinal);
        _keys = Rows.SelectMany(r => r.Spellings.Append(r.Name).Select(s => KeyValuePair.Create(s, r)))
            .ToImmutableSortedDictionary(StringComparer.OrdinalIgnoreCase);
    }

    public static KeyTable Server { get; } =
        new("CM_SERVER", "key = value", [.. ClusterKeys.All, .. LocalKeys.All], "engine", "etcd");

    public static KeyTable Node { get; } = new("CM_NODE", "key = value", NodeKeys.All);

    public static KeyTable Options { get; } =
        new("CM_OPTIONS", "kind:nickname, key=value, ...", OptionKeys.All, "prefer")
        {
            RemedyForReserved =
                "remove it: the order of backups does this, and of the nodes that list a resource as a backup the "
                + "first one in this file comes first",
        };

    /// <summary><c>[CM_GROUPS]</c>, whose rows have no keys.</summary>
    public static KeyTable Groups { get; } =
        new(GroupDefinition.Section, GroupDefinition.Form, [])
        {
            Remark =
                "One node runs all members and moves them together. They start one by one in the listed order, and "
                + "stop in reverse order.",
        };

    public static KeyTable Replication { get; } =
        new(
            ReplicationDefinition.Section,
            $"{string.Join(", ", ReplicationDefinition.Fields)}, key=value, ...",
            ReplicationKeys.All
        );

    public static KeyTable Checks { get; } =
        new(CheckDefinition.Section, $"{string.Join(", ", CheckDefinition.Fields)}, key=value, ...", CheckKeys.All);

    public static KeyTable Alerts { get; } =
        new("CM_ALERTS", "mail, text, webhook or exec, then key=value, ...", AlertKeys.All);

    /// <summary>The tables of all sections except those for resources.</summary>
    public static ImmutableArray<KeyTable> All { get; } =
    [
        Server,
        Node,
        Groups,
        Options,
        Checks,
        Replication,
        Alerts,
        .. ServerSection.All.Select(s => new KeyTable(s.Name, s.Form, []) { Remark = s.Remark }),
    ];

    public string Name { get; }

    /// <summary>Form of the section's lines.</summary>
    public string Form { get; }

    /// <summary>The purpose of the section, if no key explains it.</summary>
    public string Remark { get; private init; } = "";

    public ImmutableArray<ConfigKey> Rows { get; }

    public ImmutableSortedSet<string> Keys { get; }

    /// <summary>Keys that are accepted, but have no effect in this release.</summary>
    public ImmutableSortedSet<string> Reserved { get; }

    public string RemedyForReserved { get; private init; } = "rely on nothing it asks for";

    /// <summary>Other spellings that occur in existing files, and the key that each means.</summary>
    public ImmutableSortedDictionary<string, string> Spellings { get; }

    /// <summary>The key that a word means, in any of its spellings and any letter case; null if there is
    /// none.</summary>
    public ConfigKey? Find(string word) => _keys.GetValueOrDefault(word);

    public string RemedyForUnknown(string key)
    {
        if (key == "nodes")
            return "write nodes= at the end of the row of a resource or a group";
        var near = Nearest.To(key, Keys.Concat(Reserved));
        return near is null ? "remove it; it has no effect" : $"did you mean {near}?";
    }
}
