using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Restores;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres;

/// <summary>Carries out one order of the log at a time on the local server: asks the <see cref="ReplicaAgent"/> for the
/// next step, and has the <see cref="PostgresEngine"/> do it. Also runs the periodic check between orders.</summary>
internal sealed class OrderRunner
{
    /// <summary>How long a replica puts off its first check after a takeover. The check loads both this server and the
    /// new primary, while the first commits wait for them.</summary>
    private static readonly TimeSpan FirstCheckDelay = TimeSpan.FromMilliseconds(300);

    private readonly ReplicaContext _context;
    private readonly LocalSession _localSession;
    private readonly ServerUpkeep _upkeep;
    private readonly WorkState _orderWork;
    private readonly ReplicaAgent _agent;
    private readonly PostgresEngine _engine;
    private readonly OwnServer _postgres;
    private readonly StalledReplay _stalledReplay;
    private readonly LostFiles _lostFiles;
    private bool _delaysCheck;
    private volatile Step? _step;

    public OrderRunner(
        ReplicaContext context,
        LocalSession localSession,
        MaintenanceHold maintenance,
        ServerUpkeep upkeep,
        WorkState orderWork
    )
    {
        (_context, _localSession, _upkeep, _orderWork) = (context, localSession, upkeep, orderWork);
        var paths = new ReplicaPaths(context.Files.Data, context.StateFile.Path, context.Files.Access);
        _agent = new ReplicaAgent(orderWork, maintenance, paths);
        _engine = new PostgresEngine(context, localSession, maintenance, upkeep, orderWork);
        _postgres = _engine.Postgres;
        _stalledReplay = new StalledReplay(context);
        _lostFiles = new LostFiles(context, maintenance, _postgres);
    }

    /// <summary>Why a replica replays nothing, as a clause; null: it does.</summary>
    public string? ReplayProblem => _postgres.ReplayHolds.LeftForMaintenance ?? _stalledReplay.Problem;

    /// <summary>Whether a base backup or a rewind runs, whose work an interruption would waste.</summary>
    public bool IsTransferring => _step is Step.Copy or Step.Rewind;

    /// <inheritdoc cref="PrimarySteps.SwitchoverStop"/>
    public Task SwitchoverStop => _engine.SwitchoverStop;

    /// <inheritdoc cref="ReplicaAgent.IsUndone"/>
    public bool IsUndone(ReplicaOrder order) => _agent.IsUndone(order, _engine.Server);

    /// <exception cref="ReplicaException">Not done; it may be repeated.</exception>
    /// <exception cref="IOException">A disk operation failed; it may be repeated.</exception>
    public Task RunAsync(ReplicaOrder order, CancellationToken cancellationToken) =>
        RunStepsAsync(
            facts =>
            {
                var first = _agent.Begin(order, facts);
                _delaysCheck = _orderWork.IsFirstConnection;
                return first;
            },
            cancellationToken
        );

    /// <summary>The periodic check after an order: keeps the server in the ordered state, and collects its
    /// problems. What may stop or reconnect the server stands here, and all other work in
    /// <see cref="ServerUpkeep"/>.</summary>
    /// <exception cref="DatabaseException">The order has to be repeated.</exception>
    /// <exception cref="IOException">A disk operation failed; it may be repeated.</exception>
    public async Task RunUpkeepAsync(ReplicaOrder order, CancellationToken cancellationToken)
    {
        if (_delaysCheck)
            await Task.Delay(FirstCheckDelay, _context.Time, cancellationToken);
        _delaysCheck = false;
        // A detached replica may accept no session until it gets more WAL, and the checks need one.
        if (order is DetachReplica && !_postgres.RunningOrThrow.IsReady)
            return;
        if (order is Follow)
            await _engine.DoAsync(new Step.CheckDisks(), cancellationToken);
        var isReplica = order is Follow or DetachReplica;
        // The order is repeated for a server that has ended.
        if (await _lostFiles.StopServerIfNeededAsync(mayLackSocket: !isReplica, cancellationToken))
            return;
        var whatIsMissing = await _lostFiles.FindAsync(_postgres.RunningOrThrow, cancellationToken);
        var session = await _localSession.GetAsync(cancellationToken);
        if (order is Follow && await _lostFiles.StopReplicaWithoutWalAsync(session, cancellationToken))
            return;
        // The replay pauses if a limit such as max_connections is below the primary's. The next start raises it.
        if (isReplica && await _postgres.Limits.IsReplayPausedAsync(session, cancellationToken))
        {
            await _postgres.StopAtOnceAsync();
            return;
        }
        if (isReplica)
            await _postgres.ReplayHolds.EndAsync(session, cancellationToken);
        _postgres.UndoOverridingSettings();
        var hbaProblem = await _upkeep.UpdateAccessRulesAsync(session, cancellationToken);
        if (order is Follow follow)
        {
            await RunStepsAsync(facts => _agent.KeepFollowing(follow, facts), cancellationToken);
            await _stalledReplay.CheckAsync(await _localSession.GetAsync(cancellationToken), cancellationToken);
        }
        if (order is Serve or Follow)
            await _upkeep.SettingsRollout.ApplyIfDueAsync(
                order,
                await _localSession.GetAsync(cancellationToken),
                cancellationToken
            );
        var remedy = order is Follow ? "drcm postgres restart" : "a move of the primary";
        var lostFileProblem = whatIsMissing is null ? null : $"{whatIsMissing}; {remedy} makes it again";
        _orderWork.SetCheckResult([
            .. ReplicaProblem.IfAny(ProblemEffects.None, lostFileProblem),
            .. ReplicaProblem.IfAny(ProblemEffects.None, hbaProblem),
            .. await _upkeep.RunAsync(order, session, cancellationToken),
        ]);
        new RestoreRehearsal(_context).RemoveLeftovers();
        await _upkeep.SetAsideUnusedRestoresAsync(cancellationToken);
    }

    private async Task RunStepsAsync(Func<ReplicaFacts, Step?> begin, CancellationToken cancellationToken)
    {
        var facts = _engine.Observe();
        for (var step = begin(facts); step is not null; step = _agent.Next(facts))
        {
            try
            {
                try
                {
                    _step = step;
                    await _engine.DoAsync(step, _agent.MayBeInterrupted ? cancellationToken : CancellationToken.None);
                }
                finally
                {
                    _step = null;
                    facts = _engine.Observe();
                }
            }
            catch (Exception e)
            {
                // The agent throws it again, after it has reported what it has to.
                step.Failure = e;
            }
        }
    }
}
