using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Restores;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres;

/// <summary>Carries out one order at a time.</summary>
internal sealed class CopyWork
{
    private readonly CopySite _site;
    private readonly LocalSession _local;
    private readonly MaintenanceHold _hold;
    private readonly CopyCare _care;
    private readonly WorkState _state;
    private readonly OwnServer _own;
    private readonly StandbyOrders _standby;
    private readonly PrimaryOrders _primary;
    private readonly StandingReplay _replay;
    private readonly LostFiles _lost;
    private bool _hasRun;

    public CopyWork(CopySite site, LocalSession local, MaintenanceHold hold, CopyCare care, WorkState state)
    {
        (_site, _local, _hold, _care, _state) = (site, local, hold, care, state);
        _own = new OwnServer(site, local, hold, care.Archive);
        _standby = new StandbyOrders(site, local, hold, _own, state, care.Removal);
        _primary = new PrimaryOrders(site, local, care, _own, state);
        _replay = new StandingReplay(site);
        _lost = new LostFiles(site, hold, _own);
    }

    /// <summary>Why a standby replays nothing, as a clause; null: it does.</summary>
    public string? ReplayProblem => _own.Holds.Left ?? _replay.Problem;

    /// <exception cref="DatabaseException">Not done; it may be repeated.</exception>
    /// <exception cref="IOException">The disk refuses; it may be repeated.</exception>
    public async Task RunAsync(CopyOrder order, CancellationToken cancellationToken)
    {
        _state.Progress = new CopyProgress(order.Entry) { Loss = order.Loss };
        if (order is Follow) (_state.FailedPromotion, _state.Pause) = (null, null);
        _state.KeepOnlyFailedPromotion();
        await new RestoredExchange(_site).RunAsync(order, _hold, cancellationToken);
        if (order is StopCopy && _standby.Other.MayBeThere)
        {
            ForgetCopy();
            return;
        }
        if (order is not StopCopy) await _standby.Other.BeforeOrderAsync(order, cancellationToken);
        if (_own.Server.Running is { } server) await PrepareRunningServerAsync(server);
        else _own.Origin.IsCompared = false;
        _hasRun = true;
        await new ForeignServer(_site, _own.Server, _hold).EndAsync(order, cancellationToken);
        // Without new sessions, no list is proven and no handover is made. The stop leads to a takeover.
        if (order is Serve or HandOver && await _lost.StopsServerAsync(mayLackSocket: false, cancellationToken)) throw new DatabaseException("PostgreSQL does not run");
        if (order is Follow && !_hold.IsOn) await _care.Shared.BeginAsync(cancellationToken);
        if (order is not Follow) _state.TakeReplacement()?.SetResult(WorkState.Interrupted);
        await (order switch
        {
            Follow follow => _standby.FollowAsync(follow, cancellationToken),
            FallSilent silent => _standby.FallSilentAsync(silent, cancellationToken),
            Promote promote => _primary.PromoteAsync(promote),
            Serve serve => _primary.ServeAsync(serve, cancellationToken),
            HandOver handOver => _primary.HandOverAsync(handOver, cancellationToken),
            StayStopped => StayStoppedAsync(cancellationToken),
            StopCopy => LeaveAsync(cancellationToken),
            _ => throw new ArgumentOutOfRangeException(nameof(order), order, null),
        });
    }

    /// <summary>Keeps the order carried out.</summary>
    /// <exception cref="DatabaseException">The order has to be repeated.</exception>
    /// <exception cref="IOException">The disk refuses; it may be repeated.</exception>
    public async Task LookAfterAsync(CopyOrder order, CancellationToken cancellationToken)
    {
        if (order is FallSilent && !_own.Running.IsReady) return;
        if (order is Follow) await _standby.RefuseWithoutTablespaceAsync(cancellationToken);
        // The order is repeated for a server that has ended.
        if (await _lost.StopsServerAsync(mayLackSocket: order is not (Follow or FallSilent), cancellationToken)) return;
        var gone = await _lost.FindAsync(_own.Running, cancellationToken);
        var session = await _local.GetAsync(cancellationToken);
        if (order is Follow or FallSilent && await _own.Limits.HoldUpAsync(session, cancellationToken))
        {
            await _own.StopAtOnceAsync();
            return;
        }
        if (order is Follow or FallSilent) await _own.Holds.EndAsync(session, cancellationToken);
        _own.EndOverrides();
        var access = await _care.KeepAccessAsync(session, cancellationToken);
        if (order is Follow follow)
        {
            await _standby.StreamAsync(follow, cancellationToken);
            await _replay.CheckAsync(await _local.GetAsync(cancellationToken), cancellationToken);
        }
        if (order is Serve or Follow)
            await _care.Shared.KeepAsync(order, await _local.GetAsync(cancellationToken), cancellationToken);
        var remedy = order is Follow ? "drcm postgres restart" : "a move of the primary";
        var lostFile = gone is null ? null : $"{gone}; {remedy} makes it again";
        _state.SetCheckResult(
        [
            .. ReplicaProblem.IfAny(ProblemCode.Files, ProblemEffects.None, lostFile),
            .. ReplicaProblem.IfAny(ProblemCode.Logins, ProblemEffects.None, access),
            .. await _care.RunAsync(order, session, cancellationToken),
        ]);
        await _care.TidyAsync(cancellationToken);
    }

    /// <summary>Clears what an interrupted order has left on a running server.</summary>
    private async Task PrepareRunningServerAsync(Postmaster server)
    {
        // A daemon that was killed during a planned move has left the server closed.
        DatabaseServer.LetClientsIn(server.Id);
        // One that was killed during a trial may have left it with settings that let no session in.
        if (!_hasRun && server.IsOwn(_site.Files) && BestEffort.Read(_own.Settings.WriteIncluded, false))
            _own.Server.Reload();
        // In maintenance, the order may be refused before it asks for the session.
        if (server.IsStopping) await _local.DisposeAsync();
    }

    private async Task StayStoppedAsync(CancellationToken cancellationToken)
    {
        if (_hold.IsOn || _own.Server.Running is not { } server) return;
        await _own.Server.StopAsync(cancellationToken);
        // Rule 11: the last look at the primary may have missed its last rows.
        if (server.IsPrimary && ControlFile.Of(_site.Files) is { IsStoppedPrimary: true } control
            && _site.Memory.Stored is { Known.Timeline: > 0 } memory)
            _site.Memory.Know(memory.Name, memory.Known with { Position = control.Checkpoint });
        if (server.IsPrimary && _care.Shared.Report.Lowers) await LimitLowering.RunAsync(_site);
        _care.Archive.NoteStop();
    }

    /// <summary>Without drcm's settings, the data counts as that of others. It may change before the node copies the database again.</summary>
    private async Task LeaveAsync(CancellationToken cancellationToken)
    {
        _state.ClearCheckResult();
        var isPrimary = _own.Server.Running is { IsPrimary: true };
        await _own.Server.StopAsync(cancellationToken);
        CopySlots.RemoveAll(_site.Files);
        DatabaseSettings.Remove(_site.Files);
        ForgetCopy();
        if (!isPrimary) return;
        _site.Notice($"{_site.Database}: this node had the primary; to run it without drcm, "
            + $"remove {_site.Files.StandbySignal}, then unmask and start its unit");
    }

    private void ForgetCopy()
    {
        new FormerServer(_site).Forget();
        _site.Memory.BeginAnew();
        _site.Settings.Forget();
        _site.Agreement.Forget();
    }
}
