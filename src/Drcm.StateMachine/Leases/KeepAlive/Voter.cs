using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>The voter's side: which nodes it acknowledges, and which it expires (O2, O4, O5, O7, O9, O20).</summary>
internal class Voter(LeaseView view)
{
    /// <summary>A: how long a node's log may stand still while it is behind this one's, in multiples of D
    /// (O7).</summary>
    private const int LagInDeadAfters = 2;

    /// <summary>So many of its usual flushes come on top: an entry may wait behind others.</summary>
    private const int LagInFlushes = 4;

    /// <summary>When the next silent node is to be expired.</summary>
    public TimeSpan NextExpiry
    {
        get
        {
            var next = TimeSpan.MaxValue;
            if (!view.IsVoter)
                return next;
            foreach (var peer in view.Peers.Values)
            {
                // Most peers were acknowledged too recently to come first.
                if (peer.LastAcknowledged + view.Timing.DeadAfter >= next)
                    continue;
                if (MayExpire(peer))
                    next = TimeOrder.Earliest(next, ExpiresAt(peer));
            }
            return next;
        }
    }

    /// <summary>Judges a node by its report, and remembers when it was acknowledged.</summary>
    public AnswerKind Hear(TimeSpan now, Peer peer, NodeReport report, LeaseOutputs o)
    {
        // The sender does not receive this node's answers. An acknowledgement would not extend its lease, and would
        // only delay a takeover.
        if (report.IsDeafToYou)
            return AnswerKind.Withheld;
        if (peer.BehindSince is not null && report.Flushes?.Pace > DiskPace.Good && MayLag(peer.Id, report))
            peer.ExcuseLag();
        var kind = Judge(now, peer, report, o);
        if (kind == AnswerKind.Acknowledged)
            peer.Acknowledge(now, report, view.EpochOf(peer.Id));
        return kind;
    }

    /// <summary>Checks the conditions of O4. The order puts the most informative cause first.</summary>
    private protected virtual AnswerKind Judge(TimeSpan now, Peer peer, NodeReport report, LeaseOutputs o)
    {
        var node = view.State.Nodes.GetValueOrDefault(peer.Id);
        var promise = view.Promises.Of(peer.Id);
        if (promise.ExpiredInRound is not null)
            return view.Promises.IsStored(peer.Id) ? AnswerKind.RefusedExpired : AnswerKind.Withheld;
        // The node's release could not apply later entries of the log.
        if (report.Level < view.State.Level)
            return AnswerKind.RefusedDown;
        if (node?.Status != NodeStatus.Up)
        {
            // The epoch is newer than the death, so this voter's projection is behind.
            return report.Epoch > (node?.DownAt ?? LogIndex.None) ? AnswerKind.Withheld : AnswerKind.RefusedDown;
        }
        if (report.Epoch < Later(node.Epoch, promise.EpochFloor))
            return AnswerKind.RefusedEpoch;
        if (IsLagging(now, peer) || IsNewBoot(now, peer, node, report.BootId))
            return AnswerKind.Withheld;
        // It can run nothing, and only its death frees its slots.
        if (view.BrokenLinks.LacksMajority(now, peer.Id))
            return AnswerKind.Withheld;
        view.Promises.RaiseFloor(peer.Id, report.Epoch);
        view.Promises.Store(o);
        return view.Promises.IsStored(peer.Id) ? AnswerKind.Acknowledged : AnswerKind.Withheld;
    }

    /// <summary>This node's vote for itself, under the same conditions as for any other node.</summary>
    public void AcknowledgeOneself(TimeSpan now, NodeReport report, LeaseOutputs o)
    {
        if (!view.IsVoter)
            return;
        var own = view.Peers[view.Node.Self];
        own.SentAt = now;
        if (Hear(now, own, report, o) == AnswerKind.Acknowledged)
            own.AcknowledgedUs = now;
    }

    public void ExpireSilent(TimeSpan now, LeaseOutputs o)
    {
        if (!view.IsVoter)
            return;
        foreach (var peer in view.Peers.Values)
        {
            if (MayExpire(peer) && now >= ExpiresAt(peer))
                Expire(now, peer, o);
        }
        view.Promises.Store(o);
    }

