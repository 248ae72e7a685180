using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.StateMachine.Configuration.Model.Keys;

/// <summary>The options that a row of <c>[CM_OPTIONS]</c> may set for a resource, in the order of the canonical text.</summary>
internal static class OptionKeys
{
    private const int ThresholdMax = 1000;
    private const int SyncCopiesMax = Limits.NodesMax - 1;

    public static ImmutableArray<ConfigKey<ResourceDefinition>> All { get; } =
    [
        Key("exclusive", KeyTypes.YesNo, new(r => r.Id.Kind.IsAlwaysExclusive(), "no; yes for addresses, crontabs, and disks that several nodes may mount"),
            r => r.IsExclusive, (r, value) => r with { IsExclusive = value },
            "The resource never runs on two nodes at once. Addresses and crontabs are always exclusive.",
            "application:ldm, exclusive=yes", change: KeyChange.NextStart, readFor: Exclusive),
        Limit("start_timeout", 60, open: 60, r => r.StartTimeout, (r, value) => r with { StartTimeout = value },
            "Time limit of a start. Then the script is killed, and the start has failed.", "service:web, start_timeout=60"),
        Limit("stop_timeout", 30, open: 30, r => r.StopTimeout, (r, value) => r with { StopTimeout = value },
            "Time limit of an orderly stop. Then the script is killed, and the stop has failed. A longer limit counts at once.",
            "service:web, stop_timeout=30", change: KeyChange.NextStart),
        Limit("monitor_timeout", 20, open: 20, r => r.MonitorTimeout, (r, value) => r with { MonitorTimeout = value },
            "Time limit of a check. Then the script is killed, and the check has failed.", "service:web, monitor_timeout=20"),
        Key("migration_threshold", KeyTypes.Number("failures", 1, ThresholdMax), 3, r => r.MigrationThreshold, (r, value) => r with { MigrationThreshold = value },
            "Failures on one node after which the resource moves to another node.", "service:web, migration_threshold=3"),
        Key("failback", KeyTypes.Failback, new(r => r.Failback, "failback of [CM_SERVER]; in [CM_POSTGRES]: manual"), r => r.Failback, (r, value) => r with { Failback = value },
            "When the resource returns to its home node: as soon as that is healthy, only when an operator moves it, or after the node has been up for that long.",
            "ip:web, failback=manual"),
        Key("probe", KeyTypes.Word(("built-in", ProbeKind.BuiltIn), ("script", ProbeKind.Script)), ProbeKind.BuiltIn,
            r => r.Probe, (r, value) => r with { Probe = value },
            "How an address or a crontab is checked: by drcmd itself, or by its script with the argument status. Other resources are always checked by their scripts.",
            "ip:web, probe=built-in", change: KeyChange.NextStart),
        Key("catch_up", CatchUpWords, CatchUp.None,
            r => r is CrontabDefinition crontab ? crontab.CatchUp : CatchUp.None, (r, value) => r is CrontabDefinition crontab ? crontab with { CatchUp = value } : r,
            "Runs of a crontab that were due during a takeover. none: they are only reported. once: the new owner runs each line once that has missed a run.",
            "cron:apps, catch_up=once", leftOut: "none", hasKey: HasCatchUp),
        Key("with", KeyTypes.Text, new(_ => "", "what the rows show"), r => r.Company, (r, value) => r.InCompany(value),
            "What the resource needs on its node, separated by blanks; or none. It starts after resources, mostly file systems (docs/filesystems.md), stops before them, and moves with them. It prefers the node where its checks are good (docs/checks.md).",
            "application:ldm, with=filesystem:data", level: FeatureLevel.Second),
        Key("needs", KeyTypes.Text, new(_ => "", "nothing"), r => r.Needs, (r, value) => r with { Needs = value },
            "Resources or groups, separated by blanks, that have to run on some node before this one starts. It is stopped before they are stopped or moved. When their node dies, it keeps running.",
            "service:web, needs=ip:web", level: FeatureLevel.Second),
        Key("apart", KeyTypes.Text, new(_ => "", "nothing"), r => r.Apart, (r, value) => r with { Apart = value },
            "Resources or groups, separated by blanks, whose node this one avoids. If no other node can run it, it runs beside them.",
            "application:ldm, apart=ip:web", level: FeatureLevel.Second),
        Key("foreign", ForeignWords, ForeignPolicy.Report, r => r.Foreign, (r, value) => r with { Foreign = value },
            "What drcm does when somebody starts a second copy of an exclusive service or application on another node. report: reports it. stop: also stops the copy. ignore: does not look, because the copy is meant to run there.",
            "service:web, foreign=stop", level: FeatureLevel.Second, leftOut: "report", hasKey: HasForeign),
        Key("status_program", KeyTypes.Text, new(_ => "", "nothing"),
            r => r is ApplicationDefinition application ? application.StatusProgram : "", (r, value) => r is ApplicationDefinition application ? application with { StatusProgram = value } : r,
            "Command that says whether an application runs, and starts nothing. Exit code 0: it runs; 3: it does not. With it, drcm finds copies that were started by hand, and knows that nothing is left after a failed stop.",
            "application:ldm, status_program=/usr/local/bin/ldm-status", level: FeatureLevel.Second, hasKey: HasStatusProgram),
        Key("restart", RestartWords, RestartPolicy.No,
            r => r is ApplicationDefinition application ? application.Restart : RestartPolicy.No,
            (r, value) => r is ApplicationDefinition application ? application with { Restart = value } : r,
            "What drcm does when an application without ensure_script ends by itself (docs/scripts.md). no: shows it in the status. "
            + "on-failure: starts it again after an error. always: starts it again.",
            "application:shop, restart=on-failure", level: FeatureLevel.Third, leftOut: "no", hasKey: HasRestart),
        Key("sync", SyncWords, SyncMode.Available,
            r => r is DatabaseDefinition database ? database.Sync : SyncMode.Available,
            (r, value) => r is DatabaseDefinition database ? database with { Sync = value } : r,
            "What commits of a PostgreSQL do when too few standbys are left. available: they continue with those, or on the primary alone. "
            + "always: they wait.",
            "postgres:shop, sync=always", level: FeatureLevel.Third, leftOut: "available", hasKey: (options, r) => IsOfDatabase(options, "sync", r)),
        Key("sync_copies", KeyTypes.Number("standbys", 1, SyncCopiesMax), 1,
            r => r is DatabaseDefinition database ? database.SyncCopies : 1,
            (r, value) => r is DatabaseDefinition database ? database with { SyncCopies = value } : r,
            "How many standbys of a PostgreSQL have to store a commit before it is acknowledged.",
            "postgres:shop, sync_copies=1", level: FeatureLevel.Third, leftOut: "1", hasKey: (options, r) => IsOfDatabase(options, "sync_copies", r)),
        Key("hang_timeout", KeyTypes.Seconds, DatabaseDefinition.HangDefault,
            r => r is DatabaseDefinition database ? database.HangTimeout : DatabaseDefinition.HangDefault,
            (r, value) => r is DatabaseDefinition database ? database with { HangTimeout = value } : r,
            "A PostgreSQL primary that gives no answer for this long is replaced. Commits no longer wait for a standby that confirms nothing for this long.",
            "postgres:shop, hang_timeout=7", level: FeatureLevel.Fourth, leftOut: "7", hasKey: (options, r) => IsOfDatabase(options, "hang_timeout", r)),
        Key("before_move", KeyTypes.Text, new(_ => "", "nothing"),
            r => r is DatabaseDefinition database ? database.BeforeMove : "",
            (r, value) => r is DatabaseDefinition database ? database with { BeforeMove = value } : r,
            "Command that runs before a planned move of a PostgreSQL ends the sessions, for example to pause a "
            + "pooler (docs/postgresql-daily.md). It needs after_move. The move continues if it fails.",
            "postgres:shop, before_move=/usr/local/bin/pause",
            level: FeatureLevel.Fourth, hasKey: HasBeforeMove),
        Key("after_move", KeyTypes.Text, new(_ => "", "nothing"),
            r => r is DatabaseDefinition database ? database.AfterMove : "",
            (r, value) => r is DatabaseDefinition database ? database with { AfterMove = value } : r,
            "Command that undoes before_move. It runs after each move, cancelled move and takeover, and must do no "
            + "harm if it runs again.",
            "postgres:shop, after_move=/usr/local/bin/resume",
            level: FeatureLevel.Fourth, hasKey: (options, r) => IsMoveCommand(options, "after_move", r)),
        Key("before_move_timeout", KeyTypes.Seconds, DatabaseDefinition.BeforeMoveDefault,
            r => r is DatabaseDefinition database ? database.BeforeMoveTimeout : DatabaseDefinition.BeforeMoveDefault,
            (r, value) => r is DatabaseDefinition database ? database with { BeforeMoveTimeout = value } : r,
            "Time limit of before_move. Then the command is killed, and the move continues.",
            "postgres:shop, before_move_timeout=2", level: FeatureLevel.Fourth, leftOut: "2",
            hasKey: (options, r) => IsOfDatabase(options, "before_move_timeout", r)),
        Key("remote", KeyTypes.Text, new(_ => "", "nothing"),
            r => r is DatabaseDefinition database ? database.Remote : "",
            (r, value) => r is DatabaseDefinition database ? database with { Remote = value } : r,
            "Nodes of a PostgreSQL at another site, separated by blanks; or none. They receive all rows, but no "
            + "commit waits for them, and they take over only by hand.",
            "postgres:shop, remote=none",
            level: FeatureLevel.Fourth, hasKey: (options, r) => IsOfDatabase(options, "remote", r)),
        Key("remote_delay", KeyTypes.Seconds, DatabaseDefinition.RemoteDelayDefault,
            r => r is DatabaseDefinition database ? database.RemoteDelay : DatabaseDefinition.RemoteDelayDefault,
            (r, value) => r is DatabaseDefinition database ? database with { RemoteDelay = value } : r,
            "The alert remote-behind is sent when the data of a remote node are older than this.",
            "postgres:shop, remote_delay=60",
            level: FeatureLevel.Fourth, leftOut: "60",
            hasKey: (options, r) => IsOfDatabase(options, "remote_delay", r)),
        Key("replication_tls", TlsWords, ReplicationTls.Prefer,
            r => r is DatabaseDefinition database ? database.Tls : ReplicationTls.Prefer,
            (r, value) => r is DatabaseDefinition database ? database with { Tls = value } : r,
            "What the nodes of a PostgreSQL demand of its primary (docs/postgresql-daily.md). prefer: nothing. "
            + "require: TLS. verify-ca: also a certificate that replication_ca has signed. verify-full: also that it "
            + "is for the hostname of the node.",
            "postgres:shop, replication_tls=verify-full", level: FeatureLevel.Fourth, leftOut: "prefer",
            hasKey: HasTls),
        Key("replication_ca", KeyTypes.Text, new(_ => "", "nothing"),
            r => r is DatabaseDefinition database ? database.TlsAuthorities : "",
            (r, value) => r is DatabaseDefinition database ? database with { TlsAuthorities = value } : r,
            "PEM file on each node with the authorities for verify-ca and verify-full.",
            "postgres:shop, replication_ca=/etc/postgresql/ca.crt", level: FeatureLevel.Fourth,
            hasKey: HasAuthorities),
    ];

