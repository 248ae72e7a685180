using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Restores;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Postgres.Upgrades;

/// <summary>Checks whether this node can upgrade to a new major version of PostgreSQL, and collects warnings and tasks
/// for the administrator. It changes nothing.</summary>
/// <param name="own">Folders that an earlier attempt has left.</param>
internal sealed class UpgradeCheck(ReplicaContext context, UpgradePlaces places, OwnFolders own)
{
    private const string ByHand = "upgrade by hand, as the manual describes";

    private const string OtherArchive =
        "prepare your backup tool for the new version, whose WAL begins with timeline 1 again. Keep the old archive "
        + "and all backups: pgBackRest needs stanza-upgrade, and other tools need a second folder.";

    /// <summary>The longest path of the work folder, which holds sockets. The path of a socket has at most 107 bytes,
    /// and its name is part of that.</summary>
    private const int FolderBytesMax = 85;

    /// <summary>From this version on, <c>pg_upgrade</c> keeps most statistics.</summary>
    private const int FirstWithStatistics = 18;

    /// <summary>From this former version on, <c>pg_upgrade</c> keeps the state of subscriptions.</summary>
    private const int FirstWithSubscriptions = 17;

    private const string Subscription = """
        select subname::text, datname::text from pg_subscription join pg_database d on d.oid = subdbid
        order by 1 limit 1
        """;

    /// <summary>Reads the size of all databases, whether the server is a replica, whether it archives, and the user
    /// slots.</summary>
    private const string FactsQuery = """
        select sum(pg_database_size(oid))::bigint, pg_is_in_recovery(), current_setting('archive_mode') <> 'off',
          (select string_agg(slot_name, ', ' order by slot_name) from pg_replication_slots
            where not temporary and (slot_type = 'logical' or slot_name !~ '^drcm_[0-9a-f]{8}$'))
        from pg_database
        """;

    /// <summary>Finds a user relation that was created in single-user mode, which gives it an OID in the range of the
    /// catalogs.</summary>
    private const string EarlyTable = """
        select oid::regclass::text from pg_class where oid < 16384 and relkind in ('r', 'm', 'S', 'i')
          and relnamespace::regnamespace::text not in ('pg_catalog', 'information_schema', 'pg_toast')
        order by oid limit 1
        """;

    private static readonly TimeSpan VersionTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The first pgBackRest that knows each version of PostgreSQL.</summary>
    private static readonly ImmutableDictionary<int, Version> PgBackRestVersions = new Dictionary<int, Version>
    {
        [14] = new(2, 35),
        [15] = new(2, 41),
        [16] = new(2, 47),
        [17] = new(2, 53, 1),
        [18] = new(2, 55),
    }.ToImmutableDictionary();

    private readonly DatabaseFiles _files = context.Files;

    /// <exception cref="DatabaseException">It cannot be upgraded. The message has the remedy.</exception>
    public async Task<UpgradeFacts> RunAsync(CancellationToken cancellationToken)
    {
        if (places.Version <= _files.Version)
            throw new DatabaseException($"{context.Cluster} has PostgreSQL {_files.Version}; name a higher version");
        if (WhyNotPlaced() is { } why)
            throw new DatabaseException(why);
        await using var local = new LocalSession(_files);
        var facts = (await (await local.GetAsync(cancellationToken)).AskAsync(FactsQuery, cancellationToken))[0];
        var (isReplica, archives) = (facts[1] == "t", facts[2] == "t");
        var backups = archives ? await PgBackRest.FindAsync(context, cancellationToken) : null;
        var bytes = isReplica ? long.Parse(facts[0]!, CultureInfo.InvariantCulture) : 0;
        var said = backups is null ? null : await backups.VersionAsync(cancellationToken);
        var problem = WhyTooOld(said ?? "", places.Version)
            ?? await WhyNoProgramsAsync(cancellationToken)
            ?? (isReplica ? null : await WhyChangesMissedAsync(local, cancellationToken))
            ?? (isReplica ? null : await WhyRowsLostAsync(local, cancellationToken))
            ?? BaseBackup.WhyNoRoom(ExistingParent, bytes, isReplica ? "the data" : "the catalogs");
        if (problem is not null)
            throw new DatabaseException(problem);
        var archive =
            !archives ? null
            : backups is null ? OtherArchive
            : $"the archive refuses WAL until pg1-path is {places.Data}, and you have run pgbackrest stanza-upgrade.";
        string?[] warnings =
        [
            archives ? WhyArchiveUnknown(said, places.Version) : null,
            archive,
            isReplica || facts[3] is null ? null : $"these replication slots may be lost: {facts[3]}.",
            .. RowsWithFormerPlaces,
        ];
        var stages = places.Version < FirstWithStatistics ? "" : " --missing-stats-only";
        string?[] tasks =
        [
            archive is null ? null : $"Do this now: {archive}",
            "Take a full backup.",
            context.Slots().Physical.IsEmpty ? null : "Reset each consumer of a physical slot, such as Barman.",
            $"Make the statistics on the primary: vacuumdb --all --analyze-in-stages{stages}",
        ];
        return new UpgradeFacts(
            places.Cluster,
            [.. warnings.OfType<string>()],
            [.. tasks.OfType<string>()],
            Programs: places.Programs
        );
    }

    /// <param name="said">The output of <c>pgbackrest version</c>.</param>
    /// <returns>Null: it is not known to be too old.</returns>
    internal static string? WhyTooOld(string said, int version)
    {
        var needed = PgBackRestVersions.GetValueOrDefault(Math.Min(version, PgBackRestVersions.Keys.Max()));
        return VersionIn(said) is { } present && present < needed
            ? $"pgBackRest {present} cannot archive PostgreSQL {version}; install {needed} or newer on all hosts"
            : null;
    }

