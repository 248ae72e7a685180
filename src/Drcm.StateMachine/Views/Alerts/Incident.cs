using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Alerts;

/// <summary>The part of a finding that is about one subject, in the words of its alert. It is sent when it has lasted
/// for the waiting time of its kind.</summary>
/// <param name="Subject">A node, a slot or a row of the alerts. Together with <paramref name="Kind"/> it identifies the
/// incident.</param>
/// <param name="Since">Start of the incident, by the wall clock of the log; null: the log does not have it.</param>
/// <param name="What">A clause that can be the subject of a mail: <c>n1 is down</c>.</param>
/// <param name="Why">One or two sentences with the reason.</param>
public sealed record Incident(IncidentKind Kind, string Subject, DateTimeOffset? Since, string What, string Why)
{
    /// <summary>Number of names listed in one clause; the others are only counted.</summary>
    private const int NamesMax = 4;

    /// <summary>Nodes and slots besides the subject that <c>only</c> of a row, or a silence, may name.</summary>
    public ImmutableArray<string> Others { get; init; } = [];

    /// <summary>The slot that does not run and explains this incident, or may do so; null: none is known.</summary>
    public string? Follows { get; init; }

    /// <summary>The incident is caused only by nodes that an operator has put on standby or shut down.</summary>
    public bool IsPlanned { get; init; }

    public string Key => $"{Kind.Word()}:{Subject}";

    public AlertSeverity Severity => IncidentRow.Of(Kind).Severity;

    /// <summary>Whether others can follow from an incident of this kind.</summary>
    public static bool IsCause(IncidentKind kind) => kind is IncidentKind.NotRunning or IncidentKind.Unknown;

    /// <summary>How long an incident of this kind has to last before it is reported.</summary>
    public static TimeSpan HoldOf(IncidentKind kind) => TimeSpan.FromSeconds(IncidentRow.Of(kind).Hold);

    /// <summary>Merges incidents with the same key. Several findings about a node, such as its bad checks, are joined.
    /// For a slot, the first finding is used, because it says most.</summary>
    internal static ImmutableArray<Incident> Joined(IEnumerable<Incident> all) =>
        [
            .. from incident in all
            group incident by incident.Key into found
            let first = found.First()
            let parts = found.Where(part => part.What == first.What || !SlotId.TryParse(part.Subject, out _)).ToList()
            select first with
            {
                IsPlanned = found.All(part => part.IsPlanned),
                Follows = found.All(part => part.Follows is not null) ? first.Follows : null,
                Since = parts.Min(part => part.Since),
                What = List(parts.Select(part => part.What)),
                Why = Sentences([.. parts.SelectMany(part => parts.Count == 1 ? [part.Why] : part.Why.Split(". "))]),
                Others = [.. found.SelectMany(part => part.Others).Distinct(StringComparer.Ordinal)],
            },
        ];

    internal static string List(IEnumerable<string> names) =>
        Words.List([.. names.Distinct(StringComparer.Ordinal)], NamesMax);

    /// <summary>Joins texts as sentences, each with a full stop. A text that repeats another is left out.</summary>
    internal static string Sentences(params ReadOnlySpan<string> texts)
    {
        var joined = "";
        foreach (var text in texts)
        {
            if (joined.Contains(text, StringComparison.Ordinal))
                continue;
            joined += $"{(joined.Length > 0 ? " " : "")}{text.TrimEnd('.', ' ')}.";
        }

        return joined;
    }

    /// <summary>The names that select this incident in <c>only</c> of a row.</summary>
    internal ImmutableArray<string> NamesIn(ClusterState state) =>
        [.. Others.Prepend(Subject).Append(SlotIn(state)?.Owner?.Value ?? Subject).SelectMany(n => NamesOf(state, n))];

    /// <summary>The names by which a silence covers this incident. The home of a slot that runs elsewhere is left out:
    /// the silence of a node under repair must not hide that its resources fail on another node.</summary>
    internal ImmutableArray<string> SilencedBy(ClusterState state) =>
        SlotIn(state) is { Owner: { } owner } slot && owner != slot.Id.Home
            ? NamesIn(state).RemoveAll(name => name == slot.Id.Home.Value)
            : NamesIn(state);

    /// <summary>True if the row's recipient wants alerts about this incident.</summary>
    /// <param name="names">The names that select this incident.</param>
    public bool IsFor(AlertRow row, ImmutableArray<string> names) =>
        Severity >= row.Severity
        && (row.Events.IsEmpty || row.Events.Contains(Kind.Word(), StringComparer.Ordinal))
        && (row.Only.IsEmpty || names.Intersect(row.Only, StringComparer.Ordinal).Any())
        // A row whose alerts do not arrive cannot report that itself.
        && !(Kind == IncidentKind.Undelivered && Subject == row.Label);

    internal AlertNotice Notice(AlertStep step, int number, ImmutableArray<string> rows) =>
        new(Key, step, number, Severity, Since ?? default, What, Why, rows);

    private SlotState? SlotIn(ClusterState state) =>
        SlotId.TryParse(Subject, out var slot) ? state.Slots.GetValueOrDefault(slot) : null;

    private static ImmutableArray<string> NamesOf(ClusterState state, string name)
    {
        if (!SlotId.TryParse(name, out var slot))
            return [name];
        ImmutableArray<string> names = [name, slot.Resource.ToString(), slot.Resource.Nickname, slot.Home.Value];
        var group = state.Definition is { } known ? Topology.Of(known).Groups.GetValueOrDefault(slot.Resource) : null;
        return group is null ? names : names.Add(group.Name);
    }
}

/// <summary>A node that often goes down, or a slot that often changes its owner.</summary>
/// <param name="Subject">A node or a slot.</param>
/// <param name="Count">Deaths, or changes of owner, within <see cref="FlapDetector.Window"/>.</param>
/// <param name="Since">Time of the first of them.</param>
public sealed record Flap(string Subject, bool IsNode, int Count, DateTimeOffset Since);

/// <summary>A step of an incident that causes an alert.</summary>
/// <param name="Since">Start of the incident, by the wall clock.</param>
/// <param name="At">Time when this step was raised, by the wall clock.</param>
public sealed record AlertItem(
    IncidentKind Kind,
    string Subject,
    AlertStep Step,
    AlertSeverity Severity,
    DateTimeOffset Since,
    DateTimeOffset At,
    string What,
    string Why,
    int Number
)
{
    public string Key => $"{Kind.Word()}:{Subject}";

    public static AlertItem Of(string key, IncidentRecord record)
    {
        var (kind, subject) = IncidentKinds.Split(key);
        return new AlertItem(
            kind,
            subject,
            record.Step,
            record.Severity,
            record.Since,
            record.At,
            record.What,
            record.Why,
            record.Number
        );
    }

    public static AlertItem Of(Incident incident, AlertStep step, DateTimeOffset at) =>
        new(
            incident.Kind,
            incident.Subject,
            step,
            incident.Severity,
            incident.Since ?? at,
            at,
            incident.What,
            incident.Why,
            1
        );
}
