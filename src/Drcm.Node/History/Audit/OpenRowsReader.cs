using Drcm.StateMachine;
using Drcm.StateMachine.Views.History;
using Microsoft.Data.Sqlite;

namespace Drcm.Node.History.Audit;

/// <summary>Reads the intervals that have not ended from the tables.</summary>
internal static class OpenRowsReader
{
    /// <exception cref="AuditDamagedException">A stored name or word is not valid.</exception>
    /// <exception cref="SqliteException">The file is damaged.</exception>
    public static OpenRows Read(SqliteConnection connection) =>
        OpenRows.From(
            connection.Rows(
                "select slot, token, owner, started_ms is not null from ownership where until_idx is null",
                r =>
                    KeyValuePair.Create(
                        Slot(r),
                        new OpenOwnership(new(r.GetInt64(1)), new(r.GetString(2)), r.GetBoolean(3))
                    )
            ),
            connection.Rows("select slot, from_idx, cause from outages where until_idx is null", r =>
                KeyValuePair.Create(Slot(r), new OpenOutage(new(r.GetInt64(1)), Cause(r.GetString(2))))
            ),
            connection.Rows("select node, from_idx, status, standby from node_intervals where until_idx is null", r =>
                KeyValuePair.Create(
                    new NodeId(r.GetString(0)),
                    new OpenNode(
                        new(r.GetInt64(1)),
                        AuditWords.Status(r.GetString(2)),
                        AuditWords.Standby(r.GetString(3))
                    )
                )
            ),
            connection.Rows("select slot, max(token), owner from ownership group by slot", r =>
                KeyValuePair.Create(Slot(r), new NodeId(r.GetString(2)))
            )
        );

    private static SlotId Slot(SqliteDataReader row) =>
        SlotId.TryParse(row.GetString(0), out var slot)
            ? slot
            : throw new AuditDamagedException($"'{row.GetString(0)}' is no slot");

    private static AuditCause Cause(string word) =>
        AuditCauses.TryParse(word, out var cause)
            ? cause
            : throw new AuditDamagedException($"'{word}' is unknown to this release");
}
