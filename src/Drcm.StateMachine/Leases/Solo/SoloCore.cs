namespace Drcm.StateMachine.Leases.Solo;

/// <summary>The lease that one node of a pair obtains from samples, by rules T1 to T4 of the ownership protocol. Pure:
/// no clock, no IO; every step gets the time of the node's monotonic clock. Single-threaded.</summary>
/// <remarks>A sample asks arbitrator and peer at the same moment. It <em>keeps</em> this node's resources if the
/// arbitrator answered and no message came from the peer. It counts for <em>taking</em> the peer's if, in addition, no
/// address of the peer answered. Keeping does not need that: a peer whose answers reach this host gets answers from it
/// too, so it does not take (docs/internals/adr/0007-solo.md).</remarks>
public class SoloCore
{
    /// <summary>Number of samples within D.</summary>
    private const int SamplesInD = 10;

    /// <summary>While keep-alives arrive from the peer, its address is probed at this interval, to know that it still
    /// answers; every D until the first answer.</summary>
    private static readonly TimeSpan ProofInterval = TimeSpan.FromSeconds(5);

    private TimingDefinition? _timing;
    private (long Id, TimeSpan SentAt)? _pending;
    private long _lastId;
    private TimeSpan? _sentAt;
    private TimeSpan? _voiceAt;
    private TimeSpan? _tickedAt;
    private TimeSpan? _keptFrom;
    private TimeSpan? _rowFrom;
    private TimeSpan _rowTo;
    private TimeSpan? _flushedAt;

    /// <summary>In this run of the daemon, the peer has answered a probe on the path to the arbitrator. So a missing
    /// answer counts.</summary>
    public bool IsProven { get; private set; }

    /// <summary>T4: an operator has confirmed that the peer is switched off, and no message has come from it
    /// since.</summary>
    public bool IsConfirmed { get; private set; }

    /// <summary>T4: the guard of the peer's dead daemon reports that nothing exclusive is left there, or the daemon has
    /// given up (T7). No other message has come since. Its kernel may answer.</summary>
    public bool IsReleased { get; private set; }

    /// <summary>The pair has no arbitrator, so the peer can continue alone only after it has fenced this node. Once
    /// this node has taken over the peer's resources, the peer may boot and join, and the confirmation that it was off
    /// still counts.</summary>
    public bool IsUnarbitrated { get; set; }

    /// <summary>T8: the peer may boot and begin alone without a message to this node, so its proof may be outdated. It
    /// then replaces only the silence of its host, not the arbitrator.</summary>
    public virtual bool MayPeerBootAlone { get; set; }

    /// <summary>T3 is fulfilled: the peer's resources may be started as long as the lease lasts.</summary>
    public bool HasTaken { get; private set; }

    /// <summary>How long, up to the newest sample, all samples have counted for taking.</summary>
    public virtual TimeSpan Row => _rowFrom is { } from ? _rowTo - from : TimeSpan.Zero;

    /// <summary>What keeps the row of good samples from being long enough.</summary>
    public SoloObstacle Obstacle { get; private set; } = SoloObstacle.TooEarly;

    /// <summary>End of the lease; null: no sample has extended it yet.</summary>
    public TimeSpan? End => _keptFrom is { } from && _timing is { } timing ? from + timing.Lease : null;

    public TimeSpan SampleInterval => _timing is { } timing ? timing.DeadAfter / SamplesInD : TimeSpan.MaxValue;

    /// <summary>Sets the values of L and D that are in force.</summary>
    public void Follow(TimingDefinition timing) => _timing = timing;

    /// <summary>A message of any kind has arrived from the peer, on any path.</summary>
    /// <param name="isLaterRun">The message is from a later run than the confirmed one.</param>
    public virtual void Voice(TimeSpan now, bool isLaterRun = false)
    {
        _voiceAt = now;
        if (!isLaterRun || !MayPeerBoot)
            EndWord();
        _rowFrom = null;
        Obstacle = SoloObstacle.Heard;
    }

    /// <summary>Time has passed. A pause longer than one sample interval ends the row of good samples, because nothing
    /// was observed in it (T3). A lease that has ended does not come back (T2).</summary>
    public virtual void Tick(TimeSpan now)
    {
        if (_tickedAt is { } before && IsGap(now - before, samples: 1))
            _rowFrom = null;
        _tickedAt = now;
        if (HasTaken && (End is not { } end || now >= end))
            HasTaken = false;
    }

