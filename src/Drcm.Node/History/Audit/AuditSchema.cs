namespace Drcm.Node.History.Audit;

/// <summary>The tables of audit.db, as described in docs/internals/audit-tables.md. Columns are added with a new
/// version, never renamed.</summary>
internal static class AuditSchema
{
    /// <summary>Stored as <c>user_version</c>. A file with another version is set aside.</summary>
    public const int Version = 3;

    /// <summary>"drcm" in the header of the file, so that <c>file audit.db</c> recognises it.</summary>
    public const int ApplicationId = 0x6472_636D;

    /// <summary>Numbers that the key of the events reserves for each entry; above
    /// <see cref="StateMachine.Limits.EventsPerBatchMax"/>. A single ascending number is the fastest key.</summary>
    public const int OrdinalsPerEntry = 2048;

    /// <summary>People read the views <c>events</c>, <c>ownership</c> and <c>outages</c>. The tables below them store
    /// each name and each sentence once, which reduces the written data to a third. <c>why</c> is the <c>id</c> of the
    /// event that has the reason, or a text of its own. The index <c>events_at</c> leads from a time to an entry; other
    /// rows are found by their entry.</summary>
    public const string Text = """
        create table meta (key text primary key, value) without rowid;

        create table event_rows (
            id integer primary key, term integer not null, at_ms integer not null, actor integer not null, event integer not null,
            node integer, slot integer, token integer, detail text, reason text not null, is_effective integer not null);
        create index events_at on event_rows (at_ms) where id % 2048 = 0;
        create table names (id integer primary key, name text not null unique);
        create view events as select
            e.id, e.id / 2048 as idx, e.id % 2048 as ordinal, e.term, e.at_ms, a.name as actor, k.name as event, n.name as node,
            substr(s.name, 1, length(rtrim(s.name, replace(s.name, '@', ''))) - 1) as resource, s.name as slot, e.token, e.detail, e.reason, e.is_effective
            from event_rows e left join names a on a.id = e.actor left join names k on k.id = e.event left join names n on n.id = e.node left join names s on s.id = e.slot;

        create table ownership_rows (
            slot text not null, token integer not null, owner text not null, kind text not null, cause text not null, why not null,
            from_ms integer not null, started_ms integer, until_idx integer, until_ms integer, until_cause text,
            primary key (slot, token)) without rowid;
        create view ownership as select
            slot, token, owner, kind, cause, case typeof(why) when 'integer' then coalesce((select reason from event_rows where id = why), '') else why end as why,
            from_ms, started_ms, until_idx, until_ms, until_cause from ownership_rows;

        create table outage_rows (
            slot text not null, from_idx integer not null, from_ms integer not null, silence_ms integer not null, cause text not null, why not null,
            until_idx integer, until_ms integer, owner text,
            primary key (slot, from_idx)) without rowid;
        create view outages as select
            slot, from_idx, from_ms, silence_ms, cause, case typeof(why) when 'integer' then coalesce((select reason from event_rows where id = why), '') else why end as why,
            until_idx, until_ms, owner from outage_rows;

        create table node_intervals (
            node text not null, from_idx integer not null, from_ms integer not null, status text not null, standby text not null, why text not null,
            until_idx integer, until_ms integer,
            primary key (node, from_idx)) without rowid;

        create table gaps (from_idx integer not null, to_idx integer primary key, noticed_ms integer not null, why text not null);

        create table script_runs (
            id integer primary key, at_ms integer not null, resource text not null, action text not null, token integer not null, exit_code integer,
            outcome text not null, duration_ms integer not null, output text not null);
        create index script_runs_at on script_runs (at_ms);
        """;
}
