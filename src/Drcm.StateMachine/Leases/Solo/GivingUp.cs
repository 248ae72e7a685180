using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.StateMachine.Leases.Solo;

/// <summary>T7: a node of a pair that cannot write its spool gives up, because the log of both could commit nothing.
/// It drops its lease and releases. Then it sends nothing but the proof of T4, so that the other node continues alone.
/// </summary>
/// <param name="memory">How long the disk has to work before the node returns.</param>
internal class GivingUp(LeaseView view, TimeSpan memory)
{
    private bool _isRefused;
    private TimeSpan? _unableSince;
    private TimeSpan _unableAt;
    private TimeSpan _beganAt;

    public GivingUpPhase Phase { get; private protected set; }

    /// <summary>This run has no lease.</summary>
    public bool HasBegun => Phase != GivingUpPhase.None;

    /// <summary>The proof may have been sent, so this run says nothing else.</summary>
    public bool IsSilent => Phase >= GivingUpPhase.Silent;

    /// <summary>Why the node stays away although its disk works again, as a clause.</summary>
    public string Absence => $"it has given up, and returns when its disk has worked for {Words.Span(memory)}";

    /// <summary>This run cannot use its log, so it never has a lease, whatever the other node can do.</summary>
    public void LoseLog() => Phase = GivingUpPhase.WithoutLog;

    /// <param name="isRefused">A write to the spool has ended with an error, and none has succeeded since.</param>
    public void SeeSpool(bool isRefused) => _isRefused = isRefused;

    /// <param name="peer">The node that would continue alone.</param>
    /// <param name="isReleased">Nothing exclusive is left here, and no action runs.</param>
    /// <param name="canTakeOver">Whether that node could run what this one has to release.</param>
    /// <returns>A sentence for the node's log, if the phase has changed.</returns>
    public virtual string? Step(TimeSpan now, NodeId peer, bool isReleased, Func<NodeId, bool> canTakeOver)
    {
        FollowDisk(now);
        var timing = view.Timing;
        var patience = TimeOrder.Latest(FlushReport.HangsAfter, timing.DeadAfter * 2);
        switch (Phase)
        {
            case GivingUpPhase.None when now - _unableSince >= patience && IsReady(now, peer) && canTakeOver(peer):
                (Phase, _beganAt) = (GivingUpPhase.Releasing, now);
                return $"this node cannot write its spool, and {peer} can: it gives up, and releases its resources";
            case GivingUpPhase.Releasing when _unableSince is null:
                Phase = GivingUpPhase.None;
                return "the spool can be written again: this node stays";
            // A stop that fails or hangs holds back its own slot, as after any death (O10, O19).
            case GivingUpPhase.Releasing when isReleased || now - _beganAt >= timing.DeadAfter:
                Phase = GivingUpPhase.Silent;
                return $"{peer} may continue alone; this node returns when its disk has worked for {Words.Span(memory)}";
            case GivingUpPhase.Silent when isReleased && now - _unableAt >= memory:
                Phase = GivingUpPhase.Returning;
                return "the disk works again: drcmd restarts, and joins the other node";
            default:
                return null;
        }
    }

    /// <summary>Whether the other node hears this one, and has just shown that it can write.</summary>
    private protected virtual bool IsReady(TimeSpan now, NodeId id) =>
        view.Peers.TryGetValue(id, out var peer)
        && view.IsFresh(now, peer)
        && peer.Report is { CanGoAlone: true, IsDeafToYou: false };

    private void FollowDisk(TimeSpan now)
    {
        var flushes = view.Flushes.ReportAt(now);
        var isStalled = flushes?.Pace >= DiskPace.Stalled;
        _unableSince = _isRefused || isStalled ? _unableSince ?? now - (flushes?.Waiting ?? default) : null;
        // A busy disk stalls now and then, which must not keep the node away.
        if (_isRefused || flushes?.Pace == DiskPace.Hanging || Phase == GivingUpPhase.Releasing)
            _unableAt = now;
    }
}

internal enum GivingUpPhase
{
    None,

    /// <summary>The node stops what is exclusive. It still votes, and stays if its disk works again.</summary>
    Releasing,

    Silent,

    /// <summary>The run has to end: the proof is about all of it.</summary>
    Returning,

    /// <summary>Silent until the other node has begun a new log, which this one then copies.</summary>
    WithoutLog,
}
