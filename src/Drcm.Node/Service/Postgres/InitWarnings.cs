using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;

namespace Drcm.Node.Service.Postgres;

/// <summary>What a site loses when drcm runs its database, each as a sentence.</summary>
internal static class InitWarnings
{
    /// <summary>Each needs a session.</summary>
    private const int DatabasesMax = 1000;

    private const int TablesMax = 20;

    private const string Unlogged = """
        select quote_ident(current_database()) || '.' || oid::regclass from pg_class
        where relpersistence = 'u' and relkind = 'r' and pg_relation_size(oid) > 0 order by 1
        """;

    private const string Slots = """
        select 'The replication slot ' || slot_name
          || ' stays on this node: after a move or a takeover, its consumer finds none'
          || case when slot_type = 'physical'
            then '. A replica on a node no longer uses it: then drop it, or it keeps all WAL' else '' end
        from pg_replication_slots where not temporary order by 1
        """;

    /// <summary>What drcm would set in the same way, and what it passes on.</summary>
    private const string Unchanged = """
        (name in ('hba_file', 'config_file', 'data_directory')
          or (name, setting) in (('hot_standby', 'on'), ('wal_log_hints', 'on'),
          ('restart_after_crash', 'off'), ('wal_retrieve_retry_interval', '100'),
          ('recovery_target_timeline', 'latest'), ('recovery_min_apply_delay', '0')))
        """;

    /// <summary>The site's values that end. <c>primary_conninfo</c> may have a password.</summary>
    private static readonly string Overridden = $"""
        select name || case when name = 'primary_conninfo' then ''
            else ' = ' || quote_literal(current_setting(name)) end
          || coalesce(' in ' || sourcefile || ':' || sourceline, ' on the command line')
          || ' has no effect from then on, because drcm '
          || case when is_decided then 'decides it' else 'starts PostgreSQL; put it into postgresql.conf' end
        from (select *, name in ({string.Join(
            ", ",
            OverridingSettings.Names.Select(n => $"'{n}'")
        )}) as is_decided from pg_settings) s
        where (source = 'command line' or (is_decided and setting <> '' and sourcefile is not null))
          and not {Unchanged} order by name
        """;

    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public static async Task<ImmutableArray<string>> FindAsync(
        Postmaster server,
        DatabaseFiles files,
        DatabaseSession session,
        CancellationToken cancellationToken
    )
    {
        var found = ImmutableArray.CreateBuilder<string>();
        var tables = new List<string>();
        foreach (
            var row in await session.AskAsync(
                $"select datname from pg_database where datallowconn order by 1 limit {DatabasesMax}",
                cancellationToken
            )
        )
        {
            try
            {
                await using var inner = await DatabaseSession.OpenAsync(
                    server,
                    files.Owner,
                    cancellationToken,
                    row[0]!
                );
                tables.AddRange((await inner.AskAsync(Unlogged, cancellationToken)).Select(table => table[0]!));
            }
            catch (DatabaseException e)
            {
                found.Add($"Unlogged tables of {row[0]} are emptied, if it has any; drcm cannot look ({e.Message})");
            }
        }
        if (tables.Count > 0)
        {
            found.Add(
                "UNLOGGED TABLES ARE EMPTIED, now and at each move or takeover: "
                    + $"{string.Join(", ", tables.Take(TablesMax))}"
                    + $"{(tables.Count > TablesMax ? $" and {tables.Count - TablesMax} more" : "")}. "
                    + "To keep their rows, first run ALTER TABLE … SET LOGGED"
            );
        }
        foreach (var question in (string[])[Overridden, Slots])
            found.AddRange((await session.AskAsync(question, cancellationToken)).Select(row => row[0]!));
        var clauses = (await SettingFaults.OfCommitsAsync(session, cancellationToken)).Select(problem => problem.Text);
        found.AddRange(clauses.Concat(UnreadableFiles.Find(files)).Select(c => char.ToUpperInvariant(c[0]) + c[1..]));
        if (await session.OneAsync("show data_directory", cancellationToken) is { } path && path != files.Data)
        {
            found.Add(
                $"PostgreSQL will run with the path {files.Data} instead of {path}. "
                    + "If you use pgBackRest, change pg1-path to that, or each backup fails"
            );
        }
        found.AddRange(new ServerEnvironment(files).WarningsOfLostSettings(server));
        return found.ToImmutable();
    }

    /// <summary>For a node that keeps its data at the beginning. It needs a rewind or a new copy only after a
    /// failure.</summary>
    /// <exception cref="DatabaseException">The WAL is missing.</exception>
    public static string[] OfMounts(string node, DatabaseFiles files) =>
        BaseBackup.WhyNotExchangeable(files) is not { } why ? []
        : BestEffort.Read(() => PgRewind.WhyNotSafe(files), null) is { } rewind
            ?
            [
                $"After a crash as the primary, {node} cannot return by itself: {rewind}",
                $"{node} cannot get a new copy: {why}",
            ]
        : [$"{node} cannot return by itself if it is away for long, or if a rewind fails: {why}"];
}
