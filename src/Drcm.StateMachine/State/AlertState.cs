using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State;

/// <summary>What the log stores about incidents, so that a new leader sends no alert twice.</summary>
/// <param name="Incidents">Incidents by key, for example <c>node-down:n1</c>: those that are open, and those whose end
/// has not reached every recipient.</param>
/// <param name="Failing">Rows of [CM_ALERTS] whose newest alert did not arrive, by label.</param>
/// <param name="Silences">Silences by the name of a node or resource, or by <see cref="Everything"/>.</param>
public sealed record AlertState(
    ImmutableSortedDictionary<string, IncidentRecord> Incidents,
    ImmutableSortedDictionary<string, FailingRow> Failing,
    ImmutableSortedDictionary<string, Silence> Silences
)
{
    /// <summary>Highest number of incidents in the state. Further ones are refused.</summary>
    public const int IncidentsMax = 256;

    public const int SilencesMax = 64;

    /// <summary>The name that silences all alerts.</summary>
    public const string Everything = "all";

    /// <summary>A clock with an earlier time was never set. It must not bring back silences that ended long
    /// ago.</summary>
    private static readonly DateTimeOffset ClockMin = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static AlertState Empty { get; } =
        new(
            ImmutableSortedDictionary.Create<string, IncidentRecord>(StringComparer.Ordinal),
            ImmutableSortedDictionary.Create<string, FailingRow>(StringComparer.Ordinal),
            ImmutableSortedDictionary.Create<string, Silence>(StringComparer.Ordinal)
        );

    public static AlertState Of(ClusterState state) => state.Alerts ?? Empty;

    /// <summary>True until somebody ends the silence, which the leader does when its time is over.</summary>
    /// <param name="names">Names of nodes and resources that match the incident.</param>
    public bool IsSilenced(ImmutableArray<string> names) =>
        Silences.Any(s => s.Key == Everything || names.Contains(s.Key, StringComparer.Ordinal));

    /// <summary>The same without a leader, or below the third feature level.</summary>
    /// <param name="wall">Wall clock.</param>
    /// <param name="names">As above.</param>
    public bool IsSilenced(DateTimeOffset wall, ImmutableArray<string> names) =>
        wall >= ClockMin
        && Silences.Any(s =>
            s.Value.Until > wall && (s.Key == Everything || names.Contains(s.Key, StringComparer.Ordinal))
        );

    /// <summary>True if the row gets no more alerts, because its receiver refused all further ones.</summary>
    public bool IsDisabled(string row) => Failing.GetValueOrDefault(row) is { IsDisabled: true };

    public bool IsEmpty => Incidents.IsEmpty && Failing.IsEmpty && Silences.IsEmpty;
}

/// <param name="Step">The newest step that was raised.</param>
/// <param name="Number">Number of that alert, from 1.</param>
/// <param name="Severity">Severity at the time it was raised.</param>
/// <param name="Since">Wall clock: when the incident began.</param>
/// <param name="What">A clause, as for the subject of a mail.</param>
/// <param name="Why">One or two sentences.</param>
/// <param name="RaisedAt">Index of the newest <c>alert.raised</c>.</param>
/// <param name="At">Wall clock of that event; a reminder follows some hours later.</param>
/// <param name="By">The node that has to send the alert.</param>
/// <param name="Incarnation">Run of <paramref name="By"/> that has to send the alert. A later run does not know of
/// it.</param>
/// <param name="Owed">Labels of the rows of [CM_ALERTS] that have not received the alert yet, sorted.</param>
/// <param name="Told">Labels of all rows that received the incident, sorted; they also receive its end.</param>
public sealed record IncidentRecord(
    AlertStep Step,
    int Number,
    AlertSeverity Severity,
    DateTimeOffset Since,
    string What,
    string Why,
    LogIndex RaisedAt,
    DateTimeOffset At,
    NodeId By,
    Incarnation Incarnation,
    ImmutableSortedSet<string> Owed,
    ImmutableSortedSet<string> Told
)
{
    /// <summary>True while the incident lasts, according to the log.</summary>
    public bool IsOpen => Step != AlertStep.Recovered;
}

/// <param name="Since">Wall clock of the first failure.</param>
/// <param name="Detail">Text of the newest failure, one line.</param>
/// <param name="By">The node that tried to send the alert.</param>
public sealed record FailingRow(DateTimeOffset Since, string Detail, NodeId By)
{
    /// <summary>The receiver refused all further alerts.</summary>
    public bool IsDisabled { get; init; }
}

/// <param name="Until">Wall clock.</param>
/// <param name="By">The operator who asked for the silence, and the reason.</param>
public sealed record Silence(DateTimeOffset Until, string By)
{
    /// <summary>Wall clock, for people only; null below <see cref="FeatureLevel.Third"/>.</summary>
    public DateTimeOffset? Since { get; init; }
}