    /// <summary>The options that decide where a resource runs, and not how it starts.</summary>
    public static ImmutableArray<ConfigKey<ResourceDefinition>> OfPlacement { get; } =
    [
        .. All.Where(k => k.Name is "migration_threshold" or "failback" or "apart" or "foreign" or "catch_up" or "sync"
            or "sync_copies" or "hang_timeout" or "before_move" or "after_move" or "before_move_timeout"
            or "remote" or "remote_delay" or "replication_tls" or "replication_ca"),
    ];

    private static ConfigKey<ResourceDefinition, T> Key<T>(
        string name, KeyType<T> type, KeyDefault<ResourceDefinition, T> otherwise, Func<ResourceDefinition, T> get, Func<ResourceDefinition, T, ResourceDefinition> set,
        string meaning, string example, KeyChange change = KeyChange.AtOnce, int level = FeatureLevel.First, Func<KeyValues, ResourceDefinition, T>? readFor = null,
        string? leftOut = null, Func<KeyValues, ResourceDefinition, bool>? hasKey = null) => new(name, level)
        {
            Type = type, Default = otherwise, Get = get, Meaning = meaning, Example = example, Change = change, ReadFor = readFor, LeftOut = leftOut,
            HasKey = hasKey,
            // Most options of a row have their default, and need no copy of the row.
            Set = (r, value) => EqualityComparer<T>.Default.Equals(get(r), value) ? r : set(r, value),
        };

