using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Views.Alerts;

/// <summary>Runs on the leader and decides which steps of incidents are due. It measures how long incidents last. The
/// log alone records which alerts were sent, so a new leader continues where the previous one stopped. The hours
/// between two alerts are measured by the wall clock, because they are meant for people and nothing else depends on
/// them. If that clock jumps, one more alert is sent, never one less.</summary>
public sealed class AlertSchedule
{
    /// <summary>The interval at which the alert of a lasting incident is repeated, as in the DataReel Cluster
    /// Manager.</summary>
    public static TimeSpan Repeat { get; } = TimeSpan.FromHours(4);

    /// <summary>How long an incident must be absent to be over; if it returns earlier, it is the same one.</summary>
    public static TimeSpan RecoverAfter { get; } = TimeSpan.FromSeconds(30);

    /// <summary>How long planned work may take before it is reported like a fault: enough to patch and reboot a
    /// host.</summary>
    public static TimeSpan PlannedMax { get; } = TimeSpan.FromMinutes(15);

    /// <summary>The longest delay of an incident's first alert, even if the incident waits for its cause.</summary>
    private static TimeSpan HoldMax { get; } = TimeSpan.FromSeconds(90);

    private readonly SortedDictionary<string, TimeSpan> _since = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, TimeSpan> _unplannedSince = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, TimeSpan> _goneSince = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, string> _causes = new(StringComparer.Ordinal);

    /// <summary>The slot that causes an incident, by the incident's key. It is kept until the end of the incident has
    /// been sent.</summary>
    public IReadOnlyDictionary<string, string> Causes => _causes;

    /// <summary>The keys of the incidents that have just begun, and may get an alert soon. The end of an earlier
    /// incident with such a key is no longer true.</summary>
    public ImmutableSortedSet<string> Rising(TimeSpan now) =>
        _unplannedSince
            .Where(i => now - i.Value < HoldMax)
            .Select(i => i.Key)
            .ToImmutableSortedSet(StringComparer.Ordinal);

    /// <summary>Resets the measured durations, because the leadership has changed.</summary>
    public void Forget()
    {
        _since.Clear();
        _unplannedSince.Clear();
        _goneSince.Clear();
    }

    /// <summary>The steps that are due now. The leader calls this every second.</summary>
    /// <param name="now">Monotonic.</param>
    /// <param name="wall">Wall clock.</param>
    /// <param name="present">The incidents of the leader's status.</param>
    /// <returns>Sorted: critical first, then by key; at most <see cref="AlertState.IncidentsMax"/>.</returns>
    public ImmutableArray<AlertNotice> Due(
        TimeSpan now,
        DateTimeOffset wall,
        ClusterState state,
        ImmutableArray<Incident> present
    )
    {
        if (state.Definition is not { Alerts: { IsEmpty: false } all })
            return [];
        ImmutableArray<AlertRow> rows = [.. all.Where(r => !AlertState.Of(state).IsDisabled(r.Label))];
        // In a stopped cluster, only a failed stop is reported. Other incidents are timed from the cluster's start.
        var news = present.RemoveAll(i => state.StopNote is not null && i.Kind != IncidentKind.Unknown);
        Measure(now, news.Select(i => i.Key).Concat(StillDown(state, _since.Keys)), _since);
        var between = StillDown(state, _unplannedSince.Keys.Except(news.Select(i => i.Key), StringComparer.Ordinal));
        Measure(now, news.Where(i => !i.IsPlanned).Select(i => i.Key).Concat(between), _unplannedSince);
        var alerts = AlertState.Of(state);
        var ripe = Ripe(now, alerts, news, cause => !Recipients(wall, state, rows, cause).IsEmpty);
        var keys = present.Select(i => i.Key).ToImmutableSortedSet(StringComparer.Ordinal);
        var gone = alerts
            .Incidents.Where(r => r.Value.IsOpen && !keys.Contains(r.Key))
            .Select(r => r.Key)
            .ToImmutableArray();
        Measure(now, gone, _goneSince);
        NoteCauses(alerts, present);
        IEnumerable<AlertNotice?> due =
        [
            .. news.Select(i => OfPresent(now, wall, state, rows, i, ripe.Contains(i.Key))),
            .. Over(now, gone).Select(k => Recovery(wall, state, alerts, k)),
            .. alerts.Incidents.Where(r => IsOrphaned(state, r.Value)).Select(r => Again(r.Key, r.Value)),
        ];
        return
        [
            .. due.OfType<AlertNotice>()
                .DistinctBy(n => n.Key)
                .OrderByDescending(n => n.Severity)
                .ThenBy(n => n.Key, StringComparer.Ordinal)
                .Take(AlertState.IncidentsMax),
        ];
    }

