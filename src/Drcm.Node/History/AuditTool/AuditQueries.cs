using Drcm.Node.History.Audit;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Views.History;
using Microsoft.Data.Sqlite;

namespace Drcm.Node.History.AuditTool;

/// <summary>audit.db, open for reading; beside a running daemon, or without one.</summary>
internal sealed class AuditQueries : IDisposable
{
    private const int CannotOpen = 14;

    /// <summary>How far the clock of this node, which stamps runs of scripts, may be ahead of the leader's, which
    /// stamps events.</summary>
    private static readonly TimeSpan ClockError = TimeSpan.FromMinutes(1);

    /// <summary>How long after a failure the start that repaired it is looked for.</summary>
    public static readonly TimeSpan RepairMax = TimeSpan.FromHours(1);

    private readonly SqliteConnection _connection;
    private bool? _hasNeeds;

    private AuditQueries(SqliteConnection connection) => _connection = connection;

    /// <exception cref="SqliteException">The file is damaged, or this user may not read it.</exception>
    /// <exception cref="AuditDamagedException">The file belongs to another release.</exception>
    public static AuditQueries Open(string path)
    {
        var connection = Connect(path);
        var history = new AuditQueries(connection);
        var version = history.Number("select user_version from pragma_user_version");
        if (version == AuditSchema.Version)
            return history;
        history.Dispose();
        throw new AuditDamagedException(
            $"{path} has tables of version {version}; this release reads {AuditSchema.Version}: "
                + "use the drcm of the release that wrote it"
        );
    }

    /// <summary>Newest entry of the log that the history has.</summary>
    public long Applied => Number($"select value from meta where key = '{AuditProjector.AppliedKey}'");

    /// <summary>Events up to this entry were deleted (retention); 0: none.</summary>
    public long PrunedUpTo => Number($"select value from meta where key = '{AuditRetention.PrunedKey}'");

    /// <summary>False for a file that only earlier releases have written.</summary>
    private bool HasNeeds => _hasNeeds ??= Number("select count(*) from sqlite_master where name = 'needs'") > 0;

    /// <summary>What slots and groups needed in that time, at least in part.</summary>
    public IEnumerable<NeedRow> Needs(AuditSpan span) =>
        !HasNeeds
            ? []
            : _connection.Rows(
                "select subject, slot, is_copy, from_idx, until_idx from needs "
                    + "where from_idx <= $2 and (until_idx is null or until_idx > $1)",
                r => new NeedRow(
                    r.GetString(0),
                    r.GetString(1),
                    r.GetBoolean(2),
                    r.GetInt64(3),
                    r.IsDBNull(4) ? null : r.GetInt64(4)
                ),
                span.After,
                span.Before
            );

    /// <summary>The times in which addresses were where one of their checks was bad, in the order of the log.</summary>
    public IEnumerable<OutageRow> BadChecks(AuditSpan span) =>
        Number("select count(*) from sqlite_master where name = 'bad_checks'") == 0
            ? []
            : _connection.Rows(
                "select slot, from_idx, from_ms, 0, 'check', why, until_idx, until_ms, owner from bad_checks "
                    + "where from_idx <= $2 and (until_idx is null or until_idx > $1) order by from_idx",
                OutageRow.Of,
                span.After,
                span.Before
            );

    /// <summary>From this entry on, the log has the end of each repair; 0: it does not yet.</summary>
    public long RepairsFrom => Number($"select value from meta where key = '{AuditProjector.RepairsKey}'");

    /// <summary>Failures and repairs in the entries between two indexes, in the order of the log.</summary>
    public IEnumerable<FailureRow> Failures(long after, long upTo) =>
        _connection.Rows(
            "select s.name, e.token, e.id / 2048, e.at_ms, coalesce(e.detail, ''), e.reason, "
                + "k.name = 'resource.repaired' "
                + "from event_rows e cross join names s on s.id = e.slot cross join names k on k.id = e.event "
                + "where e.id >= ($1 + 1) * 2048 and e.id < ($2 + 1) * 2048 "
                + "and e.event in (select id from names where name in ('resource.failed', 'resource.repaired')) "
                + "and e.is_effective order by e.id",
            r => new FailureRow(
                r.GetString(0),
                r.GetInt64(1),
                r.GetInt64(2),
                Time(r.GetInt64(3)),
                Secrets.Shown(r.GetString(4)),
                Secrets.Shown(r.GetString(5))
            )
            {
                IsRepaired = r.GetBoolean(6),
            },
            after,
            upTo
        );

