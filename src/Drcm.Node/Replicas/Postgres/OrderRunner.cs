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
/// <remarks>An order is what the cluster log demands of this server, such as to follow, to serve, or to detach (stop
/// receiving WAL for a takeover). <c>_hold</c> is maintenance mode. <c>Holds</c> are pauses and delays of the WAL
/// replay. Limits are settings such as <c>max_connections</c>, for which a replica needs at least its primary's values.
/// Foreign servers and data are those without drcm's settings.</remarks>
internal sealed class OrderRunner
{
    private readonly ReplicaContext _context;
    private readonly LocalSession _local;
    private readonly MaintenanceHold _hold;
    private readonly ServerUpkeep _upkeep;
    private readonly WorkState _state;
    private readonly OwnServer _own;
    private readonly FollowOrders _replica;
    private readonly PrimaryOrders _primary;
    private readonly StalledReplay _replay;
    private readonly LostFiles _lost;
    private bool _hasRun;

    public OrderRunner(
        ReplicaContext context,
        LocalSession local,
        MaintenanceHold hold,
        ServerUpkeep upkeep,
        WorkState state
    )
    {
        (_context, _local, _hold, _upkeep, _state) = (context, local, hold, upkeep, state);
        _own = new OwnServer(context, local, hold, upkeep.Archive);
        _replica = new FollowOrders(context, local, hold, _own, state, upkeep.Removal);
        _primary = new PrimaryOrders(context, local, upkeep, _own, state);
        _replay = new StalledReplay(context);
        _lost = new LostFiles(context, hold, _own);
    }

    /// <summary>Why a replica replays nothing, as a clause; null: it does.</summary>
    public string? ReplayProblem => _own.Holds.Left ?? _replay.Problem;

    /// <exception cref="DatabaseException">Not done; it may be repeated.</exception>
    /// <exception cref="IOException">A disk operation failed; it may be repeated.</exception>
    public async Task RunAsync(ReplicaOrder order, CancellationToken cancellationToken)
    {
        _state.Progress = new OrderProgress(order.Entry) { Loss = order.Loss };
        if (order is Follow)
            (_state.FailedPromotion, _state.Pause) = (null, null);
        _state.KeepOnlyFailedPromotion();
        await new RestoredExchange(_context).RunAsync(order, _hold, cancellationToken);
        if (order is StopReplica && _replica.Other.MayBeThere)
        {
            ForgetReplica();
            return;
        }
        if (order is not StopReplica)
            await _replica.Other.BeforeOrderAsync(order, cancellationToken);
        if (_own.Server.Running is { } server)
            await PrepareRunningServerAsync(server);
        else
            _own.Origin.IsCompared = false;
        _hasRun = true;
        await new ForeignServer(_context, _own.Server, _hold).EndAsync(order, cancellationToken);
        // Without new sessions, no list of synchronous replicas is proven and no switchover is made. The stop leads to
        // a takeover.
        if (
            order is Serve or DemoteForSwitchover
            && await _lost.StopsServerAsync(mayLackSocket: false, cancellationToken)
        )
            throw new DatabaseException("PostgreSQL does not run");
        if (order is Follow && !_hold.IsOn)
            await _upkeep.Shared.BeginAsync(cancellationToken);
        if (order is not Follow)
            _state.TakeReplacement()?.SetResult(WorkState.Interrupted);
        await (
            order switch
            {
                Follow follow => _replica.FollowAsync(follow, cancellationToken),
                DetachReplica detach => _replica.DetachForTakeoverAsync(detach, cancellationToken),
                Promote promote => _primary.PromoteAsync(promote),
                Serve serve => _primary.ServeAsync(serve, cancellationToken),
                DemoteForSwitchover switchOver => _primary.SwitchOverAsync(switchOver, cancellationToken),
                StayStopped => StayStoppedAsync(cancellationToken),
                StopReplica => LeaveAsync(cancellationToken),
                _ => throw new ArgumentOutOfRangeException(nameof(order), order, null),
            }
        );
    }

