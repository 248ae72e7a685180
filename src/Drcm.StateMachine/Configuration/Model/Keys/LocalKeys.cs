namespace Drcm.StateMachine.Configuration.Model.Keys;

/// <summary>The keys of <c>[CM_SERVER]</c> that each node reads for itself when <c>drcmd</c> starts. They are not in
/// the log.</summary>
internal static class LocalKeys
{
    private const int LevelMax = 5;

    public static ImmutableArray<ConfigKey<LocalSettings>> All { get; } =
    [
        Key(
            "run_dir",
            KeyTypes.Directory,
            ConfigDefaults.RunDir,
            l => l.RunDir,
            (l, value) => l with { RunDir = value },
            "Directory of the control socket, and of state that is valid until the next boot.",
            isOriginal: true
        ),
        Key(
            "log_dir",
            KeyTypes.Directory,
            "/var/log/drcm",
            l => l.LogDir,
            (l, value) => l with { LogDir = value },
            "Directory of the log files.",
            isOriginal: true
        ),
        Key(
            "spool_dir",
            KeyTypes.Directory,
            ConfigDefaults.SpoolDir,
            l => l.SpoolDir,
            (l, value) => l with { SpoolDir = value },
            "Directory of the cluster log and the audit history. If you reinstall a node, keep this directory or "
                + "start with an empty one. Never restore an older copy (docs/faults.md).",
            isOriginal: true
        ),
        Key(
            "cluster_user",
            KeyTypes.Text,
            "root",
            l => l.ClusterUser,
            (l, value) => l with { ClusterUser = value },
            "Ignored: drcmd runs as root, and each application runs as the user:group in its row.",
            change: KeyChange.WithoutEffect,
            isOriginal: true
        ),
        Key(
            "cluster_group",
            KeyTypes.Text,
            "root",
            l => l.ClusterGroup,
            (l, value) => l with { ClusterGroup = value },
            "Members of this group may use drcm and the utilities. This gives them root access to all nodes.",
            isOriginal: true
        ),
        Key(
            "bind_to_keep_alive_ip",
            KeyTypes.Flag,
            true,
            l => l.BindToKeepAliveIp,
            (l, value) => l with { BindToKeepAliveIp = value },
            "1: listen on keep_alive_ip only; 0: on all interfaces.",
            isOriginal: true
        ),
        Key(
            "logfile",
            ServerTypes.FileName,
            "drcm.log",
            l => l.LogFileName,
            (l, value) => l with { LogFileName = value },
            "Name of the log file in log_dir.",
            spelling: "logfile_name",
            isOriginal: true
        ),
        Key(
            "num_logs_to_keep",
            KeyTypes.Number("files", 1, 1000),
            3,
            l => l.NumLogsToKeep,
            (l, value) => l with { NumLogsToKeep = value },
            "How many old log files are kept.",
            isOriginal: true
        ),
        Key(
            "max_log_size",
            KeyTypes.Size(1, CmLimits.MaxLogSizeMax),
            5_000_000,
            l => l.MaxLogSize,
            (l, value) => l with { MaxLogSize = value },
            "Size at which the log file is rotated.",
            isOriginal: true
        ),
        Key(
            "audit_days_to_keep",
            KeyTypes.Number("days", 1, 36_500),
            400,
            l => l.AuditDaysToKeep,
            (l, value) => l with { AuditDaysToKeep = value },
            "How long drcm keeps an event in the history that drcm audit shows."
        ),
        Key(
            "max_audit_size",
            KeyTypes.Size(1_000_000, 1_000_000_000_000),
            500_000_000,
            l => l.MaxAuditSize,
            (l, value) => l with { MaxAuditSize = value },
            "Size of the audit history above which its oldest events are deleted. "
                + "The default holds about a million events."
        ),
        Key(
            "enable_logging",
            KeyTypes.Flag,
            true,
            l => l.EnableLogging,
            (l, value) => l with { EnableLogging = value },
            "0: nothing is written into log_dir.",
            isOriginal: true
        ),
        Key(
            "clear_log",
            KeyTypes.Flag,
            false,
            l => l.ClearLog,
            (l, value) => l with { ClearLog = value },
            "1: the log file is rotated at each start of drcmd.",
            isOriginal: true
        ),
        Key(
            "log_level",
            KeyTypes.Number("level", 0, LevelMax),
            1,
            l => l.LogLevel,
            (l, value) => l with { LogLevel = value },
            "0: warnings and errors; 1: also what the cluster does; 2, 3: also what was ignored or refused, and "
                + "why; 4, 5: also internal messages of the cluster log.",
            change: KeyChange.Reload,
            isOriginal: true
        ),
        Key(
            "debug",
            KeyTypes.Flag,
            false,
            l => l.Debug,
            (l, value) => l with { Debug = value },
            "1: raises log_level to 2 or to debug_level, whichever is higher.",
            change: KeyChange.Reload,
            isOriginal: true
        ),
        Key(
            "debug_level",
            KeyTypes.Number("level", 0, LevelMax),
            1,
            l => l.DebugLevel,
            (l, value) => l with { DebugLevel = value },
            "With debug = 1, log_level is raised to at least this value.",
            change: KeyChange.Reload,
            isOriginal: true
        ),
        Key(
            "verbose",
            KeyTypes.Flag,
            false,
            l => l.Verbose,
            (l, value) => l with { Verbose = value },
            "Ignored: drcmd always writes to its console, which is the journal.",
            change: KeyChange.WithoutEffect,
            isOriginal: true
        ),
        Key(
            "verbose_level",
            KeyTypes.Number("level", 0, LevelMax),
            1,
            l => l.VerboseLevel,
            (l, value) => l with { VerboseLevel = value },
            "Ignored, like verbose.",
            change: KeyChange.WithoutEffect,
            isOriginal: true
        ),
        Key(
            "cron_guard",
            ServerTypes.CronGuard,
            true,
            l => l.GuardsCrontabs,
            (l, value) => l with { GuardsCrontabs = value },
            "1: before each cron job, drcm checks that this node still owns the crontab. 0: jobs run without "
                + "that check."
        ),
        Key(
            "announce_interval",
            KeyTypes.SecondsOrZero,
            TimeSpan.FromSeconds(60),
            l => l.AnnounceInterval,
            (l, value) => l with { AnnounceInterval = value },
            "How often a floating address is announced by gratuitous ARP or IPv6 neighbour advertisement. 0: "
                + "an address is announced only when it starts on a node."
        ),
        Key(
            Watchdog,
            ServerTypes.WatchdogDevice,
            "/dev/watchdog",
            l => l.WatchdogDevice,
            (l, value) => l with { WatchdogDevice = value },
            "Watchdog device for self_fence = watchdog. It resets the host if drcm does not feed it for 5 "
                + "seconds.",
            "watchdog = /dev/watchdog1"
        ),
        Key(
            "http_port",
            KeyTypes.Number("port", 0, ushort.MaxValue),
            53898,
            l => l.HttpPort,
            (l, value) => l with { HttpPort = value },
            "Port of the status page, metrics, health and events, all read-only. 0: none."
        ),
        Key(
            "http_bind",
            ServerTypes.HttpBind,
            new(_ => "", "keep_alive_ip of the node"),
            l => l.HttpBind,
            (l, value) => l with { HttpBind = value },
            "Address that http_port listens on.",
            "http_bind = 127.0.0.1"
        ),
        Key(
            "otlp_endpoint",
            ServerTypes.OtlpEndpoint,
            new(_ => "", ""),
            l => l.OtlpEndpoint,
            (l, value) => l with { OtlpEndpoint = value },
            "OpenTelemetry collector that also receives the metrics, by OTLP over gRPC.",
            "otlp_endpoint = http://127.0.0.1:4317"
        ),
        Unused("sudo_command", "sudo su root -c", "Ignored: drcm does not use sudo."),
        Unused("bash_shell", "/bin/bash", "Ignored: an application is run by the login shell of its user."),
        Unused("bash_rc_file", "~/.bashrc", "Ignored: the login shell reads the user's own profile."),
        Unused("service_name", "drcm_server", "Only drcm_server --check-config shows this name."),
        Queue("log_queue_size", 2048),
        Queue("log_queue_debug_size", 4096),
        Queue("log_queue_proc_size", 255),
    ];