    /// <summary>The restarts that drcm has not made, in the entries between two indexes. Their owner is not set.
    /// </summary>
    public IEnumerable<OutageRow> Restarts(long after, long upTo) =>
        _connection.Rows(
            "select s.name, e.id / 2048, e.at_ms - cast(e.detail as integer), 0, 'repair', e.reason, e.id / 2048, "
                + "e.at_ms, null from event_rows e cross join names s on s.id = e.slot "
                + "where e.id >= ($1 + 1) * 2048 and e.id < ($2 + 1) * 2048 "
                + "and e.event = (select id from names where name = 'resource.restarted') "
                + "and e.is_effective order by e.id",
            OutageRow.Of,
            after,
            upTo
        );

    /// <summary>The scripts that this node ran for an assignment, and that ended between two times.</summary>
    public IEnumerable<RunRow> Runs(OwnershipRow owned, DateTimeOffset from, DateTimeOffset to) =>
        _connection.Rows(
            "select at_ms - duration_ms, at_ms, action = 'start' and outcome = 'succeeded' from script_runs "
                + "where at_ms between $1 and $2 and resource = $3 and token = $4 order by at_ms, id",
            r => new RunRow(Time(r.GetInt64(0)), Time(r.GetInt64(1)), r.GetBoolean(2)),
            Milliseconds(from),
            Milliseconds(to),
            owned.Slot[..owned.Slot.LastIndexOf('@')],
            owned.Token
        );

    public IEnumerable<GapRow> Gaps() =>
        _connection.Rows("select from_idx, to_idx, noticed_ms, why from gaps order by to_idx", r => new GapRow(
            r.GetInt64(0),
            r.GetInt64(1),
            Time(r.GetInt64(2)),
            r.GetString(3)
        ));

    /// <summary>Every slot that ever had an owner or an outage.</summary>
    public IReadOnlyList<string> Slots() =>
        [
            .. Distinct("ownership_rows", "slot")
                .Union(Distinct("outage_rows", "slot"), StringComparer.Ordinal)
                .Order(StringComparer.Ordinal),
        ];

    public IReadOnlyList<string> Nodes() => [.. Distinct("node_intervals", "node")];

    /// <summary>The events of a part of the history, in the order of the log.</summary>
    public IEnumerable<EventLine> Events(AuditSpan span) =>
        _connection.Rows(
            "select idx, ordinal, term, at_ms, actor, event, node, resource, slot, token, detail, reason, "
                + "is_effective from events "
                + "where id >= ($1 + 1) * 2048 and id < ($2 + 1) * 2048 order by id",
            r => new EventLine(
                r.GetInt64(0),
                r.GetInt32(1),
                r.GetInt64(2),
                Time(r.GetInt64(3)),
                r.GetString(4),
                r.GetString(5),
                Cells.Text(r, 6),
                Cells.Text(r, 7),
                Cells.Text(r, 8),
                r.IsDBNull(9) ? null : r.GetInt64(9),
                Secrets.Shown(Cells.Text(r, 10)),
                Secrets.Shown(r.GetString(11)),
                r.GetBoolean(12)
            ),
            span.After,
            span.UpTo
        );

    /// <summary>The entries between two times.</summary>
    public AuditSpan Span(DateTimeOffset since, DateTimeOffset until)
    {
        var upTo = IndexAt(until);
        // Entries may be missing after the last one. The next stored entry then limits the gap.
        var next = IndexAfter(upTo);
        return new AuditSpan(
            IndexAt(since - TimeSpan.FromMilliseconds(1)),
            upTo,
            next == 0 ? long.MaxValue / AuditSchema.OrdinalsPerEntry - 1 : next - 1,
            since,
            until
        );
    }

