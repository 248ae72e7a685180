using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.Guarding;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Replicas.Databases;

namespace Drcm.Node.Replicas.Databases;

/// <summary>This node's copy of one database: passes the orders of the log to its driver, and looks at the
/// result.</summary>
internal sealed class LocalReplica : IAsyncDisposable
{
    /// <summary>The steps of a takeover announce themselves. More looks would only slow them down.</summary>
    private static readonly TimeSpan PollIntervalMin = TimeSpan.FromMilliseconds(25);

    /// <summary>The end of the server is noticed without looks.</summary>
    private static readonly TimeSpan PollIntervalMax = TimeSpan.FromSeconds(1);

    /// <summary>Looks are rarer the longer nothing has changed: this part of the time since then.</summary>
    private const double LookShare = 0.25;

    /// <summary>A server that works is cared for every few seconds.</summary>
    private static readonly TimeSpan ReloadTimeout = TimeSpan.FromSeconds(30);

    private readonly NodeId _self;
    private readonly IDatabaseServers _servers;
    private readonly Action _tell;
    private readonly Action<int> _isRunning;
    private readonly IPrimaryWatch? _watch;
    private readonly SemaphoreSlim _news = new(0);
    private readonly CancellationTokenSource _end = new();
    private readonly LastingProblem _problem;
    private readonly LastingProblem _ofCopy;
    private readonly LastingProblem _ofArchive;
    private readonly LastingProblem _ofSettings;
    private readonly LastingProblem _ofPromotion;
    private readonly LastingProblem _ofClients;
    private readonly Task _running;
    private volatile DatabaseState? _database;
    private volatile bool _isMaintained;
    private volatile bool _isStopping;
    private volatile bool _isStopWanted;
    private volatile bool _isAnotherHistory;
    private volatile TaskCompletionSource _looked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IReplicaDriver? _driver;

    private long _changedAt;
    private int _server;

    /// <param name="tell">Called when <see cref="Report"/> or <see cref="Unfit"/> has changed.</param>
    /// <param name="isRunning">Receives the main process of a server that was not there before.</param>
    /// <param name="former">The end of the copy before an upgrade, which has the same files in the spool.</param>
    /// <param name="watch">Null: a primary runs on without a lease.</param>
    public LocalReplica(
        NodeId self,
        DatabaseDefinition row,
        DatabaseState? database,
        bool isMaintained,
        IDatabaseServers servers,
        Action tell,
        Action<int> isRunning,
        MoveCommands moves,
        Task? former = null,
        IPrimaryWatch? watch = null,
        TimeProvider? time = null
    )
    {
        Time = time ?? TimeProvider.System;
        _changedAt = Time.GetTimestamp();
        (_problem, _ofCopy, _ofArchive) = (new(Time), new(Time), new(Time));
        (_ofSettings, _ofPromotion, _ofClients) = (new(Time), new(Time), new(Time));
        (Moves, _watch) = (moves, watch);
        (_self, Row, _servers, _tell, _isRunning) = (self, row, servers, tell, isRunning);
        (_database, _isMaintained) = (database, isMaintained);
        _running = Task.Run(() => RunAsync(former ?? Task.CompletedTask));
    }

    public DatabaseDefinition Row { get; }

    public TimeProvider Time { get; }

    /// <summary>They end with the copy.</summary>
    public MoveCommands Moves { get; }

    /// <summary>Completes when nobody looks after the copy any more; faulted by a mistake in the program.</summary>
    public Task Ended => _running;

    /// <summary>Null: nobody has looked yet, or this node cannot find the database.</summary>
    public ReplicaReport? Report { get; private set; }

    /// <summary>Why the copy does not do what the log orders, and what helps; null: no problem has lasted.</summary>
    public string? Problem => _problem.Text;

    /// <inheritdoc cref="LastingProblem.IsOld"/>
    public bool IsProblemOld => _problem.IsOld;

