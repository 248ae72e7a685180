using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Views.History;
using Microsoft.Data.Sqlite;

namespace Drcm.Node.History.AuditTool;

/// <summary>Entries that this node does not have.</summary>
internal sealed record GapRow(long From, long To, DateTimeOffset Noticed, string Why);

/// <summary>Reads rows of audit.db, each with the columns of its query.</summary>
internal static class AuditRecords
{
    public const string FromEvents =
        "select idx, ordinal, term, at_ms, actor, event, node, resource, slot, token, detail, reason, is_effective "
        + "from events";

    public const string FromOwnership =
        "select slot, token, owner, kind, cause, why, from_ms, started_ms, until_idx, until_ms, "
        + "until_cause from ownership";

    public const string FromOutages =
        "select slot, from_idx, from_ms, silence_ms, cause, why, until_idx, until_ms, owner from outages";

    public static EventLine Event(SqliteDataReader r) =>
        new(
            r.GetInt64(0),
            r.GetInt32(1),
            r.GetInt64(2),
            r.Time(3),
            r.GetString(4),
            r.GetString(5),
            r.Text(6),
            r.Text(7),
            r.Text(8),
            r.Number(9),
            Secrets.Shown(r.Text(10)),
            Secrets.Shown(r.GetString(11)),
            r.GetBoolean(12)
        );

    public static OwnershipRow Ownership(SqliteDataReader r) =>
        new(
            r.GetString(0),
            r.GetInt64(1),
            r.GetString(2),
            KindOf(r.GetString(3), r.GetString(4)),
            r.GetString(4),
            Secrets.Shown(r.GetString(5)),
            r.Time(6),
            r.IsDBNull(7) ? null : r.Time(7),
            r.Number(8),
            r.IsDBNull(9) ? null : r.Time(9),
            r.Text(10)
        );

    public static OutageRow Outage(SqliteDataReader r) =>
        new(
            r.GetString(0),
            r.GetInt64(1),
            r.Time(2),
            TimeSpan.FromMilliseconds(r.GetInt64(3)),
            r.GetString(4),
            Secrets.Shown(r.GetString(5)),
            r.Number(6),
            r.IsDBNull(7) ? null : r.Time(7),
            r.Text(8)
        );

    public static DateTimeOffset Time(this SqliteDataReader r, int place) =>
        DateTimeOffset.FromUnixTimeMilliseconds(r.GetInt64(place));

    public static long? Number(this SqliteDataReader r, int place) => r.IsDBNull(place) ? null : r.GetInt64(place);

    private static string? Text(this SqliteDataReader r, int place) => r.IsDBNull(place) ? null : r.GetString(place);

    /// <summary>The home node taking a slot because its owner is lost is a takeover. The history still stores this as
    /// <c>failback</c>, the word of its first release.</summary>
    private static string KindOf(string kind, string cause) =>
        kind == "failback" && cause is "death" or "fenced" or "reboot" or "failures" or "trouble" or "failed_stop"
            ? "takeover"
            : kind;
}
