namespace Drcm.Node.History.AuditTool;

/// <summary>Adds the time in which a slot had failed or ended on its owner to its stored outages. The slot stays
/// started in the log meanwhile, so this time is found in the events and in the runs of scripts.</summary>
internal sealed class Repairs
{
    /// <summary>The cause of an outage that ended with a new start on the same node.</summary>
    public const string Cause = "repair";

    /// <summary>A repair may begin before the reported time, or end after it. This many entries around it are
    /// searched.</summary>
    private const long EntriesAround = 10_000;

    /// <summary>Most time from a failure on a node to its event, and from that event to the decision to move.</summary>
    private static readonly TimeSpan Lag = TimeSpan.FromSeconds(2);

    /// <summary>Most time from a failed monitor to the event. A second monitor confirms the first.</summary>
    private static readonly TimeSpan Confirmation = TimeSpan.FromSeconds(10);

    /// <summary>Most time from a restart to the monitor that finds its crash in the journal.</summary>
    private static readonly TimeSpan CrashLag = TimeSpan.FromSeconds(3);

    private readonly AuditQueries _history;
    private readonly ILookup<string, FailureRow> _failures;
    private readonly ILookup<string, OutageRow> _restarts;
    private readonly long _after;
    private readonly long _upTo;
    private readonly long _loggedFrom;

    public Repairs(AuditQueries history, AuditSpan span)
    {
        (_history, _after, _upTo, _loggedFrom) = (
            history,
            span.After,
            span.Before,
            history.RepairsFrom is > 0 and var from ? from : long.MaxValue
        );
        _failures = history
            .Failures(span.After - EntriesAround, Math.Min(span.Before, history.Applied) + EntriesAround)
            .ToLookup(f => f.Slot, StringComparer.Ordinal);
        _restarts = history.Restarts(span.After, span.Before).ToLookup(r => r.Slot, StringComparer.Ordinal);
    }

    /// <param name="stored">The stored outages of the slot, in the order of the log.</param>
    /// <returns>All its outages, in the order of the log.</returns>
    public List<OutageRow> AddTo(string slot, IEnumerable<OutageRow> stored)
    {
        var all = WithFailures(slot, stored);
        var known = all.ToArray();
        foreach (var restart in _restarts[slot])
        {
            // A crash is also a failure, which is found when the resource runs again, or a monitor later.
            var failure = Array.Find(known, o =>
                o.Cause is Cause or "failures" && o.From >= restart.From && o.From <= restart.Until + CrashLag
            );
            if (failure is not null && all.Remove(failure))
                all.Add(failure with { From = restart.From, Until = EndOf(failure, restart) });
            else
                all.Add(restart with { Owner = _history.NewestOwnership(slot, restart.FromIndex - 1)?.Owner });
        }
        return [.. all.OrderBy(o => o.FromIndex)];

        static DateTimeOffset? EndOf(OutageRow failure, OutageRow restart) =>
            failure.Until == failure.From ? restart.Until : failure.Until;
    }

    private List<OutageRow> WithFailures(string slot, IEnumerable<OutageRow> stored)
    {
        var all = stored.ToList();
        if (!_failures.Contains(slot))
            return all;
        var byIndex = all.ToArray();
        foreach (var failures in _failures[slot].GroupBy(f => f.Token))
        {
            if (_history.NewestOwnership(slot, failures.Key) is not { Started: { } started } owned)
                continue;
            if (WasOverBefore(owned))
                continue;
            var next = Array.Find(byIndex, o => o.StoredIndex > owned.Token);
            FailureRow[] running = [.. failures.Where(f => f.At > started && !(f.Index > next?.StoredIndex))];
            var ranSince = started;
            foreach (var chain in Chains(running).Where(c => c[0].Index <= _upTo))
            {
                var repair = Of(owned, chain, ranSince);
                if (repair.IsExact)
                    ranSince = repair.Until ?? ranSince;
                if (next is null || chain[^1] != running[^1] || !LeadsTo(repair, chain[^1], next))
                    all.Add(repair);
                else
                    all[all.IndexOf(next)] = Joined(repair, next);
            }
        }
        return all;
    }

    /// <summary>The assignment, and the outage that followed it, ended before the reported time. So its failures lead
    /// to none of the outages of that time.</summary>
    private bool WasOverBefore(OwnershipRow owned) =>
        owned.UntilIndex is { } until
        && until <= _after
        && _history.NewestOutage(owned.Slot, until)?.Holds(_after) != true;

    /// <summary>A failure of a running resource, with the failed starts after it, and with the end of the
    /// repair.</summary>
    private List<List<FailureRow>> Chains(FailureRow[] failures)
    {
        var chains = new List<List<FailureRow>>();
        foreach (var failure in failures)
        {
            var continues =
                chains.Count > 0
                && chains[^1][^1] is { IsRepaired: false } last
                && (last.Index > _loggedFrom || failure.IsOfStart);
            if (!continues && failure.IsRepaired)
                continue;
            if (!continues)
                chains.Add([]);
            chains[^1].Add(failure);
        }
        return chains;
    }

    /// <summary>The owner has not repaired the slot: it had to give it away.</summary>
    private bool LeadsTo(OutageRow repair, FailureRow last, OutageRow next) =>
        last.Index > _loggedFrom
            ? !last.IsRepaired
            : next.From - last.At <= Lag && (next.Cause == "failures" || !repair.IsExact || repair.Until >= next.Since);

    private static OutageRow Joined(OutageRow repair, OutageRow next) =>
        repair.From >= next.Since
            ? next
            : next with
            {
                FromIndex = repair.FromIndex,
                From = repair.From,
                Silence = TimeSpan.Zero,
            };

    /// <summary>The node that ran the scripts knows more than the log. Below feature level 3, only that node knows
    /// when the slot ran again.</summary>
    /// <param name="ranSince">Its start before these failures.</param>
    private OutageRow Of(OwnershipRow owned, List<FailureRow> chain, DateTimeOffset ranSince)
    {
        var (first, last) = (chain[0], chain[^1]);
        var repair = new OutageRow(
            owned.Slot,
            first.Index,
            first.At,
            TimeSpan.Zero,
            Cause,
            first.Reason,
            last.Index,
            last.At,
            owned.Owner
        )
        {
            IsExact = last.Index > _loggedFrom,
        };
        if (repair.IsExact && !last.IsRepaired)
            return repair with { UntilIndex = owned.UntilIndex, Until = owned.Until, Owner = null };
        var failed = chain.FindLast(f => !f.IsRepaired)!;
        var runs = _history
            .Runs(owned, first.At - Confirmation, last.At + (repair.IsExact ? Lag : AuditQueries.RepairMax))
            .Where(r => r.Ended > ranSince)
            .ToArray();
        var start = Array.FindIndex(runs, r => r.IsGoodStart && r.Ended >= failed.At - Lag);
        if (start < 0)
            return repair;
        var began = runs[Array.FindLastIndex(runs[..start], r => r.IsGoodStart) + 1].Began;
        var until = repair.IsExact ? last.At : runs[start].Ended;
        return repair with { From = began < first.At ? began : first.At, Until = until, IsExact = true };
    }
}
