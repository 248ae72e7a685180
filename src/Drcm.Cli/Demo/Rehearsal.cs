using System.Collections.Frozen;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Reading;

namespace Drcm.Cli.Demo;

/// <summary>The cluster of a file in the form in which the demo runs it. Only names, homes, backups, policies and
/// timing are copied. Every other key has its default, so no present or future key can make the demo change anything
/// outside.</summary>
internal static class Rehearsal
{
    /// <summary>Keys that the demo uses, or replaces with its own values. It reports every other key of a file as left
    /// out.</summary>
    private static readonly FrozenSet<string> Known = FrozenSet.Create(
        StringComparer.Ordinal,
        [
            "nodename",
            "hostname",
            "keep_alive_ip",
            "node_is_active",
            "witness",
            "voter",
            "node_groups",
            "node_backup_groups",
            .. KindLayout.All.SelectMany(k => new[] { k.HomeKey, k.BackupKey, k.CheckKey }),
            "exclusive",
            "migration_threshold",
            "failback",
            "start_timeout",
            "stop_timeout",
            "monitor_timeout",
            "probe",
            "keep_alive_interval_ms",
            "dead_node_count",
            "lease_ms",
            "stop_budget_ms",
            "election_timeout_ms",
            "initdead",
            "udpport",
            "tcpport",
            "http_port",
            "run_dir",
            "log_dir",
            "spool_dir",
            "logfile",
            "cluster_user",
            "cluster_group",
        ]
    );

    /// <param name="network">An address for each node of the file.</param>
    public static ClusterDefinition Of(ClusterDefinition file, LoopbackNetwork network, DemoDirectory directory) =>
        new()
        {
            Timing = file.Timing,
            Failback = file.Failback,
            UdpPort = network.Port,
            TcpPort = network.Port,
            Nodes = [.. file.Nodes.Select((node, index) => Node(node, network.Addresses[index]))],
            Groups =
            [
                .. file
                    .Groups.Select(g => g with { Members = [.. g.Members.Where(IsPlayed)] })
                    .Where(g => !g.Members.IsEmpty),
            ],
            Resources =
            [
                .. file
                    .Resources.Where(r => IsPlayed(r.Id))
                    .Select((resource, index) => Resource(resource, index, directory)),
            ],
        };

    /// <summary>Parts of a file that the demo does not use: single keys by name, and sections of rows as a
    /// whole.</summary>
    public static ImmutableArray<string> LeftOut(string text) =>
        [
            .. CmConfigReader
                .Cut(text)
                .Where(s => s.Lines.Length > 0)
                .SelectMany(s =>
                    s.Name.Text switch
                    {
                        "CM_SERVER" or "CM_NODE" => s.Lines.Select(l => l.KeyAndValue()?.Key.Text ?? ""),
                        "CM_OPTIONS" => s
                            .Lines.SelectMany(l => l.Values().Skip(1))
                            .Select(v => v.Text.Split('=')[0].Trim()),
                        GroupDefinition.Section => [],
                        var rows => KindLayout.All.Any(k => k.Section == rows && k.CanBePlayed) ? [] : [$"[{rows}]"],
                    }
                )
                .Where(key => key.Length > 0 && !Known.Contains(key))
                .Distinct(StringComparer.Ordinal)
                .Order(StringComparer.Ordinal),
        ];

    private static bool IsPlayed(ResourceId id) => KindLayout.Of(id.Kind).CanBePlayed;

    /// <summary>Every daemon of the demo is a voter, so that each of them can be the survivor.</summary>
    private static NodeDefinition Node(NodeDefinition node, string address) =>
        new()
        {
            Id = node.Id,
            Hostname = node.Id.Value,
            KeepAliveAddresses = [address],
            IsActive = node.IsActive,
            IsWitness = node.IsWitness,
            IsVoter = node.IsActive,
            KeepServices = false,
            KeepFilesystems = false,
            KeepApplications = false,
            CheckIntervals = node.CheckIntervals,
            HomeResources = [.. node.HomeResources.Where(IsPlayed)],
            Backups = [.. node.Backups.Where(b => IsPlayed(b.Resource))],
        };

    /// <summary>A resource whose script only records: start creates a mark file, stop removes it. Address, mount,
    /// service, crontab and account are replaced by unique stand-ins.</summary>
    private static ResourceDefinition Resource(ResourceDefinition resource, int index, DemoDirectory directory)
    {
        var mark = DemoDirectory.Mark(resource.Id.Kind.Word(), resource.Id.Nickname);
        return new StandIn(
            index,
            mark,
            directory.Path,
            $"'{directory.Script}' {mark}",
            $"{Account.User}:{Account.Group}"
        ).Of(resource.Id) with
        {
            IsExclusive = resource.IsExclusive,
            MigrationThreshold = resource.MigrationThreshold,
            Failback = resource.Failback,
        };
    }
}
