namespace Drcm.StateMachine.Views.History;

/// <summary>Reads the tables of docs/internals/audit-tables.md for <see cref="Outages"/>. Rows come in the order of
/// the log, and ranges include both ends.</summary>
public interface IAuditHistory
{
    /// <summary>Newest entry of the log that the history has.</summary>
    long Applied { get; }

    /// <summary>From this entry on, the log has the end of each repair; 0: it does not yet.</summary>
    long RepairsFrom { get; }

    /// <summary>The events of these types that took effect in these entries.</summary>
    /// <param name="slot">Null: about anything.</param>
    IEnumerable<EventLine> Effective(long from, long upTo, string? slot, params string[] names);

    /// <summary>The times of these entries.</summary>
    IEnumerable<(long Index, DateTimeOffset At)> Stamps(long from, long upTo);

    /// <summary>The newest entry before that one in which a node began to shut down; 0: none.</summary>
    long ShutdownBefore(long index);

    OwnershipRow? NewestOwnership(string slot, long upTo);

    OutageRow? NewestOutage(string slot, long upTo);

    IEnumerable<OutageRow> OutagesFrom(string slot, long from);

    /// <summary>What slots and groups needed in that time, at least in part.</summary>
    IEnumerable<NeedRow> Needs(AuditSpan span);

    /// <summary>The times in which addresses were where one of their checks was bad.</summary>
    IEnumerable<OutageRow> BadChecks(AuditSpan span);

    /// <summary>The scripts that this node ran for an assignment, and that ended between two times.</summary>
    IEnumerable<RunRow> Runs(OwnershipRow owned, DateTimeOffset from, DateTimeOffset upTo);
}

/// <summary>A part of the history, by time and by entries. The order of the log decides, because the time stamps come
/// from the clocks of several leaders.</summary>
/// <param name="After">The newest entry before this part.</param>
/// <param name="UpTo">The newest entry of this part.</param>
/// <param name="Before">As <paramref name="UpTo"/>, but includes a gap that follows it.</param>
public sealed record AuditSpan(long After, long UpTo, long Before, DateTimeOffset Since, DateTimeOffset Until)
{
    public static AuditSpan All { get; } = new(0, long.MaxValue, long.MaxValue, default, DateTimeOffset.MaxValue);
}

/// <summary>One row of <c>ownership</c>.</summary>
public sealed record OwnershipRow(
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
    /// <summary>The assignment was in force after this entry.</summary>
    public bool Holds(long index) => UntilIndex is null || UntilIndex > index;
}

/// <summary>One row of <c>outages</c>.</summary>
/// <param name="Silence">How long the owner may have been gone before <paramref name="From"/>.</param>
/// <param name="Owner">The node that ended the outage; null: none yet, or the slot left the configuration.</param>
public sealed record OutageRow(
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
public sealed record NeedRow(string Subject, string Slot, bool IsCopy, long FromIndex, long? UntilIndex);

/// <summary>A run of a script on this node. Monitors are stored only if they failed.</summary>
public sealed record RunRow(DateTimeOffset Began, DateTimeOffset Ended, bool IsGoodStart, bool IsStop);
