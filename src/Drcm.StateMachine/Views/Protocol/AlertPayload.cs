using System.Text.Json.Serialization;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;

namespace Drcm.StateMachine.Views.Protocol;

/// <summary>A message for programs: a webhook posts it, and the program of an exec row reads it on stdin. Fields are
/// added, never renamed.</summary>
/// <param name="Version">Always 1.</param>
/// <param name="Id">The same for all attempts to send the same message.</param>
/// <param name="From">The node that sends it.</param>
/// <param name="LeftOut">Number of incidents that did not fit.</param>
public sealed record AlertPayload(
    int Version,
    string Id,
    string From,
    DateTimeOffset SentAt,
    string Subject,
    ImmutableArray<PayloadIncident> Incidents,
    int LeftOut
)
{
    /// <summary>Number of incidents in one message.</summary>
    public const int IncidentsMax = 50;

    /// <summary>The name of the cluster; absent if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Cluster { get; init; }

    public static AlertPayload Of(
        string id,
        NodeId from,
        DateTimeOffset now,
        AlertText text,
        ImmutableArray<AlertItem> items,
        int most
    ) =>
        new(
            1,
            id,
            from.Value,
            now,
            text.Subject(items),
            [.. items.Take(Math.Min(most, IncidentsMax)).Select(item => PayloadIncident.Of(item, text.State))],
            Math.Max(0, items.Length - Math.Min(most, IncidentsMax))
        )
        {
            Cluster = text.Cluster,
        };
}

/// <param name="Key">Identifies the incident. It is the same for its beginning, repetitions and end.</param>
/// <param name="Do">What to do, in words.</param>
/// <param name="Commands">The commands to use.</param>
public sealed record PayloadIncident(
    string Key,
    string Kind,
    string Subject,
    AlertStep Step,
    AlertSeverity Severity,
    DateTimeOffset Since,
    string What,
    string Why,
    string Do,
    ImmutableArray<string> Commands
)
{
    public static PayloadIncident Of(AlertItem item, ClusterState state)
    {
        var help =
            item.Step == AlertStep.Recovered ? new("Nothing.", []) : AlertHelp.Of(item.Kind, item.Subject, state);
        return new PayloadIncident(
            item.Key,
            item.Kind.Word(),
            item.Subject,
            item.Step,
            item.Severity,
            item.Since,
            item.What,
            item.Why,
            help.Do,
            help.Type
        );
    }
}