    /// <summary>The keys of the incidents whose first alert is due. A cause takes its effects along, so that one fault
    /// is one message. An effect waits for its cause, but not for long; a critical one makes its cause wait no longer
    /// than a bad check does.</summary>
    private ImmutableSortedSet<string> Ripe(
        TimeSpan now,
        AlertState alerts,
        ImmutableArray<Incident> present,
        Func<Incident, bool> isWanted
    )
    {
        var untold = present.RemoveAll(i => alerts.Incidents.GetValueOrDefault(i.Key) is { IsOpen: true });
        var causes = untold
            .Where(i => Incident.IsCause(i.Kind) && i.Follows is null && isWanted(i))
            .ToLookup(i => i.Subject, StringComparer.Ordinal);
        var felt = present
            .Where(i => i.Severity == AlertSeverity.Critical && HasLasted(now, i, Hold(i)))
            .Select(i => i.Follows)
            .OfType<string>()
            .ToImmutableSortedSet(StringComparer.Ordinal);
        var shortened = Incident.HoldOf(IncidentKind.ChecksBad);
        return untold.Where(IsRipe).Select(i => i.Key).ToImmutableSortedSet(StringComparer.Ordinal);

        bool IsRipe(Incident incident)
        {
            if (incident.Follows is not { } slot || causes[slot].FirstOrDefault() is not { } cause)
            {
                var isFelt = incident.Kind == IncidentKind.NotRunning && felt.Contains(incident.Subject);
                return HasLasted(now, incident, isFelt ? shortened : Hold(incident));
            }

            var timeout = incident.Severity == AlertSeverity.Critical ? shortened : Hold(cause);
            return (IsRipe(cause) && !incident.IsPlanned) || HasLasted(now, incident, Hold(incident) + timeout);
        }

        static TimeSpan Hold(Incident incident) => Incident.HoldOf(incident.Kind);
    }

    /// <summary>The keys whose end is due. A cause takes along the effects that have ended too.</summary>
    private IEnumerable<string> Over(TimeSpan now, ImmutableArray<string> gone)
    {
        var causes = gone.Where(IsDue)
            .Select(IncidentKinds.Split)
            .Where(key => Incident.IsCause(key.Kind))
            .Select(key => key.Subject)
            .ToImmutableSortedSet(StringComparer.Ordinal);
        return gone.Where(key => IsDue(key) || (_causes.TryGetValue(key, out var slot) && causes.Contains(slot)));

        bool IsDue(string key) => now - _goneSince[key] >= RecoverAfter;
    }

    private void NoteCauses(AlertState alerts, ImmutableArray<Incident> present)
    {
        foreach (var key in _causes.Keys.Where(k => !alerts.Incidents.ContainsKey(k)).ToArray())
            _causes.Remove(key);
        foreach (var effect in present.Where(i => i.Follows is not null))
            _causes[effect.Key] = effect.Follows!;
    }

