using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>The steps that make PostgreSQL a replica which receives no WAL, and find the end of its WAL.</summary>
/// <remarks>A server may accept no session until it gets more WAL, as after a rewind (<c>ClosedServer</c>); its WAL is
/// then read from the files. A replayed lock blocks sessions too: <see cref="LockedCatalog"/> then throws, and the
/// agent starts the server without sessions. <c>SyncList.Closed</c> names a synchronous replica that does not exist, so
/// a server that is promoted by hand acknowledges no commit.</remarks>
internal sealed class DetachSteps(ReplicaContext context, LocalSession local, OwnServer postgres, WalArchive archive)
{
    /// <summary>The newest detach, if it was for a takeover. Following a primary detaches again.</summary>
    private ReplicaDetach? _takeoverDetach;

    private DatabaseFiles Files => context.Files;

    /// <summary>Whether the running server cannot be detached by a reload of its settings.</summary>
    public Task<bool> NeedsRestartAsync(CancellationToken cancellationToken) =>
        LockedCatalog.WatchAsync(Files, IsBeyondReloadAsync, cancellationToken);

    public LastRun ReadLastRun()
    {
        // Throws if the WAL disk is not mounted, with a message that names it.
        _ = WalDisk.Of(Files);
        var hasSignal = File.Exists(Files.StandbySignal);
        return new LastRun(
            WasReplica: ControlFile.Readable(Files).IsReplica,
            HasArchived: !hasSignal && new ArchiveQueue(Files).HasArchived(new WalEnd(TimelineFile.Newest(Files), 0))
        );
    }

    /// <summary>If the WAL cannot be read, all of it counts, so that the data are kept.</summary>
    public Task<WalEnd> FindLastRecordAsync(WalEnd end, CancellationToken cancellationToken) =>
        Task.Run(() => BestEffort.Read(() => WalReader.EndOf(Files, cancellationToken), end), cancellationToken);

    public async Task StartAsync(bool isWithoutSessions, CancellationToken cancellationToken)
    {
        _ = WalDisk.Of(Files);
        archive.NoteStop();
        postgres.Settings.WriteDetached(SyncList.Closed);
        _ = await LockedCatalog.WatchAsync(
            Files,
            async token =>
            {
                await postgres.Server.StartAsync(isWithoutSessions ? [LockedCatalog.NoSessions] : [], token);
                return true;
            },
            cancellationToken
        );
    }

    public async Task<WalEnd> DetachAsync(Step.Detach step, CancellationToken cancellationToken)
    {
        if (step.Started is null)
        {
            postgres.Settings.WriteDetached(SyncList.Closed);
            postgres.UndoOverridingSettings();
        }
        var end = step.Started is { IsReady: false }
            ? await postgres.ClosedServer.EndAsync(cancellationToken)
            : await LockedCatalog.WatchAsync(Files, token => EndReceiverAsync(step.Order, token), cancellationToken);
        // The agent detaches rewound data only once they accept sessions, so they are consistent.
        postgres.RewindMark.Remove();
        return end;
    }

    /// <summary>Returns the end of the WAL once no more is received. The first commit after a takeover waits for this
    /// replica to follow, so the answer to that takeover is used if it still holds.</summary>
    private async Task<WalEnd> EndReceiverAsync(ReplicaOrder order, CancellationToken cancellationToken)
    {
        var session = await local.GetAsync(cancellationToken);
        await postgres.ReplayHolds.EndAsync(session, cancellationToken);
        var (former, detach) = (order is Follow ? _takeoverDetach : null, new ReplicaDetach(Files));
        _takeoverDetach = order is DetachReplica ? detach : null;
        var server = postgres.RunningOrThrow;
        var end =
            former is not null && await former.ConfirmAsync(server, session, cancellationToken) is { } confirmed
                ? confirmed
                : await detach.ReachAsync(server, session, cancellationToken);
        if (order is DetachReplica)
            await LockedCatalog.RefuseIfLockedAsync(await local.GetAsync(cancellationToken), cancellationToken);
        return end;
    }

    private async Task<bool> IsBeyondReloadAsync(CancellationToken cancellationToken)
    {
        if (await postgres.ClosedServer.IsClosedAsync(cancellationToken))
            return true;
        if (postgres.Server.Running is not { } running)
            return false;
        if (running.IsStopping || running.LacksSocket(Files))
            return true;
        var session = await local.GetAsync(cancellationToken);
        return await session.OneAsync(OverridingSettings.IsRestoring, cancellationToken) is not null
            || await postgres.Limits.IsReplayPausedAsync(session, cancellationToken);
    }
}
