using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Simulation.Cluster;

/// <summary>Several groups with a disk each, and single resources, all with one home node and the same backups. Only
/// their rows say what belongs together.</summary>
internal sealed class SideBySide
{
    private readonly SortedDictionary<ResourceKind, string> _rows = [];
    private readonly SortedDictionary<ResourceKind, string> _singles = [];
    private readonly StringBuilder _options = new();
    private string _groups = "";
    private string _groupNames = "";

    private SideBySide() { }

    public static ClusterDefinition AddTo(ClusterDefinition cluster, SplitMix64 random)
    {
        var side = new SideBySide();
        for (var i = 2 + random.Below(2); i > 0; i--)
            side.AddGroup(i, random);
        side.AddSingle(ResourceKind.Service, "alone", "alone, /x/service.sh");
        if (random.Below(100) < 60)
            side.AddDiskWithUser(random);
        var workers = cluster.Nodes.Where(n => !n.IsWitness).ToArray();
        return side.AddTo(cluster, workers[random.Below(workers.Length)].Id);
    }

    /// <summary>A database with its disk, mostly with an address, and sometimes with its jobs.</summary>
    private void AddGroup(int number, SplitMix64 random)
    {
        var members = AddDisk($"disk{number}");
        if (random.Below(100) < 70)
            members += Add(ResourceKind.Ip, $"ip{number}", $"10.0.2.{number}, 24, eth0, /x/ip.sh");
        members += Add(ResourceKind.Service, $"db{number}", $"db{number}, /x/service.sh");
        if (random.Below(100) < 30)
            members += Add(ResourceKind.Cron, $"jobs{number}", $"/x/jobs{number}, /etc/cron.d, /x/cron.sh");
        _groups += $"side{number}{members}\n";
        _groupNames += $",side{number}";
    }

    /// <summary>A single disk whose user is known by its <c>with</c> or by a path. The service beside them must say
    /// that it uses no disk.</summary>
    private void AddDiskWithUser(SplitMix64 random)
    {
        AddDisk("own");
        _singles[ResourceKind.Filesystem] = ",own";
        if (random.Below(2) == 0)
        {
            AddSingle(ResourceKind.Service, "user", "user, /x/service.sh");
            _options.Append("service:user, with=filesystem:own\n");
        }
        else
        {
            AddSingle(ResourceKind.Application, "user", "root:root, /mnt/own/start, stop");
        }
        _options.Append("service:alone, with=none\n");
    }

    private string AddDisk(string name)
    {
        _options.Append($"filesystem:{name}, exclusive=yes, stop_timeout=0.5\n");
        return Add(ResourceKind.Filesystem, name, $"dev-{name}, /mnt/{name}, /x/fs.sh");
    }

    private void AddSingle(ResourceKind kind, string name, string columns)
    {
        Add(kind, name, columns);
        _singles[kind] = $"{_singles.GetValueOrDefault(kind)},{name}";
    }

    private string Add(ResourceKind kind, string name, string columns)
    {
        _rows[kind] = $"{_rows.GetValueOrDefault(kind)}{name}, {columns}\n";
        return $", {kind.Word()}:{name}";
    }

    private ClusterDefinition AddTo(ClusterDefinition cluster, NodeId home)
    {
        var added = WorldCluster.Read(TextFor(cluster, home));
        return cluster with
        {
            Groups = [.. cluster.Groups, .. added.Groups],
            Resources = [.. cluster.Resources.Concat(added.Resources).OrderBy(r => r.Id.Kind)],
            Nodes =
            [
                .. cluster.Nodes.Zip(added.Nodes, (n, more) =>
                    n with
                    {
                        HomeResources = [.. n.HomeResources.Concat(more.HomeResources).OrderBy(r => r.Kind)],
                        Backups = [.. n.Backups.Concat(more.Backups).OrderBy(b => b.Resource.Kind)],
                    }
                ),
            ],
        };
    }

    /// <summary>The same nodes with the added resources alone.</summary>
    private string TextFor(ClusterDefinition cluster, NodeId home)
    {
        var text = new StringBuilder("[CM_SERVER]\nudpport = 53897\ntcpport = 53897\nself_fence = watchdog\n");
        foreach (var (kind, rows) in _rows)
            text.Append($"[{KindLayout.Of(kind).Section}]\n{rows}");
        text.Append($"[CM_OPTIONS]\n{_options}[CM_GROUPS]\n{_groups}");
        foreach (var node in cluster.Nodes)
        {
            text.Append(
                $"[CM_NODE]\nnodename = {node.Id}\nhostname = {node.Hostname}\n"
                    + $"keep_alive_ip = {node.KeepAliveAddresses[0]}\n"
            );
            if (node.IsWitness)
                text.Append("witness = 1\n");
            else if (node.Id == home)
                text.Append($"node_groups = {_groupNames[1..]}\n")
                    .AppendJoin("", _singles.Select(s => $"{KindLayout.Of(s.Key).HomeKey} = {s.Value[1..]}\n"));
            else
                text.Append($"node_backup_groups = {At(home, _groupNames)}\n")
                    .AppendJoin("", _singles.Select(s => $"{KindLayout.Of(s.Key).BackupKey} = {At(home, s.Value)}\n"));
        }
        return text.ToString();
    }

    private static string At(NodeId home, string names) =>
        names[1..].Split(',').Select(n => $"{home}:{n}").Aggregate((a, b) => $"{a},{b}");
}
