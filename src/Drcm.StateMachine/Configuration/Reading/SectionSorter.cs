using Drcm.StateMachine.Configuration.Model.Keys;

namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>Hands the lines of each section to its reader, and reports unknown and missing sections.</summary>
internal sealed class SectionSorter(DiagnosticBag bag)
{
    private const string ServerName = "CM_SERVER";
    private const string NodeName = "CM_NODE";
    private const string OptionsName = "CM_OPTIONS";
    private const string AlertsName = "CM_ALERTS";

    private static readonly ImmutableArray<string> Names =
    [
        ServerName,
        NodeName,
        OptionsName,
        AlertsName,
        CheckDefinition.Section,
        GroupDefinition.Section,
        ReplicationDefinition.Section,
        .. KindLayout.All.Select(k => k.Section),
        .. ServerSection.All.Select(s => s.Name),
    ];

    private readonly List<KeyValues> _nodes = [];
    private readonly List<CmLine> _options = [];
    private readonly List<CmLine> _groups = [];
    private readonly List<CmLine> _checks = [];
    private readonly List<CmLine> _replications = [];
    private readonly List<CmLine> _alerts = [];
    private readonly List<CmSection> _ofServers = [];
    private readonly List<CmSection> _ofResources = [];
    private KeyValues? _server;

    /// <summary>Empty before <see cref="End"/>.</summary>
    public ResourceRows Resources { get; } = new(bag);

    /// <summary>Read after all resource rows, wherever they stand.</summary>
    public IReadOnlyList<CmLine> Options => _options;

    /// <summary>Read after all resource rows.</summary>
    public IReadOnlyList<CmLine> Groups => _groups;

    public IReadOnlyList<CmLine> Checks => _checks;

    /// <summary>Read after all nodes.</summary>
    public IReadOnlyList<CmLine> Replications => _replications;

    /// <summary>Read after all nodes and resources, which they may name.</summary>
    public IReadOnlyList<CmLine> Alerts => _alerts;

    public IReadOnlyList<KeyValues> Nodes => _nodes;

    public KeyValues Server => _server ??= new KeyValues(KeyTable.Server, default, bag);

    /// <summary>Read after all resource rows.</summary>
    public IEnumerable<CmLine> LinesOf(ServerSection section) =>
        _ofServers.Where(s => s.Name.Text == section.Name).SelectMany(s => s.Lines);

    public void Take(CmSection section)
    {
        var name = Names.FirstOrDefault(n => n.Equals(section.Name.Text, StringComparison.OrdinalIgnoreCase));
        if (name is null)
        {
            var what = $"unknown section {Diagnostic.Shown(section.Name.Text)}, which is ignored";
            var remedy = $"the sections are {string.Join(", ", Names)}";
            bag.Add(Diagnostic.Error(section.Name.At, what, remedy) with { IsUnknownName = true });
            return;
        }
        if (name != section.Name.Text)
        {
            bag.Warn(
                section.Name.At,
                $"[{section.Name.Text}] is another spelling of [{name}]",
                $"write [{name}]; it counts as that"
            );
            section = section with { Name = section.Name with { Text = name } };
        }
        switch (name)
        {
            case ServerName:
                TakeServer(section);
                break;
            case NodeName:
                _nodes.Add(Fill(new KeyValues(KeyTable.Node, Label(section), bag), section.Lines));
                break;
            case OptionsName:
                _options.AddRange(section.Lines);
                break;
            case GroupDefinition.Section:
                _groups.AddRange(section.Lines);
                break;
            case CheckDefinition.Section:
                _checks.AddRange(section.Lines);
                break;
            case ReplicationDefinition.Section:
                _replications.AddRange(section.Lines);
                break;
            case AlertsName:
                _alerts.AddRange(section.Lines);
                break;
            case var _ when ServerSection.All.Any(s => s.Name == name):
                _ofServers.Add(section);
                break;
            default:
                _ofResources.Add(section);
                break;
        }
    }

    /// <summary>Call after the last section.</summary>
    public void End()
    {
        var names = _nodes.Select(n => n.Find("nodename")?.Text ?? "").ToHashSet(StringComparer.Ordinal);
        foreach (var section in _ofResources)
        {
            var kind = KindLayout.All.First(k => k.Section == section.Name.Text);
            var hasLists = _nodes.Exists(n => n.Has(kind.HomeKey) || n.Has(NodeKeys.Groups));
            foreach (var line in section.Lines)
                Resources.Add(kind, line, names, hasLists);
        }
        if (_server is null)
            bag.Fatal(default, $"there is no [{ServerName}]", "drcm config template prints a file to start from");
        if (_nodes.Count == 0)
            bag.Fatal(default, $"there is no [{NodeName}]", "drcm config template prints a file to start from");
    }

    private void TakeServer(CmSection section)
    {
        if (_server is not null)
            bag.Warn(
                section.Name.At,
                $"[{ServerName}] is given twice",
                "join the two; of each key the last one counts"
            );
        _server ??= new KeyValues(KeyTable.Server, Label(section), bag);
        Fill(_server, section.Lines);
    }

    private static KeyValues Fill(KeyValues values, ImmutableArray<CmLine> lines)
    {
        foreach (var line in lines)
            values.AddLine(line);
        return values;
    }

    private static CmToken Label(CmSection section) => section.Name with { Text = $"[{section.Name.Text}]" };
}
