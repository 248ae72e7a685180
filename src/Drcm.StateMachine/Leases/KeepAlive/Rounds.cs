using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>Decides when keep-alives are sent, and to which nodes. Each wake-up of an idle node costs processor time,
/// so all nodes send at the same moments, and a witness receives fewer messages.</summary>
/// <param name="voted">Called after this node has voted for itself, which renews the lease of a single voter.</param>
internal sealed class Rounds(LeaseView view, Voter voter, OwnMessages messages, TimeSpan start, Action<TimeSpan> voted)
{
    private TimeSpan _next = start;
    private TimeSpan _last = TimeSpan.MinValue;

    /// <summary>The report has changed: a round is due as soon as <see cref="LeaseCore.ExtraSendSpacing"/>
    /// allows.</summary>
    public bool HasNews { get; set; }

    public bool HasBegun => _last != TimeSpan.MinValue;

    public TimeSpan NextWake => HasNews ? TimeOrder.Earliest(Due, _last + LeaseCore.ExtraSendSpacing) : Due;

    /// <summary>Longest time between two ticks. If a tick is more than D/8 later than that, this node was paused (O20).
    /// A witness has nothing to release, and reads waiting messages before it counts the silence of others.</summary>
    public TimeSpan TickMax =>
        view.IsWitness ? WitnessRound : TimeOrder.Latest(view.Timing.DeadAfter / 8, view.CalmPace * 1.25);

    /// <summary>Sends the round that is due, or news if the spacing allows it.</summary>
    public void Step(TimeSpan now, LeaseOutputs o)
    {
        if (now >= Due)
            Send(now, o, isNews: false);
        else
            SendNews(now, o);
    }

    public void SendNews(TimeSpan now, LeaseOutputs o)
    {
        if (HasNews && (!HasBegun || now - _last >= LeaseCore.ExtraSendSpacing))
            Send(now, o);
    }

    /// <param name="isNews">The report has news, so every node gets it now.</param>
    public void Send(TimeSpan now, LeaseOutputs o, bool isNews = true)
    {
        var isCalm = !isNews && IsCalm;
        HasNews = false;
        _last = now;
        _next = now + (isCalm && view.IsWitness ? WitnessRound : view.Timing.KeepAliveInterval);
        var report = messages.NextReport(now);
        foreach (var peer in Audience())
        {
            // A node that gets an early message from a witness answers with a keep-alive of its own; from then on, all
            // nodes would send to the witness at the same moments.
            var isEarly = view.IsWitness
                ? IsToldLately(now, peer)
                : now - peer.SentAt < view.PaceWith(peer.Id) - (view.Timing.KeepAliveInterval / 2);
            // In a large cluster, one silent voter would otherwise triple the work of the others.
            var isContent = isCalm || (view.IsLarge && !isNews && HasAnswered(peer));
            if (!isContent || !isEarly)
                messages.SendKeepAlive(now, peer, report, o);
        }
        voter.AcknowledgeOneself(now, report, o);
        voted(now);
    }

    /// <summary>Called after this node has answered a keep-alive of the peer. Sends what is nearly due together with
    /// the answer, or postpones it if the answer makes it unnecessary.</summary>
    public void FollowAnswer(TimeSpan now, Peer peer, LeaseOutputs o)
    {
        if (view.TellsByAnswers && IsCalm)
            PutOff(now);
        else
            SendAlong(now, peer, o);
    }

    /// <summary>Sends a keep-alive after first contact or a restart of the peer, without waiting for the next
    /// round.</summary>
    public void AskAgain(TimeSpan now, Peer peer, LeaseOutputs o)
    {
        if (peer.AskedAgainAt is { } before && now - before < LeaseCore.ExtraSendSpacing)
            return;
        peer.AskedAgainAt = now;
        messages.SendKeepAlive(now, peer, messages.NextReport(now), o);
    }

    /// <summary>When the next round is due: after one interval, or later if all voters have answered the last
    /// one.</summary>
    private TimeSpan Due => IsAnswered ? TimeOrder.Latest(_next, _last + view.CalmPace) : _next;

    private bool IsAnswered => HasBegun && !view.IsWitness && IsCalm;

    /// <summary>Every voter has acknowledged this node's newest keep-alive, or has received the report in an answer
    /// since.</summary>
    private bool IsCalm
    {
        get
        {
            foreach (var peer in view.VotingPeers)
            {
                if (peer is null || !(peer.AcknowledgedUs >= peer.SentAt || peer.ToldAt > peer.SentAt))
                    return false;
            }
            return true;
        }
    }

    /// <summary>A node that is not up gets no acknowledgement, however often it asks.</summary>
    private bool HasAnswered(Peer peer) =>
        peer.AcknowledgedUs >= peer.SentAt || (view.Own?.Status != NodeStatus.Up && peer.VoiceAt >= peer.SentAt);

    /// <summary>A witness sends when keep-alives of other nodes wake it. Its own timer is slightly longer than their
    /// pace, so that it rarely wakes by itself.</summary>
    private TimeSpan WitnessRound => view.WitnessPace + (view.Timing.KeepAliveInterval / 4);

    private IEnumerable<Peer> Audience()
    {
        foreach (var node in view.Definition.Nodes)
        {
            if (view.IsLarge && node.Id != view.Leader && !IsStillLost(node.Id))
                continue;
            if (node.IsActive && node.Id != view.Node.Self && !view.Voters.Contains(node.Id))
                yield return view.Peers[node.Id];
        }
        // A voter may have left the definition, or be inactive in it, and counts until it is removed.
        foreach (var peer in view.VotingPeers)
        {
            if (peer is not null && peer.Id != view.Node.Self)
                yield return peer;
        }
    }

    /// <summary>A lost host that returns has to learn of the recovered cluster, whichever node it sends to.</summary>
    private bool IsStillLost(NodeId id) =>
        view.State.Recovery is not null
        && view.State.Nodes.TryGetValue(id, out var node)
        && Recovering.IsDiscarded(view.State, id, node.Identity);

    private bool IsToldLately(TimeSpan now, Peer peer) =>
        now - peer.SentAt < view.PaceWith(peer.Id) / 2 || now - peer.ToldAt < view.PaceWith(peer.Id) / 2;

    /// <summary>A node that has just received an answer needs no keep-alive. The others may be about to send, so theirs
    /// is delayed slightly.</summary>
    private void PutOff(TimeSpan now)
    {
        var isDone = true;
        foreach (var peer in Audience())
            isDone &= IsToldLately(now, peer);
        _next = isDone ? now + WitnessRound : TimeOrder.Earliest(_next, now + (view.Timing.KeepAliveInterval / 4));
    }

    /// <summary>Sends a round together with an answer if the round is due within half its pace. Between a witness and
    /// another node, the next keep-alive is sent early in the same way. If a message takes more than a quarter of the
    /// pace, rounds come up to twice as often.</summary>
    private void SendAlong(TimeSpan now, Peer peer, LeaseOutputs o)
    {
        var isHalfDue = (view.IsWitness || peer.IsWitness) && now - peer.SentAt >= view.PaceWith(peer.Id) / 2;
        var pace = IsAnswered ? view.CalmPace : view.Timing.KeepAliveInterval;
        if (Due - now <= pace / 2 || (view.IsWitness && isHalfDue))
            Send(now, o, isNews: false);
        else if (isHalfDue && Audience().Contains(peer))
            messages.SendKeepAlive(now, peer, messages.NextReport(now), o);
    }
}
