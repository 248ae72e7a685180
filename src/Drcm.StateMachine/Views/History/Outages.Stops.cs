using System.Globalization;

namespace Drcm.StateMachine.Views.History;

/// <summary>Corrects the beginning of stored outages. A planned one is stored from the order to stop, and one of hosts
/// that were off only from their return.</summary>
public sealed partial class Outages
{
    /// <summary>How far the clock of this node, which stamps runs of scripts, may be ahead of the leader's, which
    /// stamps events.</summary>
    private static readonly TimeSpan ClockError = TimeSpan.FromMinutes(1);

    /// <summary>For each slot, the slots that stop before it. Addresses do not count: one may wait for the slot, as for
    /// a database, and clients need both.</summary>
    private ILookup<string, string> Users =>
        field ??= history
            .Needs(AuditSpan.All)
            .Where(n => SlotId.TryParse(n.Subject, out var user) && user.Resource.Kind != ResourceKind.Ip)
            .ToLookup(n => n.Slot, n => n.Subject, StringComparer.Ordinal);

    /// <summary>A planned outage from the moment when the stop began. The node that ran the stop script knows that.
    /// Others assume that a service stops as soon as it is its turn, and that an address, disk or crontab stops in no
    /// time.</summary>
    /// <returns>Null: the owner has not begun to stop the slot, so there is no outage.</returns>
    public OutageRow? SinceStop(OutageRow row)
    {
        if (
            !row.IsPlanned
            || history.NewestOwnership(row.Slot, row.FromIndex - 1) is not { Started: not null } former
            || !former.Holds(row.FromIndex)
        )
            return row;
        var last = former.UntilIndex ?? history.Applied;
        var faults = history
            .Effective(row.FromIndex + 1, last, null, "resource.unknown", "node.down", "node.started")
            .Where(e => e.Slot is null ? e.Node == former.Owner : e.Slot == row.Slot)
            .ToArray();
        var broken = Array.Find(faults, e => e.Event != "node.started");
        var answers = SlotId.TryParse(row.Slot, out var id) && ClientNeeds.Answers(id.Resource.Kind);
        if ((broken?.Index ?? former.UntilIndex, broken?.At ?? former.Until) is not ({ } end, { } endAt))
            return answers && row.UntilIndex is null ? InTurn(row, history.Applied + 1) : null;
        if (row.UntilIndex <= end)
            return null;
        // If the owner was lost or its daemon restarted, the stop may have ended long before its event.
        var isLost = Array.Exists(faults, e => e.Slot is null && e.Index <= end);
        var estimate = answers || isLost ? InTurn(row, end) : SinceStopped(row, end, endAt);
        return history.Runs(former, row.From, endAt + ClockError).Where(r => r.IsStop).MinBy(r => r.Began) is { } stop
            ? estimate with
            {
                From = NotBefore(row, stop.Began < endAt ? stop.Began : endAt),
            }
            : estimate;
    }

    /// <summary>The stored outages that overlap the reported time, in the order of the log.</summary>
    private IEnumerable<OutageRow> Stored(string slot)
    {
        var first = history.NewestOutage(slot, span.After)?.FromIndex ?? 0;
        foreach (var row in history.OutagesFrom(slot, first).Where(o => o.Holds(span.After)))
        {
            // Even the first one that is stored after that time may have begun in it, if the hosts were off.
            if ((WithHostsOff(row) ?? SinceStop(row)) is { } outage && outage.FromIndex <= span.Before)
                yield return outage;
            if (row.FromIndex > span.Before)
                break;
        }
    }

    /// <summary>Nothing is recorded while most hosts are off.</summary>
    /// <returns>The whole outage, as far as the log has it; null: it is not one of these.</returns>
    private OutageRow? WithHostsOff(OutageRow row)
    {
        var index = row.FromIndex;
        if (row.Cause == "reboot" && history.Effective(index, index, null, "node.started").Skip(1).Any())
            return row with { IsExact = false, Why = "several hosts were off; the log does not tell since when" };
        if (row.Cause != "shutdown" || history.Effective(index, index, row.Slot, "slot.revoked").Any())
            return null;
        var entries = history.ShutdownBefore(index) is > 0 and var first ? history.Stamps(first, index).ToArray() : [];
        if (entries.Length < 2)
            return null;
        var last = entries.Zip(entries.Skip(1)).MaxBy(pair => pair.Second.At - pair.First.At).First;
        return row with
        {
            FromIndex = last.Index,
            From = last.At,
            Why = "the hosts were shut down; counted from the last event before that",
        };
    }

    /// <summary>The outage from the moment when the slot had stopped. The event may have waited for a last
    /// push.</summary>
    private OutageRow SinceStopped(OutageRow row, long index, DateTimeOffset at)
    {
        if (
            history.Effective(index, index, row.Slot, "resource.stopped").FirstOrDefault()
            is not { Detail: not null } late
        )
            return row with { FromIndex = index, From = at };
        var from = NotBefore(row, at - TimeIn(late));
        var entry = history.Stamps(row.FromIndex, index).LastOrDefault(e => e.At <= from);
        return row with { FromIndex = Math.Max(entry.Index, row.FromIndex), From = from };
    }

    /// <summary>The outage from the moment when the slots that need this one had stopped.</summary>
    /// <param name="before">The entry in which the slot itself is stopped.</param>
    private OutageRow InTurn(OutageRow row, long before) =>
        Users[row.Slot]
            .SelectMany(user => history.Effective(row.FromIndex + 1, before - 1, user, "resource.stopped"))
            .OrderBy(e => e.Index)
            .Select(e => row with { FromIndex = e.Index, From = e.At })
            .LastOrDefault(row);

    private static DateTimeOffset NotBefore(OutageRow row, DateTimeOffset at) => at > row.From ? at : row.From;

    /// <summary>The milliseconds with which the detail of an event begins.</summary>
    private static TimeSpan TimeIn(EventLine line) =>
        long.TryParse(line.Detail?.Split(' ')[0], CultureInfo.InvariantCulture, out var milliseconds)
            ? TimeSpan.FromMilliseconds(milliseconds)
            : TimeSpan.Zero;
}
