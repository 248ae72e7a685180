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
    LocalSession local,
    MaintenanceHold maintenance,
    OwnServer own,
    WorkState state,
    DataRemoval removal
)
{
    private static readonly TimeSpan CompareInterval = TimeSpan.FromMilliseconds(200);

    private readonly FormerServer _formerServer = new(context);

    /// <summary>Decides about data that are no copy of this database.</summary>
    public OtherDatabase OtherDatabase { get; } = new(context, state);

    public async Task FollowAsync(Follow order, CancellationToken cancellationToken)
    {
        var primary = context.Addresses(order.Primary);
        var rejoin = Rejoin();
        if (own.Server.Running is null)
            maintenance.RefuseStart();
        if (state.TakeReinitRequest() is { } asked)
        {
            await ReplaceAsAskedAsync(order, asked, cancellationToken);
        }
        else
        {
            await RefuseWithoutTablespaceAsync(cancellationToken);
            await CarryOutAsync(order, await FindFactsAsync(order, primary, cancellationToken), cancellationToken);
        }
        context.StateFile.Follow(order.Loss);
        context.StateFile.SetRunByHand(false);
        // Data that were just rewound or copied have the history of the primary.
        own.HistoryCheck.IsComparedWithPrimary |= state.Progress.IsRejoining;
        // A takeover may have started the server without sessions. Only a restart allows them again.
        if (own.Server.Running is { IsHotStandbyOff: true })
            await own.StopAtOnceAsync();
        if (own.Server.Running is null)
            await new ReplicaStream(context, own.Settings).StartAsync(primary, own.Server, cancellationToken);
        maintenance.MayStart = false;
        await StreamAsync(order, cancellationToken);
        _formerServer.Forget();
        state.ClearOrderProblems();
        await removal.RunAsync(rejoin.Complete, cancellationToken);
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
        if (own.Server.Running is not null)
            await Task.Delay(TablespaceLink.DropTime, context.Time, cancellationToken);
        if (TablespaceLink.WhyLacking(context.Files) is not { } why)
            return;
        if (!maintenance.IsOn)
            await own.StopAtOnceAsync();
        throw new DatabaseException(why);
    }

    /// <summary>Replaces the data for <c>drcm postgres reinit</c>. There is one attempt: after a failure, the replica
    /// follows with the data that it has.</summary>
    private async Task ReplaceAsAskedAsync(
        Follow order,
        TaskCompletionSource<string?> asked,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await CarryOutAsync(order, ReadFacts(order, ReplaceReason.Reinit), cancellationToken);
            asked.SetResult(null);
        }
        catch (Exception e)
        {
            asked.SetResult(e is OperationCanceledException ? WorkState.Interrupted : e.Message);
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
            return await own.DetachServerAsync(order, cancellationToken);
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
                && own.Server.Running is not { IsReady: true }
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
                    var isReplica = await Rejoin().IsReplicaOfAsync(primary, cancellationToken);
                    facts = ReadFacts(order) with { IsReplicaOfPrimary = isReplica };
                    break;
                case RejoinStep.Detach:
                    if (await DetachAsync(order, cancellationToken) is not { } end)
                        return ReadFacts(order, ReplaceReason.Unusable);
                    if (!own.Running.IsReady)
                        state.Progress = state.Progress with { Closed = ServerFacts.OfClosed(end) };
                    facts = ReadFacts(order) with { End = end };
                    break;
                case RejoinStep.AskPrimary:
                    if (facts.IsGivenUp)
                        await ReachPrimaryAsync(primary, cancellationToken);
                    else
                        await CompareAsync(order, facts.End!.Value, cancellationToken);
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
        var (data, stored) = (Rejoin(), context.StateFile.Stored);
        var isDamaged = data.IsDamaged;
        return new RejoinFacts
        {
            Demand = demand,
            IsDamaged = isDamaged,
            HasKnownPosition = stored.Known != default,
            IsUnstarted = data.IsNew,
            IsForeign = data.IsForeign,
            IsRewound = own.Rewound.IsSet,
            // An unreadable marker file of an earlier rewind must not prevent a reinit.
            IsRewoundForOrder = demand is null && own.Rewound.IsFor(order.Entry),
            IsGivenUp = IsGivenUp(order),
            IsStray = stored.IsStray,
            HasRunByHand = stored.HasRunByHand || (own.HistoryCheck.HasRunByHand && !isDamaged),
            IsComparedWithPrimary = own.HistoryCheck.IsComparedWithPrimary,
        };
    }

    /// <summary>Keeps, rewinds or replaces the data, as <see cref="RejoinRule"/> decides from complete facts.</summary>
    private async Task CarryOutAsync(Follow order, RejoinFacts facts, CancellationToken cancellationToken)
    {
        switch (RejoinRule.Decide(order, facts))
        {
            case { Step: RejoinStep.Keep }:
                break;
            case { Step: RejoinStep.Retry }:
                // The comparison is left out while the primary has too many clients and WAL senders.
                throw new DatabaseException("the primary has too many clients to be compared with this copy");
            case { Step: RejoinStep.Restart }:
                BeginRejoin();
                await own.StopAtOnceAsync();
                break;
            case { Step: RejoinStep.Rewind, Former: { } former } when facts.End is { } end:
                BeginRejoin();
                var primary = context.Addresses(order.Primary);
                if (!await Rejoin().RewindAsync(primary, order.History, end, former.Why, cancellationToken))
                    await ReplaceAsync(order, former, cancellationToken);
                break;
            case { Step: RejoinStep.Replace, Former: { } former, Reason: var reason }:
                if (reason == ReplaceReason.Foreign)
                    RefuseIfDataAreMissing();
                // These data are known to be of this database, so the report need not wait for the primary's answer.
                if (reason is ReplaceReason.StaleRewind or ReplaceReason.UnknownFork)
                    BeginRejoin();
                await ReplaceAsync(order, former, cancellationToken);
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
    private async Task ReplaceAsync(Follow order, FormerData former, CancellationToken cancellationToken)
    {
        var primary = context.Addresses(order.Primary);
        former = await OtherDatabase.BeforeReplacingAsync(order, primary, cancellationToken) ?? former;
        BeginRejoin();
        await Rejoin().ReplaceAsync(primary, former, cancellationToken);
    }

    /// <summary>Compares the replica's history with the primary's. The replica stays detached until the primary has
    /// answered.</summary>
    private async Task CompareAsync(Follow order, WalEnd end, CancellationToken cancellationToken)
    {
        var server = own.Running;
        while (
            await own.HistoryCheck.WhyNotComparedAsync(order, context.Addresses(order.Primary), end, cancellationToken)
                is { } why
        )
        {
            var problem = $"the primary cannot be reached: {why}";
            state.WaitsFor(problem);
            await Task.Delay(CompareInterval, context.Time, cancellationToken);
            if (own.Running != server)
                throw new DatabaseException(problem);
        }
    }

    /// <summary>Checks that the primary accepts a session. Until there is a primary to copy from, the data count as
    /// whole: an operator may need them.</summary>
    private async Task ReachPrimaryAsync(PrimaryAddress primary, CancellationToken cancellationToken)
    {
        await using var session = await WalSenderSession.OpenIfFullAsync(primary, context.Files, cancellationToken);
    }

    private void BeginRejoin() =>
        state.Progress = state.Progress with { Followed = null, Closed = null, IsRejoining = true };

    private ReplicaRejoin Rejoin() => new(context, own.Server, maintenance, state.Copies) { Removal = removal.Ended };

    /// <summary>Whether an operator has given up commits that this copy may have, or it has left the history. Such a
    /// copy counts in no takeover, and is replaced.</summary>
    private bool IsGivenUp(ReplicaOrder order) =>
        context.StateFile.Stored is var stored
        && !stored.Follows(order.Loss)
        && !(stored.IsStray && stored.Name == order.Chosen);

    /// <summary>Returns when the replica receives WAL from the primary. Address and password of the primary may have
    /// changed.</summary>
    public async Task StreamAsync(Follow order, CancellationToken cancellationToken)
    {
        while (true)
        {
            var primary = context.Addresses(order.Primary);
            var stream = new ReplicaStream(context, own.Settings);
            // Forgetting the primary makes the next step write the connection's settings again.
            if (context.LacksSlot || !File.Exists(context.Files.OwnPassword))
                state.Progress = state.Progress with { Followed = null };
            if (state.Progress.Followed != primary)
                await stream.ConnectAsync(primary, own.Server, cancellationToken);
            if (await stream.OpenAsync(primary, own, state, cancellationToken))
            {
                own.Rewound.Remove();
                state.Progress = state.Progress with { Followed = primary, IsRejoining = false, Closed = null };
                await stream.DisableArchivingAsync(primary, await local.GetAsync(cancellationToken), cancellationToken);
                if (await stream.ReachAsync(primary, local, own.ReplayPauses, state.WaitsFor, cancellationToken))
                    break;
            }
            context.Notice(
                $"{context.Database}: the primary no longer has the WAL that this copy needs; copying all data instead"
            );
            await CarryOutAsync(order, ReadFacts(order, ReplaceReason.WalRemoved), cancellationToken);
            own.HistoryCheck.IsComparedWithPrimary = true;
            await stream.StartAsync(primary, own.Server, cancellationToken);
        }
    }

    public async Task DetachForTakeoverAsync(DetachReplica order, CancellationToken cancellationToken)
    {
        if (own.Server.Running is null)
            maintenance.RefuseStart();
        if (Rejoin().IsForeign)
            RefuseIfDataAreMissing();
        // Unstarted data with a stored WAL position are a backup that somebody has restored: drcm clears that position
        // before its own rewinds and base backups.
        if (Rejoin().IsNew && context.StateFile.Stored.Known != default)
            context.StateFile.ReplaceRestored();
        if (
            Rejoin() is { IsDamaged: true } or { IsNew: true } or { IsForeign: true }
            || (own.Rewound.IsSet && await own.Closed.IsClosedAsync(cancellationToken))
        )
            throw new DatabaseException(OwnServer.Incomplete);
        // A server that starts now would take processor and disk from the next primary, if both hosts are virtual ones
        // on the same machine. This replica is needed only if that primary fails. The entry that begins the takeover
        // repeats the order, and must not end the pause.
        if (state.Pause is { } pause && pause.Time - context.Time.GetElapsedTime(pause.Since) is { Ticks: > 0 } rest)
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
        state.Progress = state.Progress with { FinalWalEnd = end };
    }

    private async Task<WalEnd> DetachOrRestartAsync(DetachReplica order, CancellationToken cancellationToken)
    {
        try
        {
            return await own.DetachServerAsync(order, cancellationToken);
        }
        catch (DatabaseException e) when (e.IsOfLostFile && !maintenance.IsOn)
        {
            context.Notice($"{context.Database}: PostgreSQL restarts, because it accepts no session: {e.Message}");
            await own.StopAtOnceAsync();
            throw;
        }
    }
}
