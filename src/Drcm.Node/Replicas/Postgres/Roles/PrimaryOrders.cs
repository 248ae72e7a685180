using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Carries out the orders for a primary: to become one, to serve, and to hand over.</summary>
internal sealed class PrimaryOrders(CopySite site, LocalSession local, CopyCare care, OwnServer own, WorkState state)
{
    /// <summary>Enough for the next primary to start.</summary>
    private static readonly TimeSpan HandOverPause = TimeSpan.FromSeconds(1);

    /// <summary>A server with much memory takes longer to end. Then the takeover begins meanwhile.</summary>
    internal static readonly TimeSpan PortPatience = TimeSpan.FromMilliseconds(300);

    /// <summary>After a promotion has failed, the other copies answer first.</summary>
    private static readonly TimeSpan FailurePause = TimeSpan.FromSeconds(2);

    /// <summary>A list is usually in force within milliseconds.</summary>
    private static readonly TimeSpan ProofPatience = TimeSpan.FromSeconds(3);

    private readonly FormerServer _former = new(site);
    private Serve? _unproven;

    /// <summary>Is not cancelled, because PostgreSQL does not stop a promotion either.</summary>
    public async Task PromoteAsync(Promote order)
    {
        if (site.Memory.Stored.Used == order.Entry) return;
        if (own.Server.Running is not { IsPrimary: false } || own.Origin.LacksSignal) _ = await own.ReachSilenceAsync(order, CancellationToken.None);
        if (order.History is [.., var promoted] && promoted.Copy != site.Memory.Stored.Name) return;
        state.Progress = state.Progress with { IsPromoting = true };
        var log = new ServerLog(site.Files);
        try
        {
            site.Memory.Use(order.Entry);
            site.Memory.Follow(order.Loss);
            if (TablespaceLink.WhyLacking(site.Files) is { } why) throw new DatabaseException(why);
            var promotion = new StandbyPromotion(own.Server, own.Settings, own.Limits);
            var session = own.Running.IsReady ? await local.GetAsync(CancellationToken.None) : null;
            await care.Archive.PromoteAsync(order, session, () => session is null
                ? promotion.RunClosedAsync(own.Closed, local, order.List, CancellationToken.None)
                : promotion.RunAsync(session, order.List, CancellationToken.None));
            if (order.History is [.., var last] && own.Origin.HasBegunEarly(last.From)) await own.StopAtOnceAsync();
            site.Memory.SetRunByHand(false);
        }
        catch (DatabaseException e)
        {
            var reason = state.RecentPromotionFailure.Reason = log.Reason() ?? e.Message;
            state.FailedPromotion = $"its promotion has failed: {reason}";
            state.KeepOnlyFailedPromotion();
            site.Notice($"{site.Database}: {state.FailedPromotion}");
            state.Pause = (site.Time.GetTimestamp(), FailurePause);
            throw;
        }
        finally
        {
            state.Progress = state.Progress with { IsPromoting = false };
        }
    }

    public async Task HandOverAsync(HandOver order, CancellationToken cancellationToken)
    {
        var session = await local.GetAsync(cancellationToken);
        // The standbys report that only at their next look.
        if (await LockedLogin.FindAsync(session, cancellationToken) is { } why) throw new DatabaseException(why);
        var handover = new PrimaryHandover(session, own.Running.Id, order.To)
        {
            Commands = site.Moves,
            Time = site.Time,
        };
        await handover.PrepareAsync(cancellationToken);
        var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        state.PortClosed = Task.WhenAny(stopped.Task, Task.Delay(PortPatience, site.Time, CancellationToken.None));
        state.Progress = state.Progress with { IsHandedOver = true };
        await own.StopAtOnceAsync();
        stopped.SetResult();
        care.Archive.NoteStop();
        state.Pause = (site.Time.GetTimestamp(), HandOverPause);
    }

    public async Task ServeAsync(Serve order, CancellationToken cancellationToken)
    {
        if (!own.Running.IsPrimary) throw new DatabaseException(state.FailedPromotion ?? "PostgreSQL is no primary");
        (state.Pause, state.FailedPromotion, state.RecentPromotionFailure.Reason) = (null, null, null);
        state.ClearOrderProblems();
        // A daemon that was killed during the promotion has not put the file back.
        if (own.Origin.LacksSignal) own.Server.StartsAsStandby();
        var session = await SessionOrUnprovenListAsync(order, cancellationToken);
        own.EndOverrides();
        await care.LetNodesInAsync(session, cancellationToken);
        if (site.Slots().Logical) await care.Slots.ServeAsync(order.List, session, cancellationToken);
        var proof = new ListProof(site.Files, own.Settings).EnforceAsync(own.Running, session, order.List, cancellationToken);
        await ((Task)proof.WaitAsync(ProofPatience, site.Time, cancellationToken)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!proof.IsCompleted) state.WaitsFor("commits may wait: PostgreSQL has not taken its new list of standbys; see whether its checkpointer hangs on the disk");
        var since = await proof;
        state.ClearOrderProblems();
        _former.Forget();
        // Failback waits for the proof of the list, and takes that report as complete.
        await care.Archive.CheckBacklogAsync(session, cancellationToken);
        state.Progress = state.Progress with { List = order.List, InForceSince = since };
        // A second promotion in this segment would rename it, and a consumer that still needs it could never go on.
        if (site.Memory.Stored.IsPromoting && !site.Slots().Physical.IsEmpty)
            await session.AskAsync("select pg_switch_wal()", cancellationToken);
        site.Memory.EndPromotion();
        // Before the first checkpoint of a new primary, others cannot be rewound.
        var look = await ServerFacts.TakeAsync(session, null, site.Receiver, cancellationToken);
        if (look.CheckpointTimeline < look.End.Timeline) await session.AskAsync("checkpoint", cancellationToken);
    }

    /// <summary>If the server refuses drcm, it still gets the list. Otherwise commits would wait for a standby that is gone.</summary>
    private async Task<DatabaseSession> SessionOrUnprovenListAsync(Serve order, CancellationToken cancellationToken)
    {
        try
        {
            return await local.GetAsync(cancellationToken);
        }
        catch (DatabaseException) when (!ReferenceEquals(_unproven, order))
        {
            own.Settings.Write("", order.List);
            own.Server.Reload();
            _unproven = order;
            throw;
        }
    }
}
