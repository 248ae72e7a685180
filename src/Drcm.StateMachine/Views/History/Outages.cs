namespace Drcm.StateMachine.Views.History;

/// <summary>Measures the times in which the clients of a slot or group got no answer: because the slot itself did not
/// run or had a bad check, or one that it needs (<see cref="ClientNeeds"/>). Pure: the same history gives the same
/// outages. Single-threaded.</summary>
/// <param name="assumed">Needs that the history lacks.</param>
public sealed partial class Outages(IAuditHistory history, AuditSpan span, params NeedRow[] assumed)
{
    private const string FirstStartCause = "first_start";

    private readonly Dictionary<string, OutageRow[]> _own = new(StringComparer.Ordinal);

    /// <summary>The groups of that time.</summary>
    public IEnumerable<string> Groups =>
        Needs.Select(n => n.Key).Where(ClientNeeds.IsGroup).Order(StringComparer.Ordinal);

    private ILookup<string, NeedRow> Needs =>
        field ??= history.Needs(span).Concat(assumed).ToLookup(n => n.Subject, StringComparer.Ordinal);

    private ILookup<string, OutageRow> BadChecks =>
        field ??= history.BadChecks(span).ToLookup(o => o.Slot, StringComparer.Ordinal);

    /// <summary>The slots that a group needed in that time.</summary>
    public string[] MembersOf(string group) => [.. Needs[group].Select(n => n.Slot).Distinct(StringComparer.Ordinal)];

    /// <summary>The times in which the slot itself did not run, in the order of the log.</summary>
    public OutageRow[] Own(string slot) =>
        _own.TryGetValue(slot, out var known)
            ? known
            : _own[slot] = [.. WithRepairs(slot).Where(o => o.Cause != RepairCause || !(o.Until < span.Since))];

    /// <summary>Outages that overlap are one, with the cause of the first.</summary>
    /// <param name="subject">A slot or a group.</param>
    public IReadOnlyList<OutageRow> Of(string subject)
    {
        var own = ClientNeeds.IsGroup(subject) ? [] : Felt(subject);
        if (!Needs.Contains(subject) && !BadChecks.Contains(subject))
            return [.. own];
        var first = Needs[subject].Select(n => n.FromIndex).DefaultIfEmpty().Min();
        var merged = new List<OutageRow>();
        foreach (var outage in own.Concat(Needs[subject].SelectMany(n => Through(n, first))).OrderBy(o => o.Since))
        {
            if (merged.Count == 0 || merged[^1].Until < outage.Since)
                merged.Add(outage);
            else
                merged[^1] = Merged(merged[^1], outage);
        }
        return merged;
    }

    /// <summary>When the slot had started and its checks were good for the first time, if that was in this
    /// period.</summary>
    /// <param name="firstSeen">Time of the first row of the slot.</param>
    public DateTimeOffset? FirstStart(string slot, DateTimeOffset firstSeen) =>
        BadFromTheStart(slot) is { } bad ? bad.Until
        : Own(slot) is [{ Cause: FirstStartCause } first, ..] && first.From <= firstSeen ? first.Until
        : null;

    /// <summary>A check was bad already when the slot first started, for example before its database had
    /// begun.</summary>
    private OutageRow? BadFromTheStart(string slot) =>
        BadChecks[slot].FirstOrDefault() is { } bad
        && history.NewestOutage(slot, bad.FromIndex) is { Cause: FirstStartCause } first
        && bad.FromIndex <= first.UntilIndex
            ? bad
            : null;

    /// <summary>Nobody misses a resource before its first start. One that has not started yet does count, so that a
    /// report never calls it available.</summary>
    private IEnumerable<OutageRow> Felt(string slot) =>
        Own(slot)
            .Where(o => o is not { Cause: FirstStartCause, Until: not null })
            .Concat(BadChecks[slot].Skip(BadFromTheStart(slot) is { Until: not null } ? 1 : 0));

    private static OutageRow Merged(OutageRow first, OutageRow second)
    {
        var last = first.Until is null || second.Until <= first.Until ? first : second;
        return first with
        {
            UntilIndex = last.UntilIndex,
            Until = last.Until,
            Owner = last.Owner,
            IsExact = last.IsExact,
        };
    }

    /// <param name="first">When the subject first needed anything. Clients do not miss a slot that is added later,
    /// until it has started once.</param>
    private IEnumerable<OutageRow> Through(NeedRow need, long first)
    {
        foreach (var outage in Felt(need.Slot))
        {
            if (outage.FromIndex < need.FromIndex || outage.FromIndex >= need.UntilIndex)
                continue;
            if (outage.Cause == FirstStartCause && need.FromIndex > first)
                continue;
            if ((need.IsCopy ? Beside(need.Subject, outage) : outage) is { } felt)
                yield return felt with
                {
                    Slot = need.Subject,
                    BecauseOf = need.Slot,
                };
        }
    }

    /// <summary>The part of a copy's failure that the subject spent on the same node; null: it was elsewhere.</summary>
    private OutageRow? Beside(string subject, OutageRow outage)
    {
        if (outage.Cause is not (RepairCause or "failures"))
            return null;
        var there = history.NewestOwnership(outage.Slot, outage.FromIndex)?.Owner;
        if (history.NewestOwnership(subject, outage.FromIndex) is not { } owned || owned.Owner != there)
            return null;
        return !owned.Holds(outage.FromIndex) ? null
            : owned.Until is null || outage.Until <= owned.Until ? outage
            : outage with { UntilIndex = owned.UntilIndex, Until = owned.Until };
    }
}
