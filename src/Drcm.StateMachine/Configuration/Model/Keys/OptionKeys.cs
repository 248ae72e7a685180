namespace Drcm.StateMachine.Configuration.Model.Keys;

/// <summary>The options that a row of <c>[CM_OPTIONS]</c> may set for a resource, in the order of the canonical
/// text.</summary>
internal static class OptionKeys
{
    private const int ThresholdMax = 1000;

    public static ImmutableArray<ConfigKey<ResourceDefinition>> All { get; } =
    [
        Key(
            "exclusive",
            KeyTypes.YesNo,
            new(r => r.Id.Kind.IsAlwaysExclusive(), "yes for addresses, crontabs and shared disks; otherwise no"),
            r => r.IsExclusive,
            (r, value) => r with { IsExclusive = value },
            "The resource never runs on two nodes at once. Addresses, crontabs and the primary of a replicated "
                + "database are always exclusive. Turning the option on restarts the resource. Turning it off takes "
                + "effect at the next start.",
            "application:ldm, exclusive=yes",
            change: KeyChange.NextStart,
            readFor: Exclusive
        ),
        Limit(
            "start_timeout",
            ResourceDefinition.StartSecondsDefault,
            open: 60,
            r => r.StartTimeout,
            (r, value) => r with { StartTimeout = value },
            "If a start takes longer than this, drcm kills the script and treats the start as failed.",
            "service:web, start_timeout=60"
        ),
        Limit(
            "stop_timeout",
            30,
            open: 30,
            r => r.StopTimeout,
            (r, value) => r with { StopTimeout = value },
            "If an orderly stop takes longer than this, drcm kills the script and treats the stop as failed. "
                + "Raising the limit takes effect at once, and lowering it at the next start.",
            "service:web, stop_timeout=30",
            change: KeyChange.NextStart
        ),
        Limit(
            "monitor_timeout",
            20,
            open: 20,
            r => r.MonitorTimeout,
            (r, value) => r with { MonitorTimeout = value },
            "If a monitor run takes longer than this, drcm kills the script and treats the run as failed.",
            "service:web, monitor_timeout=20"
        ),
        Key(
            "migration_threshold",
            KeyTypes.Number("failures", 1, ThresholdMax),
            3,
            r => r.MigrationThreshold,
            (r, value) => r with { MigrationThreshold = value },
            "The resource moves to another node after it has failed this many times on one node.",
            "service:web, migration_threshold=3"
        ),
        Key(
            "failback",
            KeyTypes.Failback,
            new(r => r.Failback, "manual for PostgreSQL; otherwise as in [CM_SERVER]"),
            r => r.Failback,
            (r, value) => r with { Failback = value },
            "When the resource returns to its home node. auto: as soon as the node is healthy. manual: only when "
                + "you move the resource. delay: after the node has been up for SECONDS.",
            "ip:web, failback=manual"
        ),
        Key(
            "probe",
            KeyTypes.Word(("built-in", ProbeKind.BuiltIn), ("script", ProbeKind.Script)),
            ProbeKind.BuiltIn,
            r => r.Probe,
            (r, value) => r with { Probe = value },
            "How an address or a crontab is monitored: by drcmd itself, or by its script with the argument status. "
                + "Other resources are always monitored by their scripts.",
            "ip:web, probe=built-in",
            change: KeyChange.NextStart,
            hasKey: HasProbe
        ),
        Key(
            "catch_up",
            CatchUpWords,
            CatchUp.None,
            r => r is CrontabDefinition crontab ? crontab.CatchUp : CatchUp.None,
            (r, value) => r is CrontabDefinition crontab ? crontab with { CatchUp = value } : r,
            "What happens to cron jobs that were due during a takeover. none: drcm only reports them. once: the "
                + "new owner runs each missed job one time.",
            "cron:apps, catch_up=once",
            leftOut: "none",
            hasKey: HasCatchUp
        ),
        Key(
            "arp_probe",
            KeyTypes.YesNo,
            true,
            r => r is not IpAddressDefinition { SkipsArpProbe: true },
            (r, value) => r is IpAddressDefinition ip ? ip with { SkipsArpProbe = !value } : r,
            "Before drcmd adds an IPv4 or IPv6 address, it asks whether another host has it. Turn this off if "
                + "your network keeps answering for the former owner, which blocks every move.",
            "ip:web, arp_probe=no",
            level: FeatureLevel.Fifth,
            leftOut: "yes",
            hasKey: HasArpProbe
        ),
        Key(
            "reset_connections",
            KeyTypes.YesNo,
            true,
            r => r is not IpAddressDefinition { ResetsConnections: false },
            (r, value) => r is IpAddressDefinition ip ? ip with { ResetsConnections = value } : r,
            "When an address moves to another node, drcm ends its TCP connections, so that no client waits for an "
                + "answer that never comes (docs/faults.md).",
            "ip:web, reset_connections=no",
            level: FeatureLevel.Fifth,
            leftOut: "yes",
            hasKey: HasResetConnections
        ),
        Key(
            "with",
            KeyTypes.Text,
            new(_ => "", "the file systems that the resource appears to use; drcm config check lists them"),
            r => r.Company,
            (r, value) => r.InCompany(value),
            "Resources and checks that this resource needs on its node, separated by blanks; or none. This resource "
                + "starts after the listed resources, stops before them, and moves with them (docs/filesystems.md). It "
                + "prefers a node where the listed checks are good (docs/checks.md).",
            "application:ldm, with=filesystem:data",
            level: FeatureLevel.Second
        ),
        Key(
            "needs",
            KeyTypes.Text,
            new(_ => "", "nothing"),
            r => r.Needs,
            (r, value) => r with { Needs = value },
            "Resources or groups, separated by blanks. This resource starts only after they are running, on "
                + "any node. drcm stops this resource before it stops or moves a listed one. If the node of a listed "
                + "resource dies, this resource keeps running.",
            "service:web, needs=ip:web",
            level: FeatureLevel.Second
        ),
        Key(
            "apart",
            KeyTypes.Text,
            new(_ => "", "nothing"),
            r => r.Apart,
            (r, value) => r with { Apart = value },
            "Resources or groups, separated by blanks. This resource avoids the nodes where they run. If no "
                + "other node is available, this resource shares a node with them.",
            "application:ldm, apart=ip:web",
            level: FeatureLevel.Second
        ),
        Key(
            "foreign",
            ForeignWords,
            ForeignPolicy.Report,
            r => r.Foreign,
            (r, value) => r with { Foreign = value },
            "What drcm does when somebody starts a second copy of an exclusive service or application on another node. "
                + "report: reports it. stop: also stops the copy. ignore: does not look, because the copy is "
                + "meant to run there.",
            "service:web, foreign=stop",
            level: FeatureLevel.Second,
            leftOut: "report",
            hasKey: HasForeign
        ),
        Key(
            "status_program",
            KeyTypes.Text,
            new(_ => "", "nothing"),
            r => r is ApplicationDefinition application ? application.StatusProgram : "",
            (r, value) => r is ApplicationDefinition application ? application with { StatusProgram = value } : r,
            "Command that tests an application without starting it. It must exit with 0 if the application is "
                + "running, and with 3 if not. drcm uses the command to find copies that were started by hand, and "
                + "to verify after a failed stop that the application no longer runs.",
            "application:ldm, status_program=/usr/local/bin/ldm-status",
            level: FeatureLevel.Second,
            hasKey: HasStatusProgram
        ),
        Key(
            "stop_at_boot",
            KeyTypes.YesNo,
            false,
            r => r is ApplicationDefinition { StopsAtBoot: true },
            (r, value) => r is ApplicationDefinition application ? application with { StopsAtBoot = value } : r,
            "yes: drcm also runs the stop_program of the application when a node starts with no resources "
                + "running, as after a boot.",
            "application:ldm, stop_at_boot=yes",
            level: FeatureLevel.Fifth,
            leftOut: "no",
            hasKey: HasStopAtBoot
        ),
        Key(
            "restart",
            RestartWords,
            RestartPolicy.No,
            r => r is ApplicationDefinition application ? application.Restart : RestartPolicy.No,
            (r, value) => r is ApplicationDefinition application ? application with { Restart = value } : r,
            "What drcm does when an application without ensure_script ends by itself (docs/scripts.md). no: "
                + "shows it in the status. "
                + "on-failure: starts it again after an error. always: starts it again.",
            "application:shop, restart=on-failure",
            level: FeatureLevel.Third,
            leftOut: "no",
            hasKey: HasRestart
        ),
        Key(
            "answers",
            KeyTypes.Text with
            {
                Name = "URL, port or HOST:PORT",
            },
            new(_ => "", "nothing"),
            r => r.Answers,
            (r, value) => r with { Answers = value },
            "Where a service or application has to answer. If it does not, drcm restarts it and counts a failure "
                + "(docs/scripts.md).",
            "service:web, answers=http://localhost/",
            level: FeatureLevel.Sixth,
            hasKey: HasAnswers
        ),
        .. DatabaseKeys.All,
    ];

