using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Restores;

/// <summary>A temporary server that recovers restored data beside the live ones, so that an operator can inspect them.
/// It has no TCP port, archives nothing, and nothing subscribes from it. Each step may be repeated after a
/// crash.</summary>
internal sealed class RestoredServer
{
    private const string Header = "# Written by drcm for a restore";

    /// <summary>The content of a history file that only keeps its number from being used.</summary>
    private const string ReservedMarker = "# drcm: the database has had this timeline\n";

    private const int FirstWithoutStatisticsFolder = 15;

    /// <summary>The limit on attempts to start. Each start may find in the WAL that a setting such as
    /// <c>max_connections</c> has to be higher.</summary>
    private const int StartsMax = 8;

    private const string ReplayStateQuery = """
        select pg_is_in_recovery(), (select wait_event from pg_stat_activity where backend_type = 'startup'),
            date_trunc('milliseconds', pg_last_xact_replay_timestamp()), pg_last_wal_replay_lsn()
        """;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(10);

    /// <summary>Timeout for fetching one WAL file. Until the server accepts sessions, it includes the replay.</summary>
    private static readonly TimeSpan FileTimeout = TimeSpan.FromMinutes(2);

    private static readonly string[] RecoverySettingNames =
    [
        "restore_command",
        "recovery_target",
        "recovery_target_lsn",
        "recovery_target_name",
        "recovery_target_time",
        "recovery_target_xid",
        "recovery_target_timeline",
        "recovery_target_inclusive",
    ];

    private readonly DatabaseFiles _live;
    private readonly DatabaseServer _server;

    public RestoredServer(DatabaseFiles live, string folder, string logName = "restored")
    {
        var log = $"{Path.ChangeExtension(live.Log, null)}.{logName}.log";
        Files = live with { Data = folder, Settings = Path.Combine(folder, "drcm.conf"), Log = log };
        (_live, _server) = (live, new DatabaseServer(Files) { EnvironmentOf = live });
    }

    public DatabaseFiles Files { get; }

    /// <summary>The text after <see cref="Header"/> in its settings, such as the target time; null: drcm has not
    /// prepared the folder.</summary>
    public string? Note =>
        SettingLines is [var first, ..] && first.StartsWith(Header, StringComparison.Ordinal)
            ? first[Header.Length..].Trim()
            : null;

    /// <summary>Whether the server still has WAL to fetch from the archive.</summary>
    public bool IsRecovering => PendingRecoverySettings().Length > 0;

    private string[] SettingLines => Files.Owner.TextOf(Files.OwnSettings).Split('\n');

    private bool IsFetching =>
        Postmaster.Titles(Files).Any(title => title.Contains("startup waiting for", StringComparison.Ordinal));

    private string RecoverySignal => Path.Combine(Files.Data, "recovery.signal");

    /// <summary>The settings that isolate the server, for its command line. They override all files, also
    /// <c>postgresql.auto.conf</c> of the backup.</summary>
    private string[] IsolationSettings =>
        [
            $"data_directory={Files.Data}",
            $"hba_file={Files.OwnAccess}",
            $"unix_socket_directories={Files.Data}",
            $"external_pid_file={Files.Data}/drcm.pid",
            $"port={Files.Port}",
            "listen_addresses=",
            "ssl=off",
            "archive_mode=off",
            "primary_conninfo=",
            "synchronous_standby_names=",
            "max_logical_replication_workers=0",
            "default_transaction_read_only=on",
            "hot_standby=on",
            "recovery_target_action=pause",
            $"{ReplayHolds.Delay}=0",
            // The server shows the end of the archive only if a failed fetch takes less time than this.
            "wal_retrieve_retry_interval=30s",
            "wal_log_hints=on",
            "shared_buffers=128MB",
            "huge_pages=off",
            "logging_collector=off",
            "log_destination=stderr",
            "update_process_title=on",
            "restart_after_crash=off",
            "cluster_name=restored",
            // UnfinishedDrop reads the WAL just before the last checkpoint.
            "wal_keep_size=64MB",
            .. Files.Version < FirstWithoutStatisticsFolder ? (string[])["stats_temp_directory=pg_stat_tmp"] : [],
        ];

    /// <summary>Takes what the restoring tool has set into drcm's own file, where it counts for this server
    /// only.</summary>
    /// <param name="target">The settings that end the replay, if the tool has set none.</param>
    /// <exception cref="IOException">A disk operation failed.</exception>
    public void Prepare(string note, params string[] target)
    {
        WriteSettings(note, [.. PendingRecoverySettings(), .. target]);
        _server.WriteStandbySignal();
        Files.Owner.Do(() => File.Delete(RecoverySignal));
    }

