using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Status;

/// <summary>Incidents, rows and silences according to the log, as <c>drcm alerts list</c> shows them.</summary>
public sealed record AlertsStatus(
    ImmutableArray<IncidentLine> Incidents,
    ImmutableArray<AlertRowLine> Rows,
    ImmutableArray<SilenceLine> Silences
)
{
    /// <summary>Null if no alerts are configured.</summary>
    public static AlertsStatus? Of(ClusterState state, DateTimeOffset now)
    {
        if (state.Definition is not { Alerts: { IsEmpty: false } rows })
            return null;
        var alerts = AlertState.Of(state);
        return new AlertsStatus(
            [
                .. alerts.Incidents.Select(i => new IncidentLine(
                    i.Key,
                    i.Value.Severity,
                    i.Value.Step,
                    i.Value.Since,
                    Secrets.Shown(i.Value.What),
                    Secrets.Shown(i.Value.Why),
                    i.Value.At,
                    i.Value.Number,
                    [.. i.Value.Owed],
                    i.Value.By.Value
                )),
            ],
            [.. rows.Select(r => Row(r, alerts))],
            [
                .. WishLine
                    .Of(state, now)
                    .Where(w => w.Kind == WishKind.Silence)
                    .Select(w => new SilenceLine(w.Subject, w.Until!.Value, w.By)),
            ]
        );
    }

    private static AlertRowLine Row(AlertRow row, AlertState alerts)
    {
        var failing = alerts.Failing.GetValueOrDefault(row.Label);
        return new AlertRowLine(
            row.Label,
            row.Shown,
            failing?.Since,
            failing?.Detail ?? "",
            failing?.By.Value,
            alerts.Incidents.Count(i => i.Value.Owed.Contains(row.Label))
        )
        {
            IsDisabled = failing is { IsDisabled: true },
        };
    }
}

/// <param name="Key">Kind and subject: <c>node-down:n1</c>.</param>
/// <param name="Step">The newest step that was raised.</param>
/// <param name="Since">When the incident began.</param>
/// <param name="RaisedAt">When its newest step was raised.</param>
/// <param name="Count">How often it was raised.</param>
/// <param name="Owed">Rows of [CM_ALERTS] that have not received that step yet.</param>
/// <param name="By">The node that has to send the alert.</param>
public sealed record IncidentLine(
    string Key,
    AlertSeverity Severity,
    AlertStep Step,
    DateTimeOffset Since,
    string What,
    string Why,
    DateTimeOffset RaisedAt,
    int Count,
    ImmutableArray<string> Owed,
    string By
);

/// <param name="Label"><c>mail:ops@example.com</c>.</param>
/// <param name="Text">As in cm.cfg, without the path of a webhook.</param>
/// <param name="FailingSince">Since when alerts to the row fail; null if its newest alert arrived, or if there was
/// none.</param>
/// <param name="Failure">Why the newest alert did not arrive; empty if it did.</param>
/// <param name="FailedOn">The node that tried to send it.</param>
/// <param name="Waiting">Number of incidents that the row has not received yet.</param>
public sealed record AlertRowLine(
    string Label,
    string Text,
    DateTimeOffset? FailingSince,
    string Failure,
    string? FailedOn,
    int Waiting
)
{
    /// <summary>True if the receiver refused all further alerts. <c>drcm alerts test LABEL</c> enables the row
    /// again.</summary>
    public bool IsDisabled { get; init; }
}

/// <param name="Subject">A node, a resource, or <c>all</c>.</param>
/// <param name="By">The operator who asked for the silence, and the reason.</param>
public sealed record SilenceLine(string Subject, DateTimeOffset Until, string By);
