using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Connects a replica to its primary, and finds out why it receives nothing. <c>FollowSteps</c> uses it
/// whenever this node has to follow a primary.</summary>
internal sealed class ReplicaStream(ReplicaContext context, DatabaseSettings settings)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>Interval at which the primary is asked why no WAL arrives. A receiver tries to connect ten times a
    /// second.</summary>
    private static readonly TimeSpan AskInterval = TimeSpan.FromSeconds(3);

    /// <summary>The same for a server whose program was replaced. Commits may wait for its restart.</summary>
    private static readonly TimeSpan ReplacedAskInterval = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan SlotInterval = TimeSpan.FromSeconds(1);

    /// <summary>How long a first connection waits for its slot. A near primary makes it in that time. With a far one,
    /// the receiver logs in meanwhile, which takes more round trips than the slot.</summary>
    private static readonly TimeSpan SlotHeadStart = TimeSpan.FromMilliseconds(50);

    /// <summary>Where the receiver continues, once the WAL on the own disk is replayed.</summary>
    private const string NeededPositionQuery = """
        select greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) from pg_stat_activity
        where backend_type = 'startup' and wait_event in ('RecoveryWalStream', 'RecoveryRetrieveRetryInterval')
        """;

    /// <summary>The setting with which the server would archive after a promotion. With the mode <c>always</c>, a
    /// replica archives on purpose.</summary>
    private const string ArchiveSettingQuery = """
        select name from pg_settings where name in ('archive_command', 'archive_library') and setting <> ''
          and sourcefile not like '%/postgresql.auto.conf' and current_setting('archive_mode') = 'on'
        """;

    /// <summary>Tells whether this is the first connection after a takeover
    /// (<see cref="WorkState.IsFirstConnection"/>), which waits only briefly for its slot; null: it is not.</summary>
    public WorkState? Work { get; init; }

    /// <summary>Whether a restart is the remedy if the primary accepts this node and no WAL arrives. A server whose
    /// program was replaced may be unable to load the library of its receiver.</summary>
    public Func<bool> MayRestart { get; init; } = () => false;

    private string SlotName => ReplicaSlots.Of(context.StateFile.Stored.Name);

    /// <summary>Starts the server as a replica of that primary. A rewound copy accepts no session before it has
    /// received WAL, so it needs its slot during the start.</summary>
    /// <exception cref="DatabaseException">It did not start.</exception>
    public async Task StartAsync(PrimaryAddress primary, DatabaseServer server, CancellationToken cancellationToken)
    {
        WriteSettings(primary);
        await AskForSlotAsync(primary, ReplicaSlots.PrepareAsync, cancellationToken);
        var start = server.StartAsync(cancellationToken);
        // The primary removes a slot that stays unused while a slow start replays its own WAL.
        while (await Task.WhenAny(start, Task.Delay(SlotInterval, context.Time, CancellationToken.None)) != start)
            await AskForSlotAsync(primary, ReplicaSlots.KeepAsync, cancellationToken);
        await start;
    }

    /// <summary>Points the running server at that primary.</summary>
    public async Task ConnectAsync(PrimaryAddress primary, DatabaseServer server, CancellationToken cancellationToken)
    {
        WriteSettings(primary);
        if (Work is not { IsFirstConnection: true })
        {
            await AskForSlotAsync(primary, ReplicaSlots.PrepareAsync, cancellationToken);
            server.Reload();
            return;
        }
        // A new primary has no former connection of this replica that would have to end first.
        var slot = AskForSlotAsync(primary, ReplicaSlots.KeepAsync, cancellationToken);
        _ = await Task.WhenAny(slot, Task.Delay(SlotHeadStart, context.Time, CancellationToken.None));
        server.Reload();
        await slot;
    }

    /// <summary>Waits until the replica accepts sessions, for which it may first need more WAL. Meanwhile, the primary
    /// is asked what the replica receives.</summary>
    /// <returns>Null: it has happened.</returns>
    /// <exception cref="DatabaseException">The local server has ended, or is shutting down.</exception>
    public async Task<StreamObstacle?> WaitUntilAcceptsSessionsAsync(
        PrimaryAddress primary,
        OwnServer postgres,
        WorkState orderWork,
        CancellationToken cancellationToken
    )
    {
        var (askedPrimaryAt, closedStream) = (
            context.Time.GetTimestamp(),
            new ClosedReplicaStream(context, postgres, orderWork)
        );
        while (!postgres.RunningOrThrow.IsReady)
        {
            // A smart shutdown waits for drcm's session, which is closed when the order is repeated.
            if (postgres.RunningOrThrow.IsStopping)
                throw new DatabaseException("PostgreSQL is shutting down");
            await Task.Delay(PollInterval, context.Time, cancellationToken);
            if (!IsDue(askedPrimaryAt))
                continue;
            var obstacle = await FindObstacleAsync(
                primary,
                session => closedStream.FindNeededPositionAsync(session, cancellationToken),
                orderWork.SetWaitReason,
                cancellationToken
            );
            closedStream.Report();
            if (obstacle is not null)
                return obstacle;
            askedPrimaryAt = context.Time.GetTimestamp();
        }
        return null;
    }

    /// <summary>Waits until the replica receives WAL.</summary>
    /// <param name="reportWaitReason">Receives why it does not, and what helps.</param>
    /// <returns>Null: it has happened.</returns>
    /// <exception cref="DatabaseException">The local server does not answer.</exception>
    public async Task<StreamObstacle?> WaitUntilStreamingAsync(
        PrimaryAddress primary,
        LocalSession localSession,
        ReplayHolds replayPauses,
        Action<string> reportWaitReason,
        CancellationToken cancellationToken
    )
    {
        var askedPrimaryAt = context.Time.GetTimestamp();
        while (true)
        {
            var session = await localSession.GetAsync(cancellationToken);
            if ((await ServerQueries.TakeAsync(session, primary, context.Receiver, cancellationToken)).IsStreaming)
                return null;
            if (IsDue(askedPrimaryAt))
            {
                // The process that replays is also the one that starts a receiver.
                await replayPauses.EndAsync(session, cancellationToken);
                _ = await ReplicaPromotion.FreeReplayAsync(session, cancellationToken);
                var position = WalText.Position(await session.OneAsync(NeededPositionQuery, cancellationToken));
                if (
                    position is not null
                    && await FindObstacleAsync(
                        primary,
                        _ => Task.FromResult(position),
                        reportWaitReason,
                        cancellationToken
                    )
                        is { } obstacle
                )
                    return obstacle;
                askedPrimaryAt = context.Time.GetTimestamp();
            }
            await Task.Delay(PollInterval, context.Time, cancellationToken);
        }
    }

    /// <summary>Switches off the replica's archive command or library. A replica that somebody promotes would put its
    /// timeline into the archive, and restores follow the newest one.</summary>
    /// <exception cref="DatabaseException">The local server does not answer.</exception>
    public async Task DisableArchivingAsync(
        PrimaryAddress primary,
        DatabaseSession session,
        CancellationToken cancellationToken
    )
    {
        if (await session.OneAsync(ArchiveSettingQuery, cancellationToken) is not { } setting)
            return;
        settings.Follow(primary, context.StateFile.Stored.Name, SlotName, setting);
        await DatabaseSettings.ReloadAsync(session, cancellationToken);
    }

    private bool IsDue(long askedAt) =>
        context.Time.GetElapsedTime(askedAt) is var passed
        && (passed >= AskInterval || (passed >= ReplacedAskInterval && MayRestart()));

    private void WriteSettings(PrimaryAddress primary)
    {
        context.StateFile.EnsurePlainName();
        if (context.LacksSlot)
            context.StateFile.AddSlotSuffix();
        settings.Follow(primary, context.StateFile.Stored.Name, SlotName);
    }

    private async Task AskForSlotAsync(
        PrimaryAddress primary,
        Func<ISqlSession, string, CancellationToken, Task> slotAction,
        CancellationToken cancellationToken
    )
    {
        if (SlotName.Length == 0)
            return;
        try
        {
            await using var session = await WalSenderSession.OpenOrFallBackAsync(
                primary,
                context.Files,
                cancellationToken
            );
            await slotAction(session, SlotName, cancellationToken);
        }
        catch (Exception e) when (e is DatabaseException or OperationCanceledException)
        {
            // The request is repeated until the replica streams, and that loop reports the reason. The next step
            // notices a cancellation.
        }
    }

    /// <param name="findNeededPosition">Gives the position at which the replica waits; null: it does not.</param>
    /// <returns>Null: drcm can only wait.</returns>
    private async Task<StreamObstacle?> FindObstacleAsync(
        PrimaryAddress primary,
        Func<ISqlSession, Task<long?>> findNeededPosition,
        Action<string> reportWaitReason,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await using var session = await WalSenderSession.OpenOrFallBackAsync(
                primary,
                context.Files,
                cancellationToken
            );
            if (await findNeededPosition(session) is not { } position)
                return null;
            if (SlotName.Length > 0)
                await ReplicaSlots.PrepareAsync(session, SlotName, cancellationToken);
            if (!await PrimaryWal.IsCompleteFromAsync(session, position, cancellationToken))
                return StreamObstacle.WalRemoved;
            if (MayRestart())
                return StreamObstacle.ReplacedProgram;
            reportWaitReason(
                $"{primary.Host} accepts this node, but PostgreSQL receives no WAL from it; "
                    + $"see {ServerLog.PathOf(context.Files)}"
            );
        }
        catch (DatabaseException e)
        {
            reportWaitReason($"the primary cannot be reached: {e.Message}");
            if (Work is not null && e is { IsTimeout: false, IsFull: false })
                Work.IsFirstConnection = false;
        }
        return null;
    }
}