    /// <summary>Assignments made in that time, in the order of the log.</summary>
    public IEnumerable<OwnershipRow> Ownership(string slot, AuditSpan span) =>
        _connection.Rows(
            $"{OwnershipRow.Columns} where slot = $1 and token > $2 and token <= $3 and from_ms between $4 and "
                + "$5 order by token",
            OwnershipRow.Of,
            slot,
            span.After,
            span.Before,
            Milliseconds(span.Since),
            Milliseconds(span.Until)
        );

    /// <summary>Assignments that were in force in that time, at least in part, the newest first. Includes those whose
    /// events have been deleted.</summary>
    public IEnumerable<OwnershipRow> Owners(string slot, DateTimeOffset since, DateTimeOffset until) =>
        _connection
            .Rows(
                $"{OwnershipRow.Columns} where slot = $1 and from_ms <= $2 order by token desc",
                OwnershipRow.Of,
                slot,
                Milliseconds(until)
            )
            .TakeWhile(r => r.Until is null || r.Until >= since);

    /// <summary>Outages that overlap that time, in the order of the log.</summary>
    public IEnumerable<OutageRow> Outages(string slot, AuditSpan span)
    {
        var former =
            NewestOutage(slot, span.After) is { } open && open.Holds(span.After)
                ? [open]
                : Enumerable.Empty<OutageRow>();
        var rows = _connection.Rows(
            $"{OutageRow.Columns} where slot = $1 and from_idx > $2 and from_idx <= $3 order by from_idx",
            OutageRow.Of,
            slot,
            span.After,
            span.Before
        );
        // An outage that is recorded when the hosts are back may have begun in that time.
        var next = _connection.Rows(
            $"{OutageRow.Columns} where slot = $1 and from_idx > $2 order by from_idx limit 1",
            OutageRow.Of,
            slot,
            span.Before
        );
        return former
            .Concat(rows)
            .Concat(next)
            .Select(row => HostsOff.Of(this, row) ?? SinceStop(row))
            .OfType<OutageRow>()
            .Where(o => o.FromIndex <= span.Before);
    }

    /// <summary>The events that took effect in these entries, including both ends.</summary>
    public IEnumerable<EventLine> Effective(long from, long upTo) =>
        Events(new AuditSpan(from - 1, upTo, upTo, default, default)).Where(e => e.IsEffective);

    /// <summary>The times of these entries, including both ends.</summary>
    public IEnumerable<(long Index, DateTimeOffset At)> Stamps(long from, long upTo) =>
        _connection.Rows(
            "select id / 2048, at_ms from event_rows where id between $1 * 2048 and $2 * 2048 and id % 2048 = 0 "
                + "order by id",
            r => (r.GetInt64(0), Time(r.GetInt64(1))),
            from,
            upTo
        );

    /// <summary>How many events of this name took effect in one entry.</summary>
    /// <param name="slot">Empty: about any.</param>
    public long CountIn(long index, string name, string slot = "") =>
        Number(
            "select count(*) from events where id >= $1 * 2048 and id < ($1 + 1) * 2048 and is_effective "
                + "and event = $2 and ($3 = '' or slot = $3)",
            index,
            name,
            slot
        );

    /// <summary>The newest entry before that one in which a node began to shut down; 0: none.</summary>
    public long ShutdownBefore(long index) =>
        Number(
            "select max(from_idx) from node_intervals where status = 'up' and standby = 'shutdown' and from_idx < $1",
            index
        );

