using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Keepalived;

/// <summary>Converts the keepalived.conf of each node to one cluster: the VRRP addresses, and the scripts that run when
/// a node gets or loses them.</summary>
internal sealed class KeepalivedImport
{
    private const string Script = "/etc/drcm/resources/ipv4addr.sh";
    private const string ScriptV6 = "/etc/drcm/resources/ipv6addr.sh";
    private const string SyncGroup = "vrrp_sync_group";

    /// <summary>Lines of an instance whose whole meaning is in the result: who is at home where, and on which
    /// interface.</summary>
    private static readonly string[] Converted =
    [
        "state",
        "interface",
        "priority",
        "virtual_router_id",
        "nopreempt",
        "preempt_delay",
        "unicast_src_ip",
        "mcast_src_ip",
        "advert_int",
    ];

    private readonly ImportedCluster _cluster = new();
    private readonly HashSet<string> _notified = new(StringComparer.Ordinal);
    private readonly HashSet<string> _notifiedOwners = new(StringComparer.Ordinal);
    private readonly ImmutableArray<(string Node, ImmutableArray<KeepalivedEntry> Entries)> _files;

    private readonly IReadOnlyDictionary<string, string> _hosts;
    private readonly KeepalivedTracks _tracks;

    private KeepalivedImport(
        ImmutableArray<(string Node, ImmutableArray<KeepalivedEntry> Entries)> files,
        IReadOnlyDictionary<string, string> hosts,
        Func<string, string?> read
    )
    {
        (_files, _hosts) = (files, hosts);
        _tracks = new KeepalivedTracks(_cluster, [.. files.Select(f => f.Entries)], read);
    }

    /// <param name="files">Text of the keepalived.conf of each node.</param>
    /// <param name="hosts">Text of a hosts file.</param>
    /// <param name="read">Returns the text of a script, or null.</param>
    /// <exception cref="FormatException">A file cannot be read. The message contains the line.</exception>
    public static ImportedCluster Of(
        ImmutableArray<(string Node, string Text)> files,
        string hosts = "",
        Func<string, string?>? read = null
    )
    {
        var import = new KeepalivedImport(
            [.. files.Select(f => (f.Node, KeepalivedFile.Read(KeepalivedVariables.Apply(f.Text, f.Node))))],
            HostsFile.Read(hosts),
            read ?? (_ => null)
        );
        import.Nodes();
        import.Instances();
        KeepalivedMail.Add(import._cluster, [.. import._files.SelectMany(f => f.Entries)]);
        new KeepalivedBalancer(import._cluster, import._files).Add();
        new KeepalivedRest(import._cluster).List([.. import._files.Select(f => f.Entries)]);
        return import._cluster;
    }

    private static IEnumerable<KeepalivedEntry> InstancesOf(ImmutableArray<KeepalivedEntry> entries) =>
        entries.Where(e => e.Name == "vrrp_instance");

    private void Nodes()
    {
        foreach (var (name, entries) in _files)
        {
            var address = AddressOf(entries)
                ?? PeerOf(name)
                ?? _hosts.GetValueOrDefault(name)
                ?? _hosts.GetValueOrDefault(name.Split('.')[0]);
            _cluster.Nodes.Add(new ImportedNode(name.Split('.')[0], name, address));
            if (!InstancesOf(entries).Any())
                _cluster.Leave(
                    $"{name}: its file has no vrrp_instance, so that it is only a backup or has nothing; "
                        + "check that it is the right file"
                );
            if (address is null)
                _cluster.Leave(
                    $"keep_alive_ip of {name}: neither its unicast_src_ip nor the hosts file tells; "
                        + "write its address into its [CM_NODE]"
                );
        }
        if (_files.Length == 1)
            _cluster.Leave("one file is one node: give those of the other nodes as well, each as NODENAME=FILE");
        if (_files.Length == 2)
            _cluster.Leave(
                "two nodes: VRRP lets both hold an address while they do not hear each other; read docs/two-nodes.md, "
                    + "and best add a third machine with witness = 1"
            );
        _cluster.Server.Add(
            "# A node is given up after 15 x 100 ms = 1.5 s of silence; VRRP takes three times advert_int and a little."
        );
        _cluster.Server.Add("keep_alive_interval_ms = 100");
        _cluster.Server.Add("dead_node_count = 15");
        foreach (var instance in _files.SelectMany(f => InstancesOf(f.Entries)))
            Peers(instance);
    }