    private AlertNotice? OfPresent(
        TimeSpan now,
        DateTimeOffset wall,
        ClusterState state,
        ImmutableArray<AlertRow> rows,
        Incident incident,
        bool isRipe
    )
    {
        var known = AlertState.Of(state).Incidents.GetValueOrDefault(incident.Key);
        var since = known is { IsOpen: true } ? known.Since : wall - (now - _since[incident.Key]);
        if (incident.Since is null || (incident.Kind == IncidentKind.NotRunning && since < incident.Since))
            incident = incident with { Since = since };
        var number = (known?.Number ?? 0) + 1;
        var labels = Recipients(wall, state, rows, incident);
        if (labels.IsEmpty)
            return null;
        if (known is { IsOpen: true })
        {
            var isDue = IncidentRow.Of(incident.Kind).IsRepeated
                ? (wall - known.At).Duration() >= Repeat
                : incident.Since > known.Since;
            return isDue ? incident.Notice(AlertStep.Repeated, number, labels) : null;
        }
        if (!isRipe)
            return null;
        // During maintenance, the operator expects warnings; critical incidents are still reported.
        return IsExpected(state, incident.Subject) && incident.Severity < AlertSeverity.Critical
            ? null
            : incident.Notice(AlertStep.Opened, number, labels);
    }

    private static ImmutableArray<string> Recipients(
        DateTimeOffset wall,
        ClusterState state,
        ImmutableArray<AlertRow> rows,
        Incident incident
    )
    {
        if (IsSilenced(wall, state, incident))
            return [];
        var names = incident.NamesIn(state);
        return [.. rows.Where(r => incident.IsFor(r, names)).Select(r => r.Label)];
    }

    /// <param name="hold">The waiting time. It begins when planned work ends, because a node that has just returned
    /// needs a moment.</param>
    private bool HasLasted(TimeSpan now, Incident incident, TimeSpan hold) =>
        now - _since[incident.Key] >= PlannedMax
        || (_unplannedSince.TryGetValue(incident.Key, out var since) && now - since >= hold);

    /// <summary>Whether the node or slot with the problem is in maintenance.</summary>
    private static bool IsExpected(ClusterState state, string subject) =>
        SlotId.TryParse(subject, out var slot)
            ? Maintenance.Covers(state, slot)
            : Maintenance.Covers(state, new NodeId(subject));

    /// <summary>The notice that the incident is over. It goes to all recipients of the incident's alerts, unless they
    /// are silenced.</summary>
    private static AlertNotice Recovery(DateTimeOffset wall, ClusterState state, AlertState alerts, string key)
    {
        var record = alerts.Incidents[key];
        var incident = Recoveries.Of(state, key, record);
        return incident.Notice(
            AlertStep.Recovered,
            record.Number + 1,
            IsSilenced(wall, state, incident) ? [] : [.. record.Told]
        );
    }

    private static bool IsSilenced(DateTimeOffset wall, ClusterState state, Incident incident) =>
        state.Level >= FeatureLevel.Third
            ? AlertState.Of(state).IsSilenced(incident.SilencedBy(state))
            : AlertState.Of(state).IsSilenced(wall, incident.SilencedBy(state));

    /// <summary>True if the node that had to send the alert is down, or has restarted and lost it. The leader then
    /// sends the alert: a recipient may get it twice, but no alert is lost.</summary>
    private static bool IsOrphaned(ClusterState state, IncidentRecord record) =>
        !record.Owed.IsEmpty
        && (
            !state.Nodes.TryGetValue(record.By, out var node)
            || node.Status != NodeStatus.Up
            || node.Incarnation != record.Incarnation
        );

    private static AlertNotice Again(string key, IncidentRecord record) =>
        Recoveries.Known(key, record).Notice(record.Step, record.Number + 1, [.. record.Owed]);

    /// <summary>The keys of outages that continue while their slot stops or starts for the next attempt.</summary>
    private static IEnumerable<string> StillDown(ClusterState state, IEnumerable<string> keys) =>
        keys.Where(key =>
            IncidentKinds.Split(key) is (IncidentKind.NotRunning, var subject)
            && SlotId.TryParse(subject, out var id)
            && state.Slots.GetValueOrDefault(id) is { Phase: not SlotPhase.Started } or { IsInRepair: true }
            && state.StopNote is null
            && Stops.By(state, id) is null
        );

    private static void Measure(TimeSpan now, IEnumerable<string> present, SortedDictionary<string, TimeSpan> since)
    {
        var keys = present.ToImmutableSortedSet(StringComparer.Ordinal);
        foreach (var gone in since.Keys.Where(k => !keys.Contains(k)).ToArray())
            since.Remove(gone);
        foreach (var name in keys)
            since.TryAdd(name, now);
    }
}
