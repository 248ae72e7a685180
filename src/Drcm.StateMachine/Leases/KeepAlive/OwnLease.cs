namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>The owner's side: this node's lease. Acknowledgements of its keep-alives extend the lease (O1), and
/// refusals end it (O8).</summary>
internal class OwnLease(LeaseView view)
{
    /// <summary>After a refusal, a majority has this many intervals to acknowledge the refused keep-alive or a later
    /// one.</summary>
    private const int ConfirmationIntervals = 2;

    private Doubt? _doubt;

    /// <summary>A voter has refused a keep-alive. If this host's clock had stopped, earlier acknowledgements may be
    /// older than they seem.</summary>
    /// <param name="Refused">Send time of the refused keep-alive.</param>
    /// <param name="Until">The lease ends then, unless a majority has acknowledged that keep-alive or a later
    /// one.</param>
    private readonly record struct Doubt(TimeSpan Refused, TimeSpan Until);

    /// <summary>End of the lease; null: none. It is L after the send time of the newest keep-alive that a majority of
    /// the applied voter set has acknowledged (O1), or earlier after a refusal (O8).</summary>
    public virtual TimeSpan? End
    {
        get
        {
            if (AcknowledgedByMajority is not { } at)
                return null;
            var end = at + view.Timing.Lease;
            return _doubt is { } doubt && at < doubt.Refused ? TimeOrder.Earliest(end, doubt.Until) : end;
        }
    }

    /// <summary>The latest send time for which a majority has acknowledged that keep-alive or a later one; null:
    /// none.</summary>
    public TimeSpan? AcknowledgedByMajority
    {
        get
        {
            if (view.Voters.IsEmpty || view.IsSuperseded || !view.TakesPart)
                return null;
            TimeSpan? latest = null;
            foreach (var peer in view.VotingPeers)
            {
                if (peer?.AcknowledgedUs is { } at && !(latest >= at) && VotesFor(at) >= VotesNeeded)
                    latest = at;
            }
            return latest;
        }
    }

    /// <summary>How many voters have acknowledged the keep-alive of that time, or a later one.</summary>
    private int VotesFor(TimeSpan at)
    {
        var votes = 0;
        foreach (var peer in view.VotingPeers)
        {
            if (peer?.AcknowledgedUs >= at)
                votes++;
        }
        return votes;
    }

    private protected virtual int VotesNeeded => (view.Voters.Count / 2) + 1;

    /// <summary>Whether exclusive slots may start and run at this time.</summary>
    public bool IsHeld(TimeSpan now) => End is { } end && now < end;

    /// <summary>Counts the lease from the send time of the acknowledged keep-alive, because the voter may count this
    /// node's silence from then on.</summary>
    public virtual void Extend(Peer peer, SentKeepAlive sent)
    {
        if (sent.Epoch == view.OwnEpoch && !(peer.AcknowledgedUs >= sent.At))
            peer.AcknowledgedUs = sent.At;
    }

    /// <summary>A refusal voids the voter's earlier acknowledgements. The other voters may not have expired this node,
    /// so they get a short time to confirm the lease: the refusing voter may have been cut off alone, and has then
    /// expired all others.</summary>
    public void HeedRefusal(TimeSpan now, Peer peer, AnswerMessage answer, SentKeepAlive sent, LeaseOutputs o)
    {
        if (!view.Voters.Contains(peer.Id) || !IsCurrent(peer, answer, sent))
            return;
        // Every node that returns from a cut has expired the others. That says nothing against this lease: if a
        // majority had done so, one of its voters would be among those that the lease rests on.
        if (answer.Kind == AnswerKind.RefusedExpired && !(now - peer.AcknowledgedUs < view.Timing.Lease))
            return;
        var wasHeld = IsHeld(now);
        peer.AcknowledgedUs = null;
        if (!(AcknowledgedByMajority < _doubt?.Refused))
            _doubt = new Doubt(sent.At, now + (view.Timing.KeepAliveInterval * ConfirmationIntervals));
        if (!wasHeld || peer.RefusedUsInRound == view.OwnRound)
            return;
        peer.RefusedUsInRound = view.OwnRound;
        var isOver = !IsHeld(now);
        if (isOver)
            view.Counters.RefusalsHeeded++;
        var result = isOver ? "lease given up" : "lease in doubt until a majority acknowledges again";
        o.Note($"{result}: {peer.Id} refuses acknowledgement in round {view.OwnRound} ({Word(answer.Kind)})");
    }

    public void Drop()
    {
        foreach (var peer in view.Peers.Values)
            peer.AcknowledgedUs = null;
    }

    /// <summary>Whether a refusal still counts, because it may be late. It has to belong to the present epoch and
    /// round, and the voter must not have acknowledged a newer keep-alive.</summary>
    private bool IsCurrent(Peer peer, AnswerMessage answer, SentKeepAlive sent)
    {
        if (sent.Epoch != view.OwnEpoch || peer.AcknowledgedUs > sent.At)
            return false;
        if (answer.Kind != AnswerKind.RefusedExpired)
            return true;
        foreach (var expiry in answer.Expiries)
        {
            if (expiry.Node == view.Node.Self)
                return expiry.Round >= view.OwnRound;
        }
        return true;
    }

    private static string Word(AnswerKind kind) =>
        kind switch
        {
            AnswerKind.RefusedExpired => "it has expired this node",
            AnswerKind.RefusedEpoch => "this node has not applied its newest node.up",
            AnswerKind.RefusedDown => "this node is down in its projection",
            AnswerKind.Acknowledged
            or AnswerKind.Introduced
            or AnswerKind.Withheld
            or AnswerKind.Follows
            or AnswerKind.Released => "no refusal",
        };
}