    /// <summary>When the next sample is due.</summary>
    /// <param name="isAlone">The peer does not vote, so the lease comes from samples alone.</param>
    public TimeSpan NextSample(bool isAlone)
    {
        if (_pending is not null || _timing is not { } timing)
            return TimeSpan.MaxValue;
        if (_sentAt is not { } sent)
            return TimeSpan.Zero;
        // The takeover waits only for this sample.
        if (_flushedAt is { } flushed && sent < flushed)
            return flushed;
        var silentFrom = _voiceAt is { } voice ? voice + timing.KeepAliveInterval : TimeSpan.Zero;
        var soon = sent + SampleInterval;
        return isAlone || silentFrom <= soon
            ? soon
            : TimeOrder.Earliest(
                TimeOrder.Latest(soon, silentFrom),
                sent + (IsProven ? ProofInterval : timing.DeadAfter)
            );
    }

    /// <summary>Starts a sample. It ends with <see cref="EndSample"/>, within one sample interval.</summary>
    public long Begin(TimeSpan now)
    {
        _sentAt = now;
        _pending = (++_lastId, now);
        return _lastId;
    }

    /// <summary>Handles the result of a sample.</summary>
    /// <param name="leaseEnd">End of the present lease, from any source.</param>
    /// <param name="needed">How long the row of good samples must be for taking (T3, T6);
    /// <see cref="TimeSpan.MaxValue"/>: nothing is taken now.</param>
    public virtual void EndSample(long id, TimeSpan now, SampleAnswer answer, TimeSpan? leaseEnd, TimeSpan needed)
    {
        if (_pending is not { } sample || sample.Id != id || _timing is not { } timing)
            return;
        _pending = null;
        if (answer.IsProof)
            IsProven = true;
        if (answer.PeerAnswered && !MayPeerBoot)
            IsConfirmed = false;
        var isArbitrated = answer.ArbitratorAnswered || IsConfirmed || (IsReleased && !MayPeerBootAlone);
        // The peer is silent if its keep-alive was due when the sample left, and is half an interval late by now.
        var interval = timing.KeepAliveInterval;
        var isHeard = _voiceAt is { } voice && (voice > sample.SentAt - interval || voice >= now - (interval * 1.5));
        if (isArbitrated && !isHeard && now < leaseEnd)
            Keep(sample.SentAt);
        if (!isArbitrated || isHeard || (answer.PeerAnswered && !IsReleased))
        {
            _rowFrom = null;
            Obstacle =
                isHeard ? SoloObstacle.Heard
                : isArbitrated ? SoloObstacle.PeerAnswers
                : SoloObstacle.ArbitratorSilent;
            return;
        }
        Obstacle = SoloObstacle.TooEarly;
        if (_rowFrom is null || IsGap(sample.SentAt - _rowTo, samples: 2))
            _rowFrom = sample.SentAt;
        _rowTo = sample.SentAt;
        if (Row < needed || sample.SentAt < _flushedAt)
            return;
        HasTaken = true;
        Keep(sample.SentAt);
    }

    /// <summary>The peer answered a message with this send time, and holds only what this node assigns to it. It cannot
    /// take over before D has passed again.</summary>
    public void Followed(TimeSpan sentAt)
    {
        HasTaken = true;
        Keep(sentAt);
    }

    /// <summary>T3: the new generation is on disk.</summary>
    public virtual void Flushed(TimeSpan now)
    {
        _flushedAt = now;
        HasTaken = false;
    }

    /// <summary>T4: an operator or a fence agent has confirmed that the peer is off. Call only while no messages arrive
    /// from it.</summary>
    public void Confirm() => IsConfirmed = true;

    /// <summary>Confirmations and guard reports that the peer is off no longer count.</summary>
    public virtual void EndWord() => IsConfirmed = IsReleased = false;

    /// <summary>T4: the peer's guard reports that nothing exclusive is left there.</summary>
    public void Released() => IsReleased = true;

    /// <summary>The node was refused, or has a new epoch in the log. This ends a lease that samples have
    /// extended.</summary>
    public void Drop()
    {
        _keptFrom = null;
        HasTaken = false;
    }

    /// <summary>Whether too long a time without samples has passed.</summary>
    private protected virtual bool IsGap(TimeSpan time, int samples) => time > SampleInterval * samples;

    private bool MayPeerBoot => IsUnarbitrated && HasTaken;

    private protected virtual void Keep(TimeSpan from)
    {
        if (_keptFrom is not { } known || from > known)
            _keptFrom = from;
    }
}

/// <summary>Result of a sample (T1).</summary>
/// <param name="ArbitratorAnswered">An arbitrator answered, so this node is not the one that is cut off.</param>
/// <param name="PeerAnswered">The host of the other node answered on any path: the host runs, whatever its daemon
/// does.</param>
/// <param name="IsProof">The other node answered on the path to the arbitrator, at an address that it always has. From
/// then on, a missing answer on that path counts. An answer over a direct cable between the two nodes is no such proof,
/// because that cable may be the only thing that fails.</param>
public readonly record struct SampleAnswer(bool ArbitratorAnswered, bool PeerAnswered, bool IsProof);