    /// <summary>The problems that have lasted, as the leader receives them: at most one text per subject.</summary>
    public IEnumerable<UnfitReport> Unfit =>
        (
            ((string What, string? Why)[])
                [
                    (Row.Id.ToString(), _ofCopy.Text),
                    (DatabaseRemarks.Archive(Row.Id.Nickname), _ofArchive.Text),
                    (DatabaseRemarks.Settings(Row.Id.Nickname), _ofSettings.Text),
                    (DatabaseRemarks.Promotion(Row.Id.Nickname), _ofPromotion.Text),
                    (DatabaseRemarks.Clients(Row.Id.Nickname), _ofClients.Text),
                ]
        )
            .Where(u => u.Why is not null)
            .Select(u => new UnfitReport(u.What, u.Why!));

    /// <summary>The copy serves clients under the newest promotion.</summary>
    public bool IsPrimary =>
        _database is { AwaitsPrimary: false } database
        && Report is { Role: ReplicaRole.Primary } report
        && database.Last.Node == _self
        && report.Used == database.Last.At;

    /// <summary>The log has promoted another node, or is about to.</summary>
    public bool IsPassedOver => _database is { } database && database.PrimaryNode != _self;

    /// <summary>The log has ordered this primary to hand over, so the end of its server is no failure.</summary>
    public bool IsSwitchingOver =>
        _database is { Move: { } move } database && database.Last.Node == _self && move.Node != _self;

    /// <summary>An operator wants the servers of the database stopped.</summary>
    public bool IsStopWanted
    {
        get => _isStopWanted;
        set => _isStopWanted = value;
    }

    /// <summary>The primary stops with its role: after what needs it, and before what it needs. The replicas receive
    /// its last WAL.</summary>
    private bool StopsFirst => IsStopWanted && !HasRole && !_isMaintained && _database?.Last.Node == _self;

    /// <param name="database">Its record in the log; null: it has not begun, and its server is left as it is.</param>
    public void Follow(DatabaseState? database, bool isMaintained)
    {
        (_isMaintained, _database) = (isMaintained, database);
        LookAgain();
    }

    /// <summary>The log has another history.</summary>
    public void BeginAnew() => _isAnotherHistory = true;

    public void LookAgain()
    {
        if (_news.CurrentCount == 0)
            _news.Release();
    }

    /// <summary>Completes after the next look.</summary>
    public Task NextLook => _looked.Task;

    /// <summary>The node has started the role of the primary as a resource, and has not stopped it.</summary>
    public bool HasRole { get; set; } = true;

    /// <summary>Returns when a primary that stops with its role has ended; for any other server, at once.</summary>
    public async Task UntilPrimaryStoppedAsync(CancellationToken cancellationToken)
    {
        LookAgain();
        while (StopsFirst && _driver?.Server is not null)
            await NextLook.WaitAsync(cancellationToken);
    }

    /// <summary>Restarts the server of a replica. Returns when it receives WAL again.</summary>
    /// <exception cref="ReplicaException">The log has no order for the copy, or a problem lasts.</exception>
    public async Task RestartAsync(CancellationToken cancellationToken)
    {
        var driver = Ordered();
        var former = driver.Server;
        driver.EndServer();
        await UntilStreamingAsync(() => former != _server, cancellationToken);
        CheckSettings();
    }