    /// <summary>The options that decide where a resource runs, and not how it starts.</summary>
    public static ImmutableArray<ConfigKey<ResourceDefinition>> OfPlacement { get; } =
    [
        .. All.Where(k => k.Name is "migration_threshold" or "failback" or "apart" or "foreign" or "catch_up"),
        .. DatabaseKeys.All,
    ];

    public static ConfigKey<ResourceDefinition, T> Key<T>(
        string name,
        KeyType<T> type,
        KeyDefault<ResourceDefinition, T> otherwise,
        Func<ResourceDefinition, T> get,
        Func<ResourceDefinition, T, ResourceDefinition> set,
        string meaning,
        string example,
        KeyChange change = KeyChange.AtOnce,
        int level = FeatureLevel.First,
        Func<KeyValues, ResourceDefinition, T>? readFor = null,
        string? leftOut = null,
        Func<KeyValues, ResourceDefinition, bool>? hasKey = null
    ) =>
        new(name, level)
        {
            Type = type,
            Default = otherwise,
            Get = get,
            Meaning = meaning,
            Example = example,
            Change = change,
            ReadFor = readFor,
            LeftOut = leftOut,
            HasKey = hasKey,
            // Most options of a row have their default, and need no copy of the row.
            Set = (r, value) => EqualityComparer<T>.Default.Equals(get(r), value) ? r : set(r, value),
        };

