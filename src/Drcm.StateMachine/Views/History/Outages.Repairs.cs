using Drcm.StateMachine.Reconciliation;

namespace Drcm.StateMachine.Views.History;

/// <summary>The time in which a slot had failed or ended on its owner. The slot stays started in the log meanwhile, so
/// this time is found in the events and in the runs of scripts.</summary>
public sealed partial class Outages
{
    /// <summary>The cause of an outage that ended with a new start on the same node.</summary>
    public const string RepairCause = "repair";

    private const string Repaired = "resource.repaired";

    /// <summary>A repair may begin before the reported time, or end after it. This many entries around it are
    /// searched.</summary>
    private const long EntriesAround = 10_000;

    /// <summary>Most time from a failure on a node to its event, and from that event to the decision to move.</summary>
    private static readonly TimeSpan Lag = TimeSpan.FromSeconds(2);

    /// <summary>Most time from a failed monitor to the event. A second monitor confirms the first.</summary>
    private static readonly TimeSpan Confirmation = TimeSpan.FromSeconds(10);

    /// <summary>Most time from a restart to the monitor that finds its crash in the journal.</summary>
    private static readonly TimeSpan CrashLag = TimeSpan.FromSeconds(3);

    /// <summary>How long after a failure the start that repaired it is looked for.</summary>
    private static readonly TimeSpan RepairMax = TimeSpan.FromHours(1);

    /// <summary>After this entry, the log has the end of each repair.</summary>
    private readonly long _loggedFrom = history.RepairsFrom is > 0 and var from ? from : long.MaxValue;

    private long Last => Math.Min(span.Before, history.Applied);

    private ILookup<string?, EventLine> Failures =>
        field ??= history
            .Effective(span.After - EntriesAround + 1, Last + EntriesAround, null, "resource.failed", Repaired)
            .ToLookup(f => f.Slot, StringComparer.Ordinal);

    /// <summary>The restarts that drcm has not made.</summary>
    private ILookup<string?, EventLine> Restarts =>
        field ??= history
            .Effective(span.After + 1, Last, null, "resource.restarted")
            .ToLookup(r => r.Slot, StringComparer.Ordinal);

    /// <summary>A start has failed, so the resource did not run before either.</summary>
    public static bool IsOfStart(EventLine failure) => FailureDetail.IsOfStart(failure.Detail ?? "");

    private IEnumerable<OutageRow> WithRepairs(string slot)
    {
        var all = WithFailures(slot);
        var known = all.ToArray();
        foreach (var line in Restarts[slot])
        {
            var restart = Repair(line, line, null) with { From = line.At - TimeIn(line) };
            // A crash is also a failure, which is found when the resource runs again, or a monitor later.
            var failure = Array.Find(known, o =>
                o.Cause is RepairCause or "failures" && o.From >= restart.From && o.From <= restart.Until + CrashLag
            );
            if (failure is not null && all.Remove(failure))
                all.Add(failure with { From = restart.From, Until = EndOf(failure, restart) });
            else
                all.Add(restart with { Owner = history.NewestOwnership(slot, restart.FromIndex - 1)?.Owner });
        }
        return all.OrderBy(o => o.FromIndex);

        static DateTimeOffset? EndOf(OutageRow failure, OutageRow restart) =>
            failure.Until == failure.From ? restart.Until : failure.Until;
    }

    private List<OutageRow> WithFailures(string slot)
    {
        var all = Stored(slot).ToList();
        var byIndex = all.ToArray();
        foreach (var failures in Failures[slot].GroupBy(f => f.Token!.Value))
        {
            if (history.NewestOwnership(slot, failures.Key) is not { Started: { } started } owned)
                continue;
            if (WasOverBefore(owned))
                continue;
            var next = Array.Find(byIndex, o => o.StoredIndex > owned.Token);
            EventLine[] running = [.. failures.Where(f => f.At > started && !(f.Index > next?.StoredIndex))];
            var ranSince = started;
            foreach (var chain in Chains(running).Where(c => c[0].Index <= span.Before))
            {
                var repair = RepairOf(owned, chain, ranSince);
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
        && until <= span.After
        && history.NewestOutage(owned.Slot, until)?.Holds(span.After) != true;

    /// <summary>A failure of a running resource, with the failed starts after it, and with the end of the
    /// repair.</summary>
    private List<List<EventLine>> Chains(EventLine[] failures)
    {
        var chains = new List<List<EventLine>>();
        foreach (var failure in failures)
        {
            var continues =
                chains.Count > 0
                && chains[^1][^1] is { Event: not Repaired } last
                && (last.Index > _loggedFrom || IsOfStart(failure));
            if (!continues && failure.Event == Repaired)
                continue;
            if (!continues)
                chains.Add([]);
            chains[^1].Add(failure);
        }
        return chains;
    }

    /// <summary>The owner has not repaired the slot: it had to give it away.</summary>
    private bool LeadsTo(OutageRow repair, EventLine last, OutageRow next) =>
        last.Index > _loggedFrom
            ? last.Event != Repaired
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
    private OutageRow RepairOf(OwnershipRow owned, List<EventLine> chain, DateTimeOffset ranSince)
    {
        var (first, last) = (chain[0], chain[^1]);
        var repair = Repair(first, last, owned.Owner) with { IsExact = last.Index > _loggedFrom };
        if (repair.IsExact && last.Event != Repaired)
            return repair with { UntilIndex = owned.UntilIndex, Until = owned.Until, Owner = null };
        var failed = chain.FindLast(f => f.Event != Repaired)!;
        var runs = history
            .Runs(owned, first.At - Confirmation, last.At + (repair.IsExact ? Lag : RepairMax))
            .Where(r => r.Ended > ranSince)
            .ToArray();
        var start = Array.FindIndex(runs, r => r.IsGoodStart && r.Ended >= failed.At - Lag);
        if (start < 0)
            return repair;
        var began = runs[Array.FindLastIndex(runs[..start], r => r.IsGoodStart) + 1].Began;
        var until = repair.IsExact ? last.At : runs[start].Ended;
        return repair with { From = began < first.At ? began : first.At, Until = until, IsExact = true };
    }

    private static OutageRow Repair(EventLine first, EventLine last, string? owner) =>
        new(first.Slot!, first.Index, first.At, TimeSpan.Zero, RepairCause, first.Reason, last.Index, last.At, owner);
}
