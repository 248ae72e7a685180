using Drcm.StateMachine.Configuration.Syntax;
using static Drcm.StateMachine.Configuration.Model.Keys.OptionKeys;

namespace Drcm.StateMachine.Configuration.Model.Keys;

/// <summary>The options of <c>[CM_OPTIONS]</c> for a replicated database. A change of one restarts nothing.</summary>
internal static class DatabaseKeys
{
    private const int SyncCopiesMax = Limits.NodesMax - 1;
    private const int SlotCharsMax = 63;
    private const int BackupHoursMax = 365 * 24;

    public static ImmutableArray<ConfigKey<ResourceDefinition>> All { get; } =
    [
        Of(
            "sync",
            SyncWords,
            SyncMode.Available,
            "available",
            d => d.Sync,
            (d, value) => d with { Sync = value },
            "What happens to PostgreSQL commits if too few replicas are left. available: commits continue, if "
                + "necessary on the primary alone. always: commits wait for enough replicas. sites: commits wait for "
                + "enough replicas at another site.",
            "always",
            level: FeatureLevel.Third
        ),
        Of(
            "sync_copies",
            KeyTypes.Number("replicas", 1, SyncCopiesMax),
            1,
            "1",
            d => d.SyncCopies,
            (d, value) => d with { SyncCopies = value },
            "How many PostgreSQL replicas have to store a commit before it is acknowledged.",
            "1",
            level: FeatureLevel.Third
        ),
        Of(
            "hang_timeout",
            KeyTypes.Seconds,
            DatabaseDefinition.HangDefault,
            "7",
            d => d.HangTimeout,
            (d, value) => d with { HangTimeout = value },
            "A PostgreSQL primary that gives no answer for this long is replaced. If a replica confirms nothing for "
                + "this long, commits stop waiting for it.",
            "7"
        ),
        Text(
            "before_move",
            d => d.BeforeMove,
            (d, value) => d with { BeforeMove = value },
            "Command that runs in a planned move of a PostgreSQL primary, before the sessions are ended, for "
                + "example to pause a pooler (docs/postgresql-daily.md). You must also set after_move. If the command "
                + "fails, the move continues.",
            "/usr/local/bin/pause",
            HasBeforeMove
        ),
        Text(
            "after_move",
            d => d.AfterMove,
            (d, value) => d with { AfterMove = value },
            "Command that undoes before_move. It runs after each move, cancelled move and takeover, and must do no "
                + "harm if it runs again.",
            "/usr/local/bin/resume",
            (options, r) => IsCommand(options, "after_move", r)
        ),
        Of(
            "before_move_timeout",
            KeyTypes.Seconds,
            DatabaseDefinition.BeforeMoveDefault,
            "2",
            d => d.BeforeMoveTimeout,
            (d, value) => d with { BeforeMoveTimeout = value },
            "If before_move takes longer than this, drcm kills it and continues with the move.",
            "2"
        ),
        Text(
            "remote",
            d => d.Remote,
            (d, value) => d with { Remote = value },
            "PostgreSQL nodes or sites (site:NAME), separated by blanks; or none. Their replicas are "
                + "asynchronous, and are never promoted automatically.",
            "none"
        ),
        Of(
            "remote_delay",
            KeyTypes.Seconds,
            DatabaseDefinition.RemoteDelayDefault,
            "60",
            d => d.RemoteDelay,
            (d, value) => d with { RemoteDelay = value },
            "The alert remote-behind is sent when the data of a remote node are older than this.",
            "60"
        ),
        Of(
            "replication_tls",
            TlsWords,
            ReplicationTls.Prefer,
            "prefer",
            d => d.Tls,
            (d, value) => d with { Tls = value },
            "How replicas secure their connection to the PostgreSQL primary (docs/postgresql-daily.md). prefer: TLS "
                + "is optional. require: TLS is required. verify-ca: the certificate must also be signed by "
                + "replication_ca. verify-full: the certificate must also match the hostname of the primary.",
            "verify-full",
            HasTls
        ),
        Text(
            "replication_ca",
            d => d.TlsAuthorities,
            (d, value) => d with { TlsAuthorities = value },
            "PEM file on each node with the CA certificates for verify-ca and verify-full.",
            "/etc/postgresql/ca.crt",
            HasAuthorities
        ),
        Of(
            "logical_slots",
            KeyTypes.YesNo,
            false,
            "no",
            d => d.KeepsLogicalSlots,
            (d, value) => d with { KeepsLogicalSlots = value },
            "yes: logical replication slots survive a failover if they were created with PostgreSQL's failover "
                + "option. Needs PostgreSQL 17.",
            "yes"
        ),
        Text(
            "physical_slots",
            d => d.PhysicalSlots,
            (d, value) => d with { PhysicalSlots = value },
            "Names of physical replication slots, separated by blanks. drcm creates them on every node of the "
                + "database.",
            "barman",
            HasSlots
        ),
        Text(
            "pgbackrest",
            d => d.BackupCommand,
            (d, value) => d with { BackupCommand = value },
            "Command that runs pgBackRest. Set it if archive_command calls a wrapper script. drcm appends "
                + "arguments such as info.",
            "pgbackrest --stanza=shop",
            HasBackupCommand,
            FeatureLevel.Fifth
        ),
        Of(
            "backup_max_hours",
            KeyTypes.Number("hours", 0, BackupHoursMax),
            0,
            "0",
            d => d.BackupMaxHours,
            (d, value) => d with { BackupMaxHours = value },
            "The alert check-bad is sent when the last good backup of pgBackRest is older than this. 0: never.",
            "26",
            level: FeatureLevel.Fifth
        ),
        Text(
            "programs",
            d => d.Programs,
            (d, value) => d with { Programs = value },
            "Folder with the programs of another PostgreSQL build. A change applies at the server's next start.",
            "/opt/vendor/17/bin",
            HasPrograms,
            FeatureLevel.Sixth
        ),
    ];

