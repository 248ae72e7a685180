using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Leases.Solo;

/// <summary>A pair without a witness, as one of the two nodes sees it (T1 to T8): the peer, confirmations that the peer
/// is off, the lease from samples, and whether this node may continue alone. In any other cluster there is no peer, and
/// the lease comes from a majority. This class only decides; the node acts on it.</summary>
internal class PairCore(LeaseCoreOptions node, LeaseCore lease, SoloCore solo, GivingUp givingUp)
{
    private ClusterState _state = ClusterState.Empty;
    private Incarnation _vouchedRun;
    private TimeSpan _tickedAt;
    private TimeSpan _sampledAt;
    private bool _hasHeldMajority;
    private readonly PeerWatch _watch = new();

    /// <summary>T6: this run is the first one after a boot, and waits for the other node as at a first start.</summary>
    private bool _isColdStart = true;

    /// <summary>The other node of a pair in which either node may continue alone; null: there is no such
    /// pair.</summary>
    public NodeId? Peer { get; private set; }

    public LeaseSource Source { get; private set; }

    public GivingUp GivingUp => givingUp;

    /// <summary>T8: this run has never worked with the peer, and the configuration lets it begin alone.</summary>
    public bool BootsAlone => MayBootAlone && !_hasHeldMajority && !solo.HasTaken;

    /// <summary>Who last confirmed that the peer is off.</summary>
    public string ConfirmedBy { get; private set; } = "";

    /// <summary>That confirmation still counts.</summary>
    public bool IsConfirmed => solo.IsConfirmed;

    public bool IsVouchedFor => solo.IsConfirmed || solo.IsReleased;

    /// <summary>This run has held a lease together with the peer, or already continues alone.</summary>
    public bool HasServed => Source == LeaseSource.Solo || (Source == LeaseSource.Pair && _hasHeldMajority);

    /// <summary>Rule 8 of docs/internals/postgres.md: since both nodes last voted, the peer cannot have continued
    /// alone.</summary>
    public virtual bool HasWatched => _watch.IsWhole;

    public TimeSpan SampleInterval => solo.SampleInterval;

    /// <summary>End of this node's lease, from acknowledgements or from samples.</summary>
    public TimeSpan? LeaseEnd => givingUp.HasBegun ? null : EndBySource;

    private TimeSpan? EndBySource =>
        Source switch
        {
            LeaseSource.Majority => lease.LeaseEnd,
            LeaseSource.Pair => Latest(lease.LeaseEnd, lease.View.IsInForce && IsLastAlive ? solo.End : null),
            LeaseSource.Solo => lease.View.IsInForce ? solo.End : null,
        };

    /// <summary>How long all samples must be good before the node continues alone (T3, T6).</summary>
    public TimeSpan RowNeeded
    {
        get
        {
            var silence = lease.View.Timing.DeadAfter;
            var initDead = (_state.Definition ?? node.Definition).Timing.InitDead;
            var isFirst = _isColdStart || (BootsAlone && !IsLastAlive && !solo.IsReleased);
            return isFirst && !_hasHeldMajority && !solo.IsConfirmed && initDead > silence ? initDead : silence;
        }
    }

    /// <summary>What keeps this node from continuing alone. Obstacles that may last come first, because people read the
    /// result.</summary>
    public SoloObstacle Obstacle
    {
        get
        {
            if (givingUp.HasBegun)
                return SoloObstacle.GaveUp;
            var isLong = solo.Row >= RowNeeded;
            if (!isLong && solo.Obstacle == SoloObstacle.ArbitratorSilent && Pairs.IgnoresGateways(_state))
                return SoloObstacle.NoSharedGateway;
            if (!isLong && solo.Obstacle != SoloObstacle.TooEarly)
                return solo.Obstacle;
            if (!IsLastAlive && !IsVouchedFor && !BootsAlone)
                return SoloObstacle.NotTheLast;
            if (!solo.IsProven && !IsVouchedFor && !BootsAlone)
                return SoloObstacle.Unproven;
            if (!isLong)
                return SoloObstacle.TooEarly;
            return lease.View.IsInForce ? SoloObstacle.None : SoloObstacle.NotUp;
        }
    }

    /// <summary>The message that this node's guard sends to the peer when this daemon is dead and nothing exclusive is
    /// left (T4). It is bound to the runs of both nodes and to the generation, and no other node relies on it. Null:
    /// there is none.</summary>
    public AnswerMessage? LastWord =>
        Source == LeaseSource.Pair && Peer is { } peer && lease.View.RunOf(peer) is { Value: > 0 } run
            ? new AnswerMessage(node.Self, node.Incarnation, peer, run, 1, 0, AnswerKind.Released, [])
            {
                Generation = lease.View.Generation,
            }
            : null;

