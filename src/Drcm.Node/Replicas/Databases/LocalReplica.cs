using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.Guarding;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Replicas.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Databases;

/// <summary>The control loop for this node's server of one database, as primary or as replica. Each round derives an
/// order from the cluster log, passes it to the <see cref="IReplicaDriver"/>, and polls the server's state for the
/// leader. Operators' restarts, reloads and new base backups also go through this class.</summary>
/// <remarks>An order is the state that the server has to reach, such as following a primary. The row is the database's
/// line in cm.cfg. A promotion is the log entry that allows one start as a primary; <c>Last</c> is the newest one. A
/// report's <c>Copy</c> is the name of this node's data, which changes with each base backup.</remarks>
internal sealed class LocalReplica : IAsyncDisposable
{
    /// <summary>The shortest poll interval. Each step of a takeover wakes the loop itself, so more polls would only
    /// slow the takeover down.</summary>
    private static readonly TimeSpan PollIntervalMin = TimeSpan.FromMilliseconds(25);

    /// <summary>The longest poll interval. The exit of the server is noticed without polling.</summary>
    private static readonly TimeSpan PollIntervalMax = TimeSpan.FromSeconds(1);

    /// <summary>The longest poll interval while a replica is late. Commits may wait until a poll finds it
    /// stalled.</summary>
    private static readonly TimeSpan LatePollIntervalMax = TimeSpan.FromMilliseconds(150);

    /// <summary>The poll interval as a fraction of the time since the server's state last changed.</summary>
    private const double PollBackoffFactor = 0.25;

    /// <summary>How long a command waits for a reload, or for a running server's problem to clear. The driver of a
    /// healthy server handles a reload within a few seconds.</summary>
    private static readonly TimeSpan ReloadTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan StopTimeout = TimeSpan.FromMinutes(1);

    /// <summary>How long a daemon that ends waits for a restart. A switchover begins with a checkpoint, so the recovery
    /// is short.</summary>
    private static readonly TimeSpan RestartTimeout = TimeSpan.FromSeconds(20);

    private readonly NodeId _self;
    private readonly IDatabaseServers _servers;
    private readonly Action _onChanged;
    private readonly Action<int> _onNewServer;
    private readonly Action? _onPolled;
    private readonly IPrimaryWatch? _primaryWatch;
    private readonly SemaphoreSlim _wakeUp = new(0);
    private readonly CancellationTokenSource _stopLoop = new();
    private readonly LastingProblem _orderProblem;
    private readonly ReportedProblems _reportedProblems;
    private readonly Handover _handover = new();
    private readonly Task _controlLoop;
    private volatile DatabaseState? _database;
    private volatile bool _isMaintained;
    private volatile bool _wasPolledInMaintenance;
    private volatile bool _isBeingRemoved;
    private volatile bool _isStopWanted;
    private volatile bool _isLogReplaced;
    private volatile TaskCompletionSource _nextPoll = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IReplicaDriver? _driver;

    private long _reportChangedAt;
    private int _serverPid;

    /// <param name="onChanged">Called when <see cref="Report"/> or <see cref="Unfit"/> has changed.</param>
    /// <param name="onNewServer">Receives the process id of each newly seen server.</param>
    /// <param name="former">Completes when the instance from before a major upgrade has ended. The loop waits for that,
    /// because both use the same files in drcm's state directory.</param>
    /// <param name="watch">Null: a primary runs on without a lease.</param>
    /// <param name="onPolled">Called when a poll has renewed <see cref="Report"/>, changed or not.</param>
    public LocalReplica(
        NodeId self,
        DatabaseDefinition row,
        DatabaseState? database,
        bool isMaintained,
        IDatabaseServers servers,
        Action onChanged,
        Action<int> onNewServer,
        SwitchoverHooks hooks,
        Task? former = null,
        IPrimaryWatch? watch = null,
        TimeProvider? time = null,
        Action? onPolled = null
    )
    {
        Time = time ?? TimeProvider.System;
        _reportChangedAt = Time.GetTimestamp();
        (_orderProblem, _reportedProblems) = (new(Time), new(row.Id, Time));
        (Hooks, _primaryWatch, _onPolled) = (hooks, watch, onPolled);
        (_self, Row, _servers, _onChanged, _onNewServer) = (self, row, servers, onChanged, onNewServer);
        (_database, _isMaintained) = (database, isMaintained);
        _controlLoop = Task.Run(() => RunAsync(former ?? Task.CompletedTask));
    }

