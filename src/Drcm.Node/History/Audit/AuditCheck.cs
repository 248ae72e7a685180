using Drcm.Consensus;
using Drcm.Node.History.Observation;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Protocol;
using Microsoft.Data.Sqlite;

namespace Drcm.Node.History.Audit;

/// <summary>Checks audit.db against the log: projects the log again and compares every row. Rows from before the first
/// entry of the log cannot be checked. Rows that were open at that point are compared with the snapshot.</summary>
internal sealed class AuditCheck(string path)
{
    /// <summary>Most differences that are listed. If there are more, the list ends with a note.</summary>
    private const int FindingsMax = 20;

    /// <summary>All but <c>detail</c>. The log does not contain that text: the release that writes a row words it from
    /// the fields of the event, so two releases may differ in it. Every other text is a name or comes from the
    /// log.</summary>
    private const string EventColumns =
        "id, idx, ordinal, term, at_ms, actor, event, node, resource, slot, token, reason, is_effective";

    private static readonly (string Table, string Columns, string Live)[] Tables =
    [
        ("events", EventColumns, "id >= ($1 + 1) * 2048 and id < ($2 + 1) * 2048"),
        ("ownership", "*", "token > $1 or until_idx is null or until_idx > $1"),
        ("outages", "*", "from_idx > $1 or until_idx is null or until_idx > $1"),
        ("node_intervals", "*", "from_idx > $1 or until_idx is null or until_idx > $1"),
    ];

    private readonly ImmutableArray<string>.Builder _findings = ImmutableArray.CreateBuilder<string>();
    private int _findingsLeftOut;

    /// <summary>Reads audit.db as it is at one moment, and the log up to the same entry.</summary>
    /// <param name="entries">The log from its beginning: the snapshot first, if there is one; only as many are taken as
    /// are needed.</param>
    /// <param name="live">The projection of the running daemon; null: no daemon runs.</param>
    /// <exception cref="SqliteException">The file cannot be read.</exception>
    /// <exception cref="AuditDamagedException">The rows of the file cannot be understood.</exception>
    public async Task<AuditAnswer> RunAsync(
        IAsyncEnumerable<CommittedEntry> entries,
        ClusterState? live,
        CancellationToken cancellationToken
    )
    {
        using var database = AuditDatabase.InMemory();
        database.Attach(path);
        database.Execute("begin");
        foreach (var problem in Texts(database, "pragma kept.integrity_check(10)").Where(t => t != "ok"))
            Find($"the file is damaged: {problem}");
        if (_findings.Count > 0)
            return Answer("");
        var applied = new LogIndex(
            database.Connection.Number("select value from kept.meta where key = $1", AuditProjector.AppliedKey) ?? 0
        );
        using var rows = new AuditRows(database);
        var (begin, state, compared, isLive) = (LogIndex.None, ClusterState.Empty, 0, live is null);
        var target = live?.Version ?? applied;
        var first = state;
        AuditTrail? trail = null;
        await foreach (var entry in entries.WithCancellation(cancellationToken))
        {
            var index = new LogIndex(entry.Index);
            if (entry.IsSnapshot && trail is not null)
                return Answer("the log was compacted while it was read; ask again");
            if (entry.IsSnapshot)
                begin = index;
            if (entry.IsSnapshot || index > applied)
                state = AppliedEntry.Take(state, entry).State;
            else
            {
                trail ??= Begin(database, first, begin);
                trail.Apply(index, new Term(entry.Term), EventCodec.Decode(entry.Payload), rows);
                state = trail.State;
                compared++;
            }
            if (entry.IsSnapshot)
                first = state;
            if (live is not null && state.Version == live.Version)
                isLive = StateDigest.Of(state) == StateDigest.Of(live);
            if (state.Version >= target && state.Version >= applied)
                break;
        }
        if (!isLive)
            Find(
                $"a replay of the log gives another state than the daemon has at entry {live!.Version}: "
                    + "stop the daemon and run drcm log verify"
            );
        if (begin > applied)
            return Answer(
                $"the history ends at entry {applied}, and the log begins after {begin}: nothing is left to compare; "
                    + "the gap is recorded when the daemon continues"
            );
        if (trail is null)
            Begin(database, first, begin);
        rows.Flush();
        foreach (var (table, columns, condition) in Tables)
            Compare(database, table, columns, condition.Replace("$1", $"{begin}").Replace("$2", $"{applied}"));
        return Answer(
            $"compared {compared} entries of the log, {begin.Value + 1} to {applied}, and the open rows"
                + (
                    live is null ? "; no daemon runs here, so there is no live state to compare"
                    : isLive ? $"; the daemon's state agrees with the log at entry {live.Version}"
                    : ""
                )
                + (begin > LogIndex.None ? $". Entries up to {begin} are only in a snapshot and cannot be checked" : "")
        );
    }

    /// <summary>Copies the rows that were open where the log begins, and returns the trail that continues from
    /// there.</summary>
    private AuditTrail Begin(AuditDatabase database, ClusterState state, LogIndex begin)
    {
        database.Execute(
            $"""
            insert into ownership_rows select slot, token, owner, kind, cause, why, from_ms, started_ms,
                null, null, null from kept.ownership
                where token <= {begin} and (until_idx is null or until_idx > {begin});
            insert into ownership_rows select slot, max(token), owner, kind, cause, why, from_ms, started_ms,
                until_idx, until_ms, until_cause from kept.ownership
                where token <= {begin} and until_idx <= {begin} and slot not in (select slot from ownership)
                group by slot;
            insert into outage_rows select slot, from_idx, from_ms, silence_ms, cause, why, null, null, null
                from kept.outages
                where from_idx <= {begin} and (until_idx is null or until_idx > {begin});
            insert into node_intervals select node, from_idx, from_ms, status, standby, why, null, null
                from kept.node_intervals
                where from_idx <= {begin} and (until_idx is null or until_idx > {begin});
            """
        );
        var known = OpenRowsReader.Read(database.Connection);
        foreach (var difference in known.Differences(state))
            Find($"where the log begins, at entry {begin}: {difference}");
        return new AuditTrail(state, known);
    }

    private void Compare(AuditDatabase database, string table, string columns, string live)
    {
        foreach (var row in Texts(database, Except("main", "kept")))
            Find($"{table}: the log has {row}, and the history does not");
        foreach (var row in Texts(database, Except("kept", "main")))
            Find($"{table}: the history has {row}, and the log does not");

        string Except(string from, string other) =>
            $"select * from (select {columns} from {from}.{table} where {live} "
            + $"except select {columns} from {other}.{table} where {live}) limit {FindingsMax + 1}";
    }

    private void Find(string finding)
    {
        if (_findings.Count < FindingsMax)
            _findings.Add(finding);
        else
            _findingsLeftOut++;
    }

    private AuditAnswer Answer(string summary)
    {
        var isSound = _findings.Count == 0;
        if (_findingsLeftOut > 0)
            _findings.Add("and more");
        if (summary.Length > 0)
            _findings.Add(summary);
        return new AuditAnswer(isSound, _findings.ToImmutable());
    }

    private static IEnumerable<string> Texts(AuditDatabase database, string text) =>
        database.Connection.Rows(text, row =>
            string.Join(
                " | ",
                Enumerable.Range(0, row.FieldCount).Select(i => row.IsDBNull(i) ? "-" : $"{row.GetValue(i)}")
            )
        );
}
