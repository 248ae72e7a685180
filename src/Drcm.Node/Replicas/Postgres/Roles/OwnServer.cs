using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>This node's PostgreSQL server, with the steps that all roles share: stopping it, and detaching it, which
/// makes it a replica that receives no WAL.</summary>
/// <remarks>Each change of role begins with a detach, because only then is the end of the WAL final. That is also the
/// time to check that the promotions in the cluster log explain the timeline of the data, and that no WAL was lost. A
/// closed replica accepts no session until it gets more WAL. <c>SyncList.Closed</c> is unrelated: it names a
/// synchronous replica that does not exist, so a server that is promoted by hand acknowledges no commit.</remarks>
internal sealed class OwnServer(
    ReplicaContext context,
    LocalSession localSession,
    MaintenanceHold maintenance,
    WalArchive archive
)
{
    public const string IncompleteCopyMessage = "the copy is not complete yet; it needs a primary";

    /// <summary>The newest detach, if it was for a takeover. Each order to follow begins with another one.</summary>
    private ReplicaDetach? _takeoverDetach;

    public DatabaseServer Server { get; } =
        new(context.Files, text => context.Notice($"{context.Database}: {text}"))
        {
            AroundStart = new SettingsTrial(context).StartAsync,
        };

    public HistoryCheck HistoryCheck { get; } = new(context, maintenance);

    public ServerLimits Limits { get; } = new(context.Files);

    public ReplayHolds ReplayPauses { get; } = new(context, maintenance);

    public DatabaseSettings Settings { get; } =
        new(context.Files, context.Nodes, context.Settings, context.Tls) { Slots = context.Slots };

    public RewindMark RewindMarker { get; } = new(context.Files);

    public ClosedReplica ClosedServer { get; } = new(context.Files);

    public Postmaster RunningOrThrow => Server.Running ?? throw new DatabaseException("PostgreSQL does not run");

    /// <summary>Stops the server immediately. drcm may restart a server that it has stopped, even in
    /// maintenance.</summary>
    public async Task StopAtOnceAsync()
    {
        if (Server.Running is not null)
            maintenance.MayStart = true;
        await Server.StopAtOnceAsync();
    }

    /// <summary>Undoes an <c>ALTER SYSTEM</c> that overrides drcm's settings, except in maintenance. The log relies on
    /// these settings, above all on a primary's list of synchronous replicas.</summary>
    /// <exception cref="IOException">A disk operation failed.</exception>
    public void UndoOverridingSettings()
    {
        if (
            !maintenance.IsOn
            && OverridingSettings.Remove(context.Files, text => context.Notice($"{context.Database}: {text}"))
        )
            Server.Reload();
    }

    /// <summary>Detaches the server, and returns the end of its WAL. A primary stops at once. Then the server runs as a
    /// replica that receives nothing, also after a restart.</summary>
    public async Task<WalEnd> DetachServerAsync(ReplicaOrder order, CancellationToken cancellationToken)
    {
        // Null: sessions wait for a catalog lock that the replay holds.
        async Task<WalEnd?> TryDetachAsync(CancellationToken token)
        {
            var walEnd = await DetachServerAsync(order, [], token);
            var isLocked =
                order is DetachReplica
                && RunningOrThrow.IsReady
                && await LockedCatalog.IsLockedAsync(await localSession.GetAsync(token), token);
            return isLocked ? null : walEnd;
        }
        if (await LockedCatalog.UnlessLockedAsync(context.Files, TryDetachAsync, cancellationToken) is { } end)
            return end;
        context.Notice($"{context.Database}: PostgreSQL restarts, because sessions wait for a lock from the WAL");
        await StopAtOnceAsync();
        return await DetachServerAsync(order, [LockedCatalog.NoSessions], cancellationToken);
    }

    /// <param name="settings">Extra settings, in case the server has to be started.</param>
    private async Task<WalEnd> DetachServerAsync(
        ReplicaOrder order,
        string[] settings,
        CancellationToken cancellationToken
    )
    {
        // In maintenance, leave the administrator's shutdown alone. If drcm completed it, drcm would restart the
        // server.
        if (Server.Running is { IsStopping: true })
            maintenance.ThrowIfStartForbidden();
        if (HistoryCheck.HasRunByHand)
        {
            maintenance.ThrowIfOn();
            context.StateFile.MarkRunByHand();
        }
        // A promotion may have succeeded although drcm has received no answer to it.
        var mayBePrimary =
            context.StateFile.Stored.IsPromoting
            || HistoryCheck.LacksStandbySignal
            || Server.Running is { IsPrimary: true };
        if (mayBePrimary || await NeedsRestartAsync(cancellationToken))
            await StopAtOnceAsync();
        var startsDetached = Server.Running is null;
        if (startsDetached)
        {
            maintenance.ThrowIfStartForbidden();
            // Throws if the WAL disk is not mounted, with a message that names it.
            _ = WalDisk.Of(context.Files);
            HistoryCheck.CheckStopped(order);
            archive.NoteStop();
        }
        Settings.WriteDetached(SyncList.Closed);
        if (startsDetached)
            await Server.StartAsync(settings, cancellationToken);
        else
            UndoOverridingSettings();
        context.StateFile.EndPromotion();
        maintenance.MayStart = false;
        var acceptsNoSession = startsDetached && !RunningOrThrow.IsReady;
        if (acceptsNoSession && RewindMarker.IsSet)
            throw new DatabaseException(IncompleteCopyMessage);
        if (!acceptsNoSession)
            await ReplayPauses.EndAsync(await localSession.GetAsync(cancellationToken), cancellationToken);
        var end = acceptsNoSession
            ? await ClosedServer.EndAsync(cancellationToken)
            : await EndReceiverAsync(order, cancellationToken);
        RewindMarker.Remove();
        HistoryCheck.CheckDetached(order, end);
        HistoryCheck.CheckSetBack(end);
        return end;
    }

    /// <summary>Returns the end of the WAL once no more is received. The first commit after a takeover waits for this
    /// replica to follow, so the answer to that takeover is used if it still holds.</summary>
    private async Task<WalEnd> EndReceiverAsync(ReplicaOrder order, CancellationToken cancellationToken)
    {
        var (former, detach) = (order is Follow ? _takeoverDetach : null, new ReplicaDetach(context.Files));
        _takeoverDetach = order is DetachReplica ? detach : null;
        var (server, session) = (RunningOrThrow, await localSession.GetAsync(cancellationToken));
        return former is not null && await former.ConfirmAsync(server, session, cancellationToken) is { } end
            ? end
            : await detach.ReachAsync(server, session, cancellationToken);
    }

    /// <summary>Whether the replica must restart to detach: it would not replay all its WAL, or cannot be asked whether
    /// it still receives some.</summary>
    private async Task<bool> NeedsRestartAsync(CancellationToken cancellationToken)
    {
        if (await ClosedServer.IsClosedAsync(cancellationToken))
            return true;
        if (Server.Running is not { } running)
            return false;
        if (running.IsStopping || running.LacksSocket(context.Files))
            return true;
        var session = await localSession.GetAsync(cancellationToken);
        return await session.OneAsync(OverridingSettings.IsRestoring, cancellationToken) is not null
            || await Limits.IsReplayPausedAsync(session, cancellationToken);
    }
}