    /// <summary>This key is shown only if <c>self_fence</c> uses it.</summary>
    public const string Watchdog = "watchdog";

    private static ConfigKey<LocalSettings, T> Key<T>(
        string name,
        KeyType<T> type,
        KeyDefault<LocalSettings, T> otherwise,
        Func<LocalSettings, T> get,
        Func<LocalSettings, T, LocalSettings> set,
        string meaning,
        string? example = null,
        bool isOriginal = false,
        KeyChange change = KeyChange.Restart,
        string? spelling = null
    ) =>
        new(name, FeatureLevel.First)
        {
            Type = type,
            Default = otherwise,
            Get = get,
            Set = set,
            Meaning = meaning,
            Example = example ?? $"{name} = {type.Write(otherwise.Of(new LocalSettings()))}",
            Change = change,
            IsOriginal = isOriginal,
            Spellings = spelling is null ? [] : [spelling],
        };

    private static DescribedKey<LocalSettings> Unused(string name, string example, string meaning) =>
        new(name, FeatureLevel.First)
        {
            Type = "text",
            Written = _ => [],
            Stored = null,
            Meaning = meaning,
            Example = $"{name} = {example}",
            Change = KeyChange.WithoutEffect,
            IsOriginal = true,
        };

    /// <summary>A key without effect. Sizes that the original refuses are refused here as well.</summary>
    private static ConfigKey<LocalSettings, int> Queue(string name, int size) =>
        new(name, FeatureLevel.First)
        {
            Type = KeyTypes.Number("messages", 1, int.MaxValue),
            Default = size,
            LeftOut = $"{size}",
            Get = _ => size,
            Set = (l, _) => l,
            Meaning = "Ignored: the sizes of the queues are not configurable.",
            Example = $"{name} = {size}",
            Change = KeyChange.WithoutEffect,
            IsOriginal = true,
        };
}
