using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Carries out the orders for a primary: to be promoted, to serve with a list of synchronous replicas, and to
/// stop for a switchover.</summary>
/// <remarks>An order is what the cluster log demands of this server; its entry is its log index. The list is
/// <c>synchronous_standby_names</c>. It is proven, or in force, once a test commit has shown that PostgreSQL uses it.
/// Only then may a failover rely on it. A closed replica accepts no session, and is promoted with
/// <c>pg_ctl</c>.</remarks>
internal sealed class PrimaryOrders(
    ReplicaContext context,
    LocalSession localSession,
    ServerUpkeep upkeep,
    OwnServer postgres,
    WorkState orderWork
)
{
    /// <summary>How long the former primary stays stopped after a switchover: enough for the next primary to
    /// start.</summary>
    private static readonly TimeSpan SwitchoverPause = TimeSpan.FromSeconds(1);

    /// <summary>How long the report of a switchover waits for the server to end. A server with much memory takes longer
    /// to end. Then the takeover begins meanwhile.</summary>
    internal static readonly TimeSpan PortTimeout = TimeSpan.FromMilliseconds(300);

    /// <summary>How long this replica waits after a failed promotion, so that the others report their WAL first in the
    /// next takeover.</summary>
    private static readonly TimeSpan FailurePause = TimeSpan.FromSeconds(2);

    /// <summary>Time after which an unproven list is reported as a problem. A list is usually in force within
    /// milliseconds.</summary>
    private static readonly TimeSpan ProofTimeout = TimeSpan.FromSeconds(3);

    private readonly FormerServer _formerServer = new(context);

    /// <summary>The order whose list was written without a session, so that retries do not write it again.</summary>
    private Serve? _orderWithUnprovenList;

    /// <summary>Promotes the server, at most once for each entry of the log. It cannot be cancelled, because PostgreSQL
    /// does not stop a promotion either.</summary>
    public async Task PromoteAsync(Promote order)
    {
        if (context.StateFile.Stored.UsedPromotion == order.Entry)
            return;
        if (postgres.Server.Running is not { IsPrimary: false } || postgres.HistoryCheck.LacksStandbySignal)
            _ = await postgres.DetachServerAsync(order, CancellationToken.None);
        // The detach renames data that fail its checks. The promotion was not meant for those.
        if (order.History is [.., var promoted] && promoted.Copy != context.StateFile.Stored.Name)
            return;
        orderWork.ReportedProgress = orderWork.ReportedProgress with { IsPromoting = true };
        var log = new ServerLog(context.Files);
        try
        {
            // Stored first, so that a crash cannot lead to a second start as a primary under this entry.
            context.StateFile.BeginPromotion(order.Entry);
            context.StateFile.JoinHistoryAfter(order.Loss);
            if (TablespaceLink.WhyLacking(context.Files) is { } why)
                throw new DatabaseException(why);
            var promotion = new ReplicaPromotion(postgres.Server, postgres.Settings, postgres.Limits);
            var session = postgres.RunningOrThrow.IsReady ? await localSession.GetAsync(CancellationToken.None) : null;
            await upkeep.Archive.PromoteAsync(order, session, () =>
                session is null
                    ? promotion.RunClosedAsync(postgres.ClosedServer, localSession, order.List, CancellationToken.None)
                    : promotion.RunAsync(session, order.List, CancellationToken.None)
            );
            // A primary that has not replayed all WAL that it reported may lack acknowledged commits.
            if (order.History is [.., var last] && postgres.HistoryCheck.MarkStrayIfPromotedEarly(last.From))
                await postgres.StopAtOnceAsync();
            context.StateFile.ForgetRunByHand();
        }
        catch (DatabaseException e)
        {
            var reason = orderWork.RecentPromotionFailure.Reason = log.Reason() ?? e.Message;
            orderWork.FailedPromotion = $"its promotion has failed: {reason}";
            orderWork.KeepOnlyFailedPromotion();
            context.Notice($"{context.Database}: {orderWork.FailedPromotion}");
            orderWork.TakeoverPause = (context.Time.GetTimestamp(), FailurePause);
            throw;
        }
        finally
        {
            orderWork.ReportedProgress = orderWork.ReportedProgress with { IsPromoting = false };
        }
    }

    /// <summary>Waits until the target of the switchover has all WAL, and then stops this primary.</summary>
    public async Task SwitchOverAsync(DemoteForSwitchover order, CancellationToken cancellationToken)
    {
        var session = await localSession.GetAsync(cancellationToken);
        // Refuse the switchover if drcm could not log in again. The replicas would report that only at their next
        // check.
        if (await LockedLogin.FindAsync(session, cancellationToken) is { } why)
            throw new DatabaseException(why);
        var switchover = new PrimarySwitchover(session, postgres.RunningOrThrow.Id, order.To)
        {
            Commands = context.Hooks,
            Time = context.Time,
        };
        await switchover.PrepareAsync(cancellationToken);
        var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        orderWork.SwitchoverStop = Task.WhenAny(
            stopped.Task,
            Task.Delay(PortTimeout, context.Time, CancellationToken.None)
        );
        orderWork.ReportedProgress = orderWork.ReportedProgress with { IsSwitchedOver = true };
        await postgres.StopAtOnceAsync();
        stopped.SetResult();
        upkeep.Archive.NoteStop();
        orderWork.TakeoverPause = (context.Time.GetTimestamp(), SwitchoverPause);
    }

    /// <summary>Gives the running primary the order's list of synchronous replicas, and publishes the WAL position from
    /// which commits wait for them.</summary>
    public async Task ServeAsync(Serve order, CancellationToken cancellationToken)
    {
        // With a list, it would acknowledge commits on a timeline that counts in no takeover (rules 1 and 9).
        if (postgres.HistoryCheck.WasPromotedByHand(order))
            _ = await postgres.DetachServerAsync(order, cancellationToken);
        if (!postgres.RunningOrThrow.IsPrimary)
            throw new DatabaseException(orderWork.FailedPromotion ?? "PostgreSQL is no primary");
        (orderWork.TakeoverPause, orderWork.FailedPromotion, orderWork.RecentPromotionFailure.Reason) = (
            null,
            null,
            null
        );
        orderWork.ClearOrderProblems();
        // A daemon that was killed during the promotion has not put standby.signal back.
        if (postgres.HistoryCheck.LacksStandbySignal)
            postgres.Server.WriteStandbySignal();
        var session = await GetSessionOrWriteListAsync(order, cancellationToken);
        postgres.UndoOverridingSettings();
        await upkeep.EnsureNodeRoleAsync(session, cancellationToken);
        if (context.Slots().Logical)
            await upkeep.Slots.ServeAsync(order.List, session, cancellationToken);
        var proof = new ListProof(context.Files, postgres.Settings).EnforceAsync(
            postgres.RunningOrThrow,
            session,
            order.List,
            cancellationToken
        );
        await ((Task)proof.WaitAsync(ProofTimeout, context.Time, cancellationToken)).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing
        );
        if (!proof.IsCompleted)
            orderWork.SetWaitReason(
                "commits may wait: PostgreSQL has not taken its new list of replicas; see whether its checkpointer "
                    + "hangs on the disk"
            );
        var inForceSince = await proof;
        orderWork.ClearOrderProblems();
        _formerServer.Forget();
        // Check the archive's backlog first: a failback may begin with the first report that shows the list in force.
        await upkeep.Archive.CheckBacklogAsync(session, cancellationToken);
        orderWork.ReportedProgress = orderWork.ReportedProgress with { List = order.List, InForceSince = inForceSince };
        // A second promotion in this segment would rename it, and a consumer that still needs it could never go on.
        if (context.StateFile.Stored.IsPromoting && !context.Slots().Physical.IsEmpty)
            await session.AskAsync("select pg_switch_wal()", cancellationToken);
        context.StateFile.EndPromotion();
        // Before the first checkpoint of a new primary, others cannot be rewound.
        var facts = await ServerFacts.TakeAsync(session, null, context.Receiver, cancellationToken);
        if (facts.CheckpointTimeline < facts.End.Timeline)
            await session.AskAsync("checkpoint", cancellationToken);
    }

    /// <summary>Gets the session. If the server refuses drcm, it still gets the list. Otherwise commits would wait for
    /// a replica that is gone.</summary>
    private async Task<DatabaseSession> GetSessionOrWriteListAsync(Serve order, CancellationToken cancellationToken)
    {
        try
        {
            return await localSession.GetAsync(cancellationToken);
        }
        catch (DatabaseException) when (!ReferenceEquals(_orderWithUnprovenList, order))
        {
            postgres.Settings.Write("", order.List);
            postgres.Server.Reload();
            _orderWithUnprovenList = order;
            throw;
        }
    }
}
