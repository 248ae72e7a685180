using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Heartbeat;

/// <summary>Converts Heartbeat's ha.cf, haresources and authkeys.</summary>
internal sealed class HeartbeatImport
{
    /// <summary>Heartbeat's default if ha.cf does not set a time.</summary>
    private const double DefaultDeadTime = 30;

    /// <summary>Highest number of addresses in <c>arbitration_ip</c>.</summary>
    private const int ArbitratorsMax = 4;

    private readonly ImportedCluster _cluster = new();
    private readonly ImmutableArray<HeartbeatDirective> _directives;
    private readonly IReadOnlyDictionary<string, string> _addresses;

    private HeartbeatImport(string haCf, string hosts)
    {
        _directives = HeartbeatFiles.Directives(haCf);
        _addresses = HostsFile.Read(hosts);
    }

    /// <param name="hosts">Text of /etc/hosts: heartbeat's files name nodes, not their addresses.</param>
    /// <exception cref="FormatException">The files name no node.</exception>
    public static ImportedCluster Of(string haCf, string haresources, string authkeys, string hosts)
    {
        var import = new HeartbeatImport(haCf, hosts);
        var (cluster, groups) = (import._cluster, HeartbeatFiles.Groups(haresources));
        import.Nodes(groups);
        if (cluster.Nodes.Count == 0)
            throw new FormatException("neither ha.cf nor haresources names a node");
        if (import._directives.IsEmpty)
            cluster.Leave(
                $"ha.cf: it is empty; heartbeat's default deadtime of {Text(DefaultDeadTime)} s is "
                    + "assumed, and no nodes but those of haresources; correct [CM_SERVER], and add a [CM_NODE] "
                    + "for each other node"
            );
        import.Timing();
        import.Failback();
        import.Pings();
        import.Paths();
        var isFenced = import.All("stonith", "stonith_host").Any();
        new HeartbeatRest(cluster).List(import._directives);
        new HeartbeatResources(cluster, isFenced).Add(groups);
        if (authkeys.Length > 0)
            cluster.Leave(
                "authkeys: heartbeat's secret is not used; make one of 2048 random bytes with drcm auth init, "
                    + "and copy /etc/drcm/.auth to every node"
            );
        if (groups.IsEmpty)
            cluster.Leave(
                "haresources: there is none, or nothing in it; the resources are Pacemaker's then: "
                    + "drcm import pacemaker reads them"
            );
        return cluster;
    }

    private IEnumerable<HeartbeatDirective> All(params string[] names) =>
        _directives.Where(d => names.Contains(d.Name));

    private void Nodes(ImmutableArray<(string Node, ImmutableArray<string> Resources)> groups)
    {
        var declared = All("node").SelectMany(d => d.Words).ToArray();
        foreach (var hostname in declared.Concat(groups.Select(g => g.Node)).DistinctBy(n => n.Split('.')[0]))
        {
            var name = hostname.Split('.')[0];
            var address = _addresses.GetValueOrDefault(hostname) ?? _addresses.GetValueOrDefault(name);
            _cluster.Nodes.Add(new ImportedNode(name, hostname, address));
            if (declared.Length > 0 && !declared.Contains(hostname))
                _cluster.Leave(
                    $"{hostname}: haresources names it, and ha.cf does not, so that heartbeat did not "
                        + "start; remove its [CM_NODE] and give its resources another home, or correct its name"
                );
            if (address is null)
            {
                var peers = All("ucast")
                    .Where(d => d.Words.Length > 1)
                    .Select(d => d.Words[1])
                    .Where(a => IPAddress.TryParse(a, out _))
                    .Distinct()
                    .ToList();
                var among = peers.Count > 0 ? $"; ucast names {string.Join(" and ", peers)}" : "";
                _cluster.Leave(
                    $"keep_alive_ip of {name}: neither ha.cf nor the hosts file has the address of "
                        + $"{hostname}{among}; write it into its [CM_NODE]"
                );
            }
        }
        foreach (var directive in All("node"))
            directive.Use();
        _cluster.Carry(
            $"nodes: {string.Join(", ", _cluster.Nodes.Select(n => n.Name))}; each backs up what is at "
                + "home on the others"
        );
        if (_cluster.Nodes.Count == 2)
            _cluster.Leave(
                "two nodes: heartbeat took over without asking anybody, also when only the cable between "
                    + "them was cut; read docs/two-nodes.md, and best add a third machine with witness = 1"
            );
    }

