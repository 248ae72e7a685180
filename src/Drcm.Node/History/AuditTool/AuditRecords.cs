using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Reconciliation;
using Microsoft.Data.Sqlite;

namespace Drcm.Node.History.AuditTool;

/// <summary>Entries that this node does not have.</summary>
internal sealed record GapRow(long From, long To, DateTimeOffset Noticed, string Why);

/// <summary>One row of <c>ownership</c>.</summary>
internal sealed record OwnershipRow(
    string Slot,
    long Token,
    string Owner,
    string Kind,
    string Cause,
    string Why,
    DateTimeOffset From,
    DateTimeOffset? Started,
    long? UntilIndex,
    DateTimeOffset? Until,
    string? UntilCause
)
{
    public const string Columns =
        "select slot, token, owner, kind, cause, why, from_ms, started_ms, until_idx, until_ms, "
        + "until_cause from ownership";

    /// <summary>The home node taking a slot because its owner is lost is a takeover. The history still stores this as
    /// <c>failback</c>, the word of its first release.</summary>
    private static string KindOf(string kind, string cause) =>
        kind == "failback" && cause is "death" or "fenced" or "reboot" or "failures" or "trouble" or "failed_stop"
            ? "takeover"
            : kind;

    public static OwnershipRow Of(SqliteDataReader r) =>
        new(
            r.GetString(0),
            r.GetInt64(1),
            r.GetString(2),
            KindOf(r.GetString(3), r.GetString(4)),
            r.GetString(4),
            Secrets.Shown(r.GetString(5)),
            AuditQueries.Time(r.GetInt64(6)),
            Cells.Time(r, 7),
            r.IsDBNull(8) ? null : r.GetInt64(8),
            Cells.Time(r, 9),
            Cells.Text(r, 10)
        );

    /// <summary>The assignment was in force after this entry.</summary>
    public bool Holds(long index) => UntilIndex is null || UntilIndex > index;
}

/// <summary>One row of <c>outages</c>.</summary>
/// <param name="Silence">How long the owner may have been gone before <paramref name="From"/>.</param>
/// <param name="Owner">The node that ended the outage; null: none yet, or the slot left the configuration.</param>
internal sealed record OutageRow(
    string Slot,
    long FromIndex,
    DateTimeOffset From,
    TimeSpan Silence,
    string Cause,
    string Why,
    long? UntilIndex,
    DateTimeOffset? Until,
    string? Owner
)
{
    public const string Columns =
        "select slot, from_idx, from_ms, silence_ms, cause, why, until_idx, until_ms, owner from outages";

    public static OutageRow Of(SqliteDataReader r) =>
        new(
            r.GetString(0),
            r.GetInt64(1),
            AuditQueries.Time(r.GetInt64(2)),
            TimeSpan.FromMilliseconds(r.GetInt64(3)),
            r.GetString(4),
            Secrets.Shown(r.GetString(5)),
            r.IsDBNull(6) ? null : r.GetInt64(6),
            Cells.Time(r, 7),
            Cells.Text(r, 8)
        );

    /// <summary>The entry under which the history has it; <see cref="FromIndex"/> may be later.</summary>
    public long StoredIndex { get; init; } = FromIndex;

    /// <summary>The slot that failed or stopped first, if it is another one than <see cref="Slot"/>.</summary>
    public string? BecauseOf { get; init; }

    /// <summary>False: this node does not know the end, and <see cref="Until"/> is the earliest possible one.</summary>
    public bool IsExact { get; init; } = true;

    /// <summary>The resource was well when its owner was told to stop it.</summary>
    public bool IsPlanned =>
        Cause is "operator" or "standby" or "shutdown" or "trouble" or "failback" or "configuration" or "stopped";

    /// <summary>The earliest time at which the owner may have failed.</summary>
    public DateTimeOffset Since => From - Silence;

    public bool Holds(long index) => UntilIndex is null || UntilIndex > index;

    /// <summary>Length of the outage, including the silence before it was noticed.</summary>
    public TimeSpan Length(DateTimeOffset now) =>
        (Until ?? now) - Since is var length && length > TimeSpan.Zero ? length : TimeSpan.Zero;
}

/// <summary>One row of <c>needs</c>.</summary>
internal sealed record NeedRow(string Subject, string Slot, bool IsCopy, long FromIndex, long? UntilIndex);

/// <summary>An event <c>resource.failed</c> or <c>resource.repaired</c> that took effect.</summary>
internal sealed record FailureRow(string Slot, long Token, long Index, DateTimeOffset At, string Detail, string Reason)
{
    public bool IsRepaired { get; init; }

    /// <summary>A start has failed, so the resource did not run before either.</summary>
    public bool IsOfStart => FailureDetail.IsOfStart(Detail);
}

/// <summary>A run of a script on this node. Monitors are stored only if they failed.</summary>
internal sealed record RunRow(DateTimeOffset Began, DateTimeOffset Ended, bool IsGoodStart);

internal static class Cells
{
    public static DateTimeOffset? Time(SqliteDataReader reader, int place) =>
        reader.IsDBNull(place) ? null : AuditQueries.Time(reader.GetInt64(place));

    public static string? Text(SqliteDataReader reader, int place) =>
        reader.IsDBNull(place) ? null : reader.GetString(place);
}
