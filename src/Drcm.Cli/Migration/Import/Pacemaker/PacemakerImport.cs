using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>Converts Pacemaker's cluster information base, or what <c>pcs config</c> prints of it.</summary>
internal sealed class PacemakerImport
{
    private readonly ImportedCluster _cluster = new();
    private readonly CibElement _configuration;
    private readonly PacemakerDefaults _defaults;
    private readonly PacemakerDatabases _databases;

    private PacemakerImport(CibElement configuration)
    {
        _cluster.Objection = PacemakerObstacles.Of(configuration);
        _databases = new PacemakerDatabases(_cluster);
        _configuration = _databases.Resolve(PacemakerDisks.Resolve(configuration, _cluster));
        _defaults = new PacemakerDefaults(_configuration);
    }

    /// <param name="cib">What <c>cibadmin --query</c> or <c>pcs config</c> prints.</param>
    /// <param name="hosts">Text of /etc/hosts, because the CIB does not contain the addresses of the nodes.</param>
    /// <exception cref="FormatException">The text is neither of them.</exception>
    public static ImportedCluster Of(string cib, string hosts)
    {
        if (!PcsConfig.IsIn(cib) && !cib.TrimStart().StartsWith('<'))
            throw new FormatException("it is neither XML nor the output of pcs config");
        var root = PcsConfig.IsIn(cib) ? PcsConfig.Read(cib) : CibElement.Read(cib);
        // The rest of a CIB is the state of the cluster.
        var configuration = root.All("configuration").FirstOrDefault()
            ?? throw new FormatException("this is not a cluster information base");
        var import = new PacemakerImport(CibReferences.Resolve(CibSpelling.Plain(configuration)));
        import.Nodes(HostsFile.Read(hosts));
        if (import._cluster.Nodes.Count == 0)
            throw new FormatException("it lists no nodes");
        import.Resources();
        import.Fences();
        new CibRest(import._cluster).List(import._configuration);
        import._cluster.Leave("the key: make one with drcm auth init, and copy /etc/drcm/.auth to every node");
        return import._cluster;
    }

    private void Nodes(IReadOnlyDictionary<string, string> addresses)
    {
        foreach (var node in _configuration.All("node").Where(n => n["type"] is "" or "member"))
        {
            var hostname = node.Use("uname");
            var address = addresses.GetValueOrDefault(hostname) ?? addresses.GetValueOrDefault(hostname.Split('.')[0]);
            _cluster.Nodes.Add(new ImportedNode(hostname.Split('.')[0], hostname, address));
            if (address is null)
                _cluster.Leave(
                    $"keep_alive_ip of {hostname}: the hosts file does not have it; "
                        + "it is the ring0_addr of corosync.conf"
                );
        }
        if (_cluster.Nodes.Count == 2)
            _cluster.Leave("two nodes: read docs/two-nodes.md, and best add a third machine with witness = 1");
        _cluster.Server.Add($"# resource-stickiness {_defaults.Stickiness}");
        _cluster.Server.Add($"failback = {_defaults.Failback}");
    }

    private void Fences()
    {
        var isEnabled = PairOf("stonith-enabled")?["value"] is not "false";
        new PacemakerFences(_configuration, _cluster).Add(Property("stonith-action") is null or "reboot", isEnabled);
        if (!isEnabled || _cluster.Nodes.Exists(n => n.Fence.IsEmpty))
            PacemakerDisks.FreeServices(_cluster);
    }

    private CibElement? PairOf(string property) =>
        _configuration
            .All("cluster_property_set")
            .SelectMany(s => s.Children)
            .FirstOrDefault(p => p["name"] == property);

    /// <summary>The value of a property that is converted.</summary>
    private string? Property(string name)
    {
        var pair = PairOf(name);
        pair?.Done();
        return pair?["value"];
    }

    private void Resources()
    {
        var converter = new PacemakerResources(_cluster, _defaults);
        var resources = _configuration.All("resources").SelectMany(r => r.Children);
        ImmutableArray<PacemakerUnit> units = [.. resources.Select(r => Unit(r, converter)).OfType<PacemakerUnit>()];
        var clones = new PacemakerClones(_configuration, units, converter, _cluster);
        var relations = new PacemakerRelations(_configuration, units, _cluster);
        var locations = new PacemakerLocations(_configuration, [.. units, .. clones.All], _cluster);
        var isOptIn = Property("symmetric-cluster") is "false";
        var places = new PacemakerPlaces(_cluster, locations, _defaults, units, isOptIn);
        places.Place(relations.Together, relations.Apart);
        clones.Place(places);
        clones.Relate(_configuration);
        relations.Add(places.AreTogether);
        PacemakerPings.Add(_configuration, _cluster, places.HaveAddress);
    }

    /// <summary>Null: drcm cannot run it.</summary>
    private PacemakerUnit? Unit(CibElement element, PacemakerResources converter)
    {
        if (element.Name is not ("group" or "primitive"))
            return null;
        var members = ImmutableArray.CreateBuilder<(string Id, ResourceId Resource)>();
        foreach (var primitive in element.All("primitive"))
        {
            if ((_databases.Add(primitive) ?? converter.Add(primitive)) is { } resource)
                members.Add((primitive.Id, resource.Id));
        }
        if (members.Count == 0)
            return null;
        var ids = members.Select(m => m.Resource).ToImmutableArray();
        var unit = new PacemakerUnit(
            element,
            element.Name == "group" ? Group(element, ids) : ids[0].ToString(),
            members.ToImmutable()
        );
        Limit(unit);
        return unit;
    }

    private string Group(CibElement element, ImmutableArray<ResourceId> members)
    {
        var group = new ImportedGroup(_cluster.FreeGroup(element.Id), members, "", []);
        _cluster.Groups.Add(group);
        _cluster.Carry($"group {element.Id} as {group.Name}");
        return group.Name;
    }

    /// <summary>The migration threshold of a group, or the one for all, counts for what has none of its own.</summary>
    private void Limit(PacemakerUnit unit)
    {
        var own = unit.IsGroup ? unit.Element.Take(PacemakerDefaults.Meta, "migration-threshold") : null;
        var options = PacemakerResources.Threshold(own ?? _defaults.Threshold);
        _cluster.Change(unit.Name, l =>
            l.Has("migration_threshold") ? l : l with { Options = l.Options.AddRange(options) }
        );
    }
}
