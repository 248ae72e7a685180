using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Configuration.Model.Uses;
using Drcm.StateMachine.Configuration.Reading.Places;
using Drcm.StateMachine.Configuration.Stored;

namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>Reads cm.cfg (<see cref="ConfigTemplate"/>) and returns the model, positions and all findings at once.
/// Pure. It never throws, whatever the text, and <see cref="CmLimits"/> bounds its work.</summary>
public static class CmConfigReader
{
    public static CmConfigFile Read(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var bag = new DiagnosticBag();
        var sorted = SortSections(text, bag);
        var server = sorted.Server;
        var local = LocalKeys.All.Read(server, new LocalSettings());
        var cluster = ClusterKeys.All.Read(server, ClusterKeys.Blank);
        TimingCheck.Check(server, cluster);
        CheckPortsDiffer(server, cluster.TcpPort, local.HttpPort);
        var groups = new GroupRows(sorted.Resources, bag);
        foreach (var line in sorted.Groups)
            groups.Add(line);
        var options = new OptionRows(sorted.Resources, groups, bag);
        foreach (var line in sorted.Options)
            options.Add(line);
        var resources = Resources(sorted, options, cluster.Failback, bag);
        var checks = new CheckRows(bag);
        foreach (var line in sorted.Checks)
            checks.Add(line);
        var sections = new NodeSections(bag).Read(sorted.Nodes);
        FloatingAddressCheck.Check(sections, resources, sorted.Resources, bag);
        var alerts = Alerts(sorted, sections, resources, groups, bag);
        var known = resources.ToImmutableSortedDictionary(r => r.Id, r => r);
        var placed = NodesValues(sorted, groups);
        var places = new RowPlaces(sections, placed, bag);
        var groupLists = new GroupLists(sections, known, sorted.Resources, groups, places, bag);
        var nodes = new NodeReader(sections, known, sorted.Resources, groupLists, places, bag);
        var definition = cluster with
        {
            ArbitrationAddresses = OutsideAddresses.Arbitrators(server, sections, resources),
            LinkCheckAddresses = LinkCheckAddresses(server, sections, resources),
            UseRule = UseRule.Second,
            GoesAlone = !OutsideAddresses.AreNoArbitrators(server),
            Nodes = nodes.Read(),
            Rankings = nodes.Rankings(),
            Resources = resources,
            Groups = groupLists.Housed,
            Checks = checks.All,
            ServerLines = ServerRows.Read(sorted, resources, bag),
            Alerts = alerts.Rows,
        };
        definition = new UseReader(options, sorted.Resources, groups, checks, bag).Read(definition);
        AnswersCheck.Check(definition, options, bag);
        if (sections.Any(node => node.Site.Length > 0))
            definition = SiteCheck.WithRemoteNodes(definition);
        checks.ReportUnnamed();
        nodes.ReportKept(definition);
        if (definition.IsPair && !server.Has("initdead"))
            definition = definition with { Timing = definition.Timing with { InitDead = ConfigDefaults.PairInitDead } };
        CatchUpCheck.Check(resources, local, sorted.Resources, bag);
        definition = definition with { Replications = new ReplicationRows(definition, bag).Read(sorted.Replications) };
        CheckDefinitionAsWhole(definition, sorted, options, sections, bag);
        checks.ReportUnfitForRoles(definition);
        return new CmConfigFile
        {
            Definition = bag.HasFatal ? null : definition,
            Local = local,
            Diagnostics = bag.Ordered(),
            Sources = Positions.Collect(server, sections, sorted.Resources, options, checks, alerts),
            NodesValues = placed,
            IsShort = sorted.Resources.AreShort || !placed.IsEmpty,
            HasSpellings = sorted.Resources.HavePrefix || placed.Values.Any(value => value.HasCommas),
        };
    }

    /// <summary>The features of the file's syntax that releases of this feature level cannot read.</summary>
    public static ImmutableArray<Feature> Missing(string text, int level) =>
        (level < FeatureTable.Spellings.Level ? Read(text) : null) switch
        {
            { HasSpellings: true } => [FeatureTable.Spellings],
            { IsShort: true } when level < FeatureTable.ShortForm.Level => [FeatureTable.ShortForm],
            _ => [],
        };

    /// <summary>Sections and lines as written, without comments; for programs that show the file instead of applying
    /// it.</summary>
    public static ImmutableArray<CmSection> Cut(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return new CmLexer(new DiagnosticBag()).Cut(text);
    }

    private static SectionSorter SortSections(string text, DiagnosticBag bag)
    {
        var sorted = new SectionSorter(bag);
        foreach (var section in new CmLexer(bag).Cut(text))
            sorted.Take(section);
        sorted.End();
        return sorted;
    }

    private static ImmutableSortedDictionary<string, NodesValue> NodesValues(SectionSorter sorted, GroupRows groups) =>
        sorted
            .Resources.Rows.Where(r => r.Nodes is not null)
            .Select(r => KeyValuePair.Create(r.Id.ToString(), r.Nodes!))
            .Concat(groups.Nodes)
            .ToImmutableSortedDictionary(StringComparer.Ordinal);