    /// <summary>The node's own address in its file. Multicast addresses are ignored, because they belong to no
    /// host.</summary>
    private static string? AddressOf(ImmutableArray<KeepalivedEntry> entries) =>
        InstancesOf(entries)
            .Select(i => Bare((i.Find("unicast_src_ip") ?? i.Find("mcast_src_ip"))?.Value))
            .FirstOrDefault(a =>
                IPAddress.TryParse(a, out var address)
                && !address.IsIPv6Multicast
                && address.GetAddressBytes() is not [>= 224 and < 240, _, _, _]
            );

    /// <summary>The address without its prefix length.</summary>
    private static string? Bare(string? address) => address?.Split('/')[0];

    /// <summary>The address of this node: the only one that the files of all others have among their peers, and its own
    /// has not.</summary>
    private string? PeerOf(string name)
    {
        var others = _files.Where(f => f.Node != name).Select(f => PeersOf(f.Entries)).ToArray();
        if (others.Length == 0)
            return null;
        var own = PeersOf(_files.First(f => f.Node == name).Entries);
        return others.Aggregate((a, b) => a.Intersect(b)).Except(own).ToArray() is [var address] ? address : null;
    }

    private static IEnumerable<string> PeersOf(ImmutableArray<KeepalivedEntry> entries) =>
        InstancesOf(entries).SelectMany(i => i.Find("unicast_peer")?.Block ?? []).Select(p => Bare(p.Name)!).Distinct();

    /// <summary>A peer that is none of the nodes is a node whose file was not given.</summary>
    private void Peers(KeepalivedEntry instance)
    {
        if (instance.Find("unicast_peer") is not { } peers)
            return;
        peers.Done();
        if (_cluster.Nodes.Exists(n => n.Address is null))
            return;
        foreach (var peer in peers.Block.Select(p => Bare(p.Name)).Except(_cluster.Nodes.Select(n => n.Address)))
            _cluster.Leave(
                $"unicast_peer {peer}: no node has this address; give the file of that host as well, as "
                    + "NODENAME=FILE"
            );
    }

    private void Instances()
    {
        var routers = KeepalivedInstance.Of(
            _files.SelectMany(f => InstancesOf(f.Entries).Select(i => (Node: f.Node.Split('.')[0], Instance: i)))
        );
        var groups = _files.SelectMany(f => f.Entries).Where(e => e.Name == SyncGroup).GroupBy(e => e.Value);
        foreach (var sync in groups)
        {
            var names = sync.SelectMany(s => s.Find("group")?.Block ?? []).SelectMany(e => e.Words).ToHashSet();
            var members = routers.Where(r => r.Members.Any(m => names.Contains(m.Entry.Value))).ToImmutableArray();
            if (members.IsEmpty)
            {
                _cluster.Leave($"vrrp_sync_group {sync.Key}: no file has its instances");
                continue;
            }
            foreach (var missing in names.Where(n => !members.Any(r => r.Members.Any(m => m.Entry.Value == n))))
                _cluster.Leave($"{missing} of vrrp_sync_group {sync.Key}: no file has this instance");
            Group(sync.First(), members);
            routers = routers.RemoveRange(members);
            foreach (var entry in sync)
            {
                entry.Use();
                entry.Find("group")?.Done();
            }
        }
        foreach (var router in routers)
            Group(router.First, [router]);
        _tracks.Weigh();
        _tracks.MentionRoles();
    }

    /// <summary>Addresses that keepalived moves together become a group. A single address needs none.</summary>
    /// <param name="owner">The instance, or the sync group.</param>
    private void Group(KeepalivedEntry owner, ImmutableArray<KeepalivedInstance> routers)
    {
        var (home, backups) = (routers[0].Home, routers[0].Backups);
        if (routers.Any(r => r.Home != home))
            _cluster.Leave(
                $"vrrp_sync_group {owner.Value}: its instances have different masters; all are at home on {home} here"
            );
        var before = _cluster.Resources.Count;
        foreach (var router in routers)
        {
            foreach (var (address, device) in router.Addresses)
                Address(router, address, device, home, backups);
            foreach (var (node, entry) in router.Members)
                Notify(node, entry, home, backups, isFirst: entry == router.First);
            foreach (var (_, entry) in router.Members)
                Settle(entry);
        }
        if (owner.Name == SyncGroup)
            Notify(home, owner, home, backups, isFirst: true);
        var members = _cluster.Resources.Skip(before).ToArray();
        if (members.Length == 0)
            return;
        if (members.Length > 1)
            _cluster.Groups.Add(
                new ImportedGroup(_cluster.FreeGroup(owner.Value), [.. members.Select(m => m.Id)], home, backups)
            );
        var name = members.Length > 1 ? _cluster.Groups[^1].Name : members[0].Name;
        ImmutableArray<string> options = [.. routers[0].Failback, .. Tracked(owner, routers)];
        _cluster.Change(name, listing => listing with { Options = listing.Options.AddRange(options) });
    }

