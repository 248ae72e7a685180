using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Leases.KeepAlive;

namespace Drcm.StateMachine.Reconciliation;

/// <summary>Finds when and why this node has lost its lease, for events and outages. No decision uses it.</summary>
internal sealed class LeaseLossDetector(LeaseView view)
{
    private TimeSpan? _steppedAt;
    private TimeSpan? _heldUntil;
    private (TimeSpan Until, TimeSpan Length)? _pause;
    private (TimeSpan At, NodeId By)? _refusal;
    private LeaseLoss? _loss;

    public void Hear(TimeSpan now, AnswerMessage answer)
    {
        if (answer.Kind is AnswerKind.RefusedExpired or AnswerKind.RefusedDown or AnswerKind.RefusedEpoch)
            _refusal = (now, answer.From);
    }

    /// <summary>Call at each step of the node.</summary>
    /// <returns>Null: the node has its lease, or has never had one.</returns>
    public LeaseLoss? At(TimeSpan now, TimeSpan? leaseEnd)
    {
        if (now - _steppedAt is { } gap && gap > view.Timing.Lease / 2)
            _pause = (now, gap);
        _steppedAt = now;
        if (now < leaseEnd)
            (_heldUntil, _loss) = (leaseEnd, null);
        else if (_loss is null && (_heldUntil ?? leaseEnd) is { } until)
            _loss = new LeaseLoss(view.WallAtZero + TimeOrder.Earliest(until, now), Why(now - view.Timing.Lease));
        return _loss;
    }

    /// <param name="since">Earlier pauses and refusals are no cause, because the lease was renewed after them.</param>
    private string Why(TimeSpan since) =>
        _heldUntil is null && view.Node.FormerStoodStillFor is { Ticks: > 0 } former ? Paused(former)
        : _heldUntil is null ? "its lease ended while drcmd was not running"
        : _pause is { } pause && pause.Until >= since ? Paused(pause.Length)
        : _refusal is { } refusal && refusal.At >= since ? $"its lease ended, because {refusal.By} refused to renew it"
        : "its lease ended, because no majority of the voters acknowledged its keep-alives";

    private static string Paused(TimeSpan pause) => $"its lease ended, because drcmd {Sentences.Paused(pause)}";
}
