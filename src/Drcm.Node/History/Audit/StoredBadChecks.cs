using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;

namespace Drcm.Node.History.Audit;

/// <summary>Keeps the table <c>bad_checks</c>: when each address was on a node where one of its checks was
/// bad.</summary>
internal sealed class StoredBadChecks(AuditDatabase database)
{
    /// <summary>Earlier releases do not look at this table, so the file keeps its version.</summary>
    public const string Table = """
        create table if not exists bad_checks (
            slot text not null, from_idx integer not null, from_ms integer not null, why text not null,
            until_idx integer, until_ms integer, owner text,
            primary key (slot, from_idx)) without rowid;
        """;

    private readonly HashSet<string> _open = new(
        database.Connection.Rows("select slot from bad_checks where until_idx is null", r => r.GetString(0)),
        StringComparer.Ordinal
    );

    /// <summary>Makes the open rows agree with a state, within the caller's transaction.</summary>
    public void Keep(ClusterState state, DateTimeOffset at)
    {
        var bad = Availability.WithBadChecks(state).DistinctBy(b => b.Slot).ToDictionary(b => $"{b.Slot}", b => b.Why);
        var (index, time) = (state.Version.Value, at.ToUnixTimeMilliseconds());
        foreach (var slot in _open.Where(slot => !bad.ContainsKey(slot)).ToArray())
        {
            var owner = state.Slots.Values.FirstOrDefault(s => $"{s.Id}" == slot)?.Owner?.Value;
            database.Connection.Execute(
                "update bad_checks set until_idx = $2, until_ms = $3, owner = $4 where slot = $1 and until_idx is null",
                slot,
                index,
                time,
                owner ?? (object)DBNull.Value
            );
            _open.Remove(slot);
        }

        foreach (var (slot, why) in bad.Where(b => _open.Add(b.Key)))
        {
            database.Connection.Execute(
                "insert or replace into bad_checks values ($1, $2, $3, $4, null, null, null)",
                slot,
                index,
                time,
                why
            );
        }
    }
}
