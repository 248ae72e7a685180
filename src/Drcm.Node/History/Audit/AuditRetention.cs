using Drcm.Node.Host.Clock;

namespace Drcm.Node.History.Audit;

/// <summary>Deletes the oldest rows: by age, and when the file exceeds its size limit. The order of the log decides
/// which rows are oldest. The clocks of several leaders stamped them, and one wrong clock must neither keep a row nor
/// delete its neighbours: stamps before <see cref="HostClock.Earliest"/> or in the future are ignored. SQLite reuses
/// freed pages; the file itself does not shrink.</summary>
internal static class AuditRetention
{
    public const string PrunedKey = "pruned_up_to";

    /// <summary>Most events of one transaction, which keeps it short.</summary>
    private const int EventsPerStep = 10_000;

    /// <summary>Share of the file that is deleted when it is too large, so that a small file keeps most of its
    /// content.</summary>
    private const int SharePerStep = 10;

    /// <summary>Most steps of one call; the next call continues.</summary>
    private const int StepsMax = 10;

    /// <summary>The clocks of leaders differ by less than this.</summary>
    private static readonly TimeSpan AheadMax = TimeSpan.FromDays(1);

    private static readonly long Earliest = HostClock.Earliest.ToUnixTimeMilliseconds();

    /// <param name="now">Current time by <see cref="HistoryClock"/>.</param>
    /// <returns>Number of deleted events.</returns>
    public static int Prune(AuditDatabase database, AuditOptions options, DateTimeOffset now)
    {
        var pruned = 0;
        var (cutoff, latest) = (
            (now - options.KeepFor).ToUnixTimeMilliseconds(),
            (now + AheadMax).ToUnixTimeMilliseconds()
        );
        for (
            var step = 0;
            step < StepsMax && database.Connection.Number("select min(id) / 2048 from event_rows") is { } oldest;
            step++
        )
        {
            var newest = database.Connection.Number("select max(id) / 2048 from event_rows") ?? oldest;
            var bound = database.Connection.Number(
                $"select id / 2048 from event_rows order by id limit 1 offset {EventsPerStep}"
            ) ?? newest;
            var upTo = LastOld(database, cutoff, latest, bound) ?? oldest - 1;
            if (UsedBytes(database) > options.BytesMax)
                upTo = Math.Max(upTo, Math.Min(bound, oldest + (newest - oldest) / SharePerStep));
            if (upTo < oldest)
                break;
            pruned += Drop(database, upTo, latest);
        }
        return pruned;
    }

    public static long UsedBytes(AuditDatabase database) =>
        database.Connection.Number(
            "select (p.page_count - f.freelist_count) * s.page_size from pragma_page_count p, pragma_freelist_count f, "
                + "pragma_page_size s"
        ) ?? 0;

    /// <summary>Time stamp of the newest event that has a credible one; null: there is none.</summary>
    public static DateTimeOffset? NewestEvent(AuditDatabase database) =>
        database.Connection.Number($"select at_ms from event_rows where at_ms >= {Earliest} order by id desc limit 1")
            is { } at
            ? DateTimeOffset.FromUnixTimeMilliseconds(at)
            : null;

    /// <summary>Index of the last old entry before the first young one, at most <paramref name="bound"/>; null: there
    /// is none.</summary>
    private static long? LastOld(AuditDatabase database, long cutoff, long latest, long bound)
    {
        var young = database.Connection.Number(
            $"select id from event_rows where id < ({bound} + 1) * 2048 and at_ms between {cutoff} and {latest} "
                + "order by id limit 1"
        )
            ?? (bound + 1) * AuditSchema.OrdinalsPerEntry;
        return database.Connection.Number(
            $"select id / 2048 from event_rows where id < {young} and at_ms between {Earliest} and {cutoff - 1} order "
                + "by id desc limit 1"
        );
    }

    /// <summary>Deletes the events up to the index, and the intervals that had ended by then. Other intervals stay,
    /// however long they last, and get a copy of their reason if its event is deleted.</summary>
    private static int Drop(AuditDatabase database, long upTo, long latest)
    {
        database.Begin();
        var end = (upTo + 1) * AuditSchema.OrdinalsPerEntry;
        var at = database.Connection.Number($"select max(at_ms) from event_rows where id < {end} and at_ms <= {latest}")
            ?? 0;
        database.Execute(
            $"""
            delete from ownership_rows where until_idx <= {upTo};
            delete from outage_rows where until_idx <= {upTo};
            update ownership_rows set why = (select reason from event_rows where id = why)
                where typeof(why) = 'integer' and why < {end};
            update outage_rows set why = (select reason from event_rows where id = why)
                where typeof(why) = 'integer' and why < {end};
            delete from node_intervals where until_idx <= {upTo};
            delete from needs where until_idx <= {upTo};
            delete from bad_checks where until_idx <= {upTo};
            delete from gaps where to_idx <= {upTo};
            delete from script_runs where at_ms <= {at};
            delete from event_rows where id < {end};
            """
        );
        var count = (int)(database.Connection.Number("select changes()") ?? 0);
        database.Set(PrunedKey, upTo);
        database.Commit();
        return count;
    }
}
