using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Settings;

namespace Drcm.Node.Replicas.Postgres.Server;

/// <summary>Starts and stops the local PostgreSQL server. It always starts as a replica, because only a promotion in
/// the replicated log may make it a primary (rule 1 of docs/internals/postgres.md).</summary>
internal sealed class DatabaseServer(DatabaseFiles files, Action<string>? notice = null)
{
    /// <summary>The most attempts of one start. Each may replay WAL that needs higher <c>ServerLimits</c>.</summary>
    private const int AttemptsMax = 8;

    private const int SigHup = 1;
    private const int SigInt = 2;
    private const int SigQuit = 3;
    private const int SigCont = 18;

    /// <summary>SIGSTOP for the main process in a switchover: open sessions continue, and no new one begins.</summary>
    internal const int Halt = 19;

    /// <summary>The timeout of a start. It is long, because after a crash the server first replays its WAL.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromHours(1);

    /// <summary>How long the postmaster gets to end its processes after SIGQUIT. Then drcm kills them.</summary>
    private static readonly TimeSpan QuitTimeout = TimeSpan.FromSeconds(6);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>The variable that makes sessions drop the daemon's protection from the out-of-memory killer. The
    /// postmaster keeps that protection.</summary>
    private const string OomAdjustVariable = "PG_OOM_ADJUST_FILE=/proc/self/oom_score_adj";

    private readonly DatabasePrograms _programs = new(files);

    /// <summary>The PostgreSQL cluster whose environment variables the server gets; null: its own. A server on restored
    /// data gets those of the live one.</summary>
    public DatabaseFiles? EnvironmentOf { get; init; }

    public TimeProvider Time => files.Time;

    /// <summary>A wrapper around each start, which may repeat the start with other settings.</summary>
    public Func<Func<Task>, Task> AroundStart { get; init; } = start => start();

    /// <summary>How long a stopping server may run after its last checkpoint. PostgreSQL would wait for its archive
    /// forever. WAL that is not archived in this time waits for the next start.</summary>
    public TimeSpan LingerTimeout { get; init; } = TimeSpan.FromSeconds(10);

    public Postmaster? Running => Postmaster.Of(files);

    /// <summary>Starts the server as a replica, and waits until it accepts sessions or needs more WAL to do so
    /// (<see cref="ClosedReplica"/>). Call <see cref="DatabaseSettings.Write"/> first.</summary>
    /// <exception cref="DatabaseException">It did not start. The message has the reason from its log.</exception>
    public Task StartAsync(CancellationToken cancellationToken) => StartAsync([], cancellationToken);

    /// <param name="settings">They override the files: <c>NAME=VALUE</c>.</param>
    /// <exception cref="DatabaseException">It did not start.</exception>
    public async Task StartAsync(string[] settings, CancellationToken cancellationToken)
    {
        if (Running is null)
        {
            if (TablespaceLink.WhyLacking(files) is { } why)
                throw new DatabaseException(why);
            await RemoveLeftoversAsync(cancellationToken);
            // drcm's slots belong on the primary. On a replica, they would only keep WAL.
            ReplicaSlots.RemoveAll(files);
        }
        WriteStandbySignal();
        _ = OverridingSettings.Remove(files, notice);
        await AroundStart(() => StartWithRepairsAsync(settings, cancellationToken));
    }

