using Drcm.StateMachine;
using Drcm.StateMachine.Views.History;

namespace Drcm.Node.History.AuditTool;

/// <summary>Summary of a period.</summary>
internal sealed record AuditSummary(
    ImmutableArray<AvailabilityLine> Availability,
    ImmutableArray<TakeoverLine> Takeovers,
    OutageLine? LongestOutage,
    ImmutableArray<FlappingLine> Flapping
)
{
    /// <summary>A slot flaps if it has more assignments than this within <see cref="FlappingSpan"/>. A takeover and its
    /// failback are two.</summary>
    public const int MovesMax = 4;

    public static readonly TimeSpan FlappingSpan = TimeSpan.FromHours(1);

    /// <summary>A group that the question names is also first in <see cref="Availability"/>.</summary>
    public ImmutableArray<AvailabilityLine> Groups { get; init; } = [];

    /// <summary>For people: planned moves do not count, as in alerts.</summary>
    internal ImmutableArray<FlappingLine> FlappingByFaults { get; init; } = [];

    public static AuditSummary Of(
        AuditQueries history,
        AuditQuestion question,
        AuditSpan span,
        Outages felt,
        IReadOnlyList<EventLine> events,
        DateTimeOffset now
    )
    {
        var known = history.Slots();
        var knownSlots = known.ToHashSet(StringComparer.Ordinal);
        var moves = known
            .SelectMany(s => history.Ownership(s, span))
            .Where(question.IsAbout)
            .OrderBy(m => m.Token)
            .ThenBy(m => m.Slot, StringComparer.Ordinal)
            .ToArray();
        var movesOf = moves.ToLookup(m => m.Slot);
        var failures = events
            .Where(e => e is { Event: "resource.failed", IsEffective: true, Slot: not null })
            .ToLookup(e => e.Slot!);
        DateTimeOffset[] promotions =
        [
            .. known.Where(IsDatabase).SelectMany(s => history.Ownership(s, span)).Select(m => m.From),
        ];
        var end = question.EndAt(now);
        var slots = known.Where(s => question.IsAbout(s) || movesOf.Contains(s)).ToArray();
        var outages = slots.Concat(question.GroupsOf(felt)).ToDictionary(s => s, felt.Of, StringComparer.Ordinal);
        ImmutableArray<AvailabilityLine> groups =
        [
            .. question.GroupsOf(felt).Select(g => Line(g, felt.MembersOf(g))).OfType<AvailabilityLine>(),
        ];
        return new AuditSummary(
            [.. question.Members.IsEmpty ? [] : groups, .. slots.Select(s => Line(s, [s])).OfType<AvailabilityLine>()],
            [.. moves.Select(m => TakeoverLine.Of(m, Before(felt.Own(m.Slot), m.Token)))],
            slots.SelectMany(s => outages[s]).Select(o => OutageLine.Of(o, end)).MaxBy(o => o.Seconds),
            [.. movesOf.Select(m => FlappingLine.Of(m.Key, [.. m])).OfType<FlappingLine>()]
        )
        {
            Groups = groups,
            FlappingByFaults =
            [
                .. movesOf.Select(m => FlappingLine.OfFaults(m.Key, [.. m], promotions)).OfType<FlappingLine>(),
            ],
        };

        AvailabilityLine? Line(string subject, string[] members)
        {
            var present = members
                .Where(knownSlots.Contains)
                .Select(s => Present(history, s, felt, question.Since, end))
                .ToArray();
            var line =
                present.Length == 0
                    ? null
                    : AvailabilityLine.Of(
                        subject,
                        (present.Min(p => p.From), present.Max(p => p.To)),
                        outages[subject],
                        members.Max(s => movesOf[s].Count()),
                        members.Sum(s => failures[s].Count())
                    );
            return line is null
                ? null
                : line with
                {
                    OwnerChanges = members.Max(s => OwnerChanges(history, question, span, s)),
                };
        }
    }

    private static int OwnerChanges(AuditQueries history, AuditQuestion question, AuditSpan span, string slot)
    {
        var all = history
            .Ownership(slot, span)
            .Prepend(history.NewestOwnership(slot, span.After))
            .OfType<OwnershipRow>()
            .ToArray();
        return all.Zip(all.Skip(1)).Count(p => p.First.Owner != p.Second.Owner && question.IsAbout(p.Second));
    }

    private static bool IsDatabase(string slot) => SlotId.TryParse(slot, out var id) && id.Resource.Kind.IsDatabase();

    /// <summary>The outage that an assignment may have ended: the newest one that did not begin later. Searched in
    /// halves, because there are thousands in a year.</summary>
    private static OutageRow? Before(OutageRow[] outages, long token)
    {
        var (low, high) = (0, outages.Length);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (outages[middle].FromIndex <= token)
                low = middle + 1;
            else
                high = middle;
        }
        return low == 0 ? null : outages[low - 1];
    }

    /// <summary>The part of the time in which the slot was in the configuration, after its first start.</summary>
    private static (DateTimeOffset From, DateTimeOffset To) Present(
        AuditQueries history,
        string slot,
        Outages felt,
        DateTimeOffset since,
        DateTimeOffset until
    )
    {
        var seen = history.FirstSeen(slot);
        var first = felt.FirstStart(slot, seen) ?? seen;
        var last = history.LastSeen(slot) ?? until;
        return (first > since ? first : since, last < until ? last : until);
    }
}

