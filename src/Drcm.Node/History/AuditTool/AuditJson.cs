using System.Text.Json.Serialization;
using Drcm.Node.History.LogTool;
using Drcm.StateMachine.Views.History;

namespace Drcm.Node.History.AuditTool;

/// <summary>What <c>drcm audit --format json</c> prints.</summary>
/// <param name="Applied">Newest entry of the log that the history has.</param>
/// <param name="PrunedUpTo">Events up to this entry were deleted; 0: none.</param>
/// <param name="SetAside">Logs of histories that this node has left (after both nodes of a pair had continued
/// alone).</param>
internal sealed record AuditJsonReport(
    DateTimeOffset Since,
    DateTimeOffset Until,
    long Applied,
    long PrunedUpTo,
    ImmutableArray<GapRow> Gaps,
    ImmutableArray<EventLine> Events,
    AuditSummary Summary,
    ImmutableArray<SetAsideLog> SetAside
);

/// <param name="Index">The newest entry at that time.</param>
internal sealed record AuditJsonAt(DateTimeOffset At, long Index, bool IsInGap, ImmutableArray<OwnerAt> Owners);

internal sealed record AuditJsonOutages(DateTimeOffset Since, DateTimeOffset Until, ImmutableArray<OutageLine> Outages)
{
    /// <summary>The outages of groups. They are apart, so that programs that add up slots count nothing
    /// twice.</summary>
    public ImmutableArray<OutageLine> Groups { get; init; } = [];
}

/// <param name="Applied">Newest entry of the log that the history has.</param>
internal sealed record AuditJsonOwners(
    DateTimeOffset Since,
    DateTimeOffset Until,
    long Applied,
    ImmutableArray<OwnershipRow> Owners
)
{
    /// <summary>When clients got no answer, also from a resource that had an owner. The newest come first.</summary>
    public ImmutableArray<OutageLine> Outages { get; init; } = [];
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(AuditJsonReport))]
[JsonSerializable(typeof(AuditJsonAt))]
[JsonSerializable(typeof(AuditJsonOutages))]
[JsonSerializable(typeof(AuditJsonOwners))]
internal sealed partial class AuditJson : JsonSerializerContext;