    /// <summary>The warning that the archive is unchecked; null: this node's pgBackRest can be judged.</summary>
    /// <param name="said">The output of <c>pgbackrest version</c>; null: no call of it was found.</param>
    internal static string? WhyArchiveUnknown(string? said, int version)
    {
        var remedy =
            said is null ? $"check that your backup tool supports it; {PgBackRestProgram.HowToName}"
            : VersionIn(said) is null || !PgBackRestVersions.ContainsKey(version) ? "check that pgBackRest supports it"
            : null;
        return remedy is null ? null : $"drcm cannot tell whether the archive accepts PostgreSQL {version}: {remedy}.";
    }

    private static Version? VersionIn(string said)
    {
        var rest = said.Split("pgBackRest ").ElementAtOrDefault(1) ?? "";
        var number = string.Concat(rest.TakeWhile(c => c == '.' || char.IsAsciiDigit(c)));
        return Version.TryParse(number, out var version) ? version : null;
    }

    /// <summary>The nearest folder above the new data that exists.</summary>
    private string ExistingParent
    {
        get
        {
            var folder = Path.GetDirectoryName(places.Data)!;
            while (!Directory.Exists(folder))
                folder = Path.GetDirectoryName(folder)!;
            return folder;
        }
    }

    /// <summary>Why the layout or the paths of the two clusters prevent the upgrade; null: they do not.</summary>
    private string? WhyNotPlaced()
    {
        if (TablespaceLink.In(_files.Data).Length > 0)
            return $"drcm cannot upgrade a database with tablespaces; {ByHand}";
        if (WalDisk.Of(_files) is not null)
            return $"drcm cannot upgrade while {_files.Wal} is a link; {ByHand}";
        // pg_upgrade hands its options to two shells.
        if (!(_files.Data + places.Data).All(c => char.IsAsciiLetterOrDigit(c) || c is '/' or '.' or '_' or '-'))
            return $"the path {_files.Data} may have only letters, digits and / . _ - for that; {ByHand}";
        if (places.Work.Length > FolderBytesMax)
            return $"the path {places.Work} is too long for a socket; {ByHand}";
        if (FileFacts.Of(ExistingParent)?.Device != FileFacts.Of(_files.Data)?.Device)
            return $"{places.Data} would be on another file system than {_files.Data}; mount that disk above both";
        var taken = ((string[])[places.Settings, places.Data, places.Work])
            .Except(own.All.Select(f => f.Path))
            .FirstOrDefault(path => FileFacts.Of(path, followsLink: false) is not null);
        var drop = $", or run pg_dropcluster {places.Cluster.Replace('/', ' ')} if it is unused";
        return taken is null
            ? null
            : $"{taken} exists, and drcm needs that name; move it away{(places.IsOfDebian ? drop : "")}";
    }

    private async Task<string?> WhyChangesMissedAsync(LocalSession local, CancellationToken cancellationToken) =>
        _files.Version < FirstWithSubscriptions
        && await (await local.GetAsync(cancellationToken)).AskAsync(Subscription, cancellationToken)
            is [[var name, var database]]
            ? $"pg_upgrade would disable the subscription {name} in the database {database}, and forget its tables "
                + "and its position; the manual says how to drop it and create it again without missing a row"
            : null;

    /// <summary>Warnings about settings in cm.cfg that name paths of the old cluster. Both versions share these
    /// settings, so drcm cannot replace the paths.</summary>
    private IEnumerable<string> RowsWithFormerPlaces =>
        from row in context.WantedSettings().Settings
        where places.Adapted(row) != row
        select $"{PostgresSections.NameOf(row)} in cm.cfg names the old cluster; correct it before you delete that.";

    /// <summary>Refuses tables that were created in single-user mode. <c>pg_upgrade</c> leaves their files behind, and
    /// reports success.</summary>
    private async Task<string?> WhyRowsLostAsync(LocalSession local, CancellationToken cancellationToken)
    {
        var server = Postmaster.Of(_files) ?? throw new DatabaseException("PostgreSQL does not run");
        var all = await (await local.GetAsync(cancellationToken)).AskAsync(
            "select datname::text from pg_database where datallowconn",
            cancellationToken
        );
        foreach (var database in all.Select(row => row[0]!))
        {
            await using var session = await DatabaseSession.OpenAsync(
                server,
                _files.Owner,
                cancellationToken,
                database
            );
            if (await session.AskAsync(EarlyTable, cancellationToken) is not [[var name]])
                continue;
            return $"pg_upgrade would empty {name} in the database {database}, which was created in single-user mode; "
                + "create it again in a normal session, and copy its rows";
        }
        return null;
    }

    /// <summary>Checks that the new <c>pg_upgrade</c> is installed. It asks for the version, because the last folder
    /// that is searched is the same for all versions.</summary>
    private async Task<string?> WhyNoProgramsAsync(CancellationToken cancellationToken)
    {
        var program = Path.Combine(
            new DatabaseSearch(programs: places.Programs).ProgramsOf(places.Version),
            "pg_upgrade"
        );
        var said = File.Exists(program)
            ? await places.NewPrograms().RunAsync("pg_upgrade", ["--version"], VersionTimeout, cancellationToken)
            : "";
        return said.Contains($") {places.Version}", StringComparison.Ordinal)
            ? null
            : $"pg_upgrade of PostgreSQL {places.Version} is missing; install its server package";
    }
}
