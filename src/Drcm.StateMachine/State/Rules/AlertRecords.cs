using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>Applies the events of alerts to the state. Each step of an incident counts once.</summary>
internal static class AlertRecords
{
    public static Outcome Raised(ClusterState state, EventContext context, AlertRaised e)
    {
        var alerts = AlertState.Of(state);
        var known = alerts.Incidents.GetValueOrDefault(e.Key);
        if (WhyNot(state, alerts, known, e) is { } why)
            return why;
        var rows = e.Rows.ToImmutableSortedSet(StringComparer.Ordinal);
        var told = known is null || (!known.IsOpen && e.Step == AlertStep.Opened) ? rows : known.Told.Union(rows);
        var record = new IncidentRecord(
            e.Step,
            e.Number,
            e.Severity,
            e.Since,
            e.What,
            e.Why,
            context.Index,
            context.At,
            e.By,
            e.Incarnation,
            rows,
            told
        );
        return With(
            state,
            alerts,
            context,
            incidents: IsDone(record) ? alerts.Incidents.Remove(e.Key) : alerts.Incidents.SetItem(e.Key, record)
        );
    }

    /// <summary>Records that a row has received every alert up to an index from the node that had to send
    /// them.</summary>
    public static Outcome Sent(ClusterState state, EventContext context, AlertSent e)
    {
        if (e.Row.Length == 0)
            return state;
        var alerts = AlertState.Of(state);
        var incidents = Settled(alerts, e.Row, e.UpTo, e.By);
        return incidents == alerts.Incidents && !alerts.Failing.ContainsKey(e.Row)
            ? $"{e.Row} was owed nothing by {e.By} up to index {e.UpTo}"
            : With(state, alerts, context, incidents, alerts.Failing.Remove(e.Row));
    }

    public static Outcome Failed(ClusterState state, EventContext context, AlertFailed e)
    {
        var alerts = AlertState.Of(state);
        if (!Labels(state.Definition).Contains(e.Row))
            return $"no row of [CM_ALERTS] is {e.Row} any more";
        var since = alerts.Failing.GetValueOrDefault(e.Row)?.Since ?? context.At;
        var incidents =
            e.IsDisabled ? Without(alerts.Incidents, [e.Row])
            : e.IsFinal ? Settled(alerts, e.Row, e.UpTo, e.By)
            : alerts.Incidents;
        return With(
            state,
            alerts,
            context,
            incidents,
            alerts.Failing.SetItem(
                e.Row,
                new FailingRow(since, e.Detail, e.By) { IsDisabled = e.IsDisabled || alerts.IsDisabled(e.Row) }
            )
        );
    }

    /// <summary>Silences a subject until a given time, or removes its silence. Below the third feature level, a time
    /// that has passed also removes it.</summary>
    public static Outcome Silenced(ClusterState state, EventContext context, AlertSilenced e)
    {
        var alerts = AlertState.Of(state);
        if (e.Until == DateTimeOffset.MinValue || IsOver(state, context, e.Until))
        {
            return alerts.Silences.ContainsKey(e.Subject)
                ? With(state, alerts, context, silences: alerts.Silences.Remove(e.Subject))
                : $"{e.Subject} is not silenced";
        }
        if (alerts.Silences.Count >= AlertState.SilencesMax && !alerts.Silences.ContainsKey(e.Subject))
            return $"{AlertState.SilencesMax} silences are the limit; silence {AlertState.Everything}, or lift some";
        var silence = new Silence(e.Until, e.By) { Since = state.Level >= FeatureLevel.Third ? context.At : null };
        return With(state, alerts, context, silences: alerts.Silences.SetItem(e.Subject, silence));
    }