    public DatabaseDefinition Row { get; }

    public TimeProvider Time { get; }

    /// <summary>The database's switchover hooks, which are disposed of with this object.</summary>
    public SwitchoverHooks Hooks { get; }

    /// <summary>Completes when the control loop has ended; faults on a bug.</summary>
    public Task Ended => _controlLoop;

    /// <summary>The server's state at the last poll; null: there was no poll yet, this node cannot find the database,
    /// or its data directory holds an unrelated one.</summary>
    public ReplicaReport? Report { get; private set; }

    /// <summary>Why the server does not do what the log orders, with the remedy; null: no problem has lasted. What
    /// was found in maintenance does not count after it.</summary>
    public string? Problem => _wasPolledInMaintenance && !_isMaintained ? null : _orderProblem.Text;

    /// <summary>Whether <c>Problem</c> is so old that its cause may have been repaired. A start of the primary then
    /// waits a few seconds for it to clear, instead of failing at once.</summary>
    public bool IsProblemOld => _orderProblem.IsOld;

    /// <inheritdoc cref="ReportedProblems.Lasting"/>
    public IEnumerable<UnfitReport> Unfit => _reportedProblems.Lasting;

    /// <summary>Whether the server serves clients as primary under the newest promotion.</summary>
    public bool IsPrimary =>
        _database is { AwaitsPrimary: false } database
        && Report is { Role: ReplicaRole.Primary } report
        && database.Last.Node == _self
        && report.Used == database.Last.At;

    /// <summary>Whether the log has promoted another node, or is about to. A start of the primary's resource on this
    /// node then fails at once.</summary>
    public bool IsPassedOver => _database is { } database && database.PrimaryNode != _self;

    /// <summary>Whether the log has ordered a switchover away from this primary. Then the exit of its server is no
    /// failure.</summary>
    public bool IsSwitchingOver => _handover.IsRecent || Handover.IsOrdered(_database, _self, Report);

    /// <summary>Whether an operator wants the database's servers stopped. Restarts, reloads and new base backups are
    /// then refused, and a primary stops with its resource.</summary>
    public bool IsStopWanted
    {
        get => _isStopWanted;
        set => _isStopWanted = value;
    }

    /// <summary>Whether this primary has to stop now, because an operator has stopped its resource. So it stops after
    /// the resources that need it, and before those that it needs. The replicas receive its last WAL.</summary>
    private bool StopsWithResource =>
        IsStopWanted && !IsResourceStarted && !_isMaintained && _database?.Last.Node == _self;

    /// <summary>Passes the database's newest state in the cluster log to the loop.</summary>
    /// <param name="database">Null: the database is not initialised, and its server is left as it is.</param>
    public void Follow(DatabaseState? database, bool isMaintained)
    {
        (_isMaintained, _database) = (isMaintained, database);
        LookAgain();
    }

    /// <summary>Makes the driver forget its order, because the cluster log was replaced by another one, in which the
    /// same index may mean another order.</summary>
    public void BeginAnew() => _isLogReplaced = true;

    /// <summary>Wakes the control loop, so that it polls the server now.</summary>
    public void LookAgain()
    {
        if (_wakeUp.CurrentCount == 0)
            _wakeUp.Release();
    }

    /// <summary>Completes after the next poll.</summary>
    public Task NextPoll => _nextPoll.Task;

    /// <summary>Whether the primary's resource (<see cref="PrimaryWork"/>) counts as started on this node.</summary>
    public bool IsResourceStarted { get; set; } = true;