    /// <param name="seconds">The default for scripts.</param>
    /// <param name="open">What nodes assume if an OCF agent advises no limit. Stored texts do not contain this number,
    /// so it never changes.</param>
    private static ConfigKey<ResourceDefinition, TimeLimit> Limit(
        string name,
        int seconds,
        int open,
        Func<ResourceDefinition, TimeLimit> get,
        Func<ResourceDefinition, TimeLimit, ResourceDefinition> set,
        string meaning,
        string example,
        KeyChange change = KeyChange.AtOnce
    )
    {
        var ofAgents = new TimeLimit(TimeSpan.FromSeconds(open), IsOpen: true);
        var otherwise = new KeyDefault<ResourceDefinition, TimeLimit>(
            r => r is ScriptedDefinition { Agent: not null } ? ofAgents : TimeSpan.FromSeconds(seconds),
            $"{seconds}; an OCF agent has its own default"
        );
        return Key(name, KeyTypes.Limit(ofAgents), otherwise, get, set, meaning, example, change);
    }

    private static KeyType<ForeignPolicy> ForeignWords =>
        KeyTypes.Word(("report", ForeignPolicy.Report), ("stop", ForeignPolicy.Stop), ("ignore", ForeignPolicy.Ignore));

    private static KeyType<RestartPolicy> RestartWords =>
        KeyTypes.Word(
            ("no", RestartPolicy.No),
            ("on-failure", RestartPolicy.OnFailure),
            ("always", RestartPolicy.Always)
        );

    private static KeyType<CatchUp> CatchUpWords => KeyTypes.Word(("none", CatchUp.None), ("once", CatchUp.Once));

    private static bool Exclusive(KeyValues options, ResourceDefinition resource)
    {
        var isAlways = resource.Id.Kind.IsAlwaysExclusive();
        var value = options.Bool("exclusive", isAlways);
        if (isAlways && !value)
            options.Bag.Error(
                options.PositionOf("exclusive"),
                $"a resource of kind {resource.Id.Kind.Word()} is always exclusive",
                "remove exclusive; it stays exclusive"
            );
        return isAlways || value;
    }

