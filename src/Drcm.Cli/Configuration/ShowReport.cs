using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Stored;

namespace Drcm.Cli.Configuration;

/// <summary>What <c>drcm config show --json</c> prints. <c>keys</c> has every key; the other values have their own
/// types and units.</summary>
internal sealed record ShowReport(
    string File,
    string Digest,
    int Udpport,
    int Tcpport,
    string Failback,
    TimingReport Timing,
    LocalSettings Local,
    ImmutableArray<NodeReport> Nodes,
    ImmutableArray<ResourceReport> Resources
)
{
    public ImmutableSortedDictionary<string, ImmutableArray<string>> Keys { get; init; } =
        ImmutableSortedDictionary<string, ImmutableArray<string>>.Empty;

    public static ShowReport Of(string path, ClusterDefinition definition, LocalSettings local) =>
        new(
            path,
            ConfigDigest.Of(definition),
            definition.UdpPort,
            definition.TcpPort,
            Word(definition.Failback),
            TimingReport.Of(definition.Timing),
            local,
            [.. definition.Nodes.Zip(ConfigValues.OfNodes(definition), NodeReport.Of)],
            [.. definition.Resources.Select(ResourceReport.Of)]
        )
        {
            Keys = ConfigValues.Of(definition),
        };

    public static string Word(FailbackPolicy policy) =>
        policy.Kind switch
        {
            FailbackKind.Auto => "auto",
            FailbackKind.Manual => "manual",
            FailbackKind.Delayed => $"delay={policy.Delay.TotalSeconds}",
        };
}

internal sealed record NodeReport(
    string Nodename,
    string Hostname,
    ImmutableArray<string> KeepAliveIp,
    bool Active,
    bool Witness,
    bool Voter,
    ImmutableArray<string> Home,
    ImmutableArray<string> Backups,
    ImmutableSortedDictionary<string, ImmutableArray<string>> Keys
)
{
    public static NodeReport Of(NodeDefinition node, ImmutableSortedDictionary<string, ImmutableArray<string>> keys) =>
        new(
            node.Id.Value,
            node.Hostname,
            node.KeepAliveAddresses,
            node.IsActive,
            node.IsWitness,
            node.IsVoter,
            [.. node.HomeResources.Select(r => r.ToString())],
            [.. node.Backups.Select(s => s.ToString())],
            keys
        );
}

/// <param name="Identity">Identifies the resource independently of its nickname:
/// <see cref="ResourceDefinition.Identity"/>.</param>
internal sealed record ResourceReport(
    string Resource,
    string Identity,
    bool Exclusive,
    double StartTimeoutSeconds,
    double StopTimeoutSeconds,
    double MonitorTimeoutSeconds,
    int MigrationThreshold,
    string Failback,
    string Probe,
    ImmutableSortedDictionary<string, ImmutableArray<string>> Keys
)
{
    public static ResourceReport Of(ResourceDefinition resource) =>
        new(
            resource.Id.ToString(),
            resource.Identity,
            resource.IsExclusive,
            resource.StartTimeout.Time.TotalSeconds,
            resource.StopTimeout.Time.TotalSeconds,
            resource.MonitorTimeout.Time.TotalSeconds,
            resource.MigrationThreshold,
            ShowReport.Word(resource.Failback),
            resource.Probe == ProbeKind.Script ? "script" : "built-in",
            ConfigValues.Of(resource)
        );
}