    /// <summary>Waits until a primary that stops with its resource has exited. Returns at once for any other
    /// server.</summary>
    public async Task UntilPrimaryStoppedAsync(CancellationToken cancellationToken)
    {
        LookAgain();
        while (StopsWithResource && _driver?.Server is not null)
            await NextPoll.WaitAsync(cancellationToken);
    }

    /// <summary>Waits until the order to stop is carried out whole, or <see cref="StopTimeout"/> is over. The log
    /// may say "stopped" before that, and the next order would cut the rest short.</summary>
    public async Task UntilStopIsCompleteAsync(CancellationToken cancellationToken)
    {
        var began = Time.GetTimestamp();
        while (
            _driver is { StoppedAfter: null } && !_controlLoop.IsCompleted && Time.GetElapsedTime(began) < StopTimeout
        )
            await Task.WhenAny(NextPoll, _controlLoop).WaitAsync(cancellationToken);
    }

    /// <summary>Waits until a server that drcm has stopped at once runs again. The daemon must not end between the two
    /// halves of a switchover: the former primary would stay down, with data that need a crash recovery.</summary>
    public async Task UntilRestartedAsync()
    {
        var began = Time.GetTimestamp();
        while (_driver is { IsRestarting: true } && Time.GetElapsedTime(began) < RestartTimeout)
            await Task.Delay(PollIntervalMin, Time);
    }

    /// <summary>Restarts the server of a replica. Returns when it receives WAL again.</summary>
    /// <exception cref="ReplicaException">The log has no order for the replica, or a problem lasts.</exception>
    public async Task RestartAsync(CancellationToken cancellationToken)
    {
        var driver = ActiveDriver();
        var former = driver.Server;
        driver.StopForRestart();
        await UntilStreamingAsync(() => former != _serverPid, cancellationToken);
        CheckSettings();
    }