    /// <summary>What the group or its members track, as an option. Weights do not count in a sync group.</summary>
    private string[] Tracked(KeepalivedEntry owner, ImmutableArray<KeepalivedInstance> routers)
    {
        var isGroup = owner.Name == SyncGroup;
        var groups = _files
            .SelectMany(f => f.Entries)
            .Where(e => isGroup && e.Name == SyncGroup && e.Value == owner.Value);
        var names = routers
            .SelectMany(r => _tracks.Of(r.Name, [.. r.Members.Select(m => m.Entry)], isGroup ? null : r.Tolerance))
            .Concat(_tracks.Of(owner.Value, [.. groups], lead: null));
        return string.Join(' ', names.Distinct()) is { Length: > 0 } checks ? [$"with={checks}"] : [];
    }

    private void Address(
        KeepalivedInstance router,
        string text,
        string? device,
        string home,
        ImmutableArray<string> backups
    )
    {
        var parts = text.Split('/');
        if (!IPAddress.TryParse(parts[0], out _))
        {
            _cluster.Leave(
                $"address {text} of {router.Name}: it is not an IP address; write a row of [CM_IPADDRS] for it"
            );
            return;
        }
        var isV6 = parts[0].Contains(':', StringComparison.Ordinal);
        var prefix = parts.ElementAtOrDefault(1) ?? (isV6 ? "128" : "32");
        var name = _cluster.FreeName(ResourceKind.Ip, router.Name);
        // Without an interface, each node takes the one that it has in the network of the address.
        ImmutableArray<string> values = device is null
            ? [$"{parts[0]}/{prefix}"]
            : [parts[0], prefix, device, isV6 ? ScriptV6 : Script];
        _cluster.Resources.Add(new ImportedResource(ResourceKind.Ip, name, values, home, backups));
        _cluster.Carry($"{text} of {router.Name}, at home on {home}, as ip:{name}");
    }

    /// <summary>The scripts of one node are used on all nodes, because drcm has one row for them.</summary>
    private void Notify(string node, KeepalivedEntry owner, string home, ImmutableArray<string> backups, bool isFirst)
    {
        var entries = owner.Block.Where(e => e.Name.StartsWith("notify", StringComparison.Ordinal)).ToArray();
        var scripts = entries.Select(e => e.Text).ToArray();
        if (scripts.Length == 0 || !_notified.Add($"{owner.Value}\n{string.Join('\n', scripts)}"))
            return;
        if (!isFirst && _notifiedOwners.Contains(owner.Value))
        {
            _cluster.Leave(
                $"notify scripts of {owner.Value} on {node}: they differ from those of {home}, which "
                    + $"count on every node: {Secrets.Shown(string.Join("; ", scripts))}"
            );
            foreach (var entry in entries)
                entry.Use();
        }
        else
        {
            var user = new KeepalivedUser(_cluster, _files.First(f => f.Node.Split('.')[0] == node).Entries);
            if (new KeepalivedNotify(_cluster, user).Add(owner, home, backups))
                _notifiedOwners.Add(owner.Value);
        }
    }

    /// <summary>Marks what the result has of an instance.</summary>
    private void Settle(KeepalivedEntry instance)
    {
        instance.Use();
        foreach (var entry in instance.Block.Where(e => Converted.Contains(e.Name)))
            entry.Use();
        foreach (var block in instance.Block.Where(e => KeepalivedInstance.AddressBlocks.Contains(e.Name)))
        {
            block.Use();
            foreach (var address in block.Block)
                SettleAddress(address, instance);
        }
        if (instance.Find("authentication") is { } authentication)
        {
            authentication.Use();
            foreach (var line in authentication.Block.Where(l => l.Name is "auth_type" or "auth_pass"))
                line.Use();
            _cluster.Leave(
                "authentication: VRRP's password is not used; make a key with drcm auth init, and copy "
                    + "/etc/drcm/.auth to every node"
            );
        }
    }

    private static void SettleAddress(KeepalivedEntry address, KeepalivedEntry instance)
    {
        address.Use(address.Name);
        address.Use("dev", 2);
        if (KeepalivedInstance.LabelOf(address, instance) is not null)
            address.Use("label", 2);
        if (address.After("scope") == "global")
            address.Use("scope", 2);
        var parts = address.Name.Split('/');
        if (address.After("brd") is { } broadcast && Broadcast.IsUsual(broadcast, parts[0], parts[^1]))
            address.Use("brd", 2);
    }
}
