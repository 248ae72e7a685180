using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;

namespace Drcm.Node.Replicas.Postgres.Settings;

/// <summary>Finds what clients of the primary would miss on this replica after a takeover: TLS, listen addresses,
/// libraries, locales, lines of <c>pg_hba.conf</c> and settings. None of these is in the WAL.</summary>
internal sealed class ReplicaComparison(ReplicaContext context)
{
    /// <summary>The most databases that are checked, because each needs a session.</summary>
    private const int DatabasesMax = 20;

    /// <summary>Lists the rules of <c>pg_hba.conf</c>. It omits lines for replication, which name other nodes, and
    /// options, which may have a password.</summary>
    private const string HbaRulesQuery = $"""
        select concat_ws(' ', type, array_to_string(database, ','), array_to_string(user_name, ','),
          address, netmask, auth_method)
        from pg_hba_file_rules
        where error is null and database <> array['replication'] and user_name <> array['{PrimaryAddress.Role}']
        """;

    private const string AutoConfQuery =
        "select encode(pg_read_binary_file('postgresql.auto.conf', 0, 1000000, true), 'escape')";

    private const string ArchiveModeQuery = "select current_setting('archive_mode')";

    /// <summary>The place that makes the sessions of clients read-only. drcm's own sessions override it.</summary>
    private const string ReadOnlyQuery = """
        select sourcefile || ':' || sourceline
        from (select * from pg_show_all_file_settings() where lower(name) = 'default_transaction_read_only'
              order by seqno desc limit 1) f
        where lower(setting) in ('on', 'true', 'yes', '1')
        """;

    /// <summary>Lists one database for each locale, except the locale of this session.</summary>
    private static readonly string OtherLocalesQuery = $"""
        select min(datname::text), datcollate, datctype from pg_database where datallowconn
        group by 2, 3 having not bool_or(datname = current_database()) order by 1 limit {DatabasesMax}
        """;

    /// <summary>Lists the databases, the newest first.</summary>
    private static readonly string DatabasesQuery = $"""
        select datname from pg_database where datallowconn and not datistemplate order by oid desc limit {DatabasesMax}
        """;

    private string[] _loggedMissingRules = [];
    private TlsRequirement? _unmetTls;

    /// <summary>What the last comparison has found, see <see cref="DifferingSettings"/>.</summary>
    public string[] Differing { get; private set; } = [];

    /// <summary>At the last check, the server did not meet <c>replication_tls</c> as it is now. The node then reports
    /// that it would refuse replicas, which counts against it as the next primary.</summary>
    public bool IsTlsRefused => _unmetTls is not null && _unmetTls == context.Tls();

    /// <summary>The first difference from the primary that matters, as a clause with the remedy; null: none is
    /// known.</summary>
    /// <exception cref="DatabaseException">A server does not answer.</exception>
    public async Task<string?> WhyNotAlikeAsync(
        Postmaster server,
        DatabaseSession localSession,
        PrimaryAddress primary,
        CancellationToken cancellationToken
    )
    {
        if (await WhyClosedAsync(server, localSession, cancellationToken) is { } why)
            return why;
        if (
            await SettingFaults.OfPortAsync(localSession, context.Database, context.Files.Port, cancellationToken) is
            { } port
        )
            return port;
        if (await WhyNoFunctionsAsync(server, localSession, cancellationToken) is { } missingLibrary)
            return missingLibrary;
        await using var primarySession = await DatabaseSession.OpenAsync(
            primary,
            context.Files.Owner,
            cancellationToken
        );
        Differing = await DifferingSettings.FindAsync(localSession, primarySession, cancellationToken);
        if (
            await localSession.OneAsync(ArchiveModeQuery, cancellationToken) is var mode
            && await primarySession.OneAsync(ArchiveModeQuery, cancellationToken) is var primaryMode
            && mode != primaryMode
        )
            return $"archive_mode is {mode} there, and {primaryMode} on the primary; "
                + "give all nodes the same settings for the archive";
        if (
            await localSession.OneAsync(ReadOnlyQuery, cancellationToken) is { } place
            && await primarySession.OneAsync(ReadOnlyQuery, cancellationToken) is null
        )
            return $"clients could not write there; remove default_transaction_read_only from {place}";
        var (primaryRules, localRules) = (
            await ReadHbaRulesAsync(primarySession, cancellationToken),
            await ReadHbaRulesAsync(localSession, cancellationToken)
        );
        string[] missingRules = [.. primaryRules.Except(localRules, StringComparer.Ordinal)];
        // The lines go only to the log file, because the status can be read without a login.
        if (missingRules.Length > 0 && !missingRules.SequenceEqual(_loggedMissingRules))
            context.Notice(
                $"{context.Database}: {context.Files.Access} lacks these lines of the primary: "
                    + $"{string.Join("; ", missingRules)}"
            );
        _loggedMissingRules = missingRules;
        if (missingRules.Length > 0)
            return "its pg_hba.conf lacks lines of the primary, which its log names; copy that file from there";
        // The first line that fits a client decides.
        if (
            !localRules
                .Intersect(primaryRules, StringComparer.Ordinal)
                .SequenceEqual(primaryRules.Distinct(StringComparer.Ordinal))
        )
            return "its pg_hba.conf has the lines of the primary in another order; copy that file from there";
        // Further lines at the end are allowed, because they keep no client of the primary out.
        if (!localRules.Distinct().Take(primaryRules.Distinct().Count()).SequenceEqual(primaryRules.Distinct()))
            return "its pg_hba.conf has a further line, which may keep clients out; make it the same on all nodes";
        var settings = await ReadAlterSystemLinesAsync(localSession, cancellationToken);
        settings.SymmetricExceptWith(await ReadAlterSystemLinesAsync(primarySession, cancellationToken));
        return settings.Count == 0
            ? null
            : "run the same ALTER SYSTEM on both, for "
                + string.Join(
                    ", ",
                    settings.Select(OverridingSettings.NameOf).Distinct().Order(StringComparer.Ordinal)
                );
    }

