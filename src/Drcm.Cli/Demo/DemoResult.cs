using System.Text.Json.Serialization;

namespace Drcm.Cli.Demo;

/// <summary>What <c>drcm demo --json</c> prints. Times that the demo did not reach are null.</summary>
/// <param name="Problem">Why the demo failed; null: it succeeded.</param>
/// <param name="Nodes">Number of daemons that were started, including a witness.</param>
/// <param name="Resources">Number of slots of the cluster.</param>
/// <param name="HealthyMs">From the start of the daemons until every resource was running.</param>
/// <param name="DetectionBoundMs">D: the silence after which a node is declared dead.</param>
/// <param name="TakeoverMs">From the SIGKILL until every resource of the dead host ran elsewhere.</param>
/// <param name="FailbackMs">From the restart until every resource ran at home again.</param>
/// <param name="Events">Number of events in the log at the end.</param>
/// <param name="OverlapMs">Longest time that an exclusive resource was seen on two nodes.</param>
/// <param name="LeaderChanges">Changes of the leader after the cluster was healthy.</param>
internal sealed record DemoResult(
    bool Ok,
    string? Problem,
    int Nodes,
    int Resources,
    double? HealthyMs,
    double? DetectionBoundMs,
    double? TakeoverMs,
    double? FailbackMs,
    int? Events,
    double OverlapMs,
    long? LeaderChanges
)
{
    public static DemoResult Begin(int nodes) => new(false, null, nodes, 0, null, null, null, null, null, 0, null);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(DemoResult))]
internal sealed partial class DemoJson : JsonSerializerContext;

/// <summary>The demo cannot continue. The user sees the message.</summary>
internal sealed class DemoFailure(string message) : Exception(message);
