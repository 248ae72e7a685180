using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Restores;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres;

/// <summary>Carries out one order of the log at a time on the local server, mostly through <see cref="FollowOrders"/>
/// and <see cref="PrimaryOrders"/>. Also runs the periodic check between orders.</summary>
/// <remarks>An order is the state that the cluster log demands of this server, such as to follow, to serve, or to
/// detach (stop receiving WAL for a takeover). It may be interrupted and repeated at any point. So each run first
/// clears what an earlier run or an administrator has left, and only then changes the role.</remarks>
internal sealed class OrderRunner
{
    /// <summary>How long a replica puts off its first check after a takeover. The check loads both this server and the
    /// new primary, while the first commits wait for them.</summary>
    private static readonly TimeSpan FirstCheckDelay = TimeSpan.FromMilliseconds(300);

    private readonly ReplicaContext _context;
    private readonly LocalSession _localSession;
    private readonly MaintenanceHold _maintenance;
    private readonly ServerUpkeep _upkeep;
    private readonly WorkState _orderWork;
    private readonly OwnServer _postgres;
    private readonly FollowOrders _followOrders;
    private readonly PrimaryOrders _primaryOrders;
    private readonly StalledReplay _stalledReplay;
    private readonly LostFiles _lostFiles;
    private bool _hasRunAnOrder;
    private bool _wasInTakeover;
    private bool _delaysCheck;

    public OrderRunner(
        ReplicaContext context,
        LocalSession localSession,
        MaintenanceHold maintenance,
        ServerUpkeep upkeep,
        WorkState orderWork
    )
    {
        (_context, _localSession, _maintenance, _upkeep, _orderWork) = (
            context,
            localSession,
            maintenance,
            upkeep,
            orderWork
        );
        _postgres = new OwnServer(context, localSession, maintenance, upkeep.Archive);
        _followOrders = new FollowOrders(context, localSession, maintenance, _postgres, orderWork, upkeep.Removal);
        _primaryOrders = new PrimaryOrders(context, localSession, upkeep, _postgres, orderWork);
        _stalledReplay = new StalledReplay(context);
        _lostFiles = new LostFiles(context, maintenance, _postgres);
    }

    /// <summary>Why a replica replays nothing, as a clause; null: it does.</summary>
    public string? ReplayProblem => _postgres.ReplayPauses.LeftForMaintenance ?? _stalledReplay.Problem;

    /// <exception cref="DatabaseException">Not done; it may be repeated.</exception>
    /// <exception cref="IOException">A disk operation failed; it may be repeated.</exception>
    public async Task RunAsync(ReplicaOrder order, CancellationToken cancellationToken)
    {
        // This comes first, because the leader may begin a takeover with the first report about this order.
        var foreignServer = new ForeignServer(_context, _postgres.Server, _maintenance);
        foreignServer.MarkIfUnmanaged(order);
        _delaysCheck = _orderWork.IsFirstConnection = _wasInTakeover && order is Follow;
        _wasInTakeover = order is DetachReplica or DemoteForSwitchover;
        _orderWork.ReportedProgress = new OrderProgress(order.Entry) { Loss = order.Loss };
        if (order is Follow)
            (_orderWork.FailedPromotion, _orderWork.TakeoverPause) = (null, null);
        _orderWork.KeepOnlyFailedPromotion();
        // If the log has chosen restored data on this node, they take the place of the present data first.
        await new RestoredExchange(_context).RunAsync(order, _maintenance, cancellationToken);
        // An unrelated database is not drcm's to stop: only drcm's own records go.
        if (order is StopManaging && _followOrders.OtherDatabase.MayBeInDataDirectory)
        {
            ForgetReplica();
            return;
        }
        if (order is not StopManaging)
            await _followOrders.OtherDatabase.RefuseWithoutConsentAsync(order, cancellationToken);
        // Somebody may have replaced the data of a stopped server, so they are compared with the primary's again.
        if (_postgres.Server.Running is { } server)
            await PrepareRunningServerAsync(server);
        else
            _postgres.HistoryCheck.IsComparedWithPrimary = false;
        _hasRunAnOrder = true;
        // A server that was started without drcm's settings cannot carry out an order.
        await foreignServer.EndAsync(order, cancellationToken);
        // Without new sessions, no list of synchronous replicas is proven and no switchover is made. The stop leads to
        // a takeover.
        if (
            order is Serve or DemoteForSwitchover
            && await _lostFiles.StopServerIfNeededAsync(mayLackSocket: false, cancellationToken)
        )
            throw new DatabaseException("PostgreSQL does not run");
        if (order is Follow && !_maintenance.IsOn)
            await _upkeep.SettingsRollout.AdoptProvenSettingsAsync(cancellationToken);
        // A pending reinit needs a primary to copy from, so any other order ends it.
        if (order is not Follow)
            _orderWork.TakeReinitRequest()?.SetResult(WorkState.ReinitInterrupted);
        await ChangeRoleAsync(order, cancellationToken);
    }

