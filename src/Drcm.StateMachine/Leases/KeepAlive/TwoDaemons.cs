namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>Two daemons under one name, such as a host and its clone. The later run counts, as long as it is there
/// (O12).</summary>
internal sealed class TwoDaemons(LeaseView view, OwnMessages messages)
{
    /// <summary>Handles a message of an earlier run than the newest known one. It gives no rights.</summary>
    /// <param name="newest">That run.</param>
    public void HearEarlier(TimeSpan now, Peer peer, Message m, Incarnation newest, LeaseOutputs o)
    {
        NoticeBoth(now, peer, m, o);
        if (
            m is KeepAliveMessage { Report.Level: >= FeatureLevel.Sixth } alive
            && alive.Report.Identity == view.State.Nodes.GetValueOrDefault(peer.Id)?.Identity
            && now - peer.AdmittedAt > view.Timing.DeadAfter
            && now - peer.ListensSince > view.Timing.DeadAfter
        )
            o.Send(messages.AnswerTo(alive, AnswerKind.Withheld) with { Outlived = newest });
    }

    /// <summary>Logs that two daemons run as one node (O12): an older run is still alive, long after a newer one from
    /// another boot has appeared. Its messages are ignored, and an operator has to end one of the two. Its echo and
    /// sequence number show that it is not a replay.</summary>
    private void NoticeBoth(TimeSpan now, Peer peer, Message m, LeaseOutputs o)
    {
        if (
            m is not KeepAliveMessage alive
            || peer.Former is not var (incarnation, window, boot, endedAt)
            || peer.IsTwiceNoted
        )
            return;
        if (
            m.FromIncarnation != incarnation
            || m.ToIncarnation != view.Node.Incarnation
            || now - endedAt < view.Timing.DeadAfter
        )
            return;
        if (peer.Report?.BootId == boot || !window.TryAdmit(m.Sequence))
            return;
        peer.IsTwiceNoted = true;
        view.Counters.TwoDaemons++;
        var spool =
            alive.Report.Identity.Length > 0 && alive.Report.Identity == peer.Report?.Identity
                ? "one spool, copied"
                : "two spools";
        o.Note(
            $"two daemons run as {peer.Id} at once ({spool}): incarnation {incarnation} of boot {boot} is refused, "
                + $"incarnation {peer.Incarnation} of boot "
                + $"{peer.Report?.BootId} counts; end one of them"
        );
    }
}
