using Drcm.Cli.Migration.Import.Common;
using Drcm.StateMachine.Configuration.HostChecks;

namespace Drcm.Cli.Migration.Import.Keepalived;

/// <summary>Keeps the virtual servers in <c>lvs.conf</c>, for keepalived's checker. It runs on every node, and the
/// addresses go to a node where it runs.</summary>
internal sealed class KeepalivedBalancer(
    ImportedCluster cluster,
    ImmutableArray<(string Node, ImmutableArray<KeepalivedEntry> Entries)> files
)
{
    private const string Server = "virtual_server";
    private const string Sync = "lvs_sync_daemon";

    /// <summary>The beginnings of the global settings that the checker reads.</summary>
    private static readonly string[] Globals =
    [
        "lvs_",
        "checker_",
        "nftables_ipvs",
        "no_checker_emails",
        "rs_init_notifies",
        "notification_email",
        "smtp_",
        "script_user",
        "enable_script_security",
    ];

    private readonly ImmutableArray<(string Node, ImmutableArray<KeepalivedEntry> Entries)> _directors =
    [
        .. files.Where(f => f.Entries.Any(e => e.Name == Server)),
    ];

    public void Add()
    {
        if (_directors.IsEmpty)
            return;
        var (globals, blocks) = (Merged(Settings), Merged(Blocks));
        cluster.Balancer =
            $"# Made by drcm import from keepalived.conf. The unit {LoadBalancer.Unit} reads it: keepalived.conf(5)\n"
            + (globals.Length == 0 ? "" : $"global_defs {{\n{globals}}}\n")
            + blocks;
        if (cluster.Balancer.Contains("\n@", StringComparison.Ordinal))
            cluster.Leave($"a line of {LoadBalancer.FileName} with @NAME applies only where uname -n prints that name");
        AddRows();
        Warn([.. _directors.SelectMany(d => d.Entries).Where(e => e.Name == Server)]);
    }

    /// <summary>One text for all nodes. A part that only some nodes have gets their names in front of its lines.
    /// </summary>
    /// <param name="parts">The parts of a file. Two with the same key mean the same.</param>
    private string Merged(Func<ImmutableArray<KeepalivedEntry>, IEnumerable<(string Key, string Text)>> parts)
    {
        var all = _directors.SelectMany(d => parts(d.Entries).Select(p => (d.Node, p.Key, p.Text)));
        return string.Concat(
            all.GroupBy(p => p.Key)
                .Select(same => same.DistinctBy(p => p.Node).ToArray())
                .SelectMany(same =>
                    same.Length == _directors.Length
                        ? [same[0].Text]
                        : same.SelectMany(p => p.Text.Split('\n').Select(l => $"@{p.Node.Split('.')[0]} {l}"))
                )
                .Select(line => $"{line}\n")
        );
    }

    private static (string Key, string Text) Kept(KeepalivedEntry entry, string indent)
    {
        entry.Done();
        return (string.Join('\n', entry.All.Select(e => e.Text)), indent + entry.Source);
    }

    /// <summary>The virtual servers, and the blocks that they use.</summary>
    private static IEnumerable<(string Key, string Text)> Blocks(ImmutableArray<KeepalivedEntry> entries)
    {
        var lines = entries.Where(e => e.Name == Server).SelectMany(e => e.All);
        var tracked = lines.Where(e => e.Name == "FILE_CHECK").Select(e => e.Find("track_file")?.Value).ToHashSet();
        return entries
            .Where(e =>
                e.Name is Server or "virtual_server_group" or "SSL"
                || (e.Name == "track_file" && tracked.Contains(e.Value))
            )
            .Select(e => Kept(e, ""));
    }

    private static IEnumerable<(string Key, string Text)> Settings(ImmutableArray<KeepalivedEntry> entries)
    {
        const string indent = "    ";
        var globals = entries.Where(e => e.Name == "global_defs").SelectMany(e => e.Block).ToArray();
        // lvs_id is the former name of router_id, and smtp_alert_vrrp is not for the checker.
        foreach (var entry in globals.Where(e => e.Name is not (Sync or "lvs_id" or "smtp_alert_vrrp")))
        {
            if (Array.Exists(Globals, g => entry.Name.StartsWith(g, StringComparison.Ordinal)))
                yield return Kept(entry, indent);
        }
        if (SyncDaemon(globals, [.. entries.Where(e => e.Name == "vrrp_instance")]) is { } line)
            yield return (line, indent + line);
    }

    /// <summary>The line without its VRRP instance, so that each node both sends and receives connections. It keeps
    /// the ID, whose default was that of the instance; without one, it would accept those of other clusters.</summary>
    private static string? SyncDaemon(KeepalivedEntry[] globals, KeepalivedEntry[] instances)
    {
        var owner = Array.Find(instances, i => i.Find($"{Sync}_interface") is not null);
        if ((Array.Find(globals, e => e.Name == Sync) ?? owner?.Find($"{Sync}_interface")) is not { } entry)
            return null;
        entry.Use();
        // The former syntax is INTERFACE INSTANCE [ID].
        var words = entry.Words.Skip(2).ToList();
        if (words is [not ("inst" or "id" or "maxlen" or "port" or "ttl" or "group"), ..])
            words.Insert(0, "inst");
        if (words.IndexOf("inst") is >= 0 and var at && at + 1 < words.Count)
        {
            owner = Array.Find(instances, i => i.Value == words[at + 1]);
            words.RemoveRange(at, 2);
        }
        if (words is [[>= '0' and <= '9', ..], ..])
            words.Insert(0, "id");
        if (!words.Contains("id") && owner?.Find("virtual_router_id") is { } id)
            words.AddRange(["id", id.Value]);
        return string.Join(' ', [Sync, entry.Value, .. words]);
    }

    /// <summary>All addresses follow the check, because all of them left a node whose keepalived had ended.</summary>
    private void AddRows()
    {
        // A node without the checker serves nobody, whatever its other checks say.
        var hasWeights = cluster.Checks.Exists(c =>
            c.Options.Any(o => o.StartsWith("weight=", StringComparison.Ordinal))
        );
        var check = new ImportedCheck(
            cluster.FreeCheck("lvs"),
            $"service {LoadBalancer.Unit}",
            hasWeights ? [$"weight={KeepalivedTracks.WeightMax}"] : []
        );
        cluster.Checks.Add(check);
        foreach (var name in Units())
            cluster.Change(name, l => l.Relate("with", check.Name));
        string[] nodes = [.. cluster.Nodes.Select(n => n.Name)];
        var service = new ImportedResource(ResourceKind.Service, "lvs", [LoadBalancer.Unit], nodes[0], []);
        cluster.Resources.Add(service with { Copies = [.. nodes[1..]] });
        cluster.Carry($"the virtual servers as {LoadBalancer.FileName}, which {service.Name} runs on every node");
    }

    /// <summary>The names of the groups, and of the addresses outside of them.</summary>
    private string[] Units() =>
        [
            .. cluster
                .Resources.Where(r => r.Kind == ResourceKind.Ip)
                .Select(r => cluster.Groups.Find(g => g.Members.Contains(r.Id))?.Name ?? r.Name)
                .Distinct(),
        ];

    private void Warn(KeepalivedEntry[] servers)
    {
        foreach (var (node, _) in files.Where(f => !_directors.Any(d => d.Node == f.Node)))
            cluster.Leave($"{node} has no virtual_server, and now gets those that all other nodes have");
        foreach (var server in servers)
        {
            var isNat = !server.All.Any(e => e.Name is "lb_kind" or "lvs_method" && e.Value is "DR" or "TUN");
            if (isNat && Units() is [_, _, ..] units)
                cluster.Leave(
                    $"{server.Text} uses NAT, and {string.Join(", ", units)} move separately; put its address and "
                        + "the gateway of its real servers into one row of [CM_GROUPS]"
                );
            var real = server.Block.Where(e => e.Name is "real_server" or "sorry_server").Select(e => e.Value);
            foreach (var node in cluster.Nodes.Where(n => !isNat && real.Contains(n.Address)))
                cluster.Leave(
                    $"{node.Name} is also a real server of {server.Text}. With that address on lo, the kernel cannot "
                        + "block it when the lease ends; it only expires (docs/addresses.md)"
                );
            foreach (var line in server.All.Where(e => e.Name == "include" && !e.Value.StartsWith('/')))
                cluster.Leave($"{line.Text} of {server.Text}: {LoadBalancer.FileName} needs an absolute path there");
        }
    }
}