    private static ImmutableArray<string> LinkCheckAddresses(
        KeyValues server,
        ImmutableArray<NodeSection> sections,
        ImmutableArray<ResourceDefinition> resources
    ) =>
        OutsideAddresses.Read(
            server,
            ClusterKeys.LinkCheck,
            ClusterKeys.LinkCheckMax,
            isFatal: false,
            "write a literal IPv4 or IPv6 address, as that of the router",
            sections,
            resources
        );

    private static void CheckDefinitionAsWhole(
        ClusterDefinition definition,
        SectionSorter sorted,
        OptionRows options,
        ImmutableArray<NodeSection> sections,
        DiagnosticBag bag
    )
    {
        BootAloneCheck.Check(definition, sorted.Server);
        ReleaseCheck.Check(definition, sorted.Resources, bag);
        DiskCheck.Check(definition, sorted.Resources, bag);
        DatabaseCheck.Check(definition, sorted.Resources, options, bag);
        if (sections.Any(node => node.Site.Length > 0))
            SiteCheck.Check(definition, sections, options, bag);
        AddressCount.Check(sections, definition, bag);
        CheckSize(definition, bag);
    }

    /// <summary>Checks that the two ports differ, because one process listens on both by TCP.</summary>
    private static void CheckPortsDiffer(KeyValues server, int tcpPort, int httpPort)
    {
        if (tcpPort != httpPort)
            return;
        server.Bag.Fatal(
            server.PositionOf(server.Has("http_port") ? "http_port" : "tcpport"),
            $"http_port and tcpport are both {tcpPort}",
            "give http_port a port of its own"
        );
    }

    /// <summary>Checks the numbers of nodes and slots, because the log refuses a configuration that is too
    /// large.</summary>
    private static void CheckSize(ClusterDefinition definition, DiagnosticBag bag)
    {
        if (definition.Nodes.Length > Limits.NodesMax)
            bag.Fatal(default, $"{definition.Nodes.Length} nodes are more than {Limits.NodesMax}", "split the cluster");
        var slots = definition.Nodes.Sum(n => n.HomeResources.Length);
        if (slots > Limits.SlotsMax)
            bag.Fatal(default, $"the nodes list {slots} resources, more than {Limits.SlotsMax}", "split the cluster");
    }

    private static ImmutableArray<ResourceDefinition> Resources(
        SectionSorter sorted,
        OptionRows options,
        FailbackPolicy failback,
        DiagnosticBag bag
    )
    {
        var built = sorted
            .Resources.Rows.Select(row => (Row: row, Resource: row.Read()))
            .Select(r => (r.Row, options.Read(r.Row, r.Resource with { Failback = r.Resource.FailbackBy(failback) })))
            .ToImmutableArray();
        return [.. IdentityCheck.Unique(built, sorted.Resources, bag)];
    }

    private static AlertReader Alerts(
        SectionSorter sorted,
        ImmutableArray<NodeSection> nodes,
        ImmutableArray<ResourceDefinition> resources,
        GroupRows groups,
        DiagnosticBag bag
    )
    {
        var names = nodes
            .Select(n => n.Id.Value)
            .Concat(groups.Rows.Select(r => r.Group.Name))
            .Concat(resources.SelectMany(r => new[] { r.Id.ToString(), r.Id.Nickname }));
        var reader = new AlertReader(names.ToImmutableSortedSet(StringComparer.Ordinal), bag);
        foreach (var line in sorted.Alerts)
            reader.Add(line);
        return reader;
    }
}

/// <summary>Result of reading one cm.cfg with <see cref="CmConfigReader"/>.</summary>
public sealed record CmConfigFile
{
    /// <summary>The part that all nodes agree on. Null if no daemon may run with this file: there is no
    /// <c>[CM_SERVER]</c> or no usable <c>[CM_NODE]</c>, or there is an error in ports, timing, membership or voters.
    /// For a lesser error, only the faulty part is left out.</summary>
    public required ClusterDefinition? Definition { get; init; }

    /// <summary>The part that only this node reads. Defaults replace invalid values.</summary>
    public required LocalSettings Local { get; init; }

    /// <summary>Every finding, in the order of <see cref="Diagnostic.InOrder"/>;
    /// at most <see cref="CmLimits.DiagnosticsMax"/> and one more.</summary>
    public required ImmutableArray<Diagnostic> Diagnostics { get; init; }

    public required SourceMap Sources { get; init; }

    /// <summary>The <c>nodes=</c> value of each row that has one, by <c>kind:nickname</c> or
    /// <c>group:nickname</c>.</summary>
    public required ImmutableSortedDictionary<string, NodesValue> NodesValues { get; init; }

    /// <summary>True if a row has <c>nodes=</c>, or leaves out its script.</summary>
    public required bool IsShort { get; init; }

    /// <summary>True if a row needs <see cref="FeatureTable.Spellings"/>.</summary>
    public bool HasSpellings { get; init; }

    public bool HasErrors => Diagnostics.Any(d => d.Severity == Severity.Error);
}
