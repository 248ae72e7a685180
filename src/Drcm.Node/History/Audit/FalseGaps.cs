namespace Drcm.Node.History.Audit;

/// <summary>Releases before feature level 6 recorded a gap whenever one of two nodes continued alone. It has only the
/// index at which the new log begins, and no entry ever had that index.</summary>
internal static class FalseGaps
{
    /// <summary>How far after the beginning of a log its <c>quorum.solo_entered</c> is looked for. The leader's first
    /// decision has it.</summary>
    private const int EntriesMax = 100;

    /// <summary>A new log has terms of its own. So if the first event after a gap has the term of
    /// <c>quorum.solo_entered</c>, no event of the former log is between the gap and the new log.</summary>
    private static readonly string Query = $"""
        select to_idx from gaps where from_idx = to_idx and exists (
            select 1 from events
            where id between to_idx * 2048 and (to_idx + {EntriesMax}) * 2048 and event = 'quorum.solo_entered'
                and term = (select term from event_rows where id > to_idx * 2048 order by id limit 1))
        """;

    /// <summary>Deletes these rows. Without any, it does not write to the file.</summary>
    public static void Remove(AuditDatabase database)
    {
        foreach (var index in database.Connection.Rows(Query, row => row.GetInt64(0)).ToArray())
            database.Connection.Execute("delete from gaps where to_idx = $1", index);
    }
}