    private Task ChangeRoleAsync(ReplicaOrder order, CancellationToken cancellationToken) =>
        order switch
        {
            Follow follow => _followOrders.FollowAsync(follow, cancellationToken),
            DetachReplica detach => _followOrders.DetachForTakeoverAsync(detach, cancellationToken),
            Promote promote => _primaryOrders.PromoteAsync(promote),
            Serve serve => _primaryOrders.ServeAsync(serve, cancellationToken),
            DemoteForSwitchover switchOver => _primaryOrders.SwitchOverAsync(switchOver, cancellationToken),
            StayStopped => StayStoppedAsync(cancellationToken),
            StopManaging => StopManagingAsync(cancellationToken),
            _ => throw new ArgumentOutOfRangeException(nameof(order), order, null),
        };

    /// <summary>The periodic check after an order: keeps the server in the ordered state, and collects its
    /// problems.</summary>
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
            await _followOrders.RefuseWithoutTablespaceAsync(cancellationToken);
        var isReplica = order is Follow or DetachReplica;
        // The order is repeated for a server that has ended.
        if (await _lostFiles.StopServerIfNeededAsync(mayLackSocket: !isReplica, cancellationToken))
            return;
        var whatIsMissing = await _lostFiles.FindAsync(_postgres.RunningOrThrow, cancellationToken);
        var session = await _localSession.GetAsync(cancellationToken);
        // The replay pauses if a limit such as max_connections is below the primary's. The next start raises it.
        if (isReplica && await _postgres.Limits.IsReplayPausedAsync(session, cancellationToken))
        {
            await _postgres.StopAtOnceAsync();
            return;
        }
        if (isReplica)
            await _postgres.ReplayPauses.EndAsync(session, cancellationToken);
        _postgres.UndoOverridingSettings();
        var hbaProblem = await _upkeep.UpdateAccessRulesAsync(session, cancellationToken);
        if (order is Follow follow)
        {
            await _followOrders.StreamAsync(follow, cancellationToken);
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

    /// <summary>Clears what an interrupted order has left on a running server.</summary>
    private async Task PrepareRunningServerAsync(Postmaster server)
    {
        // A daemon that was killed during a switchover may have left the postmaster halted by SIGSTOP.
        DatabaseServer.LetClientsIn(server.Id);
        // A daemon that was killed while it tried new settings may have left some that let no session in.
        if (!_hasRunAnOrder && server.IsOwn(_context.Files) && BestEffort.Read(_postgres.Settings.WriteIncluded, false))
            _postgres.Server.Reload();
        // A smart shutdown waits for drcm's session. Close it here, because maintenance may refuse the order early.
        if (server.IsStopping)
            await _localSession.DisposeAsync();
    }

    private async Task StayStoppedAsync(CancellationToken cancellationToken)
    {
        if (_maintenance.IsOn || _postgres.Server.Running is not { } server)
            return;
        await _postgres.Server.StopAsync(cancellationToken);
        // Store the final WAL position, so that a later return to an older snapshot is noticed (rule 11 of
        // docs/internals/postgres.md). The last poll may have missed the last commits.
        if (
            server.IsPrimary
            && ControlFile.Of(_context.Files) is { IsStoppedPrimary: true } control
            && _context.StateFile.Stored is { DurableWalEnd.Timeline: > 0 } stored
        )
            _context.StateFile.StoreWalEnd(stored.Name, stored.DurableWalEnd with { Position = control.Checkpoint });
        if (server.IsPrimary && _upkeep.SettingsRollout.Report.HasLowerLimit)
            await LimitLowering.RunAsync(_context);
        _upkeep.Archive.NoteStop();
    }

    /// <summary>Stops the server, and removes drcm's settings, slots and stored state. The data then count as foreign,
    /// because they may change before the node has this database again.</summary>
    private async Task StopManagingAsync(CancellationToken cancellationToken)
    {
        _orderWork.ClearCheckResult();
        var isPrimary = _postgres.Server.Running is { IsPrimary: true };
        await _postgres.Server.StopAsync(cancellationToken);
        ReplicaSlots.RemoveAll(_context.Files);
        DatabaseSettings.Remove(_context.Files);
        ForgetReplica();
        if (!isPrimary)
            return;
        _context.Notice(
            $"{_context.Database}: this node had the primary; to run it without drcm, "
                + $"remove {_context.Files.StandbySignal}, then unmask and start its unit"
        );
    }

    private void ForgetReplica()
    {
        new FormerServer(_context).Forget();
        new RewindMark(_context.Files).Remove();
        _context.StateFile.BeginAnew();
        _context.Settings.Forget();
        _context.Agreement.Forget();
    }
}