    /// <summary>A newer round of a node that is up ends its expiry (O5). One write stores the end of the expiry and the
    /// new epoch.</summary>
    public void FollowRounds(TimeSpan now, LeaseOutputs o)
    {
        foreach (var peer in view.Peers.Values)
        {
            if (!view.State.Nodes.TryGetValue(peer.Id, out var node) || node.Status != NodeStatus.Up)
                continue;
            var promise = view.Promises.Of(peer.Id);
            if (promise.ExpiredInRound is { } round && node.Round > round)
            {
                view.Promises.Make(peer.Id, promise with { ExpiredInRound = null });
                peer.RestartCount(now);
                view.Counters.Lifted++;
                o.Note($"lifted the expiry of {peer.Id}: round {round} is over, round {node.Round} has begun");
            }
            // This node stores its own epoch even before it votes. It cannot acknowledge itself before that is on disk,
            // and would lose its lease if its vote were missing at first.
            if (view.IsVoter || peer.Id == view.Node.Self)
                view.Promises.RaiseFloor(peer.Id, node.Epoch);
        }
        view.Promises.Store(o);
    }

    /// <summary>Expiries that this voter reports: only those that are on disk. A node that is to vote again
    /// reports those that it still has, because only the leader can end them.</summary>
    public ImmutableArray<Expiry> Expiries(TimeSpan now)
    {
        if (!view.Acknowledges)
            return [];
        var expiries = ImmutableArray.CreateBuilder<Expiry>();
        foreach (var (id, promise) in view.Promises.Wanted.Promises)
        {
            if (Reported(now, id, promise) is { } expiry)
                expiries.Add(expiry);
        }
        return expiries.ToImmutable();
    }

    /// <summary>As <see cref="Expiries"/>, for one node.</summary>
    public ImmutableArray<Expiry> ExpiryOf(TimeSpan now, NodeId id) =>
        view.Acknowledges && Reported(now, id, view.Promises.Of(id)) is { } expiry ? [expiry] : [];

    private Expiry? Reported(TimeSpan now, NodeId id, Promise promise) =>
        promise.ExpiredInRound is { } round
        && view.Promises.Stored.Promises.GetValueOrDefault(id).ExpiredInRound == round
            ? new Expiry(id, round, view.Peers.TryGetValue(id, out var peer) && IsHeard(now, peer))
            {
                Age = now - peer?.ExpiredAt,
            }
            : null;

    /// <summary>An expired node that would be acknowledged again is news for the leader: the suspicion may be
    /// closed.</summary>
    /// <returns>True: there is such news.</returns>
    public bool NoticeVoices(TimeSpan now)
    {
        var isNews = false;
        foreach (var peer in view.Peers.Values)
        {
            if (view.Promises.Of(peer.Id).ExpiredInRound is null)
                continue;
            var isHeard = IsHeard(now, peer);
            isNews |= isHeard != peer.WasHeardInExpiry;
            peer.WasHeardInExpiry = isHeard;
        }
        return isNews;
    }

    /// <summary>O20: silence of other nodes during this node's own pause does not count.</summary>
    /// <param name="last">Time of the previous tick.</param>
    /// <param name="longest">The longest time between two ticks while all is well.</param>
    public virtual void NoticeOwnPause(TimeSpan now, TimeSpan last, TimeSpan longest, LeaseOutputs o)
    {
        var gap = now - last;
        if (gap <= longest + (view.Timing.DeadAfter / 8))
            return;
        view.Counters.OwnPauses++;
        RestartCounts(now);
        o.Note($"this node was paused for {gap.TotalSeconds:0.###} s: every count of silence starts again");
    }

    public void RestartCounts(TimeSpan now)
    {
        foreach (var peer in view.Peers.Values)
            peer.RestartCount(now);
    }

    private protected virtual TimeSpan ExpiresAt(Peer peer)
    {
        var grace = IsWaitingForOldBoot(peer) ? view.Timing.DeadAfter / 4 : TimeSpan.Zero;
        return peer.LastAcknowledged + view.Timing.DeadAfter + grace;
    }

    private protected bool IsLagging(TimeSpan now, Peer peer) =>
        peer.BehindSince is { } since && now - since > (view.Timing.DeadAfter * LagInDeadAfters) + FlushesOf(peer);

