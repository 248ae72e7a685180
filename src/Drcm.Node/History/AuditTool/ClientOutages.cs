using Drcm.StateMachine.Views.History;

namespace Drcm.Node.History.AuditTool;

/// <summary>The times in which the clients of a slot or group got no answer: because the slot itself did not run or
/// had a bad check, or one that it needs (<see cref="ClientNeeds"/>).</summary>
internal sealed class ClientOutages
{
    private const string FirstStartCause = "first_start";

    private readonly AuditQueries _history;
    private readonly AuditSpan _span;
    private readonly Repairs _repairs;
    private readonly ILookup<string, NeedRow> _needs;
    private readonly ILookup<string, OutageRow> _badChecks;
    private readonly Dictionary<string, OutageRow[]> _own = new(StringComparer.Ordinal);

    public ClientOutages(AuditQueries history, AuditQuestion question, AuditSpan span)
    {
        (_history, _span, _repairs) = (history, span, new Repairs(history, span));
        _badChecks = history.BadChecks(span).ToLookup(o => o.Slot, StringComparer.Ordinal);
        List<NeedRow> needs = [.. history.Needs(span)];
        // Earlier releases stored no groups. The members that cm.cfg has now stand in for them.
        if (!question.Members.IsEmpty && !needs.Exists(n => question.IsGroup(n.Subject)))
        {
            needs.AddRange(
                history
                    .Slots()
                    .Where((question with { Node = null }).IsAbout)
                    .Select(s => new NeedRow(question.Resource!, s, IsCopy: false, 0, null))
            );
        }
        _needs = needs.ToLookup(n => n.Subject, StringComparer.Ordinal);
        Groups =
        [
            .. _needs
                .Where(n => ClientNeeds.IsGroup(n.Key) && (question.Resource is null || question.IsGroup(n.Key)))
                .Where(n => n.Any(m => question.IsAbout(m.Slot)))
                .Select(n => n.Key)
                .Order(StringComparer.Ordinal),
        ];
    }

    /// <summary>The groups that the question is about.</summary>
    public IReadOnlyList<string> Groups { get; }

    /// <summary>The slots that a group needed in that time.</summary>
    public string[] MembersOf(string group) => [.. _needs[group].Select(n => n.Slot).Distinct(StringComparer.Ordinal)];

    /// <summary>The times in which the slot itself did not run, in the order of the log.</summary>
    public OutageRow[] Own(string slot)
    {
        if (_own.TryGetValue(slot, out var known))
            return known;
        var all = _repairs.AddTo(slot, _history.Outages(slot, _span));
        return _own[slot] = [.. all.Where(o => o.Cause != Repairs.Cause || !(o.Until < _span.Since))];
    }

    /// <summary>Outages that overlap are one, with the cause of the first.</summary>
    /// <param name="subject">A slot or a group.</param>
    public IReadOnlyList<OutageRow> Of(string subject)
    {
        var own = ClientNeeds.IsGroup(subject) ? [] : Felt(subject);
        if (!_needs.Contains(subject) && !_badChecks.Contains(subject))
            return [.. own];
        var first = _needs[subject].Select(n => n.FromIndex).DefaultIfEmpty().Min();
        var merged = new List<OutageRow>();
        foreach (var outage in own.Concat(_needs[subject].SelectMany(n => Through(n, first))).OrderBy(o => o.Since))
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
    public DateTimeOffset? FirstStart(string slot) =>
        BadFromTheStart(slot) is { } bad ? bad.Until
        : Own(slot) is [{ Cause: FirstStartCause } first, ..] && first.From <= _history.FirstSeen(slot) ? first.Until
        : null;

    /// <summary>A check was bad already when the slot first started, for example before its database had
    /// begun.</summary>
    private OutageRow? BadFromTheStart(string slot) =>
        _badChecks[slot].FirstOrDefault() is { } bad
        && _history.NewestOutage(slot, bad.FromIndex) is { Cause: FirstStartCause } first
        && bad.FromIndex <= first.UntilIndex
            ? bad
            : null;

    /// <summary>Nobody misses a resource before its first start. One that has not started yet does count, so that a
    /// report never calls it available.</summary>
    private IEnumerable<OutageRow> Felt(string slot) =>
        Own(slot)
            .Where(o => o is not { Cause: FirstStartCause, Until: not null })
            .Concat(_badChecks[slot].Skip(BadFromTheStart(slot) is { Until: not null } ? 1 : 0));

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
        if (outage.Cause is not (Repairs.Cause or "failures"))
            return null;
        var there = _history.NewestOwnership(outage.Slot, outage.FromIndex)?.Owner;
        if (_history.NewestOwnership(subject, outage.FromIndex) is not { } owned || owned.Owner != there)
            return null;
        return !owned.Holds(outage.FromIndex) ? null
            : owned.Until is null || outage.Until <= owned.Until ? outage
            : outage with { UntilIndex = owned.UntilIndex, Until = owned.Until };
    }
}
