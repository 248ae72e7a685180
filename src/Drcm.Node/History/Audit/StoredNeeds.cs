using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Views.History;

namespace Drcm.Node.History.Audit;

/// <summary>Keeps the table <c>needs</c>: which slots each slot and group needed for its clients, and when. So reports
/// know the groups of the past, and need no cm.cfg.</summary>
internal static class StoredNeeds
{
    /// <summary>Earlier releases do not look at this table, so the file keeps its version.</summary>
    public const string Table = """
        create table if not exists needs (
            subject text not null, slot text not null, is_copy integer not null,
            from_idx integer not null, until_idx integer,
            primary key (subject, slot, from_idx)) without rowid;
        """;

    /// <summary>The changes that make the open rows agree with a configuration.</summary>
    public static (ClientNeed[] Ended, ClientNeed[] Begun) Changes(
        AuditDatabase database,
        ClusterDefinition? definition
    )
    {
        var open = database
            .Connection.Rows("select subject, slot, is_copy from needs where until_idx is null", r =>
                SlotId.TryParse(r.GetString(1), out var slot)
                    ? new ClientNeed(r.GetString(0), slot, r.GetBoolean(2))
                    : throw new AuditDamagedException($"'{r.GetString(1)}' is no slot")
            )
            .ToArray();
        var wanted = ClientNeeds.Of(definition);
        return ([.. open.Except(wanted)], [.. wanted.Except(open)]);
    }

    /// <summary>Writes within the caller's transaction.</summary>
    public static void Write(AuditDatabase database, (ClientNeed[] Ended, ClientNeed[] Begun) changes, LogIndex at)
    {
        using var end = new Statement(
            database.Connection,
            "update needs set until_idx = ?3 where subject = ?1 and slot = ?2 and until_idx is null"
        );
        using var begin = new Statement(
            database.Connection,
            "insert or replace into needs values (?1, ?2, ?3, ?4, null)"
        );
        foreach (var need in changes.Ended)
            end.With(1, need.Subject).With(2, $"{need.Slot}").With(3, at.Value).Run();
        foreach (var need in changes.Begun)
            begin.With(1, need.Subject).With(2, $"{need.Slot}").With(3, need.IsCopy ? 1L : 0L).With(4, at.Value).Run();
    }

    public static bool IsEmpty(AuditDatabase database) => database.Connection.Number("select 1 from needs") is null;
}