    /// <summary>Makes the folders and raises the limits, such as <c>max_connections</c>, without which the server does
    /// not start.</summary>
    private async Task StartWithRepairsAsync(string[] settings, CancellationToken cancellationToken)
    {
        var folders = new ServerFolders(files);
        folders.MakeLog();
        string[] raised = [];
        // Try the start first: checking the folders and limits takes longer than the start itself.
        var attempts = 0;
        while (await TryStartAsync([.. settings, .. raised], cancellationToken) is { } why)
        {
            if (++attempts == AttemptsMax)
                throw new DatabaseException(why) { IsOfStart = true };
            var previouslyRaised = raised;
            try
            {
                raised =
                [
                    .. raised
                        .Concat(await new ServerLimits(files).TooLowAsync(cancellationToken))
                        .Distinct(StringComparer.Ordinal),
                ];
                if (await folders.MakeAsync(cancellationToken) || raised.Length > previouslyRaised.Length)
                    continue;
            }
            catch (DatabaseException e)
            {
                throw new DatabaseException(why, e) { IsOfStart = true };
            }
            throw new DatabaseException(why) { IsOfStart = true };
        }
        if (raised.Length > 0)
            notice?.Invoke(
                $"PostgreSQL runs with {string.Join(", ", raised)}, because a replica needs the values "
                    + "that its primary had"
            );
    }

    /// <summary>Starts the server with the administrator's files alone.</summary>
    /// <exception cref="DatabaseException">It did not start.</exception>
    public async Task StartUnmanagedAsync(CancellationToken cancellationToken)
    {
        if (await TryStartAsync([], cancellationToken, files.Settings) is { } why)
            throw new DatabaseException(why);
    }

    /// <summary>Creates <c>standby.signal</c>, so that the server next starts as a replica, even without drcm.
    /// PostgreSQL removes the file when it becomes a primary, and reads it only at the start.</summary>
    /// <exception cref="IOException">Not stored.</exception>
    public void WriteStandbySignal() => files.Owner.Store(files.StandbySignal, "");

    /// <summary>Has the server read its settings, without a session.</summary>
    public void Reload()
    {
        if (Running is { } server)
            _ = Posix.Kill(server.Id, SigHup);
    }

    /// <summary>Begins a fast shutdown, and does not wait for its end.</summary>
    /// <returns>False: there is no postmaster.pid of a running server.</returns>
    public bool End()
    {
        if (Running is not { } server)
            return false;
        _ = Posix.Kill(server.Id, SigInt);
        return true;
    }

