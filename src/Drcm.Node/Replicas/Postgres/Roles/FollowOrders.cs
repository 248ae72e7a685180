using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Carries out the orders for a replica: to follow a primary, and to detach from it for a takeover. Before the
/// replica follows, its data are kept, rewound or replaced by a base backup, as <see cref="RejoinRule"/>
/// decides.</summary>
/// <remarks>To detach is to stop receiving WAL, so that the end of the WAL is final. A copy is a node's data. It is
/// foreign if it lacks drcm's settings. It is stray (has left the history) if no promotion in the cluster log explains
/// its timeline. A closed replica accepts no session until it gets more WAL.</remarks>
internal sealed class FollowOrders(
    ReplicaContext context,
    LocalSession localSession,
    MaintenanceHold maintenance,
    OwnServer postgres,
    WorkState orderWork,
    DataRemoval removal
)
{
    private static readonly TimeSpan CompareInterval = TimeSpan.FromMilliseconds(200);

    private readonly FormerServer _formerServer = new(context);

    /// <summary>Decides about data that are no copy of this database.</summary>
    public OtherDatabase OtherDatabase { get; } = new(context, orderWork);

    /// <summary>Makes the data fit for the order's primary, starts the server as its replica, and returns when it
    /// streams.</summary>
    public async Task FollowAsync(Follow order, CancellationToken cancellationToken)
    {
        var primary = context.Addresses(order.Primary);
        var localData = LocalData();
        if (postgres.Server.Running is null)
            maintenance.ThrowIfStartForbidden();
        if (orderWork.TakeReinitRequest() is { } reinitRequest)
        {
            await ReinitAsync(order, reinitRequest, cancellationToken);
        }
        else
        {
            await RefuseWithoutTablespaceAsync(cancellationToken);
            await KeepRewindOrReplaceAsync(
                order,
                await FindFactsAsync(order, primary, cancellationToken),
                cancellationToken
            );
        }
        context.StateFile.JoinHistoryAfter(order.Loss);
        context.StateFile.ForgetRunByHand();
        // Data that were just rewound or copied have the history of the primary.
        postgres.HistoryCheck.IsComparedWithPrimary |= orderWork.ReportedProgress.IsRejoining;
        // A takeover may have started the server without sessions. Only a restart allows them again.
        if (postgres.Server.Running is { IsHotStandbyOff: true })
            await postgres.StopAtOnceAsync();
        if (postgres.Server.Running is null)
            await new ReplicaStream(context, postgres.Settings).StartAsync(primary, postgres.Server, cancellationToken);
        maintenance.MayStart = false;
        await StreamAsync(order, cancellationToken);
        _formerServer.Forget();
        orderWork.ClearOrderProblems();
        await removal.RunAsync(localData.RemoveFormerData, cancellationToken);
    }

    /// <summary>Refuses to continue while a tablespace is missing. A replay would write into the empty mount point, and
    /// a base backup would fill the parent file system.</summary>
    /// <exception cref="DatabaseException">A tablespace is missing. The server is stopped, except in maintenance.
    /// </exception>
    public async Task RefuseWithoutTablespaceAsync(CancellationToken cancellationToken)
    {
        if (TablespaceLink.WhyLacking(context.Files) is null)
            return;
        // The server may be replaying a DROP TABLESPACE, so look again after a moment.
        if (postgres.Server.Running is not null)
            await Task.Delay(TablespaceLink.DropTime, context.Time, cancellationToken);
        if (TablespaceLink.WhyLacking(context.Files) is not { } why)
            return;
        if (!maintenance.IsOn)
            await postgres.StopAtOnceAsync();
        throw new DatabaseException(why);
    }

    /// <summary>Replaces the data for <c>drcm postgres reinit</c>. There is one attempt: after a failure, the replica
    /// follows with the data that it has.</summary>
    private async Task ReinitAsync(
        Follow order,
        TaskCompletionSource<string?> reinitRequest,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await KeepRewindOrReplaceAsync(order, ReadFacts(order, ReplaceReason.Reinit), cancellationToken);
            reinitRequest.SetResult(null);
        }
        catch (Exception e)
        {
            reinitRequest.SetResult(e is OperationCanceledException ? WorkState.ReinitInterrupted : e.Message);
            throw;
        }
    }

    /// <summary>Detaches the replica to find the end of its WAL. If the server fails, the administrator has to ask for
    /// a base backup by removing the state file from the spool: a base backup would not help against a wrong setting or
    /// a disk that is not mounted. Data that have left the history are replaced in any case.</summary>
    /// <returns>The end of the WAL; null: the server did not start or refuses drcm, and needs a base backup.</returns>
    private async Task<WalEnd?> DetachAsync(Follow order, CancellationToken cancellationToken)
    {
        try
        {
            return await postgres.DetachServerAsync(order, cancellationToken);
        }
        catch (DatabaseException e) when (e.IsLockedOut && !maintenance.IsOn)
        {
            if (File.Exists(context.StateFile.Path))
                throw new DatabaseException(
                    $"{e.Message}; allow that on the primary, then remove {context.StateFile.Path} for a new copy",
                    e
                );
        }
        catch (Exception e)
            when (e is DatabaseException or IOException
                && !maintenance.IsOn
                && postgres.Server.Running is not { IsReady: true }
            )
        {
            if (e.Message.Contains("pg_hba.conf", StringComparison.Ordinal))
                throw new DatabaseException($"{e.Message}; correct {context.Files.Access}", e);
            if (File.Exists(context.StateFile.Path) && !(context.StateFile.Stored.IsStray && IsGivenUp(order)))
            {
                throw new DatabaseException(
                    $"{e.Message}; correct that. Only if the data are damaged, "
                        + $"remove {context.StateFile.Path} for a new copy",
                    e
                );
            }
        }
        return null;
    }

    /// <summary>Finds the facts that <see cref="RejoinRule"/> asks for. Each step may change the files and the stored
    /// state, so both are read again after it.</summary>
    private async Task<RejoinFacts> FindFactsAsync(
        Follow order,
        PrimaryAddress primary,
        CancellationToken cancellationToken
    )
    {
        var facts = ReadFacts(order);
        while (true)
        {
            switch (RejoinRule.Decide(order, facts).Step)
            {
                case RejoinStep.Identify:
                    var isReplica = await LocalData().IsReplicaOfAsync(primary, cancellationToken);
                    facts = ReadFacts(order) with { IsReplicaOfPrimary = isReplica };
                    break;
                case RejoinStep.Detach:
                    if (await DetachAsync(order, cancellationToken) is not { } end)
                        return ReadFacts(order, ReplaceReason.Unusable);
                    if (!postgres.RunningOrThrow.IsReady)
                        orderWork.ReportedProgress = orderWork.ReportedProgress with
                        {
                            FactsWithoutSession = ServerFacts.OfClosed(end),
                        };
                    facts = ReadFacts(order) with { End = end };
                    break;
                case RejoinStep.AskPrimary:
                    if (facts.IsGivenUp)
                        await ReachPrimaryAsync(primary, cancellationToken);
                    else
                        await CompareHistoryAsync(order, facts.End!.Value, cancellationToken);
                    facts = ReadFacts(order) with { End = facts.End, HasAskedPrimary = true };
                    break;
                default:
                    return facts;
            }
        }
    }

    /// <summary>Reads what the files and the stored state show. Asks no server.</summary>
    private RejoinFacts ReadFacts(Follow order, ReplaceReason? demand = null)
    {
        var (data, stored) = (LocalData(), context.StateFile.Stored);
        var isDamaged = data.IsDamaged;
        return new RejoinFacts
        {
            Demand = demand,
            IsDamaged = isDamaged,
            HasKnownPosition = stored.DurableWalEnd != default,
            IsUnstarted = data.IsUnstarted,
            IsForeign = data.IsForeign,
            IsRewound = postgres.RewindMarker.IsSet,
            // An unreadable marker file of an earlier rewind must not prevent a reinit.
            IsRewoundForOrder = demand is null && postgres.RewindMarker.IsFor(order.Entry),
            IsGivenUp = IsGivenUp(order),
            IsStray = stored.IsStray,
            HasRunByHand = stored.HasRunByHand || (postgres.HistoryCheck.HasRunByHand && !isDamaged),
            IsComparedWithPrimary = postgres.HistoryCheck.IsComparedWithPrimary,
        };
    }

    /// <summary>Keeps, rewinds or replaces the data, as <see cref="RejoinRule"/> decides from complete facts.</summary>
    private async Task KeepRewindOrReplaceAsync(Follow order, RejoinFacts facts, CancellationToken cancellationToken)
    {
        switch (RejoinRule.Decide(order, facts))
        {
            case { Step: RejoinStep.Keep }:
                break;
            case { Step: RejoinStep.Retry }:
                // The comparison is left out while the primary has too many clients and WAL senders.
                throw new DatabaseException("the primary has too many clients to be compared with this copy");
            case { Step: RejoinStep.Restart }:
                ReportRejoining();
                await postgres.StopAtOnceAsync();
                break;
            case { Step: RejoinStep.Rewind, Former: { } formerData } when facts.End is { } end:
                ReportRejoining();
                var primary = context.Addresses(order.Primary);
                if (!await LocalData().RewindAsync(primary, order.History, end, formerData.Why, cancellationToken))
                    await ReplaceAsync(order, formerData, cancellationToken);
                break;
            case { Step: RejoinStep.Replace, Former: { } formerData, Reason: var reason }:
                if (reason == ReplaceReason.Foreign)
                    RefuseIfDataAreMissing();
                // These data are known to be of this database, so the report need not wait for the primary's answer.
                if (reason is ReplaceReason.StaleRewind or ReplaceReason.UnknownFork)
                    ReportRejoining();
                await ReplaceAsync(order, formerData, cancellationToken);
                break;
            default:
                throw new InvalidOperationException($"the facts are incomplete: {facts}");
        }
    }

    /// <summary>Refuses foreign data where the node has had a replica. Its disk may just not be mounted.</summary>
    private void RefuseIfDataAreMissing()
    {
        if (context.StateFile.WhyMissing(context.Files.Data, "has other data") is { } why)
            throw new DatabaseException(why);
    }

    /// <summary>Replaces the data with a base backup. All replacements of a replica's data come here.</summary>
    private async Task ReplaceAsync(Follow order, FormerData formerData, CancellationToken cancellationToken)
    {
        var primary = context.Addresses(order.Primary);
        formerData = await OtherDatabase.BeforeReplacingAsync(order, primary, cancellationToken) ?? formerData;
        ReportRejoining();
        await LocalData().ReplaceAsync(primary, formerData, cancellationToken);
    }

    /// <summary>Compares the replica's history with the primary's. The replica stays detached until the primary has
    /// answered.</summary>
    private async Task CompareHistoryAsync(Follow order, WalEnd end, CancellationToken cancellationToken)
    {
        var server = postgres.RunningOrThrow;
        while (
            await postgres.HistoryCheck.WhyNotComparedAsync(
                order,
                context.Addresses(order.Primary),
                end,
                cancellationToken
            )
                is { } why
        )
        {
            var problem = $"the primary cannot be reached: {why}";
            orderWork.SetWaitReason(problem);
            await Task.Delay(CompareInterval, context.Time, cancellationToken);
            if (postgres.RunningOrThrow != server)
                throw new DatabaseException(problem);
        }
    }

    /// <summary>Checks that the primary accepts a session. Until there is a primary to copy from, the data count as
    /// whole: an operator may need them.</summary>
    private async Task ReachPrimaryAsync(PrimaryAddress primary, CancellationToken cancellationToken)
    {
        await using var session = await WalSenderSession.OpenOrFallBackAsync(primary, context.Files, cancellationToken);
    }

    private void ReportRejoining() =>
        orderWork.ReportedProgress = orderWork.ReportedProgress with
        {
            FollowedPrimary = null,
            FactsWithoutSession = null,
            IsRejoining = true,
        };

    private ReplicaRejoin LocalData() =>
        new(context, postgres.Server, maintenance, orderWork.RecordBackupProgress) { Removal = removal.Ended };

    /// <summary>Whether an operator has given up commits that this copy may have, or it has left the history. Such a
    /// copy counts in no takeover, and is replaced.</summary>
    private bool IsGivenUp(ReplicaOrder order)
    {
        var stored = context.StateFile.Stored;
        var isChosenByOperator = stored.IsStray && stored.Name == order.Chosen;
        return !stored.IsInHistoryAfter(order.Loss) && !isChosenByOperator;
    }

    /// <summary>Returns when the replica receives WAL from the primary. Address and password of the primary may have
    /// changed.</summary>
    public async Task StreamAsync(Follow order, CancellationToken cancellationToken)
    {
        while (true)
        {
            var primary = context.Addresses(order.Primary);
            var stream = new ReplicaStream(context, postgres.Settings)
            {
                Work = orderWork,
                MayRestart = RunsReplacedProgram,
            };
            // Forgetting the primary makes the next step write the connection's settings again.
            if (context.LacksSlot || !File.Exists(context.Files.OwnPassword))
                orderWork.ReportedProgress = orderWork.ReportedProgress with { FollowedPrimary = null };
            if (orderWork.ReportedProgress.FollowedPrimary != primary)
                await stream.ConnectAsync(primary, postgres.Server, cancellationToken);
            var obstacle = await stream.WaitUntilAcceptsSessionsAsync(primary, postgres, orderWork, cancellationToken);
            if (obstacle is null)
            {
                postgres.RewindMarker.Remove();
                orderWork.ReportedProgress = orderWork.ReportedProgress with
                {
                    FollowedPrimary = primary,
                    IsRejoining = false,
                    FactsWithoutSession = null,
                };
                await stream.DisableArchivingAsync(
                    primary,
                    await localSession.GetAsync(cancellationToken),
                    cancellationToken
                );
                obstacle = await stream.WaitUntilStreamingAsync(
                    primary,
                    localSession,
                    postgres.ReplayPauses,
                    orderWork.SetWaitReason,
                    cancellationToken
                );
            }
            if (obstacle is null)
                return;
            await (
                obstacle == StreamObstacle.WalRemoved ? CopyAllAsync(order, cancellationToken) : StopReplacedAsync()
            );
            await stream.StartAsync(primary, postgres.Server, cancellationToken);
            maintenance.MayStart = false;
        }
    }

    private async Task CopyAllAsync(Follow order, CancellationToken cancellationToken)
    {
        context.Notice(
            $"{context.Database}: the primary no longer has the WAL that this copy needs; copying all data instead"
        );
        await KeepRewindOrReplaceAsync(order, ReadFacts(order, ReplaceReason.WalRemoved), cancellationToken);
        postgres.HistoryCheck.IsComparedWithPrimary = true;
    }

    private bool RunsReplacedProgram() =>
        !maintenance.IsOn && postgres.Server.Running is { IsPrimary: false } server && server.HasReplacedProgram();

    private Task StopReplacedAsync()
    {
        context.Notice($"{context.Database}: the replica restarts: its program was replaced, and it receives no WAL");
        return postgres.StopAtOnceAsync();
    }

    /// <summary>Stops receiving WAL, and publishes its final end, from which the leader chooses the next primary.
    /// Incomplete or given-up data publish none.</summary>
    public async Task DetachForTakeoverAsync(DetachReplica order, CancellationToken cancellationToken)
    {
        if (postgres.Server.Running is null)
            maintenance.ThrowIfStartForbidden();
        if (LocalData().IsForeign)
            RefuseIfDataAreMissing();
        // Unstarted data with a stored WAL position are a backup that somebody has restored: drcm clears that position
        // before its own rewinds and base backups.
        if (LocalData().IsUnstarted && context.StateFile.Stored.DurableWalEnd != default)
            context.StateFile.RenameAfterRestore();
        var isIncomplete =
            LocalData() is { IsDamaged: true } or { IsUnstarted: true } or { IsForeign: true }
            || (postgres.RewindMarker.IsSet && await postgres.ClosedServer.IsClosedAsync(cancellationToken));
        if (isIncomplete)
            throw new DatabaseException(OwnServer.IncompleteCopyMessage);
        // A server that starts now would take processor and disk from the next primary, if both hosts are virtual ones
        // on the same machine. This replica is needed only if that primary fails. The entry that begins the takeover
        // repeats the order, and must not end the pause.
        if (
            orderWork.TakeoverPause is { } pause
            && pause.Time - context.Time.GetElapsedTime(pause.Since) is { Ticks: > 0 } rest
        )
            await Task.Delay(rest, context.Time, cancellationToken);
        var end = await DetachOrRestartAsync(order, cancellationToken);
        if (IsGivenUp(order))
        {
            throw new DatabaseException(
                context.StateFile.Stored.IsStray
                    ? "this copy has left the history of the database; it needs a primary to copy from"
                    : "an operator has given up the rows of this copy; it needs a primary to copy from"
            );
        }
        orderWork.ReportedProgress = orderWork.ReportedProgress with { FinalWalEnd = end };
    }

    private async Task<WalEnd> DetachOrRestartAsync(DetachReplica order, CancellationToken cancellationToken)
    {
        try
        {
            return await postgres.DetachServerAsync(order, cancellationToken);
        }
        catch (DatabaseException e) when (e.IsOfLostFile && !maintenance.IsOn)
        {
            context.Notice($"{context.Database}: PostgreSQL restarts, because it accepts no session: {e.Message}");
            await postgres.StopAtOnceAsync();
            throw;
        }
    }
}