    /// <summary>The periodic check after an order: keeps the server in the ordered state, and collects its
    /// problems.</summary>
    /// <exception cref="DatabaseException">The order has to be repeated.</exception>
    /// <exception cref="IOException">A disk operation failed; it may be repeated.</exception>
    public async Task RunUpkeepAsync(ReplicaOrder order, CancellationToken cancellationToken)
    {
        if (order is DetachReplica && !_own.Running.IsReady)
            return;
        if (order is Follow)
            await _replica.RefuseWithoutTablespaceAsync(cancellationToken);
        // The order is repeated for a server that has ended.
        if (await _lost.StopsServerAsync(mayLackSocket: order is not (Follow or DetachReplica), cancellationToken))
            return;
        var gone = await _lost.FindAsync(_own.Running, cancellationToken);
        var session = await _local.GetAsync(cancellationToken);
        if (order is Follow or DetachReplica && await _own.Limits.IsReplayPausedAsync(session, cancellationToken))
        {
            await _own.StopAtOnceAsync();
            return;
        }
        if (order is Follow or DetachReplica)
            await _own.Holds.EndAsync(session, cancellationToken);
        _own.EndOverrides();
        var access = await _upkeep.KeepAccessAsync(session, cancellationToken);
        if (order is Follow follow)
        {
            await _replica.StreamAsync(follow, cancellationToken);
            await _replay.CheckAsync(await _local.GetAsync(cancellationToken), cancellationToken);
        }
        if (order is Serve or Follow)
            await _upkeep.Shared.KeepAsync(order, await _local.GetAsync(cancellationToken), cancellationToken);
        var remedy = order is Follow ? "drcm postgres restart" : "a move of the primary";
        var lostFile = gone is null ? null : $"{gone}; {remedy} makes it again";
        _state.SetCheckResult([
            .. ReplicaProblem.IfAny(ProblemCode.Files, ProblemEffects.None, lostFile),
            .. ReplicaProblem.IfAny(ProblemCode.Logins, ProblemEffects.None, access),
            .. await _upkeep.RunAsync(order, session, cancellationToken),
        ]);
        await _upkeep.TidyAsync(cancellationToken);
    }

    /// <summary>Clears what an interrupted order has left on a running server.</summary>
    private async Task PrepareRunningServerAsync(Postmaster server)
    {
        // A daemon that was killed during a switchover may have left the postmaster halted by SIGSTOP.
        DatabaseServer.LetClientsIn(server.Id);
        // A daemon that was killed while it tried new settings may have left some that let no session in.
        if (!_hasRun && server.IsOwn(_context.Files) && BestEffort.Read(_own.Settings.WriteIncluded, false))
            _own.Server.Reload();
        // A smart shutdown waits for drcm's session. Close it here, because maintenance may refuse the order early.
        if (server.IsStopping)
            await _local.DisposeAsync();
    }

    private async Task StayStoppedAsync(CancellationToken cancellationToken)
    {
        if (_hold.IsOn || _own.Server.Running is not { } server)
            return;
        await _own.Server.StopAsync(cancellationToken);
        // Store the final WAL position, so that a later return to an older snapshot is noticed (rule 11 of
        // docs/internals/postgres.md). The last poll may have missed the last commits.
        if (
            server.IsPrimary
            && ControlFile.Of(_context.Files) is { IsStoppedPrimary: true } control
            && _context.Memory.Stored is { Known.Timeline: > 0 } memory
        )
            _context.Memory.Know(memory.Name, memory.Known with { Position = control.Checkpoint });
        if (server.IsPrimary && _upkeep.Shared.Report.HasLowerLimit)
            await LimitLowering.RunAsync(_context);
        _upkeep.Archive.NoteStop();
    }

    /// <summary>Stops the server, and removes drcm's settings, slots and stored state. The data then count as foreign,
    /// because they may change before the node has this database again.</summary>
    private async Task LeaveAsync(CancellationToken cancellationToken)
    {
        _state.ClearCheckResult();
        var isPrimary = _own.Server.Running is { IsPrimary: true };
        await _own.Server.StopAsync(cancellationToken);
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
        _context.Memory.BeginAnew();
        _context.Settings.Forget();
        _context.Agreement.Forget();
    }
}