    /// <summary>The history stores a planned outage from the entry that told the owner to stop the slot. This returns
    /// it from the moment when the stop began. The node that ran the stop script knows that. Others assume that a
    /// service stops as soon as it is its turn, and that an address, disk or crontab stops in no time.</summary>
    /// <returns>Null: the owner has not begun to stop the slot, so there is no outage.</returns>
    public OutageRow? SinceStop(OutageRow row)
    {
        if (
            !row.IsPlanned
            || NewestOwnership(row.Slot, row.FromIndex - 1) is not { Started: not null } former
            || !former.Holds(row.FromIndex)
        )
            return row;
        var ends = _connection
            .Rows(
                "select idx, at_ms from events where id >= ($1 + 1) * 2048 and id < ($2 + 1) * 2048 and is_effective "
                    + "and ((event = 'resource.unknown' and slot = $3) or (event = 'node.down' and node = $4)) "
                    + "order by id limit 1",
                r => (Index: r.GetInt64(0), At: Time(r.GetInt64(1))),
                row.FromIndex,
                former.UntilIndex ?? Applied,
                row.Slot,
                former.Owner
            )
            .ToArray();
        if (ends.Length == 0 && former is { UntilIndex: { } until, Until: { } at })
            ends = [(until, at)];
        var answers = SlotId.TryParse(row.Slot, out var id) && ClientNeeds.Answers(id.Resource.Kind);
        if (ends is not [var end])
            return answers && row.UntilIndex is null ? InTurn(row, Applied + 1) : null;
        if (row.UntilIndex <= end.Index)
            return null;
        var script = _connection.Number(
            "select min(at_ms - duration_ms) from script_runs where at_ms between $1 and $2 and resource = $3 and "
                + "action = 'stop' and token = $4",
            Milliseconds(row.From),
            Milliseconds(end.At + ClockError),
            row.Slot[..row.Slot.LastIndexOf('@')],
            former.Token
        );
        var estimate = answers ? InTurn(row, end.Index) : SinceStopped(row, end.Index, end.At);
        return script is not { } began
            ? estimate
            : estimate with
            {
                From = Time(
                    Math.Clamp(began, Milliseconds(row.From), Math.Max(Milliseconds(row.From), Milliseconds(end.At)))
                ),
            };
    }

    /// <summary>The outage from the moment when the slot had stopped. The event may have waited for a last push; its
    /// detail has the milliseconds.</summary>
    private OutageRow SinceStopped(OutageRow row, long index, DateTimeOffset at)
    {
        var delay = Number(
            "select max(cast(detail as integer)) from events where id >= $1 * 2048 and id < ($1 + 1) * 2048 "
                + "and event = 'resource.stopped' and slot = $2",
            index,
            row.Slot
        );
        if (delay == 0)
            return row with { FromIndex = index, From = at };
        var from = Time(Math.Max(Milliseconds(row.From), Milliseconds(at) - delay));
        return row with { FromIndex = Math.Clamp(IndexAt(from), row.FromIndex, index), From = from };
    }

    /// <summary>The outage from the moment when the slots that need this one had stopped. Addresses do not count:
    /// one may wait for the slot, as for a database, and clients need both.</summary>
    /// <param name="before">The entry in which the slot itself is stopped.</param>
    private OutageRow InTurn(OutageRow row, long before) =>
        !HasNeeds || before <= row.FromIndex + 1
            ? row
            : _connection
                .Rows(
                    "select idx, at_ms from events e where id >= ($1 + 1) * 2048 and id < $2 * 2048 and event = "
                        + "'resource.stopped' and e.slot not like 'ip:%' "
                        + "and is_effective and exists (select 1 from needs n where n.subject = e.slot and n.slot = "
                        + "$3) order by id desc limit 1",
                    r => row with { FromIndex = r.GetInt64(0), From = Time(r.GetInt64(1)) },
                    row.FromIndex,
                    before,
                    row.Slot
                )
                .FirstOrDefault(row);

    /// <summary>Newest entry whose stamp is not after that time; 0: none.</summary>
    public long IndexAt(DateTimeOffset at) =>
        Number(
            "select id / 2048 from event_rows where at_ms <= $1 and id % 2048 = 0 order by at_ms desc, id desc limit 1",
            Milliseconds(at)
        );

