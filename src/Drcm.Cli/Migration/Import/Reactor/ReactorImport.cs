using System.Xml.Linq;
using Drcm.Cli.Migration.Import.Common;
using Drcm.Cli.Migration.Import.Pacemaker;
using Drcm.StateMachine.Configuration.HostChecks.Drbd;

namespace Drcm.Cli.Migration.Import.Reactor;

/// <summary>Converts the promoters of drbd-reactor. They name the same agents and units as a group of Pacemaker, so
/// they are read as one.</summary>
/// <param name="find">Returns a DRBD resource; null: not known.</param>
/// <param name="readUnit">Returns the file of a unit of systemd; null: not known.</param>
internal sealed class ReactorImport(Func<string, DrbdFile?> find, Func<string, string?> readUnit)
{
    private const string Table = "promoter.resources.";
    private const string Mount = ".mount";
    private const string Service = ".service";
    private const string Never = "-INFINITY";

    /// <summary>Settings that say what drcm does anyway, or that it needs no more.</summary>
    private static readonly string[] Needless =
    [
        "id",
        "runner",
        "dependencies-as",
        "target-as",
        "stop-services-on-exit",
        "secondary-force",
        "sleep-before-promote-factor",
        "adjust-resource-on-start",
        "linstor-gateway-schema-version",
    ];

    private readonly List<string> _left = [];
    private readonly List<string> _addresses = [];
    private readonly SortedSet<string> _hosts = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string[]> _hostsOf = [];
    private readonly HashSet<string> _ids = [];
    private readonly XElement _resources = new("resources");
    private readonly XElement _constraints = new("constraints");

    /// <param name="promoters">Text of each file.</param>
    /// <param name="hosts">Text of /etc/hosts.</param>
    /// <exception cref="FormatException">A file is not valid, has no promoter, or the hosts of a resource are not
    /// known.</exception>
    public ImportedCluster Of(ImmutableArray<string> promoters, string hosts)
    {
        // The texts become attributes of XML, and then lines of cm.cfg.
        var keys = promoters.SelectMany(p => TomlText.Read(p)).ToArray();
        if (
            Array
                .Find(keys, k =>
                    k.Values.Append(k.Table).Any(v => v.Any(c => char.IsControl(c) && !char.IsWhiteSpace(c)))
                )
                .Key is
            { } odd
        )
            throw new FormatException($"{odd} has a control character");
        var tables = keys.ToLookup(k => k.Table);
        foreach (var table in tables.Where(t => t.Key.StartsWith(Table, StringComparison.Ordinal)))
        {
            if (table.CountBy(k => k.Key).FirstOrDefault(k => k.Value > 1).Key is { } twice)
                throw new FormatException($"[{table.Key}] has {twice} twice; remove one of them");
            Add(table.Key[Table.Length..], table.ToDictionary(k => k.Key, k => k.Values));
        }
        foreach (
            var (table, key, values) in tables
                .Where(t => !t.Key.StartsWith(Table, StringComparison.Ordinal))
                .SelectMany(t => t)
                .Where(k => !Needless.Contains(k.Key))
        )
            _left.Add($"[{table}] {key} = {string.Join(", ", values)} has no counterpart");
        foreach (var (name, own) in _hostsOf)
        {
            foreach (var host in _hosts.Except(own))
                Locate(name, host, Never);
        }
        if (!_resources.HasElements)
            throw new FormatException($"there is no [{Table}NAME] with a start list");
        var nodes = new XElement(
            "nodes",
            _hosts.Select((h, i) => new XElement("node", new XAttribute("id", i + 1), new XAttribute("uname", h)))
        );
        // Without a preference, a service stays where it is.
        var defaults = new XElement("rsc_defaults", Pairs("meta_attributes", ("resource-stickiness", "1")));
        var cib = new XElement("cib", new XElement("configuration", nodes, _resources, _constraints, defaults));
        var cluster = PacemakerImport.Of(cib.ToString(), $"{hosts}\n{string.Join('\n', _addresses)}\n");
        cluster.Server.RemoveAll(l => l.StartsWith('#'));
        foreach (var left in _left)
            cluster.Leave(Secrets.Shown(left));
        cluster.Leave(
            "drbd-reactor: before drcm starts, run on every host: systemctl disable --now drbd-reactor; "
                + "systemctl enable drbd"
        );
        return cluster;
    }

