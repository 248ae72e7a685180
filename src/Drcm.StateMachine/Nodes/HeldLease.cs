using Drcm.StateMachine.Leases.Guarding;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.Solo;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Nodes;

/// <summary>The time until which this node may hold exclusive resources, for the guard and the deadline timer. They act
/// if the daemon does not (O16, O17).</summary>
internal sealed class HeldLease(
    NodeCoreOptions options,
    LeaseView view,
    INodeEffects effects,
    PairCore pair,
    Reconciler reconciler,
    TimeSpan beganAt
)
{
    private TimeSpan? _inheritedEnd = options.Promises.DiscardedIn.IsFirst ? options.InheritedLeaseEnd : null;
    private TimeSpan? _announcedEnd;
    private GuardOrder _order = GuardOrder.None;
    private bool _hasSlots;
    private bool _mayBeLonger;
    private (string Text, bool SetsLease) _file = ("", options.SetsLease);

    /// <summary>The later end of two leases: this run's own, and the one inherited from the previous incarnation.
    /// Resources that the previous incarnation left may be kept until then.</summary>
    public TimeSpan? End
    {
        get
        {
            var own = pair.LeaseEnd;
            return own is null || _inheritedEnd > own ? _inheritedEnd ?? own : own;
        }
    }

    /// <summary>Ends the lease that was inherited from the previous incarnation.</summary>
    public void EndInherited() => _inheritedEnd = null;

    /// <summary>O8 for the inherited lease: it ends if a voter has expired this node or has it as down. (An old epoch
    /// does not end it, because this incarnation may still be reading the log.)</summary>
    public void Hear(AnswerMessage answer)
    {
        if (
            answer.ToIncarnation == options.Incarnation
            && answer.Kind is AnswerKind.RefusedExpired or AnswerKind.RefusedDown
        )
            EndInherited();
    }

    /// <summary>The projection has changed.</summary>
    public void Follow(ClusterState state)
    {
        var slots = reconciler.Own(state);
        _hasSlots = slots.Length > 0;
        var needsStopBudget = Array.Exists(slots, LongerLease.NeedsStopBudget);
        if (state.ConfigurationFile is { Length: > 0 } text && text != _file.Text)
            _file = (text, LongerLease.IsRuledOutBy(text));
        // Before its own start, the log may not show all slots of this node (O9).
        var isCurrent = view.Own?.Incarnation == options.Incarnation;
        _mayBeLonger = isCurrent && !needsStopBudget && !_file.SetsLease && LongerLease.IsAllowed(state);
        ChooseLength();
    }

    /// <summary>Takes the longer lease or the configured one. Call before anything may start.</summary>
    public void ChooseLength()
    {
        var isLonger = _mayBeLonger && effects.ReleasesAtOnce;
        view.ChooseLease(isLonger);
        pair.FollowLease();
        // What starts under the configured lease must not continue under a longer one of the previous incarnation.
        if (
            !isLonger
            && _inheritedEnd is { } end
            && options.InheritedDeadline < ReleaseSchedule.Deadline(end, view.Timing.StopBudget)
            && pair.LeaseEnd is not null
        )
            EndInherited();
    }

    public void Announce()
    {
        if (pair.LeaseEnd == _announcedEnd)
            return;
        _announcedEnd = pair.LeaseEnd;
        effects.LeaseMoved(_announcedEnd);
    }

    /// <summary>Passes the deadline to the guard and the deadline timer. It moves with the lease. If the lease is given
    /// up before its end, the deadline is earlier.</summary>
    public void GiveOrder(TimeSpan now)
    {
        var deadline = End is { } end ? DeadlineOf(end) : GivenUp(now);
        // A start needs a slot and a lease of this run. A monitor needs something that was started.
        var mayAcquire =
            (_hasSlots && now < pair.LeaseEnd) || (reconciler.OwnsExclusive && now < End) || reconciler.HasAcquirer;
        var order = new GuardOrder(deadline, !mayAcquire);
        if (order == _order)
            return;
        _order = order;
        effects.GiveOrder(order);
    }

    /// <summary>A lease that had ended before this run began gets no new release time. If S is longer now, the gate
    /// would otherwise reopen an address that another node has.</summary>
    private TimeSpan DeadlineOf(TimeSpan leaseEnd) =>
        leaseEnd <= beganAt ? leaseEnd
        : leaseEnd == pair.LeaseEnd ? ReleaseSchedule.Deadline(leaseEnd, view.Timing.StopBudget)
        : ReleaseSchedule.InheritedDeadline(leaseEnd, view.Timing.StopBudget, options.InheritedDeadline);

    private TimeSpan? GivenUp(TimeSpan now) =>
        _order.Deadline is { } before
            ? TimeOrder.Earliest(before, ReleaseSchedule.Deadline(now, view.Timing.StopBudget))
            : null;
}