    private void Timing()
    {
        var interval = Seconds("keepalive") ?? ConfigDefaults.KeepAliveInterval.TotalSeconds;
        var dead = Seconds("deadtime") ?? DefaultDeadTime;
        var milliseconds = Math.Max(1, (int)Math.Round(interval * 1000));
        var count = Math.Max(TimingRules.KeepAlivesPerDeadTimeMin, (int)Math.Round(dead / interval));
        _cluster.Server.Add(
            $"# deadtime {Text(dead)}: a node is given up after so many seconds. "
                + "keep_alive_interval_ms = 100 and dead_node_count = 15 take over after 1.5 s."
        );
        _cluster.Server.Add($"keep_alive_interval_ms = {milliseconds}");
        _cluster.Server.Add($"dead_node_count = {count}");
        _cluster.Carry(
            $"deadtime: {Text(dead)} s of silence, as dead_node_count = {count} keep-alives, one every "
                + $"{milliseconds} ms; the default of 15 x 100 ms takes over after 1.5 s"
        );
        if (Seconds("initdead") is { } init)
            _cluster.Server.Add($"initdead = {Text(Math.Ceiling(init))}");
    }

    private void Failback()
    {
        // The older name has the opposite meaning.
        var failback = Last("auto_failback")
            ?? (Last("nice_failback") is { } nice ? (HeartbeatRest.IsOn(nice) ? "off" : "on") : "legacy");
        _cluster.Server.Add(
            $"failback = {(failback.ToUpperInvariant() is "OFF" or "NO" or "N" or "FALSE" or "0" ? "manual" : "auto")}"
        );
        _cluster.Carry($"auto_failback {failback}");
    }

    /// <summary>Machines outside of the cluster. With two nodes, they arbitrate. With ipfail, resources leave a node
    /// that does not reach them.</summary>
    private void Pings()
    {
        var lines = All("ping", "ping_group").ToArray();
        var names = lines.SelectMany(d => d.Name == "ping" ? d.Words : d.Words.Skip(1)).Distinct().ToArray();
        string[] addresses = [.. names.Select(AddressOf).OfType<string>()];
        if (addresses.Length < names.Length || names.Length == 0)
            return;
        var clients = All("respawn").Where(d => d.Words.Any(w => Path.GetFileName(w) is "ipfail" or "pingd")).ToArray();
        if (_cluster.Nodes.Count == 2 && addresses.Length <= ArbitratorsMax)
            Take("ping", "arbitration_ip");
        if (clients.Length > 0)
            Take("ipfail with ping", "link_check");
        foreach (var client in clients)
            client.Use();

        void Take(string what, string key)
        {
            _cluster.Server.Add($"{key} = {string.Join(", ", addresses)}");
            _cluster.Carry($"{what} {string.Join(' ', addresses)}, as {key}");
            foreach (var line in lines)
                line.Use();
        }
    }

    private string? AddressOf(string name) =>
        IPAddress.TryParse(name, out _) ? name : _addresses.GetValueOrDefault(name);

    /// <summary>Networks between the nodes. Those of the addresses in <c>keep_alive_ip</c> need no words.</summary>
    private void Paths()
    {
        var own = _cluster.Nodes.Select(n => n.Address).ToHashSet();
        foreach (var path in All("ucast", "ucast6").Where(d => d.Words.Length > 1 && own.Contains(d.Words[1])))
            path.Use();
        var others = All("bcast", "mcast", "mcast6", "ucast", "ucast6").Where(d => !d.IsUsed).ToArray();
        if (others.Length > 0)
            _cluster.Leave(
                $"{string.Join(", ", others.Select(d => d.Text))}: keep-alives go to the addresses in "
                    + "keep_alive_ip; list those of these networks there as well"
            );
        foreach (var path in others)
            path.Use();
    }

    private double? Seconds(string name)
    {
        if (Last(name) is not { } text)
            return null;
        if (HeartbeatFiles.Seconds(text) is { } seconds and > 0)
            return seconds;
        _cluster.Leave($"{name} {text}: is not a time such as 2 or 500ms");
        return null;
    }

    /// <summary>The value that counts: the last one.</summary>
    private string? Last(string name)
    {
        var lines = All(name).Where(d => !d.Words.IsEmpty).ToArray();
        foreach (var line in lines)
            line.Use();
        return lines.LastOrDefault()?.Words[0];
    }

    private static string Text(double number) => number.ToString("0.###", CultureInfo.InvariantCulture);
}
