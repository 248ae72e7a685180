namespace Drcm.Cli.Migration.Import.Common;

/// <summary>A cluster read from the files of another cluster manager, to be written as a cm.cfg. Also collects the
/// settings that have no place there.</summary>
internal sealed class ImportedCluster
{
    private readonly List<string> _left = [];
    private readonly List<string> _carried = [];

    /// <summary>Lines of <c>[CM_SERVER]</c>.</summary>
    public List<string> Server { get; } = [];

    public List<ImportedNode> Nodes { get; } = [];

    public List<ImportedResource> Resources { get; } = [];

    /// <summary>The members of these groups are not in the lists of their nodes.</summary>
    public List<ImportedGroup> Groups { get; } = [];

    public List<ImportedCheck> Checks { get; } = [];

    /// <summary>Finished rows of further sections, such as <c>[CM_ALERTS]</c>.</summary>
    public List<(string Section, string Text)> Rows { get; } = [];

    /// <summary>Why the site should not move to drcm; null: it can. This comes before all other output.</summary>
    public string? Objection { get; set; }

    /// <summary>The text of <c>lvs.conf</c>; null: the cluster balances no load.</summary>
    public string? Balancer { get; set; }

    /// <summary>The shortest time between two monitors that a resource of each kind had, in seconds.</summary>
    public SortedDictionary<ResourceKind, int> Monitors { get; } = [];

    /// <summary>Settings that were converted, as sentences.</summary>
    public IReadOnlyList<string> Carried => _carried;

    /// <summary>What a person still has to do.</summary>
    public IReadOnlyList<string> Left => Objection is null ? _left : [Objection, .. _left];

    /// <summary>Adds something that a person has to do, once, even if it is found several times.</summary>
    public void Leave(string what)
    {
        if (!_left.Contains(what))
            _left.Add(what);
    }

    public void Carry(string what) => _carried.Add(what);

    /// <summary>A nickname that no resource of that kind has yet.</summary>
    public string FreeName(ResourceKind kind, string wanted) =>
        Free(wanted, kind.Word(), Resources.Where(r => r.Kind == kind).Select(r => r.Nickname));

    /// <summary>A nickname that no check has yet.</summary>
    public string FreeCheck(string wanted) => Free(wanted, "check", Checks.Select(c => c.Nickname));

    public string FreeGroup(string wanted) =>
        Enumerable
            .Range(2, Groups.Count + 1)
            .Select(n => $"{wanted}_{n}")
            .Prepend(wanted)
            .First(n => Groups.TrueForAll(g => g.Nickname != n));

    /// <summary>Changes a resource or a group, which is named as in cm.cfg: <c>service:web</c>,
    /// <c>group:pg</c>.</summary>
    public void Change(string name, Func<ImportedListing, ImportedListing> change)
    {
        var (resource, group) = (Resources.FindIndex(r => r.Name == name), Groups.FindIndex(g => g.Name == name));
        if (resource >= 0)
            Resources[resource] = (ImportedResource)change(Resources[resource]);
        if (group >= 0)
            Groups[group] = (ImportedGroup)change(Groups[group]);
    }

    /// <param name="origin">Source of the cluster, for the first line.</param>
    public string Render(string origin)
    {
        var text = new StringBuilder(Objection is null ? "" : $"# {Objection.ReplaceLineEndings(" ")}\n");
        text.Append($"# Made by drcm import from {origin}. Check it with: drcm config check\n\n[CM_SERVER]\n");
        foreach (var line in Server)
            text.Append(line).Append('\n');
        foreach (var kind in KindLayout.All)
        {
            var rows = Resources.Where(r => r.Kind == kind.Kind).ToList();
            if (rows.Count == 0)
                continue;
            text.Append($"\n[{kind.Section}]\n# {string.Join(", ", kind.Fields)}\n");
            foreach (var row in rows)
            {
                var values = ShortRow.Shortened(kind, [row.Nickname, .. row.Values])[1..];
                text.Append($"{row.Nickname}, {Escaped(QuotedValue.Join(values))}{NodesOf(row)}\n");
            }
        }
        if (Groups.Count > 0)
            text.Append("\n[CM_GROUPS]\n# nickname, members in start order\n");
        foreach (var group in Groups)
            text.Append($"{group.Nickname}, {string.Join(", ", group.Members)}{NodesOf(group)}\n");
        if (Checks.Count > 0)
            text.Append($"\n[{CheckDefinition.Section}]\n# nickname, what has to be good\n");
        foreach (var check in Checks)
            text.Append($"{check.Nickname}, {Escaped(QuotedValue.Join([check.Target, .. check.Options]))}\n");
        var options = Groups.Concat<ImportedListing>(Resources).Where(l => l.Options.Length > 0).ToArray();
        if (options.Length > 0)
            text.Append("\n[CM_OPTIONS]\n");
        foreach (var row in options)
            text.Append($"{row.Name}, {Escaped(QuotedValue.Join(row.Options))}\n");
        foreach (var section in Rows.GroupBy(r => r.Section, r => $"{Escaped(r.Text)}\n"))
            text.Append($"\n[{section.Key}]\n{string.Concat(section)}");
        foreach (var node in Nodes)
            Node(text, node);
        return text.ToString();
    }