    /// <summary>Why this server would refuse clients or replicas, as a clause with the remedy; null: the host has what
    /// sessions need in all databases.</summary>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public async Task<string?> WhyClosedAsync(
        Postmaster server,
        DatabaseSession localSession,
        CancellationToken cancellationToken
    )
    {
        var required = context.Tls();
        var tlsProblem = await OwnTls.WhyRefusedAsync(context, localSession, cancellationToken);
        _unmetTls = tlsProblem is null ? null : required;
        if (tlsProblem is not null)
            return tlsProblem;
        if (
            (await ListenAddresses.OfAsync(localSession, cancellationToken))?.WhyNoClients(context.Clients()) is
            { } notListening
        )
            return notListening;
        if (await NeededLibraries.OfSessionsAsync(localSession, cancellationToken) is { } refused)
            return refused;
        foreach (var row in await localSession.AskAsync(OtherLocalesQuery, cancellationToken))
        {
            try
            {
                await using var session = await DatabaseSession.OpenAsync(
                    server,
                    context.Files.Owner,
                    cancellationToken,
                    row[0]!
                );
            }
            catch (DatabaseException e)
            {
                // Other errors are about drcm's login there.
                if (e.IsLocaleMissing)
                    return $"it cannot open the database {row[0]}; "
                        + $"install the locale {string.Join(" and ", row[1..].Distinct())}, then run drcm postgres "
                        + $"restart {context.Database}";
            }
        }
        return null;
    }

    private async Task<string?> WhyNoFunctionsAsync(
        Postmaster server,
        DatabaseSession localSession,
        CancellationToken cancellationToken
    )
    {
        foreach (
            var database in (await localSession.AskAsync(DatabasesQuery, cancellationToken)).Select(row => row[0]!)
        )
        {
            try
            {
                var owner = context.Files.Owner;
                await using var session = await DatabaseSession.OpenAsync(server, owner, cancellationToken, database);
                if (await NeededLibraries.OfFunctionsAsync(session, database, cancellationToken) is { } why)
                    return why;
            }
            catch (DatabaseException e) when (!e.IsTimeout)
            {
                // drcm may not log in there, or the database was dropped.
            }
        }
        return null;
    }

    private static async Task<IEnumerable<string>> ReadHbaRulesAsync(
        DatabaseSession session,
        CancellationToken cancellationToken
    ) => (await session.AskAsync(HbaRulesQuery, cancellationToken)).Select(row => row[0]!);

    private static async Task<HashSet<string>> ReadAlterSystemLinesAsync(
        DatabaseSession session,
        CancellationToken cancellationToken
    ) =>
        [
            .. (await session.OneAsync(AutoConfQuery, cancellationToken) ?? "")
                .Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                .Where(line =>
                    !line.StartsWith('#')
                    && !line.StartsWith("recovery_target", StringComparison.Ordinal)
                    && !OverridingSettings.Names.Contains(OverridingSettings.NameOf(line))
                ),
        ];
}