    /// <summary>Removes the rows that a new definition lacks, and enables disabled ones that it changes.</summary>
    public static AlertState? Under(ClusterDefinition definition, ClusterState state)
    {
        if (state.Alerts is not { } alerts)
            return null;
        var labels = Labels(definition);
        var gone = alerts
            .Incidents.Values.SelectMany(r => r.Owed.Union(r.Told))
            .Concat(alerts.Failing.Keys)
            .Where(r => !labels.Contains(r))
            .ToImmutableSortedSet(StringComparer.Ordinal);
        var changed = alerts.Failing.Keys.Where(r =>
            alerts.IsDisabled(r)
            && !definition.Alerts.Any(a => a.Label == r && state.Definition?.Alerts.Contains(a) == true)
        );
        var next = alerts with
        {
            Incidents = labels.IsEmpty ? AlertState.Empty.Incidents : Without(alerts.Incidents, gone),
            Failing = alerts.Failing.RemoveRange(gone.Concat(changed)),
        };
        return next.IsEmpty ? null : next;
    }

    private static ImmutableSortedDictionary<string, IncidentRecord> Without(
        ImmutableSortedDictionary<string, IncidentRecord> incidents,
        ImmutableSortedSet<string> rows
    )
    {
        foreach (var (key, record) in incidents)
        {
            var kept = record with { Owed = record.Owed.Except(rows), Told = record.Told.Except(rows) };
            incidents = IsDone(kept) ? incidents.Remove(key) : incidents.SetItem(key, kept);
        }
        return incidents;
    }

    private static string? WhyNot(ClusterState state, AlertState alerts, IncidentRecord? known, AlertRaised e)
    {
        if (e.Number != (known?.Number ?? 0) + 1)
            return $"{e.Key} has been told {known?.Number ?? 0} times: this is not number {e.Number}";
        if (!state.Nodes.ContainsKey(e.By))
            return $"{e.By} is not a node of this cluster";
        if (e.Step == AlertStep.Opened && known is { IsOpen: true, Owed.IsEmpty: true })
            return $"{e.Key} is open already";
        if (e.Step != AlertStep.Opened && known is null)
            return $"{e.Key} is not open";
        if (known is { IsOpen: false } && e.Step == AlertStep.Repeated)
            return $"{e.Key} is over";
        return known is null && alerts.Incidents.Count >= AlertState.IncidentsMax
            ? $"{AlertState.IncidentsMax} incidents are open already"
            : null;
    }

    private static ImmutableSortedDictionary<string, IncidentRecord> Settled(
        AlertState alerts,
        string row,
        LogIndex upTo,
        NodeId by
    )
    {
        var incidents = alerts.Incidents;
        foreach (var (key, record) in alerts.Incidents)
        {
            if (record.By != by || record.RaisedAt > upTo || !record.Owed.Contains(row))
                continue;
            var left = record with { Owed = record.Owed.Remove(row) };
            incidents = IsDone(left) ? incidents.Remove(key) : incidents.SetItem(key, left);
        }
        return incidents;
    }

    private static bool IsDone(IncidentRecord record) => !record.IsOpen && record.Owed.IsEmpty;

    private static ImmutableSortedSet<string> Labels(ClusterDefinition? definition) =>
        definition is null
            ? ImmutableSortedSet.Create<string>(StringComparer.Ordinal)
            : definition.Alerts.Select(r => r.Label).ToImmutableSortedSet(StringComparer.Ordinal);

    /// <summary>From the third feature level on, the leader ends a silence, and no clock of an event does.</summary>
    private static bool IsOver(ClusterState state, EventContext context, DateTimeOffset until) =>
        state.Level < FeatureLevel.Third && until <= context.At;

    /// <summary>Also removes the silences that have ended.</summary>
    private static ClusterState With(
        ClusterState state,
        AlertState alerts,
        EventContext context,
        ImmutableSortedDictionary<string, IncidentRecord>? incidents = null,
        ImmutableSortedDictionary<string, FailingRow>? failing = null,
        ImmutableSortedDictionary<string, Silence>? silences = null
    )
    {
        var left = silences ?? alerts.Silences;
        var next = new AlertState(
            incidents ?? alerts.Incidents,
            failing ?? alerts.Failing,
            left.RemoveRange(left.Where(s => IsOver(state, context, s.Value.Until)).Select(s => s.Key))
        );
        return state with { Alerts = next.IsEmpty ? null : next };
    }
}
