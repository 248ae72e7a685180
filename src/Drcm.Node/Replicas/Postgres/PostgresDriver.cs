using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Restores;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Upgrades;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres;

/// <summary>Drives this node's server of one PostgreSQL database. Carries out the newest order of the log in the
/// background, retries it until it succeeds, and then checks the server periodically. Also builds the reports from
/// which the leader decides takeovers.</summary>
/// <remarks>An order is what the cluster log demands of this server, such as to follow or to serve; its entry is its
/// log index. A copy is a node's data, and gets a new name when they are replaced. It is stray if no promotion in the
/// log explains its timeline. An accepted loss is an operator's decision to continue without some commits.</remarks>
internal sealed class PostgresDriver : IReplicaDriver
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The pause after a failure of long work, such as a base backup, doubles up to this.</summary>
    private static readonly TimeSpan RetryIntervalMax = TimeSpan.FromMinutes(2);

    /// <summary>Interval of the periodic check, which notices changes by somebody else.</summary>
    private static readonly TimeSpan UpkeepInterval = TimeSpan.FromSeconds(2);

    private readonly ReplicaContext _context;
    private readonly LocalSession _workSession;
    private readonly WorkState _orderWork;
    private readonly OrderRunner _runner;
    private readonly ReplicaReporter _reporter;
    private readonly ServerUpkeep _upkeep;
    private readonly ServerWatch _serverWatch;
    private readonly HangWatch _hangWatch;
    private readonly TablespaceWatch _tablespaceWatch;
    private readonly ReplicaCrashes _crashes;
    private readonly LostPrimary _lostPrimary;
    private readonly ReplicationLag _lag;
    private readonly LastWords _lastWords;
    private readonly MaintenanceHold _maintenance = new();
    private readonly DatabaseServer _server;
    private readonly Upgrader _upgrader;
    private readonly WalEndWriter _walEnds;

    /// <summary>The lock on the data directory. Either an order or <c>pg_upgrade</c> holds it.</summary>
    private readonly SemaphoreSlim _dataLock = new(1);
    private volatile ReplicaOrder? _order;
    private CancellationTokenSource _cancelOrder = new();
    private Task _orderLoop = Task.CompletedTask;
    private volatile ReplicaOrder? _completedOrder;
    private volatile bool _hasFirstStartFailed;
    private volatile string? _whyDiskFull;
    private bool _mustRepeatOrder;
    private PrimaryAddress? _primaryAddress;
    private long? _firstStartFailingSince;

    public PostgresDriver(ReplicaContext context)
    {
        _context = context;
        _workSession = new LocalSession(context.Files);
        _serverWatch = new ServerWatch(context);
        _hangWatch = new HangWatch(context, _maintenance);
        _tablespaceWatch = new TablespaceWatch(context.Files);
        _crashes = new ReplicaCrashes(context.Time, context.Files.Log);
        (_lostPrimary, _lastWords) = (new LostPrimary(context), new LastWords(context.Files));
        _lag = new ReplicationLag(context, _lostPrimary);
        _server = new DatabaseServer(context.Files);
        _walEnds = new WalEndWriter(context.StateFile, context.Time);
        _upkeep = new ServerUpkeep(context, _maintenance);
        _upgrader = new Upgrader(context, _dataLock, () => StoppedAfter);
        _orderWork = new WorkState(() => Progressed?.Invoke());
        _reporter = new ReplicaReporter(context.Database, _orderWork);
        _runner = new OrderRunner(context, _workSession, _maintenance, _upkeep, _orderWork);
    }

    /// <summary>Called when the next report will tell something new.</summary>
    public Action? Progressed { get; init; }

    /// <summary>The driver was opened before <c>drcm postgres init</c>. The caller opens a new one after that command,
    /// because the port may have changed.</summary>
    public bool IsOpenedBeforeInit { get; init; }

    public IRestorer Restorer => new Restorer(_context);

    public IUpgrader Upgrader => _upgrader;

    public DatabaseFiles Files => _context.Files;

    /// <summary>Whether the data directory may be elsewhere by now: no server runs, or the path has become a link. If
    /// so at the end of maintenance, the caller opens a new driver, which searches for the files again. A running
    /// server alone proves nothing, because it is also found through a new link.</summary>
    public bool MayHaveMoved => Server is null || FileFacts.RealPath(Files.Data) != Files.Data;

    public int? Server => _server.Running?.Id;

    public bool HasStopped => _order is null || (_order is StopManaging && _orderLoop.IsCompleted);

    public LogIndex? StoppedAfter => _order is StayStopped && _completedOrder is StayStopped stop ? stop.Entry : null;

    public bool IsRestarting =>
        _maintenance.MayStart
        && _order is not (null or StayStopped or StopManaging)
        && _orderWork is { LastError: null, Progress.IsRejoining: false };

    public IReadOnlyList<ReplicaProblem> Problems =>
        [
            .. ReplicaProblem.IfAny(ProblemEffects.HindersOrder, WhyHung),
            .. ReplicaProblem.IfAny(ProblemEffects.HindersOrder, WhyTablespaceMissing),
            .. ReplicaProblem.IfAny(ProblemEffects.HindersOrder, _whyDiskFull),
            .. ReplicaProblem.IfAny(ProblemEffects.HindersOrder, _hangWatch.Problem),
            .. ReplicaProblem.IfAny(ProblemEffects.HindersOrder, _walEnds.Problem),
            .. _orderWork.ProblemsAt(Now),
            .. ReplicaProblem.IfAny(ProblemEffects.NeedsRepair, _crashes.Problem),
            .. ReplicaProblem.IfAny(
                ProblemEffects.BackupsAtRisk,
                _order is Serve or DemoteForSwitchover ? _upkeep.Archive.Problem ?? _upkeep.Backups.Problem : null
            ),
            .. DifferencesFromPrimary(isFollowing: _order is Follow),
            .. ReplicaProblem.IfAny(ProblemEffects.KeepsFormerSettings, _context.Settings.Refused?.Why),
            .. ReplicaProblem.IfAny(
                ProblemEffects.KeepsFormerSettings | ProblemEffects.DiffersFromPrimary,
                Files.Choice?.Problem
            ),
        ];

    public ReplicaSettings Settings => _upkeep.SettingsRollout.Report;

    public bool IsQueryPending => _serverWatch.IsQueryPending;

    public bool IsInitUnderWay => new FormerServer(_context).IsNoted;

    public bool HasOtherDatabase => _orderWork.HasOtherDatabase;

    public bool IsMaintained
    {
        get => _maintenance.IsOn;
        set
        {
            // The next attempt shows whether the error has outlasted the maintenance.
            var hasEnded = _maintenance.IsOn && !value;
            _maintenance.IsOn = value;
            if (hasEnded && !HasGivenUp)
                _orderWork.LastError = null;
        }
    }

    /// <summary>Copied part of a base backup: 0 to 1.</summary>
    public double Copied => _orderWork.BackupProgress;

    /// <summary>Cancels the work on the previous order, and starts this one. The same order runs again only if its
    /// result was undone, or for a reinit.</summary>
    public void Take(ReplicaOrder order)
    {
        var hasNewAddress = NoteAddress(order);
        var isSameOrder = ReplicaAgent.IsSame(_order, order) && !Interlocked.Exchange(ref _mustRepeatOrder, false);
        var wasUndone = isSameOrder && ReferenceEquals(_completedOrder, _order) && _runner.IsUndone(order);
        if (isSameOrder && !wasUndone)
        {
            // Whatever waits for the primary would wait in vain. A completed order continues with its check.
            if (hasNewAddress)
                Run(_order!);
            return;
        }
        // The same order gets here only if it was undone. A replica that is gone without drcm's doing has crashed.
        if (!isSameOrder)
            _reporter.BeginOrder();
        else if (order is Follow && _maintenance is { IsOn: false, MayStart: false } && Server is null)
            _crashes.Count();
        Run(order);
    }

    /// <summary>Tells the server to stop. When it has, the next <see cref="Take"/> starts it again.</summary>
    public void StopForRestart()
    {
        _maintenance.MayStart = true;
        _server.End();
    }

    public Task<string?> ReloadAsync() => _upkeep.SettingsRollout.ReloadAsync();

    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        await using var checkpointSession = new LocalSession(_context.Files);
        _ = await (await checkpointSession.GetAsync(cancellationToken)).AskAsync("checkpoint", cancellationToken);
    }

    /// <summary>Requests a base backup for <c>drcm postgres reinit</c>. The result is why it failed, or null.</summary>
    public Task<string?> ReplaceAsync()
    {
        var replaced = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        _orderWork.RequestReinit(replaced.SetResult);
        Volatile.Write(ref _mustRepeatOrder, true);
        return replaced.Task;
    }

    public void CancelReplace()
    {
        _orderWork.TakeReinitRequest()?.Invoke(WorkState.ReinitInterrupted);
        Volatile.Write(ref _mustRepeatOrder, true);
    }

    /// <summary>Forgets the last order, so that the next one is carried out even if it is the same.</summary>
    public void ForgetOrder() => _order = null;

    /// <summary>Polls the server, and builds the report for the leader: role, end of the WAL, health, and progress of
    /// the order.</summary>
    /// <exception cref="IOException">The answer to a takeover cannot be stored. Without that, it may not be
    /// reported.</exception>
    public async Task<ReplicaReport> ReportAsync(CancellationToken cancellationToken)
    {
        // A bug ends the daemon. Otherwise nothing would manage the replica any more.
        if (_orderLoop.IsFaulted)
            await _orderLoop;
        var storedBeforePoll = _context.StateFile.Stored;
        // The copy's name is read after the progress, so that the progress of replaced data is not reported under the
        // new name, nor the reverse.
        var progress = _orderWork.Progress;
        var copyName = _context.StateFile.Stored.Name;
        var server = _server.Running is { } running && running.IsOwn(_context.Files) ? running : null;
        var answer = await _serverWatch.AskServerAsync(server, progress, cancellationToken);
        await _runner.SwitchoverStop;
        if (answer is null && server is { IsReady: false } && progress.FactsWithoutSession is { } withoutSession)
            answer = new ServerAnswer(withoutSession, []);
        var facts = answer?.Facts;
        if (facts is { IsPrimary: false })
            await _lag.UpdatePrimaryReportAsync(_upkeep.Primary, cancellationToken);
        var stored = StoreWalEnd(copyName, facts, isAnswer: progress.FinalWalEnd is not null);
        var end = progress.FinalWalEnd ?? ShownWalEnd(facts, stored);
        var poll = new ReplicaPoll(Now, progress, storedBeforePoll, stored, answer, end);
        var report = _reporter.Report(_order, poll, _context.LostAfter, _context.HungAfter(), IsQueryPending);
        var isPrimary = facts is { IsPrimary: true };
        var lacksTablespace = _tablespaceWatch.CheckForMissing(progress.InForceSince is not null || isPrimary);
        // A disk that hangs or is missing is not asked for its free space.
        _whyDiskFull = _serverWatch.IsHung || WhyTablespaceMissing is not null ? null : WalRoom.WhyFull(_context.Files);
        report = WithHealth(report, isPrimary, lacksTablespace) with
        {
            HasReplacedProgram = server?.HasReplacedProgram() == true,
            ReachesLostPrimary = _lostPrimary.IsReached(_order, progress, facts),
            RecoveryLeft = _serverWatch.RecoveryLeft,
            DelayMs = facts is { IsPrimary: false } ? _lag.MillisecondsOf(progress, facts) : null,
        };
        return await _lastWords.AddToAsync(isPrimary ? WithPrimaryFacts(report) : report, _order);
    }

    public async Task StopServerAsync(CancellationToken cancellationToken)
    {
        if (Postmaster.Of(Files)?.IsOwn(Files) == true)
            await new DatabaseServer(Files).StopAsync(cancellationToken);
    }

    /// <summary>Ends the work on the order. PostgreSQL continues to run.</summary>
    public async ValueTask DisposeAsync()
    {
        await _cancelOrder.CancelAsync();
        await _orderLoop;
        await _walEnds.DisposeAsync();
        await _upgrader.DisposeAsync();
        // The next driver of this database may need the folder that is being removed.
        await _upkeep.Removal.Ended;
        _cancelOrder.Dispose();
        await _workSession.DisposeAsync();
        await _serverWatch.DisposeAsync();
    }

    /// <summary>Whether the node has given up the first start of the database. It tries nothing more meanwhile, so that
    /// the log does not withdraw a database that serves.</summary>
    private bool HasGivenUp => _hasFirstStartFailed && _context.MayGiveUp();

    private TimeSpan Now => _context.Time.GetElapsedTime(0);

    private string? WhyHung =>
        _serverWatch.IsHung
            ? $"PostgreSQL hangs: it has not answered for {_context.HungAfter().TotalSeconds:0} s (hang_timeout)"
            : null;

    private string? WhyTablespaceMissing => _orderWork.Progress.IsRejoining ? null : _tablespaceWatch.Problem;

    private void Run(ReplicaOrder order)
    {
        _order = order;
        _cancelOrder.Cancel();
        _cancelOrder = new CancellationTokenSource();
        _orderLoop = RunOrderLoopAsync(_orderLoop, order, _cancelOrder.Token);
    }

    /// <returns>Whether the primary's address, password or TLS requirement has changed since the last call. A base
    /// backup or a rewind keeps its connection, unless that may lack the required TLS.</returns>
    private bool NoteAddress(ReplicaOrder order)
    {
        var former = _primaryAddress;
        try
        {
            _primaryAddress = order is Follow follow ? _context.Addresses(follow.Primary) : null;
        }
        catch (DatabaseException)
        {
            // The order reports that its primary is unknown.
        }
        return _runner.IsTransferring ? former?.Tls != _primaryAddress?.Tls : former != _primaryAddress;
    }

    private ReplicaProblem[] DifferencesFromPrimary(bool isFollowing)
    {
        const ProblemEffects differs = ProblemEffects.DiffersFromPrimary;
        return
        [
            .. ReplicaProblem.IfAny(differs, isFollowing ? _runner.ReplayProblem : null),
            .. ReplicaProblem.IfAny(differs, _upkeep.DifferenceFromPrimary),
            .. ReplicaProblem.IfAny(differs, isFollowing ? _upkeep.Slots.Lacking : null),
        ];
    }

    /// <summary>Stores the position that a poll has found. Only the answer to a takeover waits for that.</summary>
    /// <returns>The stored state, with that position.</returns>
    private StoredReplica StoreWalEnd(string copyName, ServerFacts? facts, bool isAnswer)
    {
        if (facts is null)
            return _context.StateFile.Stored;
        if (isAnswer)
            _context.StateFile.StoreWalEnd(copyName, facts.DurableWalEnd);
        _walEnds.Begin(copyName, facts.DurableWalEnd);
        return _context.StateFile.Stored.Reaching(copyName, facts.DurableWalEnd);
    }

    /// <summary>How long drcm's own writes have been waiting for a disk, in whole seconds. A replica could then answer
    /// no takeover. A primary serves as long as its WAL grows, so only the time since then counts.</summary>
    private TimeSpan DiskWait(bool isPrimary)
    {
        var ticks = isPrimary
            ? Math.Min(_walEnds.WaitsFor.Ticks, _walEnds.StandsFor.Ticks)
            : Math.Max(_walEnds.WaitsFor.Ticks, _upkeep.TestWrite.Lasted.Ticks);
        return TimeSpan.FromSeconds(ticks / TimeSpan.TicksPerSecond);
    }

    /// <summary>Without a primary, a replica shows only what it has replayed.</summary>
    private WalEnd ShownWalEnd(ServerFacts? facts, StoredReplica stored) =>
        facts switch
        {
            { End.Timeline: > 0 } => facts.End,
            null => stored.DurableWalEnd,
            _ => BestEffort.Read(() => TimelineFile.Corrected(Files, stored.DurableWalEnd), stored.DurableWalEnd),
        };

    private ReplicaReport WithHealth(ReplicaReport report, bool isPrimary, bool lacksTablespace)
    {
        var effects = _upkeep.Effects;
        return report with
        {
            IsUnable = _serverWatch.IsHung || lacksTablespace || WalRoom.IsTooSmall(_context.Files, isPrimary),
            LacksTablespace = lacksTablespace,
            IsHung = _serverWatch.IsHung,
            IsLate = _serverWatch.IsLate,
            Age = DiskWait(isPrimary),
            IgnoresSettings =
                effects.HasFlag(ProblemEffects.IgnoresReloads) || effects.HasFlag(ProblemEffects.RefusesLogins),
            FailsToStart = _orderWork.ProblemsAt(Now).AllEffects().HasFlag(ProblemEffects.FailsToStart),
            RefusesReplicas = effects.HasFlag(ProblemEffects.RefusesReplicas),
            HasAsyncCommits = isPrimary && effects.HasFlag(ProblemEffects.AsynchronousCommits),
            Settings = _upkeep.Settings,
            HasGivenUp = HasGivenUp,
            Archive = _upkeep.Archive.Mark,
        };
    }

    private ReplicaReport WithPrimaryFacts(ReplicaReport report) =>
        report with
        {
            Stalled = _serverWatch.Stalled,
            Late = _serverWatch.Late,
            UserSlots = _upkeep.Slots.Left,
            IsArchiveBehind = _upkeep.Archive.IsBehind,
            Backups = _upkeep.Backups.State,
        };

    /// <summary>Retries the order until it succeeds, and then runs the periodic check until the next order.</summary>
    private async Task RunOrderLoopAsync(Task previousLoop, ReplicaOrder order, CancellationToken cancellationToken)
    {
        await previousLoop;
        if (!HasGivenUp)
            _orderWork.LastError = null;
        var retryDelay = RetryInterval;
        while (!cancellationToken.IsCancellationRequested)
        {
            var hasLongWorkFailed = false;
            try
            {
                if (!HasGivenUp || order is StopManaging)
                    await StepUnderLockAsync(order, cancellationToken);
                if (order is StopManaging)
                    return;
            }
            catch (Exception e)
                when (e is ReplicaException or IOException or UnauthorizedAccessException or OperationCanceledException)
            {
                _orderWork.IsErrorOfStart = IsErrorOfStart(order, e);
                if (!cancellationToken.IsCancellationRequested || e is not OperationCanceledException)
                    RecordFailure(e.Message);
                hasLongWorkFailed = _orderWork.IsErrorCostly = e is DatabaseException { IsCostly: true };
            }
            retryDelay = hasLongWorkFailed
                ? TimeSpan.FromTicks(Math.Min(2 * retryDelay.Ticks, RetryIntervalMax.Ticks))
                : RetryInterval;
            Progressed?.Invoke();
            var pause = ReferenceEquals(_completedOrder, order) && !hasLongWorkFailed ? UpkeepInterval : retryDelay;
            await Task.Delay(pause, _context.Time, cancellationToken).ContinueWith(_ => { }, TaskScheduler.Default);
        }
    }

    /// <summary>Whatever keeps a server from starting for a takeover may last, so an operator has to get a way out.
    /// Without its WAL, a server does not end: it waits, and accepts no session.</summary>
    private bool IsErrorOfStart(ReplicaOrder order, Exception error) =>
        error is DatabaseException { IsOfStart: true }
        || (
            order is DetachReplica
            && !_maintenance.IsOn
            && (_server.Running, error) is (null, _) or ({ IsReady: false }, IOException)
        );

    private async Task StepUnderLockAsync(ReplicaOrder order, CancellationToken cancellationToken)
    {
        // An upgrade needs a stopped database. Any other order shows that the log continues with the former version.
        var endsUpgrade = order is not StayStopped;
        if (endsUpgrade)
            await _upgrader.CancelAsync();
        await _dataLock.WaitAsync(cancellationToken);
        try
        {
            if (endsUpgrade)
                await _upgrader.UndoAsync();
            if (Files.Choice is { } programs)
                await programs.RenewAsync(cancellationToken);
            await RunOrderAndUpkeepAsync(order, cancellationToken);
        }
        finally
        {
            _dataLock.Release();
        }
        await _upgrader.RemoveObsoleteAsync(order);
    }

    private async Task RunOrderAndUpkeepAsync(ReplicaOrder order, CancellationToken cancellationToken)
    {
        var isNew = !ReferenceEquals(_completedOrder, order);
        if (isNew && await CarryOutAsync(order, cancellationToken) is { } whyHung)
        {
            (_orderWork.LastError, _hasFirstStartFailed) = (whyHung, _hangWatch.MayGiveUp);
            return;
        }
        _completedOrder = order;
        _orderWork.LastError = null;
        // In a takeover, the next order comes at once. It would interrupt the check, and then need a new session.
        var awaitsNextOrder = isNew && order is DetachReplica or Promote;
        if (!awaitsNextOrder && order is not (StopManaging or StayStopped))
            await _runner.RunUpkeepAsync(order, cancellationToken);
    }

    /// <returns>Why the order was abandoned as hung; null: it is carried out.</returns>
    private async Task<string?> CarryOutAsync(ReplicaOrder order, CancellationToken cancellationToken)
    {
        if (order is Promote or DetachReplica)
            return await _hangWatch.RunAsync(end => _runner.RunAsync(order, end), cancellationToken);
        await _runner.RunAsync(order, cancellationToken);
        return null;
    }

    /// <summary>Records an error. If the first start after <c>drcm postgres init</c> keeps failing, the node gives it
    /// up.</summary>
    private void RecordFailure(string why)
    {
        _orderWork.LastError = why;
        _firstStartFailingSince = _hangWatch.MayGiveUp ? _firstStartFailingSince ?? _context.Time.GetTimestamp() : null;
        _hasFirstStartFailed =
            _firstStartFailingSince is { } first && _context.Time.GetElapsedTime(first) >= _context.BeginTimeout;
    }
}
