using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Settings;

/// <summary>Finds PostgreSQL settings that break replication, lose commits or override drcm. Each problem is a sentence
/// with the place of the setting and a remedy.</summary>
internal static class SettingFaults
{
    private const string LosesRows = "a takeover loses rows";

    private const string InvalidSettingsQuery = """
        select 'correct ' || coalesce(sourcefile || ':' || sourceline, 'the settings') || ' (' || error
          || '): until then, PostgreSQL ignores all changes'
        from pg_file_settings where error is not null and not exists (select from pg_file_settings where applied)
        """;

    private const string InvalidHbaQuery = $"""
        select 'correct ' || coalesce(
            to_jsonb(r) ->> 'file_name' || coalesce(':' || line_number, ''),
            case when current_setting('hba_file') like '%/drcm_hba.conf'
              then 'pg_hba.conf' || coalesce(':' || line_number - ({HostAccess.OwnLines}), '') end,
            current_setting('hba_file') || coalesce(':' || line_number, ''))
          || ': until then, PostgreSQL ignores changes of it (' || error || ')'
        from pg_hba_file_rules r where error is not null
        """;

    /// <summary>Finds settings that override drcm, endanger the data or prevent replication. Overrides count only on a
    /// server that drcm has started, because that start removes them.</summary>
    private static readonly string UnsafeSettingsQuery = $"""
        select case
          when {OverridingSettings.Condition}
            then 'run ALTER SYSTEM RESET ' || name || ': postgresql.auto.conf:' || sourceline || ' overrides drcm'
            || case name when 'synchronous_standby_names' then ', so {LosesRows}' else '' end
          when name in ('fsync', 'full_page_writes')
            then 'set ' || name || ' = on' || place || ', or a power cut destroys the data'
          else 'set ' || name || ' = ' || needed || place || ' and restart PostgreSQL, or no replica connects' end,
          name = 'synchronous_standby_names'
        from (select name, setting, case name when 'wal_level' then 'replica' else $1 end as needed,
            sourcefile, sourceline,
            case when sourcefile like '%/drcm_cluster.conf' then ' in cm.cfg'
              else coalesce(' in ' || sourcefile || ':' || sourceline, ' on the command line') end as place
          from pg_settings) s
        where ({OverridingSettings.Condition} and current_setting('config_file') like '%/drcm.conf')
          or (name in ('fsync', 'full_page_writes') and setting = 'off')
          or (name = 'wal_level' and setting = 'minimal')
          or (name in ('max_wal_senders', 'max_replication_slots') and setting::int < $1::int)
        """;

    /// <summary>Finds a <c>synchronous_commit</c> that does not wait for replicas. drcm's own sessions always wait, so
    /// the value for clients is read from the files.</summary>
    private const string AsyncCommitsQuery = $"""
        select 'set synchronous_commit = on in ' || sourcefile || ':' || sourceline || ', or {LosesRows}'
        from (select * from pg_file_settings where lower(name) = 'synchronous_commit' order by seqno desc limit 1) f
        where lower(setting) in {AsyncValues}
        """;

    private const string AsyncValues = "('off', 'false', 'no', '0', 'local', 'remote_write')";

    /// <summary>Finds roles and databases whose commits do not wait. Their settings are replicated, so only the primary
    /// reports them.</summary>
    private const string AsyncRolesQuery = $"""
        select '{LosesRows} of '
          || concat_ws(' in ', 'role ' || quote_ident(rolname), 'database ' || quote_ident(datname),
            case when setrole = 0 and setdatabase = 0 then 'all roles' end)
          || ', which has ' || s || '; RESET it'
        from pg_db_role_setting left join pg_roles r on r.oid = setrole
          left join pg_database d on d.oid = setdatabase, unnest(setconfig) s
        where starts_with(s, 'synchronous_commit=')
          and lower(split_part(s, '=', 2)) in {AsyncValues} and not pg_is_in_recovery() order by 1
        """;

    /// <summary>Finds subscriptions whose commits do not wait. Each has its own <c>synchronous_commit</c>, by default
    /// <c>off</c>, and its publisher does not send a lost commit again.</summary>
    private const string AsyncSubscriptionsQuery = $"""
        select '{LosesRows} of a subscription; in database ' || quote_ident(datname) || ', run ALTER SUBSCRIPTION '
          || quote_ident(subname) || ' SET (synchronous_commit = on)'
        from pg_subscription join pg_database d on d.oid = subdbid
        where subenabled and lower(subsynccommit) in {AsyncValues} and not pg_is_in_recovery() order by 1
        """;