    private static bool HasProbe(KeyValues options, ResourceDefinition resource) =>
        resource is not IpAddressDefinition { IsAuto: true }
        || !TypedValues.IsOneOf(options.Find("probe")?.Text ?? "", "script")
        || WithoutEffect(
            options,
            "probe",
            $"the script of {resource.Id} needs netmask and interface",
            resource is IpAddressDefinition { HasSeveral: true } ? "remove probe" : "add them to its row"
        );

    private static bool HasCatchUp(KeyValues options, ResourceDefinition resource) =>
        resource is CrontabDefinition
        || WithoutEffect(
            options,
            "catch_up",
            $"catch_up is for crontabs, and {resource.Id} is none",
            "remove it; it has no effect"
        );

    private static bool HasArpProbe(KeyValues options, ResourceDefinition resource) =>
        resource is IpAddressDefinition
        || WithoutEffect(
            options,
            "arp_probe",
            $"arp_probe is for addresses, and {resource.Id} is none",
            "remove it; it has no effect"
        );

    private static bool HasStopAtBoot(KeyValues options, ResourceDefinition resource) =>
        resource is ApplicationDefinition
        || WithoutEffect(
            options,
            "stop_at_boot",
            $"stop_at_boot is for applications, and {resource.Id} is none",
            "remove it; it has no effect"
        );

    private static bool HasResetConnections(KeyValues options, ResourceDefinition resource) =>
        resource is IpAddressDefinition
        || WithoutEffect(
            options,
            "reset_connections",
            $"reset_connections is for addresses, and {resource.Id} is none",
            "remove it; it has no effect"
        );

    private static bool HasForeign(KeyValues options, ResourceDefinition resource) =>
        resource switch
        {
            ServiceDefinition => true,
            ApplicationDefinition => options.Has("status_program")
                || WithoutEffect(
                    options,
                    "foreign",
                    $"foreign has no effect on {resource.Id} without status_program, the command that "
                        + "says whether it runs",
                    "add status_program, or remove foreign"
                ),
            _ => WithoutEffect(
                options,
                "foreign",
                $"foreign is for services and applications, and {resource.Id} is neither",
                "remove it; it has no effect"
            ),
        };

    private static bool HasStatusProgram(KeyValues options, ResourceDefinition resource) =>
        resource is ApplicationDefinition
        || WithoutEffect(
            options,
            "status_program",
            $"status_program is for applications, and {resource.Id} is none",
            "remove it; its script is asked with the argument status"
        );

    private static bool HasRestart(KeyValues options, ResourceDefinition resource)
    {
        if (resource is ApplicationDefinition { EnsureScript.Length: > 0 })
        {
            options.Bag.Warn(
                options.PositionOf("restart"),
                $"restart has no effect on {resource.Id}, whose ensure_script decides",
                "remove one of them"
            );
        }
        return resource is ApplicationDefinition
            || WithoutEffect(
                options,
                "restart",
                $"restart is for applications, and {resource.Id} is none",
                "remove it; its script is called with watch, and a failed check starts it again"
            );
    }

    /// <summary>No message repeats the value, because a password in a malformed URL cannot be found.</summary>
    private static bool HasAnswers(KeyValues options, ResourceDefinition resource)
    {
        if (resource is not (ServiceDefinition or ApplicationDefinition))
        {
            return WithoutEffect(
                options,
                "answers",
                $"answers is for services and applications, and {resource.Id} is neither",
                "write it in the options row of the service"
            );
        }
        return CheckTarget.OfAnswers(options.Find("answers")?.Text ?? "") is not null
            || WithoutEffect(
                options,
                "answers",
                $"answers of {resource.Id} is no URL or port",
                "write for example answers=http://localhost/, answers=5432 or answers=127.0.0.1:5432"
            );
    }

    public static bool WithoutEffect(KeyValues options, string key, string what, string remedy)
    {
        options.Bag.Error(options.PositionOf(key), what, remedy);
        return false;
    }
}