    private void Node(StringBuilder text, ImportedNode node)
    {
        text.Append($"\n[CM_NODE]\nnodename = {node.Name}\nhostname = {node.Hostname}\n");
        text.Append(
            node.Address is { } address
                ? $"keep_alive_ip = {address}\n"
                : $"# The address at which the other nodes reach {node.Name}.\nkeep_alive_ip =\n"
        );
        if (!node.Fence.IsEmpty)
            text.Append($"fence = {Escaped(QuotedValue.Join(node.Fence))}\n");
        foreach (var kind in KindLayout.All)
        {
            // Checks that are more frequent than they were lose nothing.
            if (Monitors.TryGetValue(kind.Kind, out var seconds) && seconds < kind.CheckInterval.TotalSeconds)
                text.Append($"{kind.CheckKey} = {seconds}\n");
        }
        var alone = Resources.Where(r => !IsGrouped(r) && !IsShort(r)).ToList();
        foreach (var kind in KindLayout.All)
            Lists(text, node, alone.Where(r => r.Kind == kind.Kind), kind.HomeKey, kind.BackupKey);
        Lists(text, node, Groups.Where(g => !IsShort(g)), "node_groups", "node_backup_groups");
    }

    private bool IsGrouped(ImportedListing row) =>
        row is ImportedResource resource && Groups.Exists(g => g.Members.Contains(resource.Id));

    /// <summary><c>nodes=</c> can name one home node. What runs on several needs the lists of the nodes.</summary>
    private bool IsShort(ImportedListing row) =>
        row.Copies.IsEmpty && Nodes.Exists(n => n.Name == row.Home) && !Nodes.Exists(n => n.Name == "all");

    /// <summary>The end of a row. It names each node, because a later one may lack the resource.</summary>
    private string NodesOf(ImportedListing row)
    {
        var names = row.Backups.Where(name => Nodes.Exists(n => n.Name == name)).Prepend(row.Home).Distinct();
        return IsGrouped(row) || !IsShort(row) ? "" : $", nodes={Escaped(string.Join(' ', names))}";
    }

    private static void Lists(
        StringBuilder text,
        ImportedNode node,
        IEnumerable<ImportedListing> all,
        string homeKey,
        string backupKey
    )
    {
        var home = all.Where(r => r.Homes.Contains(node.Name)).Select(r => r.Nickname).ToList();
        var backup = all.Where(r => !r.Homes.Contains(node.Name) && r.Backups.Contains(node.Name))
            .SelectMany(r => r.Homes.Select(h => $"{h}:{r.Nickname}"))
            .ToList();
        if (home.Count > 0)
            text.Append($"{homeKey} = {string.Join(", ", home)}\n");
        if (backup.Count > 0)
            text.Append($"{backupKey} = {string.Join(", ", backup)}\n");
    }

    private static string Free(string wanted, string otherwise, IEnumerable<string> taken)
    {
        var letters = wanted.Select(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.' ? c : '_');
        var name = new string([.. letters]).Trim('_');
        if (name.Length == 0)
            name = otherwise;
        var known = taken.ToHashSet();
        return Enumerable
            .Range(2, known.Count + 1)
            .Select(n => $"{name}_{n}")
            .Prepend(name)
            .First(n => !known.Contains(n));
    }

    private static string Escaped(string value) => value.Replace("#", "\\#", StringComparison.Ordinal);
}

/// <param name="Address">Null: the files do not contain it.</param>
internal sealed record ImportedNode(string Name, string Hostname, string? Address)
{
    /// <summary>The fence agent and its options; empty: none.</summary>
    public ImmutableArray<string> Fence { get; init; } = [];
}

/// <summary>A resource or a group, as the lists of the nodes and <c>[CM_OPTIONS]</c> name it.</summary>
/// <param name="Home">Its home node; empty: it is in the list of no node.</param>
internal abstract record ImportedListing(string Nickname, string Home, ImmutableArray<string> Backups)
{
    /// <summary><c>kind:nickname</c> or <c>group:nickname</c>.</summary>
    public abstract string Name { get; }

    /// <summary>What its row in <c>[CM_OPTIONS]</c> sets, as <c>key=value</c>; empty: it has none.</summary>
    public ImmutableArray<string> Options { get; init; } = [];

    /// <summary>Further home nodes. Each runs a copy.</summary>
    public ImmutableArray<string> Copies { get; init; } = [];

    public IEnumerable<string> Homes => Copies.Prepend(Home);

    /// <summary>This listing, related to one more resource or check.</summary>
    /// <param name="key"><c>with</c>, <c>needs</c> or <c>apart</c>.</param>
    public ImportedListing Relate(string key, string other)
    {
        var known = Options.FirstOrDefault(o => o.StartsWith($"{key}=", StringComparison.Ordinal));
        if (known is null)
            return this with { Options = Options.Add($"{key}={other}") };
        return known[(key.Length + 1)..].Split(' ').Contains(other)
            ? this
            : this with
            {
                Options = Options.Replace(known, $"{known} {other}"),
            };
    }

    /// <summary>The names that <see cref="Relate"/> has added.</summary>
    public IEnumerable<string> Related(string key) =>
        Options.Select(o => o.Split('=', 2)).Where(o => o[0] == key).SelectMany(o => o[1].Split(' '));

    public bool Has(string key) => Options.Any(o => o.StartsWith($"{key}=", StringComparison.Ordinal));
}

/// <param name="Values">Columns of its row after the nickname.</param>
internal sealed record ImportedResource(
    ResourceKind Kind,
    string Nickname,
    ImmutableArray<string> Values,
    string Home,
    ImmutableArray<string> Backups
) : ImportedListing(Nickname, Home, Backups)
{
    public ResourceId Id => new(Kind, Nickname);

    public override string Name => Id.ToString();
}

/// <param name="Members">In start order.</param>
internal sealed record ImportedGroup(
    string Nickname,
    ImmutableArray<ResourceId> Members,
    string Home,
    ImmutableArray<string> Backups
) : ImportedListing(Nickname, Home, Backups)
{
    public override string Name => $"group:{Nickname}";
}