    private void Add(string name, Dictionary<string, ImmutableArray<string>> settings)
    {
        if (!settings.TryGetValue("start", out var start) || start.IsEmpty)
        {
            _left.Add($"{name}: it starts nothing, so it is left out with {string.Join(", ", settings.Keys)}");
            return;
        }
        var source = DiskSource.NameOf(name);
        if (settings.GetValueOrDefault("runner", []) is ["shell"])
        {
            _left.Add(
                $"{name}: runner = shell: write its scripts into [CM_APPLICATIONS], and {source} into "
                    + $"[CM_FILESYSTEMS]: {string.Join("; ", start)}"
            );
            return;
        }
        var shown = find(name);
        AddHosts(name, shown, settings.GetValueOrDefault("preferred-nodes", []));
        var (group, volumes, before) = (
            new XElement("group", new XAttribute("id", name)),
            new ReactorVolumes(name, shown, _left),
            new List<string>()
        );
        _ids.Add(name);
        foreach (var item in start)
        {
            if (Primitive(name, item, volumes) is not { } primitive)
            {
                _left.Add($"{name}: {item}: drcm starts only services, mounts and OCF agents");
                continue;
            }
            var id = primitive.Attribute("id")!;
            // drbd-reactor needs a name to be unique only within its promoter.
            while (!_ids.Add(id.Value))
                id.Value = $"{name}-{id.Value}";
            group.Add(primitive);
            if (!volumes.IsFound)
                before.Add(id.Value);
        }
        volumes.Explain(before);
        _resources.Add(group);
        _left.Add(
            $"{source}: let its fence-peer handler ask drcm, or keep quorum majority with three hosts; "
                + "drcm config check on each host has the lines (docs/drbd.md)"
        );
        foreach (
            var (key, values) in settings.Where(s =>
                s.Key is not ("start" or "preferred-nodes") && !Needless.Contains(s.Key)
            )
        )
        {
            _left.Add(
                key == "on-drbd-demote-failure"
                    ? $"{name}: {key} = {string.Join(", ", values)}: set self_fence in [CM_SERVER] to reset a host "
                        + "that cannot stop it (docs/fencing.md)"
                    : $"{name}: {key} = {string.Join(", ", values)} has no counterpart"
            );
        }
    }

    private void AddHosts(string name, DrbdFile? shown, ImmutableArray<string> preferred)
    {
        string[] hosts = [.. shown?.Hosts ?? preferred];
        if (hosts.Length == 0)
            throw new FormatException(
                $"the hosts of {name} are not known; run this on one of them, or add a file with the output of "
                    + $"drbdadm dump-xml {name}"
            );
        _hosts.UnionWith(hosts);
        _hostsOf[name] = hosts;
        foreach (var (host, address) in shown?.Addresses ?? [])
            _addresses.Add($"{address} {host}");
        foreach (var host in shown?.Diskless ?? [])
        {
            _left.Add($"{host} has no disk of {name}; if it runs nothing, write witness = 1 into its [CM_NODE]");
            Locate(name, host, Never);
        }
        for (var i = 0; i < preferred.Length; i++)
            Locate(name, preferred[i], $"{100 * (preferred.Length - i)}");
    }

    private void Locate(string group, string host, string score) =>
        _constraints.Add(
            new XElement(
                "rsc_location",
                new XAttribute("id", $"{group}-{host}"),
                new XAttribute("rsc", group),
                new XAttribute("node", host),
                new XAttribute("score", score)
            )
        );

    /// <returns>Null: drcm cannot run it.</returns>
    private XElement? Primitive(string name, string item, ReactorVolumes volumes)
    {
        if (item.EndsWith(Service, StringComparison.Ordinal))
            return Element(item[..^Service.Length], "systemd", "", item[..^Service.Length]);
        if (item.EndsWith(Mount, StringComparison.Ordinal))
            return Mounted(item, volumes);
        if (
            !ShellWords.TrySplit(item, out var words, out _)
            || words.Length < 2
            || words[0].Split(':') is not ["ocf", var provider, var type]
        )
            return null;
        foreach (var word in words.Skip(2).Where(w => !w.Contains('=', StringComparison.Ordinal)))
            _left.Add($"{name}: {word} of {words[1]} has no value, and is left out");
        var parameters = words
            .Skip(2)
            .Select(w => w.Split('=', 2))
            .Where(p => p.Length == 2)
            .Select(p => (p[0], type == "Filesystem" && p[0] == "device" ? volumes.SourceOf(words[1], p[1]) : p[1]));
        return Element(words[1], "ocf", provider, type, [.. parameters]);
    }

    /// <summary>The name of the unit has the mount point, and its file the rest.</summary>
    private XElement Mounted(string unit, ReactorVolumes volumes)
    {
        var text = readUnit(unit);
        if (text is null)
            _left.Add($"{unit}: its file is not on this host, so ext4 is assumed in [CM_FILESYSTEMS]; correct it");
        var escapedPath = unit[..^Mount.Length].Replace('-', '/').Replace("\\x", "%", StringComparison.Ordinal);
        var target = $"/{Uri.UnescapeDataString(escapedPath)}";
        return Element(
            unit[..^Mount.Length].Replace("\\x2d", "-", StringComparison.Ordinal),
            "ocf",
            "heartbeat",
            "Filesystem",
            ("device", volumes.SourceOf(unit, Setting(text, "What"))),
            ("directory", target),
            ("fstype", Setting(text, "Type") ?? "ext4"),
            ("options", Setting(text, "Options") ?? "")
        );
    }

    private static string? Setting(string? unit, string name) =>
        unit
            ?.Split('\n')
            .Select(l => l.Split('=', 2))
            .FirstOrDefault(l => l.Length == 2 && l[0].Trim() == name)
            ?[1].Trim();

    private static XElement Element(
        string id,
        string kind,
        string provider,
        string type,
        params (string Name, string Value)[] parameters
    ) =>
        new(
            "primitive",
            new XAttribute("id", id),
            new XAttribute("class", kind),
            new XAttribute("provider", provider),
            new XAttribute("type", type),
            Pairs("instance_attributes", [.. parameters.Where(p => p.Value.Length > 0)])
        );

    private static XElement Pairs(string set, params (string Name, string Value)[] pairs) =>
        new(
            set,
            pairs.Select(p => new XElement("nvpair", new XAttribute("name", p.Name), new XAttribute("value", p.Value)))
        );
}