    private static KeyType<SyncMode> SyncWords =>
        KeyTypes.Word(("available", SyncMode.Available), ("always", SyncMode.Always), ("sites", SyncMode.Sites));

    private static KeyType<ReplicationTls> TlsWords =>
        KeyTypes.Word(
            ("prefer", ReplicationTls.Prefer),
            ("require", ReplicationTls.Require),
            ("verify-ca", ReplicationTls.VerifyCa),
            ("verify-full", ReplicationTls.VerifyFull)
        );

    /// <param name="leftOut">The default as text. It is not stored, so it never changes.</param>
    /// <param name="example">A value.</param>
    private static ConfigKey<ResourceDefinition, T> Of<T>(
        string name,
        KeyType<T> type,
        T otherwise,
        string leftOut,
        Func<DatabaseDefinition, T> get,
        Func<DatabaseDefinition, T, DatabaseDefinition> set,
        string meaning,
        string example,
        Func<KeyValues, ResourceDefinition, bool>? hasKey = null,
        int level = FeatureLevel.Fourth
    ) =>
        Key(
            name,
            type,
            otherwise,
            r => r is DatabaseDefinition database ? get(database) : otherwise,
            (r, value) => r is DatabaseDefinition database ? set(database, value) : r,
            meaning,
            $"postgres:shop, {name}={example}",
            level: level,
            leftOut: leftOut,
            hasKey: hasKey ?? ((options, r) => IsOfDatabase(options, name, r))
        );

    private static ConfigKey<ResourceDefinition, string> Text(
        string name,
        Func<DatabaseDefinition, string> get,
        Func<DatabaseDefinition, string, DatabaseDefinition> set,
        string meaning,
        string example,
        Func<KeyValues, ResourceDefinition, bool>? hasKey = null,
        int level = FeatureLevel.Fourth
    ) =>
        Key(
            name,
            KeyTypes.Text,
            new(_ => "", "nothing"),
            r => r is DatabaseDefinition database ? get(database) : "",
            (r, value) => r is DatabaseDefinition database ? set(database, value) : r,
            meaning,
            $"postgres:shop, {name}={example}",
            level: level,
            hasKey: hasKey ?? ((options, r) => IsOfDatabase(options, name, r))
        );

