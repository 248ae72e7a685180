using Drcm.StateMachine.Events;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Watching;

/// <summary>What <c>drcm alerts list</c> prints.</summary>
internal static class AlertsPage
{
    public static string Of(ClusterStatus status)
    {
        if (status.Alerts is not { } alerts)
            return "No alerts are sent: cm.cfg has no rows in [CM_ALERTS]. drcm config template has examples.\n";
        var text = new StringBuilder();
        text.Append(alerts.Incidents.IsEmpty ? "No incidents.\n" : PlainTable.Render(Incidents(status)));
        text.Append('\n').Append(PlainTable.Render(Rows(alerts, status.At)));
        foreach (var silence in alerts.Silences)
            text.Append(
                CultureInfo.InvariantCulture,
                $"\nSilent until {TimeText.Short(silence.Until, status.At)}: {silence.Subject} ({silence.By})"
            );
        if (!alerts.Silences.IsEmpty)
            text.Append('\n');
        return text.ToString();
    }

    /// <summary>The worst first, and causes before their effects.</summary>
    private static TableModel Incidents(ClusterStatus status)
    {
        var effects = Health.Of(status).Incidents.Where(i => i.Follows is not null).Select(i => i.Key).ToHashSet();
        return Incidents(
            status.Alerts!.Incidents.OrderByDescending(i => i.Severity).ThenBy(i => effects.Contains(i.Key)),
            status.At
        );
    }

    private static TableModel Incidents(IEnumerable<IncidentLine> incidents, DateTimeOffset now) =>
        new(
            ["INCIDENT", "SEVERITY", "SINCE", "TOLD", "WHAT, AND WHY"],
            [
                .. incidents.Select(i =>
                    (Cell[])
                        [
                            i.Key,
                            new Cell(
                                i.Severity == AlertSeverity.Critical ? "critical" : "warning",
                                i.Severity == AlertSeverity.Critical ? Tone.Bad : Tone.Warn
                            ),
                            TimeText.Short(i.Since, now),
                            i.Owed.IsEmpty ? TimeText.Short(i.RaisedAt, now) : $"not yet: {string.Join(", ", i.Owed)}",
                            $"{(i.Step == AlertStep.Recovered ? "over: " : "")}{i.What}. {i.Why}",
                        ]
                ),
            ]
        );

    private static TableModel Rows(AlertsStatus alerts, DateTimeOffset now) =>
        new(
            ["ROW", "STATE", "CM.CFG"],
            [
                .. alerts.Rows.Select(r =>
                    (Cell[])
                        [
                            r.Label,
                            r.FailingSince is { } since
                                ? new Cell(
                                    $"{(r.IsDisabled ? "disabled" : "failing")} since {TimeText.Short(since, now)}, "
                                        + $"on {r.FailedOn}: "
                                        + $"{r.Failure}"
                                        + $"{(r.IsDisabled ? $"; drcm alerts test {r.Label} enables it" : "")}",
                                    Tone.Bad
                                )
                            : r.Waiting > 0 ? $"{r.Waiting} waiting"
                            : "works, or was not needed yet",
                            r.Text,
                        ]
                ),
            ]
        );
}
