using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Simulation.Databases;

/// <summary>Runs the real <see cref="ReplicaAgent"/> and <see cref="ReplicaReporter"/> for one life of a daemon. It has
/// what <c>PostgresDriver</c> does with threads and timers: it gives steps their turns, repeats an attempt that has
/// failed, and polls the server.</summary>
internal sealed class SimulatedDriver
{
    /// <summary>What a replica with a backlog replays in a second.</summary>
    private const long ReplayBytes = 2 << 20;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan UpkeepInterval = TimeSpan.FromSeconds(2);

    private readonly SimulatedData _data;
    private readonly WorkState _work = new(() => { });
    private readonly ReplicaAgent _agent;
    private readonly ReplicaReporter _reporter;
    private readonly SimulatedEngine _engine;

    private ReplicaOrder? _completed;
    private Step? _step;
    private TimeSpan _dueAt;
    private TimeSpan _storedAt;
    private ReplicaReport? _report;

    public SimulatedDriver(SimulatedData data, string database)
    {
        (_data, _storedAt) = (data, data.Now);
        _agent = new ReplicaAgent(_work, Maintenance, new ReplicaPaths("the data", "the spool", "pg_hba.conf"));
        _reporter = new ReplicaReporter(database, _work);
        _engine = new SimulatedEngine(data, _work);
    }

    public MaintenanceHold Maintenance { get; } = new();

    /// <summary>The newest order; null: the next one is carried out even if it is the same.</summary>
    public ReplicaOrder? Order { get; set; }

    /// <summary>The order of the present attempt, or of the last one.</summary>
    public ReplicaOrder? Attempted { get; private set; }

    /// <summary>When the last poll has ended.</summary>
    public TimeSpan PolledAt { get; private set; }

    /// <summary>Why the order is not done; null: nothing hinders it.</summary>
    public string? Problem => _work.ProblemsAt(_data.Now).TextFor(ProblemEffects.HindersOrder);

    public void Take(ReplicaOrder order)
    {
        if (!ReplicaAgent.IsSame(Order, order))
            _reporter.BeginOrder();
        else if (!ReferenceEquals(_completed, Order) || !_agent.IsUndone(order, _engine.RunningServer()))
            return;
        Order = order;
    }

    /// <summary>Does some steps. Any of them may be the last before the next fault.</summary>
    public void Advance()
    {
        try
        {
            _step ??= BeginIfDue();
            while (_step is not null && _data.Random.Chance(0.9) && (Cancels(_step) || _engine.Advance(_step)))
            {
                if ((_step = _agent.Next(_engine.Observe())) is null)
                    Complete();
            }
        }
        catch (Exception e) when (e is ReplicaException or IOException or OperationCanceledException)
        {
            (_step, _work.LastError, _dueAt) = (null, e.Message, _data.Now + RetryInterval);
        }
    }

    /// <summary>Polls the server.</summary>
    public ReplicaReport Report(TimeSpan lostAfter, TimeSpan hungAfter)
    {
        var (progress, rules, now) = (_work.Progress, _data.Rules, _data.Now);
        if (!_data.IsHung)
            _storedAt = now;
        // The answer to a takeover is stored before it is reported. Keep-alives repeat the last report meanwhile.
        if (_data.IsHung && _report is not null && (progress.FinalWalEnd is not null || !rules.Ages))
            return _report;
        PolledAt = now;
        var age = TimeSpan.FromSeconds((int)(now - _storedAt).TotalSeconds);
        if (progress.FinalWalEnd is not null && _data.Server.Role == ReplicaRole.Standby)
            _data.StoreWalEnd();
        var (answer, memory) = (Ask(progress), _data.Memory);
        var end = progress.FinalWalEnd ?? answer?.Facts.End ?? memory.DurableWalEnd;
        var poll = new ReplicaPoll(now, progress, memory, memory, answer, end);
        return _report = _reporter.Report(Order, poll, lostAfter, hungAfter) with { Age = age };
    }

    private Step? BeginIfDue()
    {
        var isNew = !ReferenceEquals(Order, Attempted);
        if (Order is null || (!isNew && _data.Now < _dueAt))
            return null;
        if (isNew)
            (Attempted, _work.LastError) = (Order, null);
        return !ReferenceEquals(Order, _completed) ? _agent.Begin(Order, _engine.Observe())
            : Order is Follow follow ? _agent.KeepFollowing(follow, _engine.Observe())
            : null;
    }

    /// <summary>The periodic check follows, and finds nothing in a model.</summary>
    private void Complete()
    {
        (_completed, _work.LastError, _dueAt) = (Attempted, null, _data.Now + UpkeepInterval);
        _work.SetCheckResult([]);
    }

    private bool Cancels(Step step)
    {
        if (ReferenceEquals(Order, Attempted) || !_agent.MayBeInterrupted || !SimulatedEngine.IsCancellable(step))
            return false;
        step.Failure = new OperationCanceledException();
        return true;
    }

    private ServerAnswer? Ask(OrderProgress progress)
    {
        var server = _data.Server;
        if (_data.IsDying)
            return new(new ServerFacts(true, server.End, default, false, 0, null), []) { IsStale = _data.Rules.Stale };
        if (!_data.IsReady)
            return _data.IsRunning && progress.FactsWithoutSession is { } closed ? new(closed, []) : null;
        // Positions count records, so only one before the first can stand for megabytes.
        var backlog = _data.Rules.Backlog ? (long)((_data.BacklogUntil - _data.Now).TotalSeconds * ReplayBytes) : 0;
        var isStreaming = progress.FollowedPrimary is not null && _data.IsStreaming;
        return new(
            new ServerFacts(
                server.Role == ReplicaRole.Primary,
                server.End,
                server.End,
                isStreaming,
                Replayed: backlog > 0 ? -backlog : 0,
                PrimaryEnd: null
            ),
            [.. progress.List.Copies.Where(c => !_data.Rules.Flush || server.ConfirmedBy(c) >= progress.InForceSince)]
        );
    }
}
