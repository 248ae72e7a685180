using Drcm.Chaos.Observation;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;

namespace Drcm.Chaos.Files;

/// <summary>One cm.cfg in which every node is a backup of the others.</summary>
/// <param name="Hosts">Number of hosts. Two hosts are a pair with a keep-alive link and a gateway, see
/// <see cref="PairEnd"/>.</param>
/// <param name="Chosen">For each group, the index of the choice that is in the file.</param>
/// <param name="Away">Number of the node that is not in the file; 0: none. The next node is then the home of its
/// resources.</param>
internal sealed record ClusterFile(
    ClusterTiming Timing,
    int Hosts,
    ImmutableArray<RowGroup> Groups,
    ImmutableArray<int> Chosen,
    int Away = 0
)
{
    private static readonly (string Kind, string Section, string Key)[] Sections =
    [
        ("cron", "CM_CRONTABS", "crontabs"),
        ("ip", "CM_IPADDRS", "floating_ip_addrs"),
        ("service", "CM_SERVICES", "services"),
        ("application", "CM_APPLICATIONS", "applications"),
        ("filesystem", "CM_FILESYSTEMS", "filesystems"),
    ];

    private IEnumerable<(Row Row, int Home)> Rows =>
        Groups.Zip(Chosen).SelectMany(g => g.First.Choices[g.Second].Select(r => (r, HomeOf(g.First))));

    public static ClusterFile First(ClusterTiming timing, int hosts, ImmutableArray<RowGroup> groups) =>
        new(timing, hosts, groups, [.. groups.Select(_ => 0)]);

    /// <summary>Number of the host on which each resource runs when everything is at home.</summary>
    public IReadOnlyDictionary<Sight, int> Homes() =>
        Rows.SelectMany(r => r.Row.Sights.Select(s => (Sight: s, r.Home))).ToDictionary(r => r.Sight, r => r.Home);

    /// <summary>Describes the changes from the former file.</summary>
    public string After(ClusterFile former)
    {
        var changes = Groups
            .Where((_, g) => Chosen[g] != former.Chosen[g])
            .Select(g => $"{g.Name} {Show(former, g)} -> {Show(this, g)}");
        if (Away != former.Away)
            changes = changes.Append(
                former.Away == 0 ? $"node{Away} leaves"
                : Away == 0 ? $"node{former.Away} returns"
                : $"node{Away} leaves, node{former.Away} returns"
            );
        return string.Join(", ", changes);
    }

    public string Text()
    {
        var text = new StringBuilder(
            $"""
            [CM_SERVER]
            http_port = 0
            keep_alive_interval_ms = {Timing.IntervalMs}
            dead_node_count = {Timing.DeadCount}
            election_timeout_ms = {Timing.ElectionMs}
            initdead = 60
            logfile = drcm.log
            arbitration_ip = {(Hosts == 2 ? TestNetwork.GatewayAddress : "none")}

            """
        );
        foreach (var (kind, section, _) in Sections)
        {
            text.Append($"[{section}]\n");
            foreach (var (row, _) in Rows.Where(r => r.Row.Kind == kind))
                text.Append($"{row.Nickname}, {row.Columns}\n");
        }
        foreach (var group in Rows.Where(r => r.Row.Group.Length > 0).GroupBy(r => r.Row.Group))
            text.Append(
                $"[CM_GROUPS]\n{group.Key}, {string.Join(", ", group.Select(r => $"{r.Row.Kind}:{r.Row.Nickname}"))}\n"
            );
        text.Append("[CM_OPTIONS]\n");
        foreach (var (row, _) in Rows.Where(r => r.Row.Options.Length > 0))
            text.Append($"{row.Kind}:{row.Nickname}, {row.Options}\n");
        foreach (var node in Enumerable.Range(1, Hosts).Where(n => n != Away))
            text.Append(Node(node));
        return text.ToString();
    }

    private static string Show(ClusterFile file, RowGroup group) =>
        file.Groups[file.Groups.IndexOf(group)].Choices[file.Chosen[file.Groups.IndexOf(group)]] is { Length: > 0 } rows
            ? string.Join('+', rows.Select(r => $"{r.Kind}:{r.Nickname}={r.Sights[^1].Value.Trim()}"))
            : "none";

    private int HomeOf(RowGroup group)
    {
        var home = Math.Min(group.Home, Hosts);
        return home == Away ? (home % Hosts) + 1 : home;
    }

    private string Node(int node)
    {
        var text = new StringBuilder(
            $"""
            [CM_NODE]
            nodename = node{node}
            hostname = node{node}
            keep_alive_ip = {(Hosts == 2 ? $"{TestNetwork.KeepAliveAddress(node)}, " : "")}10.88.0.{10 + node}
            {string.Join('\n', Sections.Select(s => $"{(s.Key == "floating_ip_addrs" ? "ipaddrs" : s.Key)}_check = 1"))}

            """
        );
        foreach (var (kind, _, key) in Sections)
        {
            foreach (
                var group in Rows.Where(r => r.Row.Kind == kind && r.Row.Group.Length == 0).GroupBy(r => r.Home == node)
            )
            {
                var names = group.Select(r => group.Key ? r.Row.Nickname : $"node{r.Home}:{r.Row.Nickname}");
                text.Append($"node_{(group.Key ? "" : "backup_")}{key} = {string.Join(", ", names)}\n");
            }
        }
        foreach (var (row, home) in Rows.Where(r => r.Row.Group.Length > 0).DistinctBy(r => r.Row.Group))
            text.Append(
                home == node ? $"node_groups = {row.Group}\n" : $"node_backup_groups = node{home}:{row.Group}\n"
            );
        return text.ToString();
    }
}
