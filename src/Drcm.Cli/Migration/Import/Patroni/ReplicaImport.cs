using System.Text.RegularExpressions;
using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Patroni;

/// <summary>Converts the files of a manager of PostgreSQL with streaming replicas. The replicas stay: drcm copies no
/// data again.</summary>
internal sealed partial class ReplicaImport(ReplicaManager manager, string hosts)
{
    private const string Database = "db";

    private readonly ImportedCluster _cluster = new();
    private readonly IReadOnlyDictionary<string, string> _addresses = HostsFile.Read(hosts);

    /// <param name="files">The file of each node.</param>
    /// <param name="hosts">Text of /etc/hosts.</param>
    /// <exception cref="FormatException">A file is not of this manager, or two are of the same node.</exception>
    public static ImportedCluster Of(
        ReplicaManager manager,
        ImmutableArray<(string File, string Text)> files,
        string hosts
    )
    {
        var import = new ReplicaImport(manager, hosts);
        var settings = files.Select(f => import.Node(f.File, f.Text)).ToArray();
        var data = import.AddDatabase(settings);
        import.AddTiming(settings);
        if (manager == ReplicaManager.Patroni)
            new PatroniRows(import._cluster, settings, Database).Add();
        var start = StartOf(import.AddPrograms(settings), data);
        import.AddUnseen(settings);
        ReplicaRest.List(import._cluster, settings);
        import.AddSteps(start);
        return import._cluster;
    }

    private ManagerSettings Read(string file, string text)
    {
        try
        {
            return new ManagerSettings(manager.Read(text));
        }
        catch (FormatException e)
        {
            throw new FormatException($"{file} cannot be read: {e.Message}", e);
        }
    }

    private ManagerSettings Node(string file, string content)
    {
        var settings = Read(file, content);
        if (settings.Take(manager.Node) is not { } name || settings.Take(manager.Data) is not { } data)
            throw new FormatException(
                $"{file} is not {manager.Name}'s file of a node: {manager.Node[0]} or {manager.Data} is missing"
            );
        var host = settings.Take(manager.Address) is { } text ? HostOf(text) : name;
        if ($"{name}{data}{host}".Any(char.IsControl))
            throw new FormatException($"{file} has a control character in the name, the address or the data directory");
        if (_cluster.Nodes.Exists(n => n.Name == name))
            throw new FormatException($"two files are of the node {name}");
        settings.Node = name;
        var address = IPAddress.TryParse(host, out _)
            ? host
            : _addresses.GetValueOrDefault(host) ?? _addresses.GetValueOrDefault(host.Split('.')[0]);
        var hostname = _addresses.FirstOrDefault(a => a.Value == address).Key
            ?? (IPAddress.TryParse(host, out _) ? name : host);
        _cluster.Nodes.Add(new ImportedNode(name, hostname, address));
        if (address is null)
            _cluster.Leave(
                $"keep_alive_ip of {name}: the hosts file has no address of {host}; write it into its [CM_NODE]"
            );
        return settings;
    }

    /// <returns>The second column of its row.</returns>
    private string AddDatabase(ManagerSettings[] settings)
    {
        var roles = new ReplicaRoles(manager, _cluster, settings);
        roles.RefuseParts();
        var nodes = roles.Candidates();
        var clusters = settings.ToDictionary(s => s.Node, ClusterOf);
        string[] data = [.. nodes.Select(n => clusters[n]).Distinct()];
        if (data.Length > 1)
            _cluster.Leave(
                $"data directories: they differ ({string.Join(", ", data)}), and drcm needs the same on every node; "
                    + $"move those that are not {data[0]}"
            );
        _cluster.Carry(
            $"PostgreSQL {data[0]} on {string.Join(", ", nodes)}: {nodes[0]} is the preferred primary; "
                + "change node_postgres if another one is"
        );
        var row = new ImportedResource(ResourceKind.Postgres, Database, [data[0]], nodes[0], [.. nodes[1..]]);
        _cluster.Resources.Add(row with { Options = roles.Options(nodes.Length - 1) });
        _cluster.Leave(
            "an address for clients: add one to [CM_IPADDRS], and both to [CM_GROUPS]: "
                + $"{Database}, postgres:{Database}, ip:{Database}. "
                + "A connection string with all hosts continues to work, and so does a proxy that asks "
                + "PostgreSQL itself"
        );
        return data[0];
    }

