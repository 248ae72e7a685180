using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Simulation.Cluster;

/// <summary>A random cluster of a given size: voters, a learner or a witness; resources of all kinds with their homes
/// and backups.</summary>
internal static class RandomCluster
{
    /// <summary>Enough slots for every case to occur, few enough for thousands of runs.</summary>
    private const int SlotsMax = 12;

    /// <summary>Percentage of clusters in which one node has several groups and single resources
    /// (<see cref="SideBySide"/>).</summary>
    private const int CrowdedShare = 35;

    /// <summary>Keep-alive interval in milliseconds, and how many intervals make D. The default costs the most time, so
    /// most runs use fewer keep-alives.</summary>
    private static readonly (int Interval, int Count)[] Timings = [(100, 15), (300, 5), (250, 6), (250, 4), (375, 4)];

    /// <summary>How a host ends that still runs something exclusive. With "off", most nodes have a fence agent, which
    /// switches them off or resets them.</summary>
    private static readonly string[] SelfFences = ["watchdog", "watchdog", "sysrq", "off", "off"];

    private static readonly string[] Fences =
    [
        "",
        "fence = fence_test\n",
        "fence = fence_test, action=reboot\n",
        "fence = fence_test, delay=2\n",
    ];

    /// <summary>Rows of the kinds that occur, in the order of <see cref="ResourceKind"/>. Another kind would change
    /// what each seed stands for.</summary>
    private static readonly Func<string, int, string>[] Rows =
    [
        (name, number) => $"{name}, 10.0.1.{1 + number}, 24, eth0, /x/ip.sh",
        (name, number) => $"{name}, tmp{number}, /mnt/{name}, /x/fs.sh",
        (name, _) => $"{name}, {name}, /x/service.sh",
        (name, _) => $"{name}, /x/{name}, /etc/cron.d, /x/cron.sh",
        (name, _) => $"{name}, root:root, start, stop",
    ];

    /// <param name="level">Feature level of the cluster. Rows that need a higher one are left out.</param>
    public static ClusterDefinition Of(SplitMix64 random, int nodes, int level = FeatureLevel.Newest)
    {
        var hasWitness = nodes > 2 && random.Below(100) < 25;
        var workers = hasWitness ? nodes - 1 : nodes;
        var perNode = Math.Max(1, SlotsMax / workers);
        var rows = new SortedDictionary<ResourceKind, List<string>>();
        var options = new StringBuilder("[CM_OPTIONS]\n");
        var sections = new StringBuilder();
        var homes = new List<(ResourceKind Kind, string Name, int Home)>();
        var selfFence = SelfFences[random.Below(SelfFences.Length)];
        for (var n = 1; n <= workers; n++)
        {
            for (var i = 0; i < perNode; i++)
            {
                var kind = (ResourceKind)random.Below(Rows.Length);
                var name = $"{Prefix(kind)}{n}{(char)('a' + i)}";
                homes.Add((kind, name, n));
                if (!rows.TryGetValue(kind, out var list))
                    rows[kind] = list = [];
                list.Add(Rows[(int)kind](name, homes.Count));
                var isExclusive = kind is ResourceKind.Ip or ResourceKind.Cron || random.Below(100) < 60;
                if (isExclusive && kind is not (ResourceKind.Ip or ResourceKind.Cron))
                    options.Append($"{kind.Word()}:{name}, exclusive=yes, stop_timeout=0.5\n");
            }
        }
        var groups = level < FeatureLevel.Second ? ("", []) : Groups(homes, workers);
        if (level >= FeatureLevel.Second)
            options.Append(Relations(homes, groups.Rows));
        for (var n = 1; n <= nodes; n++)
        {
            sections.Append($"[CM_NODE]\nnodename = n{n}\nhostname = h{n}\nkeep_alive_ip = 10.0.0.{n}\n");
            if (selfFence == "off")
                sections.Append(Fences[random.Below(Fences.Length)]);
            if (n > workers)
            {
                sections.Append("witness = 1\n");
                continue;
            }
            sections.Append(groups.Lists.GetValueOrDefault(n));
            foreach (var kind in rows.Keys)
            {
                var own = homes.Where(h => h.Kind == kind && h.Home == n).Select(h => h.Name).ToArray();
                if (own.Length > 0)
                    sections.Append($"{KindLayout.Of(kind).HomeKey} = {string.Join(',', own)}\n");
                var backups = homes
                    .Where(h => h.Kind == kind && h.Home != n && random.Below(100) < 70)
                    .Select(h => $"n{h.Home}:{h.Name}")
                    .ToArray();
                if (backups.Length > 0)
                    sections.Append($"{KindLayout.Of(kind).BackupKey} = {string.Join(',', backups)}\n");
            }
        }
        var (interval, count) = Timings[random.Below(Timings.Length)];
        var text = new StringBuilder(
            $"[CM_SERVER]\nudpport = 53897\ntcpport = 53897\ninitdead = 3\nself_fence = {selfFence}\n"
                + $"keep_alive_interval_ms = {interval}\ndead_node_count = {count}\n"
        );
        foreach (var (kind, list) in rows)
            text.Append($"[{KindLayout.Of(kind).Section}]\n{string.Join('\n', list)}\n");
        if (options.ToString().Contains(':'))
            text.Append(options);
        var cluster = WorldCluster.Read(text.Append(groups.Rows).Append(sections).ToString());
        var more = RandomFor(homes, 2);
        return level >= FeatureLevel.Second && more.Below(100) < CrowdedShare
            ? SideBySide.AddTo(cluster, more)
            : cluster;
    }

