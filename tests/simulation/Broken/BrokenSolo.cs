using Drcm.StateMachine.Leases.Solo;

namespace Drcm.Simulation.Broken;

/// <summary>The samples of a node of a pair that breaks the rules that are off.</summary>
internal sealed class BrokenSolo(SoloRules rules) : SoloCore
{
    /// <summary>Time at which the answers of the current sample were read; null: no sample is being
    /// evaluated.</summary>
    private TimeSpan? _readAt;

    public override TimeSpan Row => rules.FullSilence || base.Row == TimeSpan.Zero ? base.Row : TimeSpan.MaxValue;

    public override bool MayPeerBootAlone => rules.ProofNeedsArbitrator && base.MayPeerBootAlone;

    public override void Voice(TimeSpan now, bool isLaterRun = false)
    {
        if (rules.VoiceCounts)
            base.Voice(now, isLaterRun);
    }

    public override void Tick(TimeSpan now)
    {
        var hadTaken = HasTaken;
        base.Tick(now);
        if (hadTaken && !HasTaken && !rules.LapsedStaysLapsed)
            Followed(TimeSpan.Zero);
    }

    public override void EndSample(long id, TimeSpan now, SampleAnswer answer, TimeSpan? leaseEnd, TimeSpan needed)
    {
        var wasConfirmed = IsConfirmed;
        var isProof = answer.IsProof || !rules.ProbeIsProven || (answer.PeerAnswered && !rules.ProofIsOfTheWay);
        _readAt = now;
        base.EndSample(
            id,
            now,
            new SampleAnswer(
                answer.ArbitratorAnswered || !rules.ArbitratorCounts,
                answer.PeerAnswered && rules.PeerAnswerCounts,
                isProof
            ),
            rules.LapsedStaysLapsed ? leaseEnd : TimeSpan.MaxValue,
            needed
        );
        _readAt = null;
        if (wasConfirmed && !rules.WordEndsAtVoice)
            Confirm();
    }

    public override void Flushed(TimeSpan now)
    {
        base.Flushed(now);
        if (!rules.OneMoreSample)
            Followed(now);
    }

    public override void EndWord()
    {
        if (rules.WordEndsAtVoice)
            base.EndWord();
    }

    private protected override void Keep(TimeSpan from) => base.Keep(rules.FromSendTime ? from : _readAt ?? from);

    private protected override bool IsGap(TimeSpan time, int samples) =>
        rules.OwnGapEndsRow && base.IsGap(time, samples);
}
