namespace Drcm.Node.History.AuditTool;

/// <summary>Nothing is recorded while most hosts are off. So the history has their outages only from the entry in
/// which the hosts were back.</summary>
internal static class HostsOff
{
    /// <returns>The whole outage, as far as the log tells it; null: it is not one of these.</returns>
    public static OutageRow? Of(AuditQueries history, OutageRow row)
    {
        if (row.Cause == "reboot" && history.CountIn(row.FromIndex, "node.started") > 1)
            return row with { IsExact = false, Why = "several hosts were off; the log does not tell since when" };
        if (row.Cause != "shutdown" || history.CountIn(row.FromIndex, "slot.revoked", row.Slot) > 0)
            return null;
        if (history.ShutdownBefore(row.FromIndex) is not (> 0 and var shutdown))
            return null;
        var entries = history.Stamps(shutdown, row.FromIndex).ToArray();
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
}