    /// <summary>T6: this run has worked together with the peer, or the node already continued alone. So the log here
    /// lacks nothing that the peer has done.</summary>
    private protected virtual bool IsLastAlive => _hasHeldMajority || _state.Pair is { IsSolo: true };

    /// <summary>Whether exclusive resources may be started: with a lease from a majority, or alone after a long enough
    /// row of good samples (T3). Before the node continues alone, samples only allow it to keep resources
    /// (T2).</summary>
    public bool MayStart(TimeSpan now) =>
        !givingUp.HasBegun && (Source == LeaseSource.Solo ? solo.HasTaken && now < LeaseEnd : lease.HoldsLease(now));

    /// <summary>Both nodes vote, and the log has the peer as up.</summary>
    public bool IsTogether(TimeSpan now) => Source == LeaseSource.Pair && lease.HoldsLease(now) && IsPeerUp(_state);

    /// <summary>The projection has changed, and the lease core has already processed it.</summary>
    public void Follow(ClusterState state)
    {
        var before = _state;
        _state = state;
        if (!node.MayGoSolo)
            return;
        solo.Follow(lease.View.Timing);
        solo.IsUnarbitrated = state.Definition is { GoesAlone: false };
        solo.MayPeerBootAlone = MayBootAlone;
        Peer = Pairs.IsWanted(state)
            ? state
                .Definition!.Nodes.Where(n => n.IsVoter && n.Id != node.Self)
                .Select(n => (NodeId?)n.Id)
                .FirstOrDefault()
            : null;
        Source = SourceNow();
        // From here on, the other node may own resources again, which the confirmation does not cover.
        if (IsPeerUp(state) && !IsPeerUp(before))
            solo.EndWord();
        var (was, own) = (before.Nodes.GetValueOrDefault(node.Self), state.Nodes.GetValueOrDefault(node.Self));
        if (was is not null && (own is null || was.Epoch != own.Epoch || own.Status != NodeStatus.Up))
            solo.Drop();
        // The log has the same boot with an older run, so only the daemon was restarted.
        if (own is not null && own.Incarnation < node.Incarnation && own.BootId == node.BootId)
            _isColdStart = false;
    }

    /// <summary>The length of the lease may have changed.</summary>
    public void FollowLease()
    {
        if (Peer is not null)
            solo.Follow(lease.View.Timing);
    }

    public void Tick(TimeSpan now)
    {
        solo.Tick(now);
        if (Source != LeaseSource.Solo)
            _watch.Tick(now, lease.View.Timing.DeadAfter, _state.Definition is { GoesAlone: false });
        _tickedAt = now;
    }

    /// <summary>Updates the state of the pair from the lease core.</summary>
    /// <param name="isPeerJoining">The peer is a member of this node's log, and does not vote yet. So it has no history
    /// of its own, and cannot begin one.</param>
    public void Step(TimeSpan now, bool isPeerJoining)
    {
        if (Source == LeaseSource.Pair && lease.HoldsLease(now))
            _hasHeldMajority = true;
        if (solo.HasTaken)
            _isColdStart = false;
        if (IsTogether(now) || isPeerJoining)
            _watch.Begin(now);
        if (Source == LeaseSource.Solo && Peer is { } peer && lease.View.FollowedAt(peer) is { } at)
            solo.Followed(at);
    }

    public TimeSpan NextWake(TimeSpan now)
    {
        if (Peer is null)
            return TimeSpan.MaxValue;
        var wake = TimeOrder.Earliest(_tickedAt + (solo.SampleInterval / 2), NextSample);
        return LeaseEnd is { } end && end > now ? TimeOrder.Earliest(wake, end) : wake;
    }

    /// <returns>The sample that is to be sent now; null: none is due.</returns>
    public long? BeginSample(TimeSpan now)
    {
        if (now < NextSample)
            return null;
        _sampledAt = now;
        return solo.Begin(now);
    }

    /// <param name="leaseEnd">End of the present lease, which may be an inherited one.</param>
    /// <returns>True: the peer was confirmed as off, but it has answered.</returns>
    public bool EndSample(TimeSpan now, long id, SampleAnswer answer, TimeSpan? leaseEnd)
    {
        if (_state.Definition is { GoesAlone: false } || Pairs.IgnoresGateways(_state))
            answer = answer with { ArbitratorAnswered = false };
        if (answer.ArbitratorAnswered && Source != LeaseSource.Solo)
            _watch.Sampled(_sampledAt);
        var wasConfirmed = solo.IsConfirmed;
        solo.EndSample(id, now, answer, leaseEnd, Source == LeaseSource.Solo ? RowNeeded : TimeSpan.MaxValue);
        return wasConfirmed && !solo.IsConfirmed;
    }