    /// <summary>Finds <see cref="ServerLimits"/> that were lowered in the files. A replica needs at least the values of
    /// its WAL, and drcm starts each server as a replica.</summary>
    private static readonly string LoweredLimitsQuery = $"""
        select 'set ' || f.name || ' to at least ' || s.setting || ' in ' || f.sourcefile || ':' || f.sourceline
          || ', or lower it on all nodes with drcm postgres restart --all'
        from (select distinct on (name) * from pg_file_settings order by name, seqno desc) f
        join pg_settings s using (name)
        where name in {ServerLimits.Names}
          and case when f.setting ~ '^[0-9]+$' then f.setting::numeric < s.setting::int end
          and f.sourcefile not like '%/drcm_cluster.conf'
        """;

    private const string AlterSystemOverridesQuery = """
        select distinct 'run ALTER SYSTEM RESET ' || lower(a.name) || ': it overrides cm.cfg'
        from pg_file_settings a join pg_file_settings c on lower(a.name) = c.name and a.setting <> c.setting
        where a.sourcefile like '%/postgresql.auto.conf' and c.sourcefile like '%/drcm_cluster.conf'
        """;

    private const string ConfiguredPortQuery = """
        select setting, sourcefile || ':' || sourceline from pg_file_settings
        where lower(name) = 'port' order by seqno desc limit 1
        """;

    /// <summary>Finds tablespaces inside the data directory. They would be moved away with it when a base backup
    /// replaces it.</summary>
    private const string NestedTablespacesQuery = """
        select 'move the tables in ' || string_agg(place, ', ') || ' to another tablespace, and drop theirs: '
          || 'drcm cannot copy a tablespace inside the data directory'
        from pg_tablespace, pg_tablespace_location(oid) place
        where starts_with(place, current_setting('data_directory') || '/') and not pg_is_in_recovery()
        having count(*) > 0
        """;

    /// <summary>Finds invalid or unsafe settings, and those that keep replicas from connecting.</summary>
    /// <param name="address">Where the other nodes reach the server; null: they do not.</param>
    /// <param name="nodes">How many nodes have a copy.</param>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public static async Task<ImmutableArray<ReplicaProblem>> FindAsync(
        DatabaseSession session,
        string? address,
        int nodes,
        CancellationToken cancellationToken
    )
    {
        // A base backup uses two senders.
        var problems = (await session.AskAsync(UnsafeSettingsQuery, cancellationToken, $"{nodes + 1}")).ConvertAll(
            row => new ReplicaProblem(row[1] == "t" ? ProblemEffects.AsynchronousCommits : ProblemEffects.None, row[0]!)
        );
        if (await LockedLogin.FindAsync(session, cancellationToken) is { } locked)
            problems.Add(new(ProblemEffects.RefusesLogins, locked));
        problems.AddRange(
            await QueryProblemsAsync(session, [InvalidSettingsQuery], ProblemEffects.IgnoresReloads, cancellationToken)
        );
        problems.AddRange(
            await QueryProblemsAsync(
                session,
                [InvalidHbaQuery, LoweredLimitsQuery, AlterSystemOverridesQuery, NestedTablespacesQuery],
                ProblemEffects.None,
                cancellationToken
            )
        );
        if (
            address is not null
            && (await ListenAddresses.OfAsync(session, cancellationToken))?.WhyNoReplicas(address) is { } notListening
        )
            problems.Add(new(ProblemEffects.RefusesReplicas, notListening));
        return [.. problems];
    }

    /// <summary>Finds a changed port in the files. Replicas connect to the port that the daemon has found at its
    /// start.</summary>
    /// <returns>A clause with the remedy; null: the files still have that port.</returns>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public static async Task<string?> OfPortAsync(
        DatabaseSession session,
        string database,
        int port,
        CancellationToken cancellationToken
    ) =>
        await session.AskAsync(ConfiguredPortQuery, cancellationToken) is [[var wanted, var place]]
        && wanted != $"{port}"
            ? $"{place} changes the port, which a move would leave without replicas; run drcm resource stop "
                + $"postgres:{database}, restart drcm on each node, then drcm resource start"
            : null;

    /// <summary>Finds files, roles, databases and subscriptions whose commits do not wait for a replica. An
    /// administrator may want that, so <c>init</c> does not refuse them.</summary>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public static Task<List<ReplicaProblem>> OfCommitsAsync(
        DatabaseSession session,
        CancellationToken cancellationToken
    ) =>
        QueryProblemsAsync(
            session,
            [AsyncCommitsQuery, AsyncRolesQuery, AsyncSubscriptionsQuery],
            ProblemEffects.AsynchronousCommits,
            cancellationToken
        );

    private static async Task<List<ReplicaProblem>> QueryProblemsAsync(
        DatabaseSession session,
        string[] queries,
        ProblemEffects effect,
        CancellationToken cancellationToken
    )
    {
        List<ReplicaProblem> problems = [];
        foreach (var query in queries)
        {
            var texts = (await session.AskAsync(query, cancellationToken)).Select(row => row[0]).OfType<string>();
            problems.AddRange(texts.Select(text => new ReplicaProblem(effect, text)));
        }
        return problems;
    }
}
