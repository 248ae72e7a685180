namespace Drcm.StateMachine.Leases.Solo;

/// <summary>Whether a node has watched its peer without a gap since both last voted (rule 8 of
/// docs/internals/postgres.md). To continue alone, the peer needs a full D in which the arbitrator answers it. The
/// arbitrator never answers two nodes that cannot reach each other, so half of D without an answer here is a gap. So is
/// a pause of this node.</summary>
internal sealed class PeerWatch
{
    private TimeSpan _seenAt;
    private TimeSpan _tickedAt;

    /// <summary>There was no gap.</summary>
    public bool IsWhole { get; private set; }

    /// <summary>Both nodes vote and acknowledge each other, or the peer is about to vote.</summary>
    public void Begin(TimeSpan now) => (IsWhole, _seenAt) = (true, now);

    /// <summary>The arbitrator has answered this node.</summary>
    /// <param name="sentAt">When it was asked.</param>
    public void Sampled(TimeSpan sentAt)
    {
        if (sentAt > _seenAt)
            _seenAt = sentAt;
    }

    /// <param name="deadAfter">D.</param>
    /// <param name="isUnarbitrated">There is no arbitrator: the peer continues alone only after it has fenced this
    /// node.</param>
    public void Tick(TimeSpan now, TimeSpan deadAfter, bool isUnarbitrated)
    {
        if (isUnarbitrated && now - _tickedAt < deadAfter / 2)
            _seenAt = now;
        _tickedAt = now;
        if (now - _seenAt >= deadAfter / 2)
            IsWhole = false;
    }
}