    /// <summary>Returns when the server has replayed the WAL up to its target, or all of it.</summary>
    /// <returns>The time of the newest commit; null: it has replayed none.</returns>
    /// <exception cref="DatabaseException">It does not get there.</exception>
    public async Task<string?> OpenAsync(Func<string, Task> say, CancellationToken cancellationToken)
    {
        var (reportedAt, hasTarget) = (_live.Time.GetTimestamp(), PendingRecoverySettings().Any(IsTarget));
        (string? Position, long At) progress = (null, reportedAt);
        await using var local = new LocalSession(Files);
        for (var starts = 0; ; await Task.Delay(PollInterval, _live.Time, cancellationToken))
        {
            if (_server.Running is not { IsReady: true })
                await StartAsync(starts++, cancellationToken);
            var session = await local.GetAsync(cancellationToken);
            if (
                await session.AskAsync(ReplayStateQuery, cancellationToken)
                is not [[var isReplica, var waitEvent, var lastCommitTime, var position]]
            )
                continue;
            // A limit such as max_connections is too low for the WAL. The next start raises it.
            if (await new ServerLimits(Files).IsReplayPausedAsync(session, cancellationToken))
                await _server.StopAtOnceAsync();
            else if (isReplica == "f" || waitEvent == "RecoveryPause")
                return lastCommitTime;
            else if (waitEvent == "RecoveryRetrieveRetryInterval")
                return hasTarget ? throw new DatabaseException(WhyTargetNotReached(lastCommitTime)) : lastCommitTime;
            if (position != progress.Position)
                progress = (position, _live.Time.GetTimestamp());
            else if (_live.Time.GetElapsedTime(progress.At) > FileTimeout && IsFetching)
                throw new DatabaseException($"the archive does not deliver the WAL after {position}; see {Files.Log}");
            if (lastCommitTime is null || _live.Time.GetElapsedTime(reportedAt) < ProgressInterval)
                continue;
            await say($"It has the commits up to {lastCommitTime}.");
            reportedAt = _live.Time.GetTimestamp();
        }
    }

    /// <summary>Promotes the open server to a timeline above <paramref name="highest"/>, and stops it.</summary>
    /// <param name="archived">The timelines that the archive has; null: unknown.</param>
    /// <exception cref="DatabaseException">It fails.</exception>
    /// <exception cref="IOException">A disk operation failed.</exception>
    public async Task<WalEnd> FinishAsync(int highest, int[]? archived, CancellationToken cancellationToken)
    {
        if (_server.Running is { IsPrimary: true })
        {
            await StopAsync(cancellationToken);
            _ = await OpenAsync(_ => Task.CompletedTask, cancellationToken);
        }
        // PostgreSQL takes the first timeline number after its own for which it finds no history file.
        ReserveTimelines(Enumerable.Range(2, Math.Max(0, highest - 1)));
        await using (var local = new LocalSession(Files))
        {
            var session = await local.GetAsync(cancellationToken);
            _ = await session.AskAsync("select pg_promote(false)", cancellationToken);
            while (await session.OneAsync("select pg_is_in_recovery()", cancellationToken) == "t")
                await Task.Delay(PollInterval, _live.Time, cancellationToken);
        }
        await StopAsync(cancellationToken);
        if (!ControlFile.Of(Files).IsStoppedPrimary)
            throw new DatabaseException($"it has crashed; see {Files.Log}");
        var timeline = TimelineFile.Newest(Files);
        // A restore to the newest timeline stops at the first history file that the archive lacks.
        var lastSharedTimeline = Math.Min(highest, Lineage.Parents(TimelineFile.ForksOf(Files, timeline)).Min());
        var laterTimelines = Enumerable.Range(lastSharedTimeline + 1, timeline - lastSharedTimeline);
        int[] unarchivedTimelines =
        [
            .. laterTimelines.Where(number => number > highest || archived?.Contains(number) == false),
        ];
        ReserveTimelines(unarchivedTimelines);
        new ArchiveQueue(Files).Add(unarchivedTimelines.Select(t => new WalEnd(t, 0)));
        return new WalEnd(timeline, ControlFile.Of(Files).Checkpoint);
    }

    /// <summary>Ends a server that drcm has started on the folder, at once.</summary>
    public Task EndAsync() => _server.Running?.IsOwn(Files) == true ? _server.StopAtOnceAsync() : Task.CompletedTask;

    private static bool IsTarget(string line) =>
        OverridingSettings.NameOf(line)
            is not ("restore_command" or "recovery_target_timeline" or "recovery_target_inclusive");

