namespace Drcm.StateMachine.Events.Databases;

/// <summary>Compares the WAL of a copy with the promotions in the log, to find out whether the copy has diverged from
/// the primary's timelines. The rules are those of docs/internals/postgres.md.</summary>
public static class Lineage
{
    /// <summary>The smallest page of WAL with which PostgreSQL can be built.</summary>
    private const int PageBytesMin = 1024;

    /// <summary>Whether the primary has all WAL of the copy, so that the copy may receive the rest. PostgreSQL does not
    /// check that before it confirms commits in the name of the copy.</summary>
    /// <param name="history">The promotions so far, the newest last.</param>
    public static bool Contains(ImmutableArray<Promotion> history, WalEnd end)
    {
        // This comes first: after an accepted loss, the primary's timeline may have a number that was left before.
        if (history.IsEmpty || end.Timeline > history[^1].From.Timeline)
            return true;
        // A promotion that was not carried out is followed by another one from the same timeline: the last one counts.
        return end.Position <= history.LastOrDefault(p => p.From.Timeline == end.Timeline)?.From.Position;
    }

    /// <summary>The timelines from which a promotion can have begun the one with these forks; 0: none is known. After
    /// an interrupted promotion, PostgreSQL also lists that timeline, which has no WAL.</summary>
    public static int[] Parents(ImmutableArray<WalEnd> forks) =>
        forks.IsEmpty ? [0] : [.. forks.Where(f => f.Position >= forks[^1].Position).Select(f => f.Timeline)];

    /// <summary>Whether the log knows the timeline of a copy, or has a promotion that can have begun it. Any other
    /// timeline, such as one from a promotion by hand, does not count (rule 9).</summary>
    /// <param name="parent">The parent of that timeline; 0: unknown.</param>
    public static bool Explains(ImmutableArray<Promotion> history, int timeline, int parent) =>
        history.IsEmpty
        || parent == 0
        || timeline <= history[0].From.Timeline
        || history.Any(p => p.From.Timeline == parent || p.From.Timeline == timeline);

    /// <summary>Whether a copy that has run as a primary was itself promoted by the log (rule 9). Another copy may have
    /// begun a timeline with the same number, even at the same position.</summary>
    /// <param name="used">The newest promotion that the copy has used.</param>
    /// <param name="parent">The parent of the copy's timeline.</param>
    public static bool HasPromoted(
        ImmutableArray<Promotion> history,
        string copy,
        LogIndex used,
        int timeline,
        int parent
    ) =>
        (
            history.LastOrDefault(p => p.From.Timeline == parent) is { } last
            && last.At == used
            && used != LogIndex.None
            && last.Copy == copy
        ) || (history[^1].Copy == copy && history[^1].From.Timeline == timeline);

    /// <summary>Whether a new timeline lacks records that its copy had reported. WAL that ends within a record ends
    /// with a page, and the timeline rightly begins before that record.</summary>
    public static bool IsEarly(WalEnd fork, WalEnd reported) =>
        reported.Position != long.MaxValue
        && fork.Timeline == reported.Timeline
        && fork.Position < reported.Position
        && EndsRecord(reported);

    /// <summary>Whether flushed WAL that ends here surely ends with a whole record. Otherwise it ends with a page.
    /// </summary>
    public static bool EndsRecord(WalEnd end) => end.Position % PageBytesMin != 0;

    /// <summary>The promotion whose copy has written a timeline; null: the history does not have it.</summary>
    public static Promotion? Beginning(ImmutableArray<Promotion> history, int timeline) =>
        history.LastOrDefault(p => p.From.Timeline < timeline);

    /// <summary>The position from which a primary has continued without records that it had already sent to a replica,
    /// for example after its disk was set back to a snapshot (rule 11).</summary>
    /// <param name="whole">End of the replica's last whole record.</param>
    /// <returns>Null: no primary has done that, or the history has these records all the same.</returns>
    public static WalEnd? SetBackTo(ImmutableArray<Promotion> history, WalEnd whole) =>
        Contains(history, whole) || Beginning(history, whole.Timeline) is not { } begun
            ? null
            : history.FirstOrDefault(p => p.At > begun.At && p.Copy == begun.Copy && p.From < whole)?.From;
}