    /// <summary>Stops the server with a fast shutdown, which ends all sessions and writes a checkpoint.</summary>
    /// <exception cref="OperationCanceledException">It still runs.</exception>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        var isAsked = End();
        var checkpointSeenAt = default(long?);
        while (Postmaster.Processes(files).Any())
        {
            // After a cancelled start, the server may write postmaster.pid only now.
            isAsked = isAsked || End();
            checkpointSeenAt = ControlFile.Of(files).IsStopped ? checkpointSeenAt ?? Time.GetTimestamp() : null;
            if (checkpointSeenAt is { } at && Time.GetElapsedTime(at) > LingerTimeout)
            {
                notice?.Invoke("PostgreSQL has written its data, and is ended: its archive or a reader of WAL hangs");
                await StopAtOnceAsync();
            }
            await Task.Delay(PollInterval, Time, cancellationToken);
        }
    }

    /// <summary>Ends <see cref="Halt"/>. A halted process also needs this to act on a signal to stop.</summary>
    /// <param name="server">The main process.</param>
    internal static void LetClientsIn(int server) => _ = Posix.Kill(server, SigCont);

    /// <summary>Ends a <see cref="Halt"/> that an interrupted switchover has left. If other processes are stopped too,
    /// drcm has not done that, and the server counts as hung. With only its main process awake, it would answer queries
    /// and complete no commit.</summary>
    /// <param name="server">The main process.</param>
    internal static void EndLeftoverHalt(int server)
    {
        if (ProcessStat.Of(server)?.State != 'T' || !ProcessStat.All().Any(p => p.Parent == server && p.State == 'T'))
            LetClientsIn(server);
    }

    /// <summary>Stops without a checkpoint and without waiting for replicas. Returns when no process is left that could
    /// acknowledge a commit.</summary>
    public async Task StopAtOnceAsync()
    {
        if (Running is { } server)
        {
            _ = Posix.Kill(server.Id, SigQuit);
            LetClientsIn(server.Id);
        }
        var began = Time.GetTimestamp();
        while (Postmaster.Processes(files).ToArray() is { Length: > 0 } remaining)
        {
            // Without its postmaster, nobody ends a process.
            if (Running is null || Time.GetElapsedTime(began) > QuitTimeout)
            {
                foreach (var process in remaining)
                    _ = Posix.Kill(process, Posix.SigKill);
            }
            await Task.Delay(PollInterval, Time);
        }
    }

    /// <summary>Runs <c>pg_ctl start</c> once, and returns the reason if it fails.</summary>
    /// <param name="overrides">Settings that override the files: <c>NAME=VALUE</c>. The last of a name counts.</param>
    /// <param name="configFile">Null: drcm's file.</param>
    /// <returns>Null: the server runs.</returns>
    private async Task<string?> TryStartAsync(
        string[] overrides,
        CancellationToken cancellationToken,
        string? configFile = null
    )
    {
        var (log, directory) = (new ServerLog(files), Path.GetDirectoryName(files.Settings)!);
        // pg_ctl hands its arguments to a shell: the options as they are, and the log between double quotes.
        string[] options =
        [
            "-D",
            directory,
            .. overrides.Prepend($"config_file={configFile ?? files.OwnSettings}").SelectMany(s => (string[])["-c", s]),
        ];
        string[] arguments =
        [
            "start",
            "-l",
            string.Concat(files.Log.Select(c => c is '"' or '$' or '`' or '\\' ? $"\\{c}" : $"{c}")),
            "-w",
            "-t",
            $"{StartTimeout.TotalSeconds}",
            "-o",
            string.Join(' ', options.Select(o => $"'{o.Replace("'", "'\\''", StringComparison.Ordinal)}'")),
        ];
        var serverEnvironment = new ServerEnvironment(EnvironmentOf ?? files);
        if (serverEnvironment.Problem is { } problem)
            notice?.Invoke(problem);
        try
        {
            Task LaunchAsync(CancellationToken token) =>
                _programs.RunAsync(
                    "pg_ctl",
                    arguments,
                    StartTimeout,
                    token,
                    environment: [OomAdjustVariable, $"PGDATA={directory}"],
                    ofOwner: serverEnvironment.Variables
                );
            await (
                configFile is null
                    ? new ClosedReplica(files).StartAsync(LaunchAsync, cancellationToken)
                    : LaunchAsync(cancellationToken)
            );
            // pg_ctl 18 reports success if a replica that was stopped cleanly dies in its start.
            return Running is null ? throw new DatabaseException("PostgreSQL has ended in its start") : null;
        }
        catch (DatabaseException e)
        {
            var reason = log.Reason()
                ?? (configFile is null ? await FindConfigurationErrorAsync(cancellationToken) : null);
            return reason is not null
                ? $"PostgreSQL does not start: {reason}"
                : new ServerFolders(files).WhyNoLog() ?? e.Message;
        }
    }

    /// <summary>The error in the configuration files; null: there is none. If they are outside the data directory,
    /// pg_ctl reads them before any server writes a log.</summary>
    private async Task<string?> FindConfigurationErrorAsync(CancellationToken cancellationToken)
    {
        try
        {
            _ = await _programs.ReadOwnSettingAsync("port", cancellationToken);
            return null;
        }
        catch (DatabaseException e)
        {
            return e.Message;
        }
    }

    /// <summary>Ends leftover processes, and removes <c>postmaster.pid</c>. After a crash, PostgreSQL does not start
    /// while a process has the number of its postmaster: another process, or the dead postmaster itself, until its
    /// parent has taken the exit code.</summary>
    private async Task RemoveLeftoversAsync(CancellationToken cancellationToken)
    {
        await StopAtOnceAsync();
        while (Postmaster.IsUnreaped(files))
            await Task.Delay(PollInterval, Time, cancellationToken);
        files.Owner.Do(() => File.Delete(Postmaster.FileOf(files)));
    }
}