    private static TimeSpan FlushesOf(Peer peer) =>
        peer.Report?.Flushes is { Pace: DiskPace.Slow } slow ? slow.Usual * LagInFlushes : TimeSpan.Zero;

    /// <summary>O7: whether the entries that a node with a bad disk cannot store ask nothing of it, so that it may keep
    /// what it runs. Replicated data get orders that no slot shows, and need a disk anyway.</summary>
    private protected virtual bool MayLag(NodeId id, NodeReport report) =>
        view.State is { KeyRotation: null, InMaintenance: false, Maintained.IsEmpty: true } state
        && state.Nodes.GetValueOrDefault(id) is { Standby: StandbyKind.None } node
        && report is { Databases.IsEmpty: true, Disks.IsEmpty: true }
        && report.Applied >= Later(Later(state.ConfiguredAt, node.StartedAt), Later(state.VotersAt, state.TimingAt))
        && !state.NotAtRest.Any(slot => slot.Owner == id && slot.Phase != SlotPhase.Started);

    private void Expire(TimeSpan now, Peer peer, LeaseOutputs o)
    {
        var round = view.State.Nodes.GetValueOrDefault(peer.Id)?.Round ?? LogIndex.None;
        view.Promises.Make(peer.Id, view.Promises.Of(peer.Id) with { ExpiredInRound = round });
        peer.WasHeardInExpiry = false;
        peer.ExpiredAt = peer.HeardAt is null ? null : now;
        view.Counters.Expired++;
        var silence = (now - peer.LastAcknowledged).TotalSeconds;
        var heard = peer.HeardAt is { } at ? $"last heard {(now - at).TotalSeconds:0.###} s ago" : "never heard";
        o.Note($"expired {peer.Id} in round {round}: no acknowledgement sent for {silence:0.###} s, {heard}");
    }

    /// <summary>Whether this voter may expire the node. It does not judge its own silence, and ignores inactive nodes
    /// that are not up, because they own nothing.</summary>
    private bool MayExpire(Peer peer) =>
        peer.Id != view.Node.Self
        && view.Promises.Of(peer.Id).ExpiredInRound is null
        && view.State.Nodes.TryGetValue(peer.Id, out var node)
        && (node.Status == NodeStatus.Up || !view.Definition.Nodes.Any(n => n.Id == peer.Id && !n.IsActive));

    /// <summary>The node is reachable, and would be acknowledged if it had not been expired.</summary>
    private bool IsHeard(TimeSpan now, Peer peer) =>
        view.IsFresh(now, peer)
        && peer.Report is { IsDeafToYou: false } report
        && report.Level >= view.State.Level
        && !IsLagging(now, peer)
        && report.Epoch >= ExpectedEpoch(peer.Id);

    /// <summary>A node that was removed and added again has no epoch until it is up. The stored one is from before its
    /// removal, so it cannot report that.</summary>
    private LogIndex ExpectedEpoch(NodeId node) =>
        view.EpochOf(node) is var epoch && epoch == LogIndex.None
            ? epoch
            : Later(epoch, view.Promises.Of(node).EpochFloor);

    /// <summary>The node has a new boot, and the lease of the old one may still last, for up to D (O9).</summary>
    private bool IsNewBoot(TimeSpan now, Peer peer, NodeState? node, string bootId) =>
        bootId != OldBoot(peer, node) && now - peer.LastAcknowledged < view.Timing.DeadAfter;

    private bool IsWaitingForOldBoot(Peer peer) =>
        peer.Report is { } report && report.BootId != OldBoot(peer, view.State.Nodes.GetValueOrDefault(peer.Id));

    /// <summary>Boot id of the newest acknowledgement. If the node has been down since then, the resources of that boot
    /// are released, and the boot in the log counts.</summary>
    private static string OldBoot(Peer peer, NodeState? node) =>
        peer.AcknowledgedBoot is { } boot && node is not null && peer.AcknowledgedEpoch == node.Epoch
            ? boot
            : node?.BootId ?? "";

    private static LogIndex Later(LogIndex a, LogIndex b) => a > b ? a : b;
}