/// <param name="Availability">0 to 1.</param>
/// <param name="DownSeconds">Time in which clients got no answer, including the silence before deaths.</param>
/// <param name="Moves">Number of assignments, including the first start.</param>
/// <param name="Failures">Counted failures of starts and monitors.</param>
internal sealed record AvailabilityLine(
    string Slot,
    double Availability,
    double DownSeconds,
    int Outages,
    double LongestSeconds,
    int Moves,
    int Failures
)
{
    /// <summary>What people call moves: assignments to another node than before.</summary>
    internal int OwnerChanges { get; init; }

    /// <summary>Null: the slot was not configured in that time.</summary>
    public static AvailabilityLine? Of(
        string slot,
        (DateTimeOffset From, DateTimeOffset To) present,
        IReadOnlyList<OutageRow> outages,
        int moves,
        int failures
    )
    {
        var span = present.To - present.From;
        if (span <= TimeSpan.Zero)
            return null;
        var parts = outages
            .Select(o => (o.IsExact, Time: Overlap(present, (o.Since, o.Until ?? present.To))))
            .Where(p => p.Time > TimeSpan.Zero || (p.Time == TimeSpan.Zero && !p.IsExact))
            .Select(p => p.Time)
            .ToArray();
        var down = parts.Aggregate(TimeSpan.Zero, (sum, part) => sum + part);
        return new(
            slot,
            Math.Round(Math.Max(0, 1 - down / span), 7),
            Seconds(down),
            parts.Length,
            Seconds(parts.DefaultIfEmpty(TimeSpan.Zero).Max()),
            moves,
            failures
        );
    }

    private static TimeSpan Overlap(
        (DateTimeOffset From, DateTimeOffset To) a,
        (DateTimeOffset From, DateTimeOffset To) b
    ) => (a.To < b.To ? a.To : b.To) - (a.From > b.From ? a.From : b.From);

    private static double Seconds(TimeSpan span) => Math.Round(span.TotalSeconds, 3);
}

