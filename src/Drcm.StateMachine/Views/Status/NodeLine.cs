using System.Text.Json.Serialization;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.StateMachine.Views.Status;

/// <param name="Since">When <paramref name="Status"/> changed; null if it never did.</param>
/// <param name="Reason">The sentence of the event that set the status.</param>
/// <param name="Epoch">Log index of the node's newest <c>node.up</c>.</param>
/// <param name="HeardMs">Milliseconds since the newest keep-alive from this node; null if none arrived, and for the
/// answering node itself.</param>
/// <param name="Applied">Applied index in the node's newest report; null without a report.</param>
/// <param name="IsVoter">True if the node counts for leases and deaths now.</param>
/// <param name="ConfigMatches">True if the node's cm.cfg is the configuration in force; null without a report.</param>
public sealed record NodeLine(
    string Name,
    string Hostname,
    string Address,
    NodeStatus Status,
    StandbyKind Standby,
    bool IsActive,
    bool IsWitness,
    bool IsVoter,
    DateTimeOffset? Since,
    string Reason,
    long Incarnation,
    long Epoch,
    double? HeardMs,
    long? Applied,
    bool? ConfigMatches
)
{
    /// <summary>The paths to a node with several addresses. Empty for other nodes, and for the answering
    /// node.</summary>
    public ImmutableArray<PathLine> Paths
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>Its <c>site</c>; null without the key.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Site { get; init; }

    /// <summary>Release of the node's daemon in its newest report; null without a report.</summary>
    public string? Version { get; init; }

    /// <summary>True if the node's release does not know features that the cluster uses. The node is then
    /// refused.</summary>
    public bool IsTooOld { get; init; }

    /// <summary>Shortest round trip from the answering node in the last 30 to 60 s, in milliseconds; null: not
    /// measured.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? RoundTripMs { get; init; }

    /// <summary>What to change, if the round trip is long for the timing; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RoundTripRemedy { get; init; }

    /// <summary>True if the round trip is so long that the log cannot connect to this node.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsTooFar { get; init; }

    /// <summary>True if the node's host runs the DataReel Cluster Manager.</summary>
    public bool RunsOriginal { get; init; }

    /// <summary>True if the configuration makes the node a voter. <see cref="IsVoter"/> follows, one voter at a
    /// time.</summary>
    public bool ShallVote { get; init; } = IsVoter;

    /// <inheritdoc cref="NodeState.Handover"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public VoteHandover Handover { get; init; }

    /// <inheritdoc cref="NodeState.IsStranded"/>
    public bool IsStranded { get; init; }

    /// <summary>True if the node died again and again, so that nothing fails back to it.</summary>
    public bool DelaysFailback { get; init; }

    /// <summary>When failback resumes if the node stays up; null if it is not up, or if failback does not
    /// wait.</summary>
    public DateTimeOffset? FailbackWaitsUntil { get; init; }

    /// <summary>Milliseconds for which this node has been silent at the answering node, if that is longer than D and it
    /// is up in the log; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? SilentMs { get; init; }

    /// <summary>True if the answering node does not hear this one, but the leader does.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUnheard { get; init; }

    /// <summary>The node's worst near miss that the answering node has measured; null: none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public NearMiss? NearMiss { get; init; }

    /// <summary>The trouble of its own that the node reports, even if the log does not have it; null: none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Trouble { get; init; }

    /// <summary>The node's disk works again, so its trouble ends by itself.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsTroubleOver { get; init; }

    /// <summary>How long a flush of its spool's disk usually takes, in milliseconds; null: not reported.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? FlushMs { get; init; }

    /// <summary>True if that is so long that the node is the last choice for a start.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDiskSlow { get; init; }

    /// <summary>True if a flush has not ended for several seconds. <see cref="Trouble"/> says so too.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDiskHanging { get; init; }

    /// <summary>True if its daemon ends and starts again and again. That is a <see cref="Trouble"/> too.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRestarting { get; init; }

    /// <summary>The voters that no longer renew the node's lease, although it is up in the log.</summary>
    public ImmutableArray<string> ExpiredBy
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>True if the node is up in the log, and not silent.</summary>
    [JsonIgnore]
    public bool IsUp => this is { Status: NodeStatus.Up, SilentMs: null };

    [JsonIgnore]
    public bool HasTrouble => Status == NodeStatus.Up && (Trouble is not null || Standby == StandbyKind.Trouble);

    /// <summary>Why the status cannot count on the node although it is up in the log, as a clause; null: it
    /// can.</summary>
    [JsonIgnore]
    public string? Doubt =>
        this switch
        {
            { SilentMs: { } silence } => $"{Name} has been silent for {Words.Span(TimeSpan.FromMilliseconds(silence))}",
            { HasTrouble: true } => $"{Name} has trouble of its own",
            { ExpiredBy.IsEmpty: false } => $"{Name} is not acknowledged by {Words.List(ExpiredBy)}",
            _ => null,
        };

    /// <summary>True for the nodename, and for <c>site:NAME</c> with the node's site.</summary>
    public bool IsNamedBy(string word) => Sites.NameIn(word) is { } site ? site == Site : word == Name;
}