    private string WhyTargetNotReached(string? lastCommitTime) =>
        PendingRecoverySettings().Any(line => OverridingSettings.NameOf(line) == "recovery_target_time")
            ? "the archive has no commit after that time; "
                + $"{(lastCommitTime is null ? "" : $"its newest one is of {lastCommitTime}; ")}"
                + $"name an earlier time, or see in {Files.Log} whether a file is missing"
            : "the archived WAL after that backup ends without the target; "
                + $"{(lastCommitTime is null ? "" : $"its newest commit is of {lastCommitTime}; ")}"
                + $"see in {Files.Log} whether a file is missing, or name a backup before the target with --backup";

    /// <summary>Writes placeholder history files, so that PostgreSQL skips these timeline numbers.</summary>
    private void ReserveTimelines(IEnumerable<int> timelines)
    {
        foreach (var file in timelines.Select(timeline => Path.Combine(Files.Wal, $"{timeline:X8}.history")))
        {
            if (FileFacts.Of(file) is null)
                Files.Owner.Store(file, ReservedMarker);
        }
    }

    /// <summary>The lines that fetch WAL and end the replay. After a promotion, they would lead off the new
    /// timeline.</summary>
    private string[] PendingRecoverySettings()
    {
        bool Exists(string path) => FileFacts.Of(path) is not null;
        var isUnprepared = Note is null;
        var needsRecovery = isUnprepared
            ? Exists(RecoverySignal) || Exists(Files.StandbySignal)
            : Exists(Files.BackupLabel) || ControlFile.Of(Files).IsReplica;
        var lines = isUnprepared
            ? Files.Owner.TextOf(Path.Combine(Files.Data, "postgresql.auto.conf")).Split('\n')
            : SettingLines;
        return
        [
            .. lines
                .Where(line => needsRecovery && RecoverySettingNames.Contains(OverridingSettings.NameOf(line)))
                .Where(line => line.Split('=', 2)[^1].Trim() != "''"),
        ];
    }

    private void WriteSettings(string note, string[] recovery)
    {
        Files.Owner.Store(Files.OwnAccess, $"local all \"{Files.Owner.Name}\" peer\n");
        Files.Owner.Store(
            Files.OwnSettings,
            string.Join(
                '\n',
                (string[])
                    [
                        $"{Header} {note}",
                        $"include {PostgresSections.Quote(_live.Settings)}",
                        $"include_if_exists {PostgresSections.Quote(_live.SharedSettings)}",
                        .. IsolationSettings
                            .Select(setting => setting.Split('=', 2))
                            .Select(s => $"{s[0]} = {PostgresSections.Quote(s[1])}"),
                        .. PostgresSections.OfRestores.Select(name => $"{name} = ''"),
                        .. recovery,
                        "",
                    ]
            )
        );
    }

    /// <summary>Starts the server, and returns when it accepts sessions.</summary>
    private async Task StartAsync(int starts, CancellationToken cancellationToken)
    {
        var log = new ServerLog(Files);
        var (lastWalFile, progressAt) = ("", _live.Time.GetTimestamp());
        while (_server.Running is not { IsReady: true })
        {
            if (_server.Running is null)
            {
                if (starts++ == StartsMax)
                    throw new DatabaseException(log.Reason() ?? $"it ends; see {Files.Log}");
                RemoveReservations();
                Prepare(Note ?? "");
                await _server.StartAsync(IsolationSettings, cancellationToken);
            }
            // The title of the startup process ends with the WAL file that it replays or waits for.
            var walFile = string.Concat(
                Postmaster
                    .Titles(Files)
                    .Where(t => t.Contains("startup", StringComparison.Ordinal))
                    .Select(t => t.Split(' ')[^1])
            );
            if (walFile != lastWalFile)
                (lastWalFile, progressAt) = (walFile, _live.Time.GetTimestamp());
            if (_live.Time.GetElapsedTime(progressAt) > FileTimeout)
                throw new DatabaseException($"it waits for WAL, and accepts no session; see {Files.Log}");
            await Task.Delay(PollInterval, _live.Time, cancellationToken);
        }
    }

    /// <summary>Stops the server, and leaves data that start as a replica without a primary, on their own
    /// timeline.</summary>
    private async Task StopAsync(CancellationToken cancellationToken)
    {
        await _server.StopAsync(cancellationToken);
        RemoveReservations();
        Prepare(Note ?? "");
    }

    private void RemoveReservations() =>
        Files.Owner.Do(() =>
        {
            foreach (
                var file in Directory.GetFiles(Files.Wal, "*.history").Where(f => File.ReadAllText(f) == ReservedMarker)
            )
                File.Delete(file);
        });
}
