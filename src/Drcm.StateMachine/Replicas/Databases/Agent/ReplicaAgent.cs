using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Agent;

/// <summary>Decides what a node does with its server of a database: from an order of the cluster log, its memory and
/// the facts, it answers the next <see cref="Step"/>. The daemon has PostgreSQL do the steps, and the simulation a
/// model of it.</summary>
/// <remarks>An order is the state that the log demands, such as to follow or to serve. An attempt at it may end after
/// any step, and is then repeated from its beginning.</remarks>
public sealed class ReplicaAgent(WorkState work, MaintenanceHold maintenance, ReplicaPaths paths)
{
    public const string IncompleteCopy = "the copy is not complete yet; it needs a primary";

    private Attempt? _attempt;
    private Procedure? _procedure;
    private bool _wasInTakeover;

    /// <summary>Whether a new order may cancel the pending step.</summary>
    public bool MayBeInterrupted => _attempt is not { IsPromoting: true };

    /// <summary>Whether two orders demand the same.</summary>
    public static bool IsSame(ReplicaOrder? former, ReplicaOrder order) =>
        former is not null && former.Entry == order.Entry && former.GetType() == order.GetType();

    /// <summary>Whether a completed order has to be repeated: a replica has ended by itself, somebody has promoted it,
    /// or somebody has started a stopped server. In maintenance, that matters only for an unmanaged primary.</summary>
    public bool IsUndone(ReplicaOrder order, RunningServer? server) =>
        order is StayStopped
            ? server is not null && (!maintenance.IsOn || server is { IsPrimary: true, IsOwn: false })
            : order is Follow or DetachReplica && server is not { IsPrimary: false, IsOwn: true };

    /// <summary>Begins an attempt at the order.</summary>
    /// <inheritdoc cref="Next"/>
    public Step? Begin(ReplicaOrder order, ReplicaFacts facts) =>
        Begin(facts, attempt => CarryOutAsync(attempt, order));

    /// <summary>Begins the periodic check that a replica still receives WAL.</summary>
    /// <inheritdoc cref="Next"/>
    public Step? KeepFollowing(Follow order, ReplicaFacts facts) =>
        Begin(facts, attempt => new FollowOrders(attempt, order).ReceiveAsync());

    /// <summary>Continues after the last step has ended.</summary>
    /// <returns>Null: the order is carried out.</returns>
    /// <exception cref="ReplicaException">The attempt has failed. So it has with any failure of a step.</exception>
    public Step? Next(ReplicaFacts facts)
    {
        _attempt!.Continue(facts);
        return PendingOrResult();
    }

    private Step? Begin(ReplicaFacts facts, Func<Attempt, Procedure> run)
    {
        _attempt = new Attempt(facts, work, maintenance, paths);
        _procedure = run(_attempt);
        return PendingOrResult();
    }

    private Step? PendingOrResult()
    {
        _procedure!.GetResult();
        return _attempt!.Pending;
    }

    private async Procedure CarryOutAsync(Attempt attempt, ReplicaOrder order)
    {
        // This comes first, because the leader may begin a takeover with the first report about this order.
        if (RunsUnmanaged(order, attempt.Facts))
            await attempt.RememberAsync(memory => memory with { HasRunByHand = true, WasUnmanaged = true });
        work.Begin(order, isAfterTakeover: _wasInTakeover);
        _wasInTakeover = order is DetachReplica or DemoteForSwitchover;
        await attempt.DoAsync(new Step.Prepare(order));
        // Somebody may have replaced the data of a stopped server.
        if (attempt.Facts.Server is null)
            work.IsComparedWithPrimary = false;
        // A reinit needs a primary to copy from.
        if (order is not Follow)
            work.TakeReinitRequest()?.Invoke(WorkState.ReinitInterrupted);
        await (
            order switch
            {
                Follow follow => new FollowOrders(attempt, follow).FollowAsync(),
                DetachReplica detach => new Detachment(attempt, detach).AnswerTakeoverAsync(),
                Promote promote => new PrimaryOrders(attempt).PromoteAsync(promote),
                Serve serve => new PrimaryOrders(attempt).ServeAsync(serve),
                DemoteForSwitchover demote => new PrimaryOrders(attempt).SwitchOverAsync(demote),
                StayStopped => StayStoppedAsync(attempt),
                StopManaging => attempt.DoAsync(new Step.Release()),
            }
        );
    }

    /// <summary>Whether somebody runs the last primary without its synchronous replicas. While drcm's own server exits,
    /// it looks foreign too, but it has the standby signal.</summary>
    private static bool RunsUnmanaged(ReplicaOrder order, ReplicaFacts facts) =>
        order.History is [.., var last]
        && facts.Memory.UsedPromotion == last.At
        && facts is { Server: { IsPrimary: true, IsReady: true, IsOwn: false }, HasStandbySignal: false };

    private async Procedure StayStoppedAsync(Attempt attempt)
    {
        if (!maintenance.IsOn && attempt.Facts.Server is not null)
            await attempt.DoAsync(new Step.Stop());
    }
}
