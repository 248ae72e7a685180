using Drcm.Node.History.Audit;
using Drcm.StateMachine.Views.History;
using Microsoft.Data.Sqlite;
using static Drcm.Node.History.AuditTool.AuditRecords;

namespace Drcm.Node.History.AuditTool;

/// <summary>audit.db, open for reading; beside a running daemon, or without one.</summary>
internal sealed class AuditQueries : IAuditHistory, IDisposable
{
    private const int CannotOpen = 14;

    private readonly SqliteConnection _connection;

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

    public long Applied => Number($"select value from meta where key = '{AuditProjector.AppliedKey}'");

    /// <summary>Events up to this entry were deleted (retention); 0: none.</summary>
    public long PrunedUpTo => Number($"select value from meta where key = '{AuditRetention.PrunedKey}'");

    public long RepairsFrom => Number($"select value from meta where key = '{AuditProjector.RepairsKey}'");

    public IEnumerable<NeedRow> Needs(AuditSpan span) =>
        During(span, "needs", "subject, slot, is_copy, from_idx, until_idx", r => new NeedRow(
            r.GetString(0),
            r.GetString(1),
            r.GetBoolean(2),
            r.GetInt64(3),
            r.Number(4)
        ));

    public IEnumerable<OutageRow> BadChecks(AuditSpan span) =>
        During(span, "bad_checks", "slot, from_idx, from_ms, 0, 'check', why, until_idx, until_ms, owner", Outage)
            .OrderBy(o => o.FromIndex);

    public IEnumerable<RunRow> Runs(OwnershipRow owned, DateTimeOffset from, DateTimeOffset upTo) =>
        _connection.Rows(
            "select at_ms - duration_ms, at_ms, action = 'start' and outcome = 'succeeded', action = 'stop' "
                + "from script_runs where at_ms between $1 and $2 and resource = $3 and token = $4 order by at_ms, id",
            r => new RunRow(r.Time(0), r.Time(1), r.GetBoolean(2), r.GetBoolean(3)),
            Milliseconds(from),
            Milliseconds(upTo),
            owned.Slot[..owned.Slot.LastIndexOf('@')],
            owned.Token
        );

    public IEnumerable<GapRow> Gaps() =>
        _connection.Rows("select from_idx, to_idx, noticed_ms, why from gaps order by to_idx", r => new GapRow(
            r.GetInt64(0),
            r.GetInt64(1),
            r.Time(2),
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
            $"{FromEvents} where id >= ($1 + 1) * 2048 and id < ($2 + 1) * 2048 order by id",
            Event,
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
            $"{FromOwnership} where slot = $1 and token > $2 and token <= $3 and from_ms between $4 and "
                + "$5 order by token",
            AuditRecords.Ownership,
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
                $"{FromOwnership} where slot = $1 and from_ms <= $2 order by token desc",
                AuditRecords.Ownership,
                slot,
                Milliseconds(until)
            )
            .TakeWhile(r => r.Until is null || r.Until >= since);

    public IEnumerable<OutageRow> OutagesFrom(string slot, long from) =>
        _connection.Rows($"{FromOutages} where slot = $1 and from_idx >= $2 order by from_idx", Outage, slot, from);

    /// <summary>Searches the table below the view, so that only the events found are joined with their names.</summary>
    public IEnumerable<EventLine> Effective(long from, long upTo, string? slot, params string[] names) =>
        _connection.Rows(
            $"{FromEvents} where id in (select id from event_rows where id >= $1 * 2048 and id < ($2 + 1) * 2048 "
                + $"and event in (select id from names where name in ('{string.Join("', '", names)}')) "
                + "and is_effective and ($3 = '' or slot = (select id from names where name = $3))) order by id",
            Event,
            from,
            upTo,
            slot ?? ""
        );

    public IEnumerable<(long Index, DateTimeOffset At)> Stamps(long from, long upTo) =>
        _connection.Rows(
            "select id / 2048, at_ms from event_rows where id between $1 * 2048 and $2 * 2048 and id % 2048 = 0 "
                + "order by id",
            r => (r.GetInt64(0), r.Time(1)),
            from,
            upTo
        );

    public long ShutdownBefore(long index) =>
        Number(
            "select max(from_idx) from node_intervals where status = 'up' and standby = 'shutdown' and from_idx < $1",
            index
        );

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
                $"{FromOwnership} where slot = $1 and token <= $2 order by token desc limit 1",
                AuditRecords.Ownership,
                slot,
                upTo
            )
            .FirstOrDefault();

    public OutageRow? NewestOutage(string slot, long upTo) =>
        _connection
            .Rows(
                $"{FromOutages} where slot = $1 and from_idx <= $2 order by from_idx desc limit 1",
                Outage,
                slot,
                upTo
            )
            .FirstOrDefault();

    /// <summary>Time of the first row of a slot.</summary>
    public DateTimeOffset FirstSeen(string slot) =>
        _connection
            .Rows("select from_ms from ownership where slot = $1 order by token limit 1", r => r.Time(0), slot)
            .Concat(OutagesFrom(slot, 0).Take(1).Select(o => o.From))
            .Min();

    /// <summary>When a slot left the configuration; null: it has not. A configured slot has an owner, or an outage that
    /// has not ended.</summary>
    public DateTimeOffset? LastSeen(string slot)
    {
        var (owned, lost) = (NewestOwnership(slot, long.MaxValue), NewestOutage(slot, long.MaxValue));
        if (owned is { Until: null } || lost is { Until: null })
            return null;
        return owned?.Until > lost?.Until ? owned.Until : lost?.Until ?? owned?.Until;
    }

    public void Dispose() => _connection.Dispose();

    /// <summary>The rows that overlap that time, of a table that the files of earlier releases lack.</summary>
    private IEnumerable<T> During<T>(AuditSpan span, string table, string columns, Func<SqliteDataReader, T> read) =>
        Number("select count(*) from sqlite_master where name = $1", table) == 0
            ? []
            : _connection.Rows(
                $"select {columns} from {table} where from_idx <= $2 and (until_idx is null or until_idx > $1)",
                read,
                span.After,
                span.Before
            );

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
