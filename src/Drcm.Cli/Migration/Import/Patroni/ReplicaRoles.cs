using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Patroni;

/// <summary>Converts which nodes of a database may become its primary, and what commits wait for.</summary>
internal sealed class ReplicaRoles(ReplicaManager manager, ImportedCluster cluster, ManagerSettings[] nodes)
{
    private const string Shared = "bootstrap.dcs";

    private readonly List<string> _remote = [];

    /// <summary>The nodes that get a copy, the best primary first. Also sorts the nodes of the cluster, because
    /// backups take over in that order.</summary>
    public string[] Candidates()
    {
        var ranked = nodes
            .Select(n => (n.Node, Priority: Priority(n), Never: WhyNever(n)))
            .OrderByDescending(n => n.Priority)
            .ToArray();
        ImportedNode[] sorted = [.. ranked.Select(r => cluster.Nodes.Single(n => n.Name == r.Node))];
        cluster.Nodes.Clear();
        cluster.Nodes.AddRange(sorted);
        if (ranked.DistinctBy(n => n.Priority).Skip(1).Any())
            cluster.Carry(
                "priorities as the order of the nodes: "
                    + $"{string.Join(", ", ranked.Select(n => $"{n.Node} ({n.Priority})"))}"
            );
        var hasCandidate = Array.Exists(ranked, n => n.Never is null);
        foreach (var (node, _, never) in ranked.Where(n => n.Never is not null))
        {
            if (!hasCandidate)
                cluster.Leave($"{node} has {never}, and so has every node; drcm may promote it, and delays no replay");
            else if (DelayOf(nodes.First(n => n.Node == node)) is not null)
            {
                cluster.Leave(
                    $"{node} has {never}, and drcm delays no replay, so {node} is no backup node. "
                        + "Keep its replica by hand: let its primary_conninfo name the address of the database"
                );
            }
            else
            {
                cluster.Carry($"{never} of {node} as remote: no commit waits for it, and it takes over only by hand");
                _remote.Add(node);
            }
        }
        return [.. ranked.Where(n => n.Never is null || !hasCandidate).Select(n => n.Node), .. _remote];
    }

    /// <summary>The options of the database.</summary>
    /// <param name="standbys">How many <see cref="Candidates"/> has found.</param>
    public ImmutableArray<string> Options(int standbys) =>
        _remote.Count == 0
            ? Commits(standbys)
            : Commits(standbys - _remote.Count).Add($"remote={string.Join(' ', _remote)}");

    private ImmutableArray<string> Commits(int standbys)
    {
        if (manager == ReplicaManager.AutoFailover)
            return [];
        if (!IsOn("synchronous_mode"))
        {
            cluster.Carry(
                "commits: from now on they wait for one replica, so that a takeover loses no acknowledged row"
            );
            return [];
        }
        var wanted = nodes.Max(n => n.Number($"{Shared}.synchronous_node_count")) ?? 1;
        var copies = Math.Min(wanted, Math.Max(1, standbys));
        if (copies < wanted)
            cluster.Leave(
                $"synchronous_node_count is {wanted}, and the database has fewer replicas; "
                    + $"add nodes, then write sync_copies={wanted} into [CM_OPTIONS]"
            );
        var options = ImmutableArray<string>.Empty;
        if (IsOn("synchronous_mode_strict"))
            options = options.Add("sync=always");
        if (standbys == 0 && !options.IsEmpty)
            cluster.Leave(
                "synchronous_mode_strict is on, and no replica may take over: every commit would wait; "
                    + "give the database a backup node, or remove sync=always"
            );
        if (copies > 1)
            options = options.Add($"sync_copies={copies}");
        cluster.Carry(
            $"commits: they wait for {(copies > 1 ? $"{copies} replicas" : "one replica")}"
                + $"{(options.Contains("sync=always") ? ", also if too few are left" : "")}"
        );
        return options;
    }

    /// <exception cref="FormatException">The nodes are only a part of a database, or are of several.</exception>
    public void RefuseParts()
    {
        foreach (var (node, keys) in nodes.SelectMany(n => n.Unused.Select(s => (n.Node, s.Key.Split('.')))))
        {
            if (keys.Contains("standby_cluster"))
                throw new FormatException(
                    $"{node} has standby_cluster: it follows a primary elsewhere, and drcm would promote it to a "
                        + "second one. Only the cluster of the primary can be imported"
                );
        }
        if (
            nodes.Where(n => n.Peek("scope") is not null).DistinctBy(n => n.Peek("scope")).ToArray()
            is [var one, var other, ..]
        )
            throw new FormatException(
                $"{one.Node} and {other.Node} differ in scope, so they are of two databases. "
                    + "Import the files of one scope at a time"
            );
        if (Array.Find(nodes, n => n.Take("pg_autoctl.role") == "monitor") is { } monitor)
            throw new FormatException(
                $"{monitor.Node} is the monitor, which has no copy of the database. Leave its file out"
            );
    }

    private bool IsOn(string name) => nodes.Max(n => n.Switch($"{Shared}.{name}")) == true;

    private int Priority(ManagerSettings node) =>
        manager == ReplicaManager.Repmgr ? node.Number("priority") ?? 100 : node.Number("tags.failover_priority") ?? 1;

    /// <summary>The settings that keep a node from being promoted; null: it has none.</summary>
    private string? WhyNever(ManagerSettings node)
    {
        var reasons = new List<string>();
        if (node.Switch("tags.nofailover") == true)
            reasons.Add("nofailover");
        if (node.Switch("tags.nosync") == true)
            reasons.Add("nosync");
        if (Priority(node) <= 0)
            reasons.Add($"priority {Priority(node)}");
        if (DelayOf(node) is { } delay)
            reasons.Add($"recovery_min_apply_delay {delay}");
        return reasons.Count > 0 ? string.Join(" and ", reasons) : null;
    }

    private static string? DelayOf(ManagerSettings node)
    {
        const string name = "recovery_min_apply_delay";
        var delay = node.Take($"postgresql.recovery_conf.{name}", $"postgresql.parameters.{name}", name);
        return delay is not null && delay.AsSpan().ContainsAnyInRange('1', '9') ? delay : null;
    }
}
