using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Drbd;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Replicas.Postgres.Takeovers;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Alerts;

/// <summary>A lasting problem that people should know of.</summary>
/// <param name="Subject">A node, a slot or a row of the alerts. Together with <paramref name="Kind"/> it identifies the incident.</param>
/// <param name="Since">Start of the incident, by the wall clock of the log; default: the log does not have it.</param>
/// <param name="What">A clause that can be the subject of a mail: <c>n1 is down</c>.</param>
/// <param name="Why">One or two sentences with the reason, from the log.</param>
/// <param name="Names">Names of nodes and resources that match this incident in <c>only</c> of a row, or in a silence.</param>
public sealed record Incident(IncidentKind Kind, string Subject, DateTimeOffset Since, string What, string Why, ImmutableArray<string> Names)
{
    public string Key => $"{Kind.Word()}:{Subject}";

    public AlertSeverity Severity => IncidentRow.Of(Kind).Severity;

    /// <summary>How long it has to last before it is reported.</summary>
    public static TimeSpan HoldOf(IncidentKind kind) => TimeSpan.FromSeconds(IncidentRow.Of(kind).Hold);

    public bool IsMeantBy(ImmutableArray<string> names) => names.IsEmpty || Names.Any(n => names.Contains(n, StringComparer.Ordinal));

    /// <summary>True if the row's recipient wants alerts about this incident.</summary>
    public bool IsFor(AlertRow row) => Severity >= row.Severity && (row.Events.IsEmpty || row.Events.Contains(Kind.Word(), StringComparer.Ordinal)) && IsMeantBy(row.Only)
        // A row whose alerts do not arrive cannot report that itself.
        && !(Kind == IncidentKind.Undelivered && Subject == row.Label);

    internal AlertNotice Notice(AlertStep step, int number, ImmutableArray<string> rows) => new(Key, step, number, Severity, Since, What, Why, rows);
}

/// <summary>Facts about incidents that only the leader has. The state does not contain them.</summary>
/// <param name="FencingFailed">Failed attempts to fence, for each node that needs fencing.</param>
/// <param name="Flapping">Nodes that often go down, and slots that often change their owner.</param>
public sealed record IncidentFacts(ImmutableSortedDictionary<NodeId, FenceTries> FencingFailed, ImmutableArray<Flap> Flapping)
{
    /// <summary>What runs without drcm, also by the reports of the nodes; null: only what the log has.</summary>
    public Outsiders? Outsiders { get; init; }

    /// <summary>What owners report about slots that do not run as they should.</summary>
    public ImmutableSortedDictionary<SlotId, SlotReport> Reported { get; init; } =
        ImmutableSortedDictionary<SlotId, SlotReport>.Empty;

    /// <summary>What is known about replicated databases.</summary>
    public ImmutableArray<DatabaseOutlook> Databases { get; init; } = [];

    /// <summary>What is known about DRBD resources.</summary>
    public ImmutableArray<DiskOutlook> Disks { get; init; } = [];

    /// <summary>Wall clock of the newest <c>quorum.conflict</c>; null if there was none within <see cref="FlapDetector.Window"/>.</summary>
    public DateTimeOffset? ConflictAt { get; init; }
}

/// <param name="Subject">A node or a slot.</param>
/// <param name="Count">Deaths, or changes of owner, within <see cref="FlapDetector.Window"/>.</param>
/// <param name="Since">Time of the first of them.</param>
public sealed record Flap(string Subject, bool IsNode, int Count, DateTimeOffset Since);

/// <summary>A step of an incident that causes an alert.</summary>
/// <param name="Since">Start of the incident, by the wall clock.</param>
/// <param name="At">Time when this step was raised, by the wall clock.</param>
public sealed record AlertItem(
    IncidentKind Kind, string Subject, AlertStep Step, AlertSeverity Severity, DateTimeOffset Since, DateTimeOffset At, string What, string Why, int Number)
{
    public string Key => $"{Kind.Word()}:{Subject}";

    public static AlertItem Of(string key, IncidentRecord record)
    {
        var (kind, subject) = IncidentKinds.Split(key);
        return new AlertItem(kind, subject, record.Step, record.Severity, record.Since, record.At, record.What, record.Why, record.Number);
    }

    public static AlertItem Of(Incident incident, AlertStep step, DateTimeOffset at) =>
        new(incident.Kind, incident.Subject, step, incident.Severity, incident.Since, at, incident.What, incident.Why, 1);
}
