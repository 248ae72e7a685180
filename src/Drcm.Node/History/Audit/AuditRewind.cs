using Drcm.StateMachine;

namespace Drcm.Node.History.Audit;

/// <summary>Removes the rows of all entries after an index, so that they can be written again. Older rows stay, because
/// the log no longer has their entries.</summary>
internal static class AuditRewind
{
    /// <param name="to">Index before the oldest entry that the log still has.</param>
    public static void Run(AuditDatabase database, LogIndex to)
    {
        if (database.Number(AuditProjector.AppliedKey) <= to.Value)
            return;
        database.Begin();
        database.Execute(
            $"""
            delete from event_rows where id >= {(to.Value + 1) * AuditSchema.OrdinalsPerEntry};
            delete from ownership_rows where token > {to};
            update ownership_rows set until_idx = null, until_ms = null, until_cause = null where until_idx > {to};
            delete from outage_rows where from_idx > {to};
            update outage_rows set until_idx = null, until_ms = null, owner = null where until_idx > {to};
            delete from node_intervals where from_idx > {to};
            update node_intervals set until_idx = null, until_ms = null where until_idx > {to};
            delete from needs where from_idx > {to};
            update needs set until_idx = null where until_idx > {to};
            delete from bad_checks where from_idx > {to};
            update bad_checks set until_idx = null, until_ms = null, owner = null where until_idx > {to};
            delete from gaps where to_idx > {to};
            """
        );
        database.Set(AuditProjector.AppliedKey, to.Value);
        database.Commit();
    }
}