    /// <summary><c>VERSION/NAME</c> if PostgreSQL has its settings where Debian puts them, otherwise the data
    /// directory.</summary>
    private string ClusterOf(ManagerSettings settings)
    {
        var data = settings.Peek(manager.Data)!.TrimEnd('/');
        var directory = settings.Take("postgresql.config_dir", "config_directory")?.TrimEnd('/');
        // repmgr leaves the settings where they are. The other managers keep them in the data directory.
        if (
            directory is null
            && manager == ReplicaManager.Repmgr
            && DebianCluster(data, "/var/lib/postgresql") is { } assumed
        )
        {
            _cluster.Leave(
                $"config_directory is not set, so the settings are assumed to be in /etc/postgresql/{assumed}. "
                    + $"If SHOW config_file names {data}, write that into [CM_POSTGRES]"
            );
            return assumed;
        }
        if (directory is null || directory == data)
            return data;
        if (DebianCluster(directory, "/etc/postgresql") is { } cluster)
            return cluster;
        _cluster.Leave(
            $"the settings of PostgreSQL are in {directory}, and drcm reads them in {data}; copy them there in step 2, "
                + "before PostgreSQL starts again"
        );
        return data;
    }

    private void AddTiming(ManagerSettings[] settings)
    {
        var ttl = settings.Max(s => s.Number("bootstrap.dcs.ttl"));
        _cluster.Carry(
            "timing: a lost primary is replaced after 1.5 s of "
                + $"silence{(ttl is null ? "" : $", not after a ttl of {ttl} s")}"
        );
        if (_cluster.Nodes.Count == 2)
            _cluster.Leave("two nodes: add a small third machine with witness = 1 (docs/two-nodes.md)");
    }

    /// <summary>Lists what the manager knows, and its files do not show.</summary>
    private void AddUnseen(ManagerSettings[] settings)
    {
        if (manager == ReplicaManager.Patroni)
            _cluster.Leave(
                "bootstrap.dcs counted only at the first start. If patronictl show-config prints other values, "
                    + "write them there and import again; otherwise the rows bring the old values back"
            );
        else if (manager == ReplicaManager.AutoFailover)
            _cluster.Leave(
                "only the monitor knows priorities and what commits wait for; compare pg_autoctl get formation "
                    + "settings with the result. drcm may promote every backup node"
            );
        else
            _cluster.Leave(
                "a witness of repmgr has a file like the others: leave its file out, "
                    + "and add a [CM_NODE] with witness = 1"
            );
        if (manager != ReplicaManager.Repmgr)
            return;
        if (settings.Where(s => s.Take("failover") != "automatic").Select(s => s.Node).ToArray() is [_, ..] manual)
            _cluster.Leave(
                $"failover is not automatic on {string.Join(" and ", manual)}, and drcm replaces a lost primary by "
                    + "itself, except after drcm maintenance on"
            );
    }

    private void AddSteps(string start)
    {
        _cluster.Leave(
            "step 1: copy cm.cfg and .auth to every node, and run systemctl enable --now drcm there. "
                + "drcm needs PostgreSQL 13 or newer, and does not touch it before step 3"
        );
        _cluster.Leave(
            $"step 2: take PostgreSQL out of the hands of {manager.Name}: "
                + $"{manager.LetGo.Replace("{start}", start, StringComparison.Ordinal)}"
        );
        _cluster.Leave(
            $"step 3: on the primary, drcm postgres init {Database}. PostgreSQL restarts there once; "
                + "the replicas follow without copying the data again"
        );
        _cluster.Leave(
            $"step 4: on each node, remove what {manager.Name} leaves: its replication slots keep WAL until "
                + "the disk is full: "
                + "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active AND "
                + $"slot_name {Slots()}"
        );
    }