    /// <param name="seconds">The default for scripts.</param>
    /// <param name="open">What nodes assume if an OCF agent advises no limit. Stored texts do not contain this number,
    /// so it never changes.</param>
    private static ConfigKey<ResourceDefinition, TimeLimit> Limit(
        string name, int seconds, int open, Func<ResourceDefinition, TimeLimit> get,
        Func<ResourceDefinition, TimeLimit, ResourceDefinition> set, string meaning, string example,
        KeyChange change = KeyChange.AtOnce)
    {
        var ofAgents = new TimeLimit(TimeSpan.FromSeconds(open), IsOpen: true);
        var otherwise = new KeyDefault<ResourceDefinition, TimeLimit>(
            r => r is ScriptedDefinition { Agent: not null } ? ofAgents : TimeSpan.FromSeconds(seconds),
            $"{seconds}; what an OCF agent advises");
        return Key(name, KeyTypes.Limit(ofAgents), otherwise, get, set, meaning, example, change);
    }

    private static KeyType<ForeignPolicy> ForeignWords => KeyTypes.Word(("report", ForeignPolicy.Report), ("stop", ForeignPolicy.Stop), ("ignore", ForeignPolicy.Ignore));

    private static KeyType<RestartPolicy> RestartWords =>
        KeyTypes.Word(("no", RestartPolicy.No), ("on-failure", RestartPolicy.OnFailure), ("always", RestartPolicy.Always));

