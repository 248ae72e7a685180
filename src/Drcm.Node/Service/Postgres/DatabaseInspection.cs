using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Postgres;

namespace Drcm.Node.Service.Postgres;

/// <summary>What this node's PostgreSQL is like before a database begins with it.</summary>
/// <param name="Problems">Why it cannot, each with the remedy.</param>
/// <param name="Restarts">Settings for which it restarts.</param>
internal sealed record DatabaseInspection(
    ImmutableArray<string> Problems,
    int Timeline,
    ImmutableArray<string> Restarts,
    string Unit,
    PostgresNeeds Needs
)
{
    private static readonly string Question = $"""
        select pg_is_in_recovery(), (select sum(pg_database_size(oid))::bigint from pg_database),
          case when pg_is_in_recovery() then '0' else left(pg_walfile_name(pg_current_wal_lsn()), 8) end,
          (select system_identifier from pg_control_system()),
          current_setting('shared_preload_libraries'),
          (select string_agg(name, ' ' order by name) from pg_settings where name = 'hba_file'
            or (name = 'wal_log_hints' and setting = 'off') or (name = 'listen_addresses' and source = 'default')
            or ({OverridingSettings.Condition})),
          (select string_agg(name || '=' || setting, ',' order by name) from pg_settings
            where name in {ServerLimits.Names}),
          (select string_agg(distinct l, ',') from pg_database, unnest(array[datcollate::text, datctype::text]) l
            where datallowconn)
        """;

    /// <summary>What ends or is lost when the database begins.</summary>
    public ImmutableArray<string> Warnings { get; init; } = [];

    public Tablespace[] Tablespaces { get; init; } = [];

    /// <param name="address">Where the other nodes will connect.</param>
    /// <param name="nodes">How many nodes have a copy.</param>
    /// <exception cref="DatabaseException">There is no PostgreSQL, or it does not answer.</exception>
    public static async Task<DatabaseInspection> TakeAsync(
        string self,
        PostgresDefinition row,
        string address,
        ImmutableArray<ClientAddress> clients,
        int nodes,
        CancellationToken cancellationToken
    )
    {
        var files = await new DatabaseSearch(programs: row.Programs).FindAsync(row.Cluster, cancellationToken);
        if (Postmaster.Of(files) is not { } server)
            throw new DatabaseException($"PostgreSQL {row.Cluster} does not run on {self}; {HowToStart(files)}");
        await using var session = await OpenAsync(server, files, cancellationToken);
        var facts = (await session.AskAsync(Question, cancellationToken))[0];
        var problems = (await SettingFaults.FindAsync(session, address, nodes, cancellationToken))
            .Select(problem => problem.Text)
            .ToList();
        if ((await ListenAddresses.OfAsync(session, cancellationToken))?.WhyNoClients(clients) is { } deaf)
            problems.Add(deaf);
        if (row.Tls != ReplicationTls.Prefer && await session.OneAsync("show ssl", cancellationToken) == "off")
            problems.Add(OwnTls.Off);
        var timeline = int.Parse(facts[2]!, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        problems.AddRange(
            facts[0] == "t"
                ?
                [
                    $"PostgreSQL on {self} is a replica; run the command on the node of its primary. "
                        + $"If drcm has run the primary here, stop it, remove {files.StandbySignal}, and start it",
                ]
                : LeftOvers(files, timeline)
        );
        if (await NodeRole.WhyNotFreeAsync(session, cancellationToken) is { } taken)
            problems.Add(taken);
        if (server.Manager() is { } manager)
            problems.Add(
                $"{manager} manages PostgreSQL here, and would start it again; stop and disable it first, "
                    + "and start PostgreSQL without it"
            );
        return new DatabaseInspection(
            [.. problems],
            timeline,
            [.. facts[5]!.Split(' ')],
            server.Unit() ?? "",
            NeedsOf(self, row, files, server, facts)
        )
        {
            Tablespaces = await Tablespace.OfAsync(session, cancellationToken),
            Warnings =
                facts[0] == "t"
                    ? []
                    :
                    [
                        .. await InitWarnings.FindAsync(server, files, session, cancellationToken),
                        .. InitWarnings.OfMounts(self, files),
                    ],
        };
    }

    private static PostgresNeeds NeedsOf(
        string self,
        PostgresDefinition row,
        DatabaseFiles files,
        Postmaster server,
        string?[] facts
    ) =>
        new(
            self,
            row.Cluster,
            files.Version,
            server.Port,
            long.Parse(facts[1]!, CultureInfo.InvariantCulture),
            facts[3]!,
            [.. facts[4]!.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)]
        )
        {
            Programs = row.Programs,
            Minimums = [.. facts[6]!.Split(',')],
            Locales = [.. facts[7]!.Split(',')],
            Access = HostDifferences.NeededAccess(files),
        };

    /// <summary>Files with which the data would not become a primary again after their start as a replica.</summary>
    private static IEnumerable<string> LeftOvers(DatabaseFiles files, int timeline)
    {
        if (File.Exists(files.OwnSettings))
            yield return $"{files.OwnSettings} is left from an earlier database of drcm. If no other node "
                + "has newer rows, remove it, and restart PostgreSQL";
        if (TimelineFile.Newest(files) is var newest && newest > timeline)
        {
            yield return $"PostgreSQL runs on timeline {timeline}, but knows of timeline {newest}: "
                + "it LACKS THE ROWS since that promotion. "
                + "Run the command on the node that had the primary. Only if that promotion was a test, "
                + $"move the history files after {timeline:X8} out of {files.Wal}";
        }
    }

    private static async Task<DatabaseSession> OpenAsync(
        Postmaster server,
        DatabaseFiles files,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await DatabaseSession.OpenAsync(server, files.Owner, cancellationToken);
        }
        catch (DatabaseException e)
        {
            throw new DatabaseException(
                $"{e.Message}; drcm needs the database postgres, and a superuser {files.Owner.Name} that logs in by "
                    + "peer on the socket "
                    + $"(CREATE ROLE \"{files.Owner.Name}\" SUPERUSER LOGIN)",
                e
            );
        }
    }

    /// <summary>The remedy for a stopped server. After its row was removed, only the data tell which node had the
    /// primary.</summary>
    private static string HowToStart(DatabaseFiles files) =>
        !files.Owner.Read(() => File.Exists(files.StandbySignal))
            ? "start it as before (after systemctl unmask, if drcm has run it), then repeat the command"
        : ControlFile.Of(files).IsStoppedPrimary
            ? $"it has stopped as a primary: remove {files.StandbySignal}, unmask and start its unit, "
                + "then repeat the command"
        : "it may lack the newest commits: run the command on the node that had the last primary. "
            + $"If that is this node, first remove {files.StandbySignal}, and unmask and start its unit";
}