    /// <summary>Has the server check and read its settings.</summary>
    /// <exception cref="ReplicaException">The server keeps its former settings.</exception>
    public async Task ReloadAsync(CancellationToken cancellationToken)
    {
        var reloaded = ActiveDriver().ReloadAsync();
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

    /// <exception cref="ReplicaException">The node has not found its data.</exception>
    public IRestorer Restorer => OpenedDriver.Restorer;

    /// <exception cref="ReplicaException">The node has not found its data.</exception>
    public IUpgrader Upgrader => OpenedDriver.Upgrader;

    private IReplicaDriver OpenedDriver =>
        _driver ?? throw new ReplicaException(Problem ?? $"{_self} has not found its copy of {Row.Id} yet");

    /// <summary>Whether the data directory holds an unrelated database. The node then reports no replica.</summary>
    public bool HasOtherDatabase => _driver?.HasOtherDatabase == true;

    /// <summary>The state of the server's settings. It shows a reload at once, unlike <c>Report</c>.</summary>
    public ReplicaSettings Settings => _driver?.Settings ?? ReplicaSettings.None;

    /// <summary>Runs a checkpoint, so that the server's next stop is short.</summary>
    public Task FlushAsync(CancellationToken cancellationToken) => ActiveDriver().FlushAsync(cancellationToken);

    /// <summary>Replaces a replica's data with a new base backup. Returns when the replica receives WAL.</summary>
    /// <param name="cancellationToken">Makes the base backup fail, unless it is complete.</param>
    /// <exception cref="ReplicaException">The log has no order for the replica, or a problem lasts.</exception>
    /// <exception cref="IOException">drcm's state directory cannot be written.</exception>
    public async Task ReplaceAsync(CancellationToken cancellationToken)
    {
        var former = Report?.Copy;
        // Without a driver, the data were not found. Giving them up lets the loop begin with a base backup.
        if (_database is not null && _driver is null)
            _servers.GiveUpReplica(Row);
        else
        {
            var driver = ActiveDriver();
            var replaced = driver.ReplaceAsync();
            await using var interruption = cancellationToken.Register(driver.CancelReplace);
            LookAgain();
            while (!replaced.IsCompleted && !_controlLoop.IsCompleted && !IsStopWanted)
                await Task.WhenAny(replaced, NextPoll, _controlLoop);
            if (replaced.IsCompleted && await replaced is { } why)
                throw new ReplicaException(why);
        }
        await UntilStreamingAsync(() => Report?.Copy != former, CancellationToken.None);
    }

    private IReplicaDriver ActiveDriver() =>
        _database is null || _driver is not { } driver
            ? throw new ReplicaException(Problem ?? $"{Row.Id} has not begun; see {Row.Id.Kind.Command("status")}")
        : IsStopWanted ? throw new ReplicaException(WhyStopped)
        : driver;

    private async Task UntilStreamingAsync(Func<bool> hasTakenEffect, CancellationToken cancellationToken)
    {
        var lastHealthyAt = Time.GetTimestamp();
        while (!hasTakenEffect() || Report is not { Receipt: StreamState.Streaming })
        {
            if (IsStopWanted)
                throw new ReplicaException(WhyStopped);
            if (_controlLoop.IsCompleted)
                throw new ReplicaException($"{_self} no longer has a copy of {Row.Id}");
            if (IsPrimary)
                throw new ReplicaException($"{_self} has become the primary");
            var timeout = _driver?.Server is null ? 2 * LastingProblem.Timeout : ReloadTimeout;
            // Only a problem that lasts ends the wait. A base backup may take any time.
            if (Report?.Copied is not null || Problem is not { } problem)
                lastHealthyAt = Time.GetTimestamp();
            else if (Time.GetElapsedTime(lastHealthyAt) > timeout)
                throw new ReplicaException(problem);
            await Task.WhenAny(NextPoll, _controlLoop).WaitAsync(cancellationToken);
        }
    }

    /// <summary>Ends the loop, and stops the server if the database is initialised. Called when the database is no
    /// longer configured for this node.</summary>
    public async Task StopAsync()
    {
        _isBeingRemoved = true;
        LookAgain();
        await _controlLoop;
        await DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _stopLoop.CancelAsync();
        await _controlLoop;
        if (_driver is { } driver)
            await driver.DisposeAsync();
        _driver = null;
        await Hooks.DisposeAsync();
    }

    private async Task RunAsync(Task former)
    {
        await former;
        while (!_stopLoop.IsCancellationRequested && !HasStopped())
        {
            string? problem = null;
            var isMaintained = _isMaintained;
            if (_wasPolledInMaintenance && !isMaintained)
                _ = _orderProblem.See(null);
            _wasPolledInMaintenance = isMaintained;
            try
            {
                _driver = await GetOrOpenDriverAsync(isMaintained);
                // The order comes first: a takeover should not wait for an answer of the server.
                if (Report is { } last)
                    SendOrder(_driver, last);
                var report = await _driver.ReportAsync(_stopLoop.Token);
                SendOrder(_driver, report);
                problem = _driver.Problems.TextFor(ProblemEffects.HindersOrder);
                PublishReport(report with { IsHandingOver = _handover.IsWaiting });
                _onPolled?.Invoke();
            }
            catch (Exception e) when (e is ReplicaException or IOException or UnauthorizedAccessException)
            {
                problem = e.Message;
            }
            catch (OperationCanceledException)
            {
                break;
            }
            Hooks.See(IsPrimary);
            _ = _orderProblem.See(problem);
            if (_reportedProblems.See(problem, _driver?.Problems ?? [], Hooks.Problem))
                _onChanged();
            Interlocked.Exchange(ref _nextPoll, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
            using var timer = Time.CreateTimer(_ => LookAgain(), null, NextPollInterval(), Timeout.InfiniteTimeSpan);
            await _wakeUp.WaitAsync(_stopLoop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Whether the driver's view of the files may be outdated. Call only outside of maintenance.</summary>
    private bool MustReopen(IReplicaDriver driver)
    {
        // Maintenance has just ended, and the administrator may have moved the data.
        if (driver.IsMaintained && driver.MayHaveMoved)
            return true;
        // The log has withdrawn the initialisation, or the port may have changed before the initialisation.
        return _database is null ? driver.IsInitUnderWay : driver.IsOpenedBeforeInit;
    }

    private async Task<IReplicaDriver> GetOrOpenDriverAsync(bool isMaintained)
    {
        if (_driver is { } outdated && !isMaintained && MustReopen(outdated))
        {
            _driver = null;
            await outdated.DisposeAsync();
        }
        if (_driver is { } driver)
        {
            driver.IsMaintained = isMaintained;
            return driver;
        }
        return await _servers.OpenAsync(
            Row,
            () => _database is not null,
            isMaintained,
            Hooks,
            LookAgain,
            _stopLoop.Token
        );
    }

    /// <summary>Ends the loop, and shuts the server down cleanly. A host that shuts down would otherwise fail to
    /// unmount the disk, and then kill the server.</summary>
    /// <exception cref="OperationCanceledException">The server is still stopping.</exception>
    public async Task ShutDownAsync(CancellationToken cancellationToken)
    {
        await _stopLoop.CancelAsync();
        await _controlLoop;
        var driver = _driver;
        await DisposeAsync();
        // A start that was just cancelled may still bring up its server.
        if (driver is { Server: null, HasStopped: false, StoppedAfter: null })
            await Task.Delay(PollIntervalMax, Time, cancellationToken);
        if (driver is not null)
            await driver.StopServerAsync(cancellationToken);
    }

    private string WhyStopped =>
        $"{Row.Id} is stopped by an operator; drcm why {ShellWords.Quoted(Row.Id.ToString())} says how to start it";

    private bool HasStopped() => _isBeingRemoved && (_database is null || _driver is null or { HasStopped: true });

    private void SendOrder(IReplicaDriver driver, ReplicaReport report)
    {
        if (_isLogReplaced)
            driver.ForgetOrder();
        _isLogReplaced = false;
        // In a switchover, the stopped primary briefly gets no order (the handover). Its node still has the floating
        // address, and as a replica the server would accept the clients of that address.
        _handover.See(_database, report, IsResourceStarted, _isMaintained, Time.GetElapsedTime(0));
        if (_handover.IsWaiting || _database is not { } database || (driver.IsOpenedBeforeInit && !_isMaintained))
            return;
        // Without a state, the order is to stop managing the server.
        var wantedState =
            _isBeingRemoved ? null
            : StopsWithResource ? database with { IsStopped = true }
            : database;
        driver.Take(ReplicaOrders.Of(wantedState, _self, report));
    }

    private void PublishReport(ReplicaReport report)
    {
        // An unrelated database is no replica, so the last report is withdrawn.
        if (HasOtherDatabase)
        {
            if (Report is null)
                return;
            Report = null;
            _onChanged();
            return;
        }
        if (_driver!.Server is { } server)
        {
            if (server != _serverPid)
                _onNewServer(_serverPid = server);
            _primaryWatch?.See(server, PrimaryDeadline.Applies(_database, report, _isMaintained));
        }
        if (report.Equals(Report))
            return;
        // Ignore the WAL position, which changes at each poll of a busy server.
        if (Report is not { } former || !former.Steady().Equals(report.Steady()))
            _reportChangedAt = Time.GetTimestamp();
        Report = report;
        _onChanged();
    }

    private TimeSpan NextPollInterval()
    {
        // The next poll itself waits for the pending answer.
        if (_driver is { IsQueryPending: true })
            return PollIntervalMin;
        var wait = Time.GetElapsedTime(_reportChangedAt) * PollBackoffFactor;
        var isReplicaLate = Report is { } report && report.Late.Except(report.Stalled, StringComparer.Ordinal).Any();
        var longest = isReplicaLate ? LatePollIntervalMax : PollIntervalMax;
        return wait < PollIntervalMin ? PollIntervalMin
            : wait > longest ? longest
            : wait;
    }
}