    public void Hear(TimeSpan now, Message message)
    {
        if (message.From != Peer)
            return;
        solo.Voice(now, message.FromIncarnation > _vouchedRun);
        if (
            Source == LeaseSource.Pair
            && message
                is AnswerMessage
                {
                    Kind: AnswerKind.RefusedExpired or AnswerKind.RefusedEpoch or AnswerKind.RefusedDown
                }
        )
            solo.Drop();
    }

    /// <summary>T1: another program on that node's host has answered, so the host is running.</summary>
    public void HearHost(TimeSpan now, NodeId id)
    {
        if (id == Peer)
            solo.Voice(now);
    }

    /// <summary>Handles the proof of a dead daemon's guard, or of a daemon that has given up (T4, T7).</summary>
    /// <returns>True: the report counts, and was not known yet.</returns>
    public virtual bool HearGuard(AnswerMessage word)
    {
        if (
            !GuardProof.Counts(
                word,
                node.Self,
                node.Incarnation,
                Peer,
                lease.View.RunOf(word.From),
                lease.View.Generation
            )
        )
            return false;
        var isNews = !solo.IsReleased;
        solo.Released();
        return isNews;
    }

    /// <summary>An operator or a fence agent confirms that the peer is off. The confirmation applies to the newest run
    /// of the peer that this node knows.</summary>
    public void Vouch(string by)
    {
        ConfirmedBy = by;
        _vouchedRun = Peer is { } peer && _state.Nodes.TryGetValue(peer, out var known) ? known.Incarnation : default;
        solo.Confirm();
    }

    /// <summary>This node continues alone.</summary>
    /// <returns>The reason, for this node's log.</returns>
    public string GoAlone()
    {
        if (!solo.IsConfirmed)
            ConfirmedBy = "";
        if (solo.IsReleased && !solo.IsConfirmed)
            return $"{Peer} has given its resources up";
        var isUnasked = ConfirmedBy.Length > 0 || Pairs.IgnoresGateways(_state);
        return $"{Peer} sent and answered nothing for {solo.Row.TotalSeconds:0.0} "
            + $"s{(isUnasked ? "" : $" while {_state.Definition!.ArbitratorWords} did")}";
    }

    /// <summary>The new generation is on disk.</summary>
    public void Flushed(TimeSpan now) => solo.Flushed(now);

    /// <summary>Without an arbitrator, <c>boot_alone</c> has no effect.</summary>
    private bool MayBootAlone =>
        _state.Definition is { BootsAlone: true, GoesAlone: true } && !Pairs.IgnoresGateways(_state);

    private TimeSpan NextSample => solo.NextSample(Source == LeaseSource.Solo);

    private bool IsPeerUp(ClusterState state) =>
        Peer is { } peer && state.Nodes.TryGetValue(peer, out var known) && known.Status == NodeStatus.Up;

    private LeaseSource SourceNow()
    {
        var isOwner = _state.Pair is { IsSolo: true } pair && pair.Generation.Owner == node.Self;
        if (isOwner && _state.Voters.Count == 1 && _state.Voters.Contains(node.Self))
            return LeaseSource.Solo;
        var isPair =
            lease.View.KnowsVoters
            && Peer is { } peer
            && _state.Voters.Count == 2
            && _state.Voters.Contains(peer)
            && _state.Voters.Contains(node.Self);
        return isPair && (isOwner || (_state.Pair is { IsSolo: false } && Pairs.IsArmed(_state)))
            ? LeaseSource.Pair
            : LeaseSource.Majority;
    }

    private static TimeSpan? Latest(TimeSpan? a, TimeSpan? b) => a is null || b > a ? b : a;
}

/// <summary>Where a node's lease comes from.</summary>
internal enum LeaseSource
{
    /// <summary>Acknowledgements of a majority of the voters.</summary>
    Majority,

    /// <summary>Acknowledgements of both voters of a pair in which either node may continue alone. Samples can extend
    /// the lease for what the node already owns (T2).</summary>
    Pair,

    /// <summary>The only voter of a generation of its own: the lease comes from samples, or from the other node's
    /// statement that it follows this generation (T2, T3).</summary>
    Solo,
}