    private static KeyType<SyncMode> SyncWords => KeyTypes.Word(("available", SyncMode.Available), ("always", SyncMode.Always));

    private static KeyType<ReplicationTls> TlsWords => KeyTypes.Word(
        ("prefer", ReplicationTls.Prefer), ("require", ReplicationTls.Require), ("verify-ca", ReplicationTls.VerifyCa),
        ("verify-full", ReplicationTls.VerifyFull));

    private static KeyType<CatchUp> CatchUpWords => KeyTypes.Word(("none", CatchUp.None), ("once", CatchUp.Once));

    private static bool Exclusive(KeyValues options, ResourceDefinition resource)
    {
        var isAlways = resource.Id.Kind.IsAlwaysExclusive();
        var value = options.Bool("exclusive", isAlways);
        if (isAlways && !value)
            options.Bag.Error(options.PositionOf("exclusive"), $"a resource of kind {resource.Id.Kind.Word()} is always exclusive", "remove exclusive; it stays exclusive");
        return isAlways || value;
    }

    private static bool HasCatchUp(KeyValues options, ResourceDefinition resource) => resource is CrontabDefinition
        || WithoutEffect(
            options, "catch_up", $"catch_up is for crontabs, and {resource.Id} is none", "remove it; it has no effect");

    private static bool HasForeign(KeyValues options, ResourceDefinition resource) => resource switch
    {
        ServiceDefinition => true,
        ApplicationDefinition => options.Has("status_program") || WithoutEffect(options, "foreign",
            $"foreign has no effect on {resource.Id} without status_program, the command that says whether it runs",
            "add status_program, or remove foreign"),
        _ => WithoutEffect(options, "foreign",
            $"foreign is for services and applications, and {resource.Id} is neither", "remove it; it has no effect"),
    };