    /// <summary>Has the server check and read its settings.</summary>
    /// <exception cref="ReplicaException">It keeps its former ones.</exception>
    public async Task ReloadAsync(CancellationToken cancellationToken)
    {
        var reloaded = Ordered().ReloadAsync();
        await ((Task)reloaded.WaitAsync(ReloadTimeout, Time, cancellationToken)).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing
        );
        if (!reloaded.IsCompleted)
            throw new ReplicaException(Problem ?? "its server is not ready");
        if (await reloaded is { } why)
            throw new ReplicaException($"it keeps its former settings: {why}");
    }

    /// <exception cref="ReplicaException">The last start of the server has failed with the settings of
    /// cm.cfg.</exception>
    public void CheckSettings()
    {
        if (_driver?.Problems.TextFor(ProblemEffects.KeepsFormerSettings) is { } why)
            throw new ReplicaException($"it runs with its former settings, because {why}");
    }

    /// <exception cref="ReplicaException">The node does not find its copy.</exception>
    public IRestorer Restorer => Found.Restorer;

    /// <exception cref="ReplicaException">The node does not find its copy.</exception>
    public IUpgrader Upgrader => Found.Upgrader;

    private IReplicaDriver Found =>
        _driver ?? throw new ReplicaException(Problem ?? $"{_self} has not found its copy of {Row.Id} yet");

    /// <summary>See <see cref="IReplicaDriver.HasOtherDatabase"/>.</summary>
    public bool HasOtherDatabase => _driver?.HasOtherDatabase == true;

    /// <summary>See <see cref="IReplicaDriver.HasLowerLimit"/>.</summary>
    public bool HasLowerLimit => _driver?.HasLowerLimit == true;

    /// <summary>See <see cref="IReplicaDriver.FlushAsync"/>.</summary>
    public Task FlushAsync(CancellationToken cancellationToken) => Ordered().FlushAsync(cancellationToken);

    /// <summary>Copies all data of a replica again. Returns when it receives WAL.</summary>
    /// <exception cref="ReplicaException">The log has no order for the copy, or a problem lasts.</exception>
    /// <exception cref="IOException">The spool refuses.</exception>
    public async Task ReplaceAsync(CancellationToken cancellationToken)
    {
        var former = Report?.Copy;
        if (_database is not null && _driver is null)
            _servers.GiveUpReplica(Row);
        else
        {
            var replaced = Ordered().ReplaceAsync();
            LookAgain();
            while (!replaced.IsCompleted && !_running.IsCompleted && !IsStopWanted)
                await Task.WhenAny(replaced, NextLook, _running).WaitAsync(cancellationToken);
            if (replaced.IsCompleted && await replaced is { } why)
                throw new ReplicaException(why);
        }
        await UntilStreamingAsync(() => Report?.Copy != former, cancellationToken);
    }

    private IReplicaDriver Ordered() =>
        _database is null || _driver is not { } driver
            ? throw new ReplicaException(Problem ?? $"{Row.Id} has not begun; see {Row.Id.Kind.Command("status")}")
        : IsStopWanted ? throw new ReplicaException(WhyStopped)
        : driver;

    private async Task UntilStreamingAsync(Func<bool> isNew, CancellationToken cancellationToken)
    {
        var seen = Time.GetTimestamp();
        while (!isNew() || Report is not { Receipt: StreamState.Streaming })
        {
            if (IsStopWanted)
                throw new ReplicaException(WhyStopped);
            if (_running.IsCompleted)
                throw new ReplicaException($"{_self} no longer has a copy of {Row.Id}");
            if (IsPrimary)
                throw new ReplicaException($"{_self} has become the primary");
            var timeout = _driver?.Server is null ? 2 * LastingProblem.Timeout : ReloadTimeout;
            if (Report?.Copied is not null || Problem is not { } problem)
                seen = Time.GetTimestamp();
            else if (Time.GetElapsedTime(seen) > timeout)
                throw new ReplicaException(problem);
            await Task.WhenAny(NextLook, _running).WaitAsync(cancellationToken);
        }
    }

    /// <summary>cm.cfg has the row no longer: stops the server, if the log has begun to order it.</summary>
    public async Task StopAsync()
    {
        _isStopping = true;
        LookAgain();
        await _running;
        await DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _running;
        if (_driver is { } driver)
            await driver.DisposeAsync();
        _driver = null;
        await Moves.DisposeAsync();
    }

    private async Task RunAsync(Task former)
    {
        await former;
        while (!_end.IsCancellationRequested && !HasStopped())
        {
            string? problem = null;
            try
            {
                _driver = await DriverAsync();
                // The order comes first: a takeover should not wait for an answer of the server.
                if (Report is { } last)
                    Order(_driver, last);
                var report = await _driver.ReportAsync(_end.Token);
                Order(_driver, report);
                problem = _driver.Problems.TextFor(ProblemEffects.HindersOrder);
                See(report);
            }
            catch (Exception e) when (e is ReplicaException or IOException or UnauthorizedAccessException)
            {
                problem = e.Message;
            }
            catch (OperationCanceledException)
            {
                break;
            }
            Moves.See(IsPrimary);
            TrackProblems(problem);
            Interlocked.Exchange(ref _looked, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
            using var timer = Time.CreateTimer(_ => LookAgain(), null, Pace(), Timeout.InfiniteTimeSpan);
            await _news.WaitAsync(_end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<IReplicaDriver> DriverAsync()
    {
        var isMaintained = _isMaintained;
        // The administrator may have moved the data, or changed the port before the beginning. Or the log has withdrawn
        // the database.
        if (
            _driver is { } idle
            && !isMaintained
            && (
                (idle.IsMaintained && idle.MayHaveMoved)
                || (_database is null ? idle.IsBeginning : idle.IsOpenedBeforeInit)
            )
        )
        {
            _driver = null;
            await idle.DisposeAsync();
        }
        if (_driver is { } driver)
        {
            driver.IsMaintained = isMaintained;
            return driver;
        }
        return await _servers.OpenAsync(Row, () => _database is not null, isMaintained, Moves, LookAgain, _end.Token);
    }

    /// <summary>The host shuts down, and would otherwise kill the server, after it has failed to unmount its
    /// disk.</summary>
    /// <exception cref="OperationCanceledException">The server is still stopping.</exception>
    public async Task ShutDownAsync(CancellationToken cancellationToken)
    {
        await _end.CancelAsync();
        await _running;
        var driver = _driver;
        await DisposeAsync();
        if (driver is not null)
            await driver.StopServerAsync(cancellationToken);
    }

    private string WhyStopped =>
        $"{Row.Id} is stopped by an operator; drcm why {ShellWords.Quoted(Row.Id.ToString())} says how to start it";

    private bool HasStopped() => _isStopping && (_database is null || _driver is null or { HasStopped: true });

    private void Order(IReplicaDriver driver, ReplicaReport report)
    {
        if (_isAnotherHistory)
            driver.Forget();
        _isAnotherHistory = false;
        if (_database is not { } database || (driver.IsOpenedBeforeInit && !_isMaintained))
            return;
        driver.Take(
            ReplicaOrders.Of(
                _isStopping ? null
                    : StopsFirst ? database with { IsStopped = true }
                    : database,
                _self,
                report
            )
        );
    }

    private void See(ReplicaReport report)
    {
        if (HasOtherDatabase)
        {
            if (Report is null)
                return;
            Report = null;
            _tell();
            return;
        }
        if (_driver!.Server is { } server)
        {
            if (server != _server)
                _isRunning(_server = server);
            _watch?.See(server, PrimaryDeadline.Applies(_database, report, _isMaintained));
        }
        if (report.Equals(Report))
            return;
        // A server that is written to has a new position at each look.
        if (Report is not { } former || !former.Steady().Equals(report.Steady()))
            _changedAt = Time.GetTimestamp();
        Report = report;
        _tell();
    }

    private void TrackProblems(string? problem)
    {
        _ = _problem.See(problem);
        var problems = _driver?.Problems ?? [];
        bool[] changes =
        [
            _ofCopy.See(problem ?? problems.TextFor(ProblemEffects.NeedsRepair)),
            _ofArchive.See(problems.TextFor(ProblemEffects.BackupsAtRisk)),
            _ofSettings.See(problems.TextFor(ProblemEffects.DiffersFromPrimary)),
            _ofPromotion.See(problems.TextFor(ProblemEffects.PromotionAtRisk)),
            _ofClients.See(Moves.Problem),
        ];
        if (changes.Contains(true))
            _tell();
    }

    private TimeSpan Pace()
    {
        // The next look waits for the open answer itself.
        if (_driver is { IsAsking: true })
            return PollIntervalMin;
        var wait = Time.GetElapsedTime(_changedAt) * LookShare;
        return wait < PollIntervalMin ? PollIntervalMin
            : wait > PollIntervalMax ? PollIntervalMax
            : wait;
    }
}