    /// <summary>Random numbers for a feature that was added later. Each has numbers of its own, so that clusters
    /// without it stay as they were.</summary>
    private static SplitMix64 RandomFor(List<(ResourceKind Kind, string Name, int Home)> homes, int feature) =>
        new((ulong)(string.Join(' ', homes).Sum(c => (long)c * c) + feature));

    /// <summary>In every third cluster, some resources with the same home node are a group.</summary>
    private static (string Rows, SortedDictionary<int, string> Lists) Groups(
        List<(ResourceKind Kind, string Name, int Home)> homes,
        int workers
    )
    {
        var random = RandomFor(homes, 0);
        var lists = new SortedDictionary<int, string>();
        var home = 1 + random.Below(workers);
        var members = homes
            .Where(h => h.Home == home)
            .OrderBy(_ => random.Below(1000))
            .Take(2 + random.Below(4))
            .Select(h => $"{h.Kind.Word()}:{h.Name}")
            .ToArray();
        if (members.Length < 2 || random.Below(3) > 0)
            return ("", lists);
        for (var n = 1; n <= workers; n++)
        {
            if (n == home)
                lists[n] = "node_groups = together\n";
            else if (random.Below(100) < 80)
                lists[n] = $"node_backup_groups = n{home}:together\n";
        }
        return ($"[CM_GROUPS]\ntogether, {string.Join(", ", members)}\n", lists);
    }

    /// <summary>In every fourth cluster, some resources need others, or avoid their nodes.</summary>
    private static string Relations(List<(ResourceKind Kind, string Name, int Home)> homes, string groups)
    {
        var random = RandomFor(homes, 1);
        if (random.Below(4) > 0)
            return "";
        var rows = new StringBuilder();
        var names = homes
            .Select(h => $"{h.Kind.Word()}:{h.Name}")
            .Where(n => !groups.Contains(n, StringComparison.Ordinal))
            .ToArray();
        for (var i = 1; i < names.Length; i++)
        {
            // A file system must not need a resource that uses it: that would be a circle.
            if (names[i].StartsWith("filesystem:", StringComparison.Ordinal) || random.Below(100) < 50)
                continue;
            var other = names[random.Below(i)];
            // Resources on the same file system must share a node, so only addresses, which use none, may get "apart".
            var isApart = other.StartsWith("ip:", StringComparison.Ordinal) && random.Below(2) > 0;
            rows.Append($"{names[i]}, {(isApart ? "apart" : "needs")}={other}\n");
        }
        return rows.ToString();
    }

    private static string Prefix(ResourceKind kind) => kind.Word()[..2];
}