    private static bool HasStatusProgram(KeyValues options, ResourceDefinition resource) =>
        resource is ApplicationDefinition
        || WithoutEffect(options, "status_program", $"status_program is for applications, and {resource.Id} is none",
            "remove it; its script is asked with the argument status");

    private static bool HasRestart(KeyValues options, ResourceDefinition resource)
    {
        if (resource is ApplicationDefinition { EnsureScript.Length: > 0 })
        {
            options.Bag.Warn(options.PositionOf("restart"),
                $"restart has no effect on {resource.Id}, whose ensure_script decides", "remove one of them");
        }
        return resource is ApplicationDefinition
            || WithoutEffect(options, "restart", $"restart is for applications, and {resource.Id} is none",
                "remove it; its script is called with watch, and a failed check starts it again");
    }

    private static bool HasBeforeMove(KeyValues options, ResourceDefinition resource) =>
        IsMoveCommand(options, "before_move", resource)
        && (options.Find("before_move") is not { Text.Length: > 0 }
            || options.Find("after_move") is { Text.Length: > 0 }
            || WithoutEffect(options, "before_move", $"{resource.Id} has before_move, but no after_move to undo it",
                "add after_move; if nothing has to be undone, write after_move=true"));

    private static bool IsMoveCommand(KeyValues options, string key, ResourceDefinition resource) =>
        IsOfDatabase(options, key, resource)
        && (options.Find(key) is not { Text: { Length: > 0 } command }
            || ShellWords.TrySplit(command, out _, out var problem)
            || WithoutEffect(options, key, $"{key} of {resource.Id} is no command: {problem}",
                "write a program and its arguments; put anything else into a script"));

    private static bool HasTls(KeyValues options, ResourceDefinition resource) =>
        IsOfDatabase(options, "replication_tls", resource)
        && (options.Has("replication_ca")
            || options.Find("replication_tls")?.Text.StartsWith("verify-", StringComparison.OrdinalIgnoreCase) != true
            || WithoutEffect(options, "replication_tls", $"{resource.Id} has no authority to verify certificates with",
                "add replication_ca with the path of its file"));

    private static bool HasAuthorities(KeyValues options, ResourceDefinition resource) => resource switch
    {
        DatabaseDefinition { Tls: < ReplicationTls.VerifyCa } => WithoutEffect(options, "replication_ca",
            $"replication_ca has no effect, because {resource.Id} verifies no certificate",
            "add replication_tls=verify-full, or remove replication_ca"),
        DatabaseDefinition when options.Find("replication_ca") is not { Text: ['/', ..] } => WithoutEffect(
            options, "replication_ca", $"replication_ca of {resource.Id} is no absolute path", "begin it with /"),
        _ => IsOfDatabase(options, "replication_ca", resource),
    };

    private static bool IsOfDatabase(KeyValues options, string key, ResourceDefinition resource) =>
        resource is DatabaseDefinition || WithoutEffect(
            options, key, $"{key} is for [CM_POSTGRES], and {resource.Id} is not there", "remove it; it has no effect");

    private static bool WithoutEffect(KeyValues options, string key, string what, string remedy)
    {
        options.Bag.Error(options.PositionOf(key), what, remedy);
        return false;
    }
}