    /// <summary>The next stored entry after that one; 0: none.</summary>
    public long IndexAfter(long index) =>
        Number("select id / 2048 from event_rows where id >= ($1 + 1) * 2048 order by id limit 1", index);

    public OwnershipRow? NewestOwnership(string slot, long upTo) =>
        _connection
            .Rows(
                $"{OwnershipRow.Columns} where slot = $1 and token <= $2 order by token desc limit 1",
                OwnershipRow.Of,
                slot,
                upTo
            )
            .FirstOrDefault();

    public OutageRow? NewestOutage(string slot, long upTo) =>
        _connection
            .Rows(
                $"{OutageRow.Columns} where slot = $1 and from_idx <= $2 order by from_idx desc limit 1",
                OutageRow.Of,
                slot,
                upTo
            )
            .FirstOrDefault();

    /// <summary>Time of the first row of a slot.</summary>
    public DateTimeOffset FirstSeen(string slot)
    {
        var owned = _connection.Rows(
            "select from_ms from ownership where slot = $1 order by token limit 1",
            r => r.GetInt64(0),
            slot
        );
        var lost = _connection.Rows(
            "select from_ms from outages where slot = $1 order by from_idx limit 1",
            r => r.GetInt64(0),
            slot
        );
        return Time(owned.Concat(lost).Min());
    }

    /// <summary>When a slot left the configuration; null: it has not. A configured slot has an owner, or an outage that
    /// has not ended.</summary>
    public DateTimeOffset? LastSeen(string slot)
    {
        var (owned, lost) = (NewestOwnership(slot, long.MaxValue), NewestOutage(slot, long.MaxValue));
        if (owned is { Until: null } || lost is { Until: null })
            return null;
        return owned?.Until > lost?.Until ? owned.Until : lost?.Until ?? owned?.Until;
    }

    public static DateTimeOffset Time(long milliseconds) => DateTimeOffset.FromUnixTimeMilliseconds(milliseconds);

    public void Dispose() => _connection.Dispose();

    /// <summary>Takes one step for each name instead of one for each row, because the tables have a thousand rows for
    /// each slot.</summary>
    private IEnumerable<string> Distinct(string table, string key) =>
        _connection.Rows(
            $"with recursive k(name) as (select min({key}) from {table} union all select (select min({key}) from "
                + $"{table} where {key} > k.name) from k where k.name is not null) "
                + "select name from k where name is not null",
            r => r.GetString(0)
        );

    /// <summary>A user who may read the file but not write in its directory can open it only while no other program has
    /// it open. When the daemon ends, it writes everything into this file.</summary>
    private static SqliteConnection Connect(string path)
    {
        try
        {
            return Connected(path);
        }
        catch (SqliteException e)
            when (e.SqliteErrorCode == CannotOpen && File.Exists(path) && !File.Exists(path + "-wal"))
        {
            return Connected($"file:{Uri.EscapeDataString(path).Replace("%2F", "/")}?immutable=1");
        }
    }

    private static SqliteConnection Connected(string source)
    {
        var connection = new SqliteConnection(
            new SqliteConnectionStringBuilder
            {
                DataSource = source,
                Mode = SqliteOpenMode.ReadOnly,
                Pooling = false,
            }.ToString()
        );
        try
        {
            connection.Open();
            // One transaction, so that all queries of a report see the same state.
            connection.Execute("begin; select count(*) from sqlite_master");
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    private long Number(string text, params object[] values) => _connection.Number(text, values) ?? 0;

    private static long Milliseconds(DateTimeOffset at) => at.ToUnixTimeMilliseconds();
}

/// <summary>A part of the history, by time and by entries. The order of the log decides, because the time stamps come
/// from the clocks of several leaders.</summary>
/// <param name="After">The newest entry before this part.</param>
/// <param name="UpTo">The newest entry of this part.</param>
/// <param name="Before">As <paramref name="UpTo"/>, but includes a gap that follows it.</param>
internal sealed record AuditSpan(long After, long UpTo, long Before, DateTimeOffset Since, DateTimeOffset Until);