    /// <summary>Gives the database the directory of its programs.</summary>
    /// <returns>That directory; null: the files name none.</returns>
    private string? AddPrograms(ManagerSettings[] settings)
    {
        string[] directories =
        [
            .. settings
                .Select(s =>
                    s.Take("postgresql.bin_dir", "pg_bindir") ?? Path.GetDirectoryName(s.Take("postgresql.pg_ctl"))
                )
                .Select(d => d?.TrimEnd('/') ?? "")
                .Where(d => d.Length > 0)
                .Distinct(),
        ];
        if (directories.Any(d => d.Any(char.IsControl)))
            throw new FormatException("the directory of PostgreSQL's programs has a control character");
        var option = directories.Select(PostgresPrograms.Option).FirstOrDefault(o => !o.IsEmpty, []);
        _cluster.Change($"postgres:{Database}", l => l with { Options = l.Options.AddRange(option) });
        if (directories.Length > 1 && !option.IsEmpty)
            _cluster.Leave(
                $"bin_dir differs between the nodes ({string.Join(", ", directories)}), and {option[0]} applies to "
                    + "all; create a link on the other nodes"
            );
        return directories.FirstOrDefault();
    }

    /// <summary>The command that starts PostgreSQL with the settings that it had.</summary>
    private static string StartOf(string? programs, string cluster)
    {
        if (DebianCluster($"/{cluster}", "") is not null)
            return $"systemctl start postgresql@{cluster.Replace('/', '-')}";
        var data = ShellWords.Quoted(cluster);
        // Debian has no pg_ctl in PATH. The directory above the data may belong to root.
        var program = programs is null
            ? $"PATH=$PATH:/usr/lib/postgresql/$(cat {data}/PG_VERSION)/bin pg_ctl"
            : $"{programs}/pg_ctl";
        return $"su - postgres -c {ShellWords.Quoted($"{program} start -D {data} -l {data}/start.log")}";
    }

    private string Slots() =>
        manager.Slots is { } pattern
            ? $"LIKE '{pattern}'"
            : $"IN ({string.Join(", ", _cluster.Nodes.Select(n => $"'{SlotNameOf(n.Name)}'"))})";

    private static string SlotNameOf(string node) =>
        string.Concat(node.ToLowerInvariant().Select(c => char.IsAsciiLetterOrDigit(c) ? c : '_'));

    /// <summary>The host in <c>10.0.0.1:5432</c>, in a URI, or in <c>host=n1 user=repmgr</c>.</summary>
    private static string HostOf(string text)
    {
        if (HostPattern().Match(text) is { Success: true } match)
            return match.Groups["host"].Value;
        if (UriPattern().Match(text) is { Success: true } uri)
            text = uri.Groups["host"].Value;
        var colon = text.LastIndexOf(':');
        return (
            colon > 0 && text.IndexOf(':', StringComparison.Ordinal) is var first && (first == colon || text[0] == '[')
                ? text[..colon]
                : text
        ).Trim('[', ']');
    }

    /// <summary><c>VERSION/NAME</c> of a directory of Debian; null: it is another one.</summary>
    private static string? DebianCluster(string directory, string above) =>
        directory.StartsWith(above, StringComparison.Ordinal)
        && DebianPattern().Match(directory[above.Length..]) is { Success: true } match
            ? match.Groups["cluster"].Value
            : null;

    [GeneratedRegex(
        "^postgres(ql)?://([^/]*@)?(?<host>[^/?,]*)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex UriPattern();

    [GeneratedRegex(
        @"(^|[\s?&])host(addr)?\s*=\s*'?(?<host>[^\s',&]+)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex HostPattern();

    [GeneratedRegex("^/(?<cluster>[0-9]+/[^/]+)/?$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex DebianPattern();
}
