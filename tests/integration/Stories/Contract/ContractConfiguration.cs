using Drcm.Integration.Tests.Stories.Clusters;

namespace Drcm.Integration.Tests.Stories.Contract;

/// <summary>A cm.cfg with a resource of each kind. All are at home on the first node.</summary>
internal sealed record ContractConfiguration(ClusterTiming Timing, ImmutableArray<int> Nodes)
{
    public ImmutableArray<Subject> Subjects { get; init; } = Subject.All;

    /// <summary>These have their second row.</summary>
    public ImmutableArray<Subject> Changed { get; init; } = [];

    public string Text =>
        $"""
            [CM_SERVER]
            http_port = 0
            {Timing.Lines}
            logfile = drcm.log
            {string.Join(
                '\n',
                Subjects.GroupBy(s => s.Section).Select(section =>
                    $"[{section.Key}]\n{string.Join('\n', section.Select(Row))}"
                )
            )}
            [CM_OPTIONS]
            {string.Join('\n', Subjects.Where(s => s.Options.Length > 0).Select(s => $"{s.Id}, {s.Options}"))}
            {string.Join('\n', Nodes.Select(Node))}

            """;

    private string Row(Subject subject) =>
        $"{subject.Name}, {subject.Row.Replace("$1", Changed.Contains(subject) ? "2" : "1", StringComparison.Ordinal)}";

    private string Node(int node)
    {
        var (key, home) = node == Nodes[0] ? ("node_", "") : ("node_backup_", $"node{Nodes[0]}:");
        var lists = Subjects
            .Where(s => node <= s.Hosts)
            .GroupBy(s => s.List)
            .Select(list => $"{key}{list.Key} = {string.Join(", ", list.Select(s => home + s.Name))}");
        return $"""
            [CM_NODE]
            nodename = node{node}
            hostname = node{node}
            keep_alive_ip = 10.88.0.{10 + node}
            ipaddrs_check = 2
            filesystems_check = 2
            services_check = 2
            crontabs_check = 2
            applications_check = 2
            postgres_check = 2
            {string.Join('\n', lists)}
            """;
    }
}