    private static bool HasPrograms(KeyValues options, ResourceDefinition resource) =>
        IsOfDatabase(options, "programs", resource)
        && (
            options.Find("programs") is not { Text: [not '/', ..] }
            || WithoutEffect(options, "programs", $"programs of {resource.Id} is no absolute path", "begin it with /")
        );

    private static bool HasBackupCommand(KeyValues options, ResourceDefinition resource) =>
        IsCommand(options, "pgbackrest", resource)
        && (
            !DatabaseDefinition.Names(options.Find("pgbackrest")?.Text).Any(IsOfOneCall)
            || WithoutEffect(
                options,
                "pgbackrest",
                $"pgbackrest of {resource.Id} is a whole command, but drcm appends its own arguments",
                "write only the program and its repository, as in pgbackrest=pgbackrest --stanza=shop"
            )
        );

    private static bool IsOfOneCall(string word) => word is "archive-push" or "%p" or "%f";

    private static bool HasSlots(KeyValues options, ResourceDefinition resource) =>
        IsOfDatabase(options, "physical_slots", resource)
        && (
            DatabaseDefinition.Names(options.Find("physical_slots")?.Text).FirstOrDefault(IsNoSlot) is not { } name
            || WithoutEffect(
                options,
                "physical_slots",
                $"{Diagnostic.Shown(name)} cannot be the name of a slot",
                $"use up to {SlotCharsMax} of a-z, 0-9 and _, and do not begin with drcm_"
            )
        );

    private static bool IsNoSlot(string name) =>
        name.Length > SlotCharsMax
        || name.StartsWith("drcm_", StringComparison.Ordinal)
        || !name.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '_');

    private static bool HasBeforeMove(KeyValues options, ResourceDefinition resource) =>
        IsCommand(options, "before_move", resource)
        && (
            options.Find("before_move") is not { Text.Length: > 0 }
            || options.Find("after_move") is { Text.Length: > 0 }
            || WithoutEffect(
                options,
                "before_move",
                $"{resource.Id} has before_move, but no after_move to undo it",
                "add after_move; if nothing has to be undone, write after_move=true"
            )
        );

    private static bool IsCommand(KeyValues options, string key, ResourceDefinition resource) =>
        IsOfDatabase(options, key, resource)
        && (
            options.Find(key) is not { Text: { Length: > 0 } command }
            || ShellWords.TrySplit(command, out _, out var problem)
            || WithoutEffect(
                options,
                key,
                $"{key} of {resource.Id} is no command: {problem}",
                "write a program and its arguments; put anything else into a script"
            )
        );

    private static bool HasTls(KeyValues options, ResourceDefinition resource) =>
        IsOfDatabase(options, "replication_tls", resource)
        && (
            options.Has("replication_ca")
            || options.Find("replication_tls")?.Text.StartsWith("verify-", StringComparison.OrdinalIgnoreCase) != true
            || WithoutEffect(
                options,
                "replication_tls",
                $"{resource.Id} has no authority to verify certificates with",
                "add replication_ca with the path of its file"
            )
        );

    private static bool HasAuthorities(KeyValues options, ResourceDefinition resource) =>
        resource switch
        {
            DatabaseDefinition { Tls: < ReplicationTls.VerifyCa } => WithoutEffect(
                options,
                "replication_ca",
                $"replication_ca has no effect, because {resource.Id} verifies no certificate",
                "add replication_tls=verify-full, or remove replication_ca"
            ),
            DatabaseDefinition when options.Find("replication_ca") is not { Text: ['/', ..] } => WithoutEffect(
                options,
                "replication_ca",
                $"replication_ca of {resource.Id} is no absolute path",
                "begin it with /"
            ),
            _ => IsOfDatabase(options, "replication_ca", resource),
        };

    private static bool IsOfDatabase(KeyValues options, string key, ResourceDefinition resource) =>
        resource is DatabaseDefinition
        || WithoutEffect(
            options,
            key,
            $"{key} is for [CM_POSTGRES], and {resource.Id} is not there",
            "remove it; it has no effect"
        );
}