/// <summary>One assignment.</summary>
/// <param name="Kind"><c>start</c>, <c>takeover</c> or <c>failback</c>.</param>
/// <param name="Seconds">From the beginning of the outage, silence included, until the resource was started; null: it
/// never started.</param>
internal sealed record TakeoverLine(
    DateTimeOffset At,
    long Index,
    string Slot,
    string Owner,
    string Kind,
    string Cause,
    double? Seconds,
    string Why
)
{
    public static TakeoverLine Of(OwnershipRow row, OutageRow? outage) =>
        new(
            row.From,
            row.Token,
            row.Slot,
            row.Owner,
            row.Kind,
            row.Cause,
            row.Started is { } started ? Math.Round((started - (outage?.Since ?? row.From)).TotalSeconds, 3) : null,
            row.Why
        );
}

/// <param name="From">Beginning of the outage; after a death, the earliest time at which the owner may have
/// failed.</param>
/// <param name="Until">Null: the outage has not ended.</param>
/// <param name="Seconds">Length of the outage, silence included.</param>
/// <param name="SilenceSeconds">The part of the outage before its event was committed.</param>
internal sealed record OutageLine(
    string Slot,
    DateTimeOffset From,
    DateTimeOffset? Until,
    double Seconds,
    double SilenceSeconds,
    string Cause,
    string? Owner,
    long Index,
    string Why
)
{
    /// <inheritdoc cref="OutageRow.BecauseOf"/>
    public string? BecauseOf { get; init; }

    /// <summary>False: it lasted at least this long. The node in <see cref="Owner"/> may know more.</summary>
    public bool IsExact { get; init; } = true;

    /// <param name="end">End of the reported time. An outage that has not ended is counted up to there.</param>
    public static OutageLine Of(OutageRow row, DateTimeOffset end) =>
        new(
            row.Slot,
            row.Since,
            row.Until,
            Math.Round(row.Length(end).TotalSeconds, 3),
            Math.Round(row.Silence.TotalSeconds, 3),
            row.Cause,
            row.Owner,
            row.FromIndex,
            row.Why
        )
        {
            BecauseOf = row.BecauseOf,
            IsExact = row.IsExact,
        };
}

/// <summary>A slot that moved more often than a takeover and its failback explain.</summary>
/// <param name="Moves">Assignments within the worst hour.</param>
internal sealed record FlappingLine(string Slot, int Moves, DateTimeOffset From, DateTimeOffset To)
{
    /// <summary>Most time between the assignment of a database and a move by checks that notice its primary.</summary>
    private static readonly TimeSpan Noticing = TimeSpan.FromSeconds(10);

    /// <summary>Null: the slot did not flap.</summary>
    public static FlappingLine? Of(string slot, IReadOnlyList<OwnershipRow> moves)
    {
        var (first, worst, worstFirst) = (0, 0, 0);
        for (var last = 0; last < moves.Count; last++)
        {
            while (moves[last].From - moves[first].From > AuditSummary.FlappingSpan)
                first++;
            if (last - first + 1 > worst)
                (worst, worstFirst) = (last - first + 1, first);
        }
        return worst > AuditSummary.MovesMax
            ? new(slot, worst, moves[worstFirst].From, moves[worstFirst + worst - 1].From)
            : null;
    }

    /// <summary>Counts only the assignments that faults have caused, and their failbacks.</summary>
    /// <param name="promotions">When databases were assigned to a node.</param>
    public static FlappingLine? OfFaults(string slot, IReadOnlyList<OwnershipRow> all, DateTimeOffset[] promotions) =>
        Of(
            slot,
            [.. all.Where((row, i) => IsByFault(row.Cause == "failback" && i > 0 ? all[i - 1] : row, promotions))]
        );

    private static bool IsByFault(OwnershipRow row, DateTimeOffset[] promotions) =>
        row.Cause switch
        {
            // "stopped": it has only followed what it needs.
            "first_start" or "operator" or "standby" or "shutdown" or "configuration" or "failback" or "stopped" =>
                false,
            // An address for reading makes way for a new primary. If a fault has caused that, the database's move
            // counts.
            "check" => !promotions.Any(at => (row.From - at).Duration() <= Noticing),
            _ => true,
        };
}
